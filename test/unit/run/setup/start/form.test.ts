import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../../src/checker/evaluate.ts';
import { ExecDeadlineError } from '../../../../../src/kube/client/exec.ts';
import { DeadlineError } from '../../../../../src/model/errors.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import type { PodState } from '../../../../../src/model/kube/pod.ts';
import type { SetupPlan } from '../../../../../src/model/plan.ts';
import { providerTraits } from '../../../../../src/model/provider-traits.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import { form } from '../../../../../src/run/setup/start/form.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { topologyOf } from '../../../../../src/topology/catalogue.ts';
import { scriptRun } from '../../../checker/script.ts';
import { podState, type ViewChange, viewEvent } from '../../../checker/script-cluster.ts';
import { ipOf, plan } from '../../../checker/script-plan.ts';

const six = [0, 1, 2, 3, 4, 5];
const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
const alone: ViewChange = (_pod, _ms, server) => ({
  ...server,
  clusterState: 'fail',
  slots: [],
  nodes: server.nodes
    .filter(({ flags }) => flags.includes('myself'))
    .map((own) => ({ ...own, ip: '', flags: ['myself', 'master'], masterId: null, slots: [] })),
});
const ended = (exitCode: number, output: string) => ({
  exitCode,
  stdout: Buffer.from(output),
  stderr: Buffer.from(''),
});
const resource = { kind: 'RedisCluster', name: 'cache' };
const statefulSet = { kind: 'StatefulSet', name: 'redis' };
const workload = (owned: boolean, image = 'redis:8'): KubeObject => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: {
    name: 'redis',
    ownerReferences: owned ? [{ ...resource, uid: 'cache', controller: true }] : [],
  },
  spec: { template: { metadata: {}, spec: { containers: [{ name: 'redis', image }] } } },
});

/** Six ready nodes that know only themselves, on a clock that only sleeping moves. */
function unformed(
  owner: PodState['owner'],
  objects: readonly KubeObject[],
  {
    wish = 'auto' as SetupPlan['form'],
    operatorFormsAtMs = Number.POSITIVE_INFINITY,
    settings = {} as Partial<SetupPlan>,
  } = {},
) {
  let nowUs = 0;
  const commands: string[] = [];
  const join = () => {
    for (const index of six) recorder.record(viewEvent(index, 0, now, undefined));
  };
  const clock = {
    nowUs: () => nowUs,
    wallMs: () => nowUs / 1000,
    sleep: async (ms: number) => {
      nowUs += ms * 1000;
      if (nowUs >= operatorFormsAtMs * 1000) join();
    },
  };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  for (const index of six) {
    recorder.record({ kind: 'pod', part: 'redis', pod: { ...podState(index, ipOf(0)), owner } });
    recorder.record(viewEvent(index, 0, now, alone));
  }
  const provider = {
    traits: providerTraits.kind,
    list: async () => [],
    exec: async (_pod: string, _container: string, argv: readonly string[]) => {
      commands.push(argv.join(' '));
      join();
      return { exitCode: 0, stdout: Buffer.from('[OK]'), stderr: Buffer.from('') };
    },
  };
  const asked = {
    ...plan,
    setup: { ...plan.setup, manifests: 'cluster.yaml', form: wish, ...settings },
  };
  const said: string[] = [];
  const context = {
    plan: asked,
    recorder,
    clock,
    provider,
    topology: topologyOf('cluster'),
    setup: {
      objects,
      selector: null,
      redisPorts: new Map([['redis', 6379]]),
      password: null,
      user: null,
    },
    signal: new AbortController().signal,
    progress: { status: () => {}, say: (line: string) => said.push(line) },
  } as unknown as TopologyContext;
  const judged = () =>
    evaluate({ plan: asked, topology: 'cluster', events: recorder.events, operations: [] });
  return { stage: context, commands, judged, said };
}

describe.each<[string, PodState['owner'], KubeObject[]]>([
  ['the pods', resource, []],
  ['their StatefulSet', statefulSet, [workload(true)]],
])('an operator owns %s', (_, owner, objects) => {
  test('topology-formed fails and names it when it never forms the cluster', async () => {
    const { stage: context, commands, judged } = unformed(owner, objects);
    await expect(form(context)).rejects.toMatchObject({ name: 'SetupBroken' });
    expect(commands).toEqual([]);
    expect(judged().verdict).toBe('fail');
    expect(judged().findings[0]).toMatchObject({
      id: 'topology-formed',
      why: expect.stringMatching(/^An operator owns the pods .* RedisCluster\/cache/),
    });
  });

  test('a slow operator is left to form the cluster', async () => {
    const { stage: context, commands } = unformed(owner, objects, { operatorFormsAtMs: 40_000 });
    expect(await form(context)).toBe('self');
    expect(commands).toEqual([]);
  });

  test('--form tool forms it', async () => {
    const { stage: context, commands } = unformed(owner, objects, { wish: 'tool' });
    expect(await form(context)).toBe('tool');
    expect(commands).toEqual([expect.stringContaining('--cluster create')]);
  });
});

test('the tool forms at once a cluster that nothing else can form', async () => {
  const { stage, said, commands } = unformed(statefulSet, [workload(false)]);
  expect(await form(stage)).toBe('tool');
  expect(commands).toEqual([expect.stringContaining('--cluster create')]);
  expect(said).toEqual([]);
});

describe('redis-cli is killed while it creates the cluster', () => {
  /** The status of the first pod changes a second after the kill. */
  const formedFinding = async (name: string, change: object, errorName = 'SetupBroken') => {
    const { stage, judged } = unformed(statefulSet, [workload(false)]);
    const pod = { ...podState(0, ipOf(0)), owner: statefulSet };
    const containers = [...pod.containers, { ...pod.containers[0], name: 'exporter' }];
    const report = (all) =>
      stage.recorder.record({ kind: 'pod', part: 'redis', pod: { ...pod, containers: all } });
    report(containers);
    const { sleep } = stage.clock;
    stage.clock.sleep = async (ms) => {
      await sleep(ms);
      if (stage.clock.nowUs() >= 1_000_000)
        report(containers.map((one) => (one.name === name ? { ...one, ...change } : one)));
    };
    stage.provider.logs = async () => '';
    stage.provider.exec = async () => ended(137, '');
    await expect(form(stage)).rejects.toMatchObject({ name: errorName });
    return judged().findings[0];
  };
  const restarted = { restarts: 1, lastExit: { reason: 'Completed', exitCode: 0 } };

  test.each([
    ['is down', { state: 'terminated', ready: false, reason: 'Completed', exitCode: 0 }],
    ['runs again', restarted],
  ])('the exit of a server that %s is the cause', async (_, change) => {
    expect(await formedFinding('redis', change)).toMatchObject({
      observed: expect.stringContaining('redis-0/redis exited meanwhile (Completed, exit code 0'),
      cause: { id: 'container-exits-cleanly' },
    });
  });

  test("a sidecar's exit is no defect", async () => {
    const found = await formedFinding('exporter', restarted, 'InfrastructureError');
    expect(found.cause?.id).not.toBe('container-exits-cleanly');
  });
});

describe('when our command fails', () => {
  type End = () => ReturnType<typeof ended>;
  interface Told {
    readonly create: End;
    /** How a PING to the pod with this index ends; left out: PONG. */
    readonly pings?: Readonly<Record<number, End>>;
    /** The view of redis-1 before the command, and the views of all after it. */
    readonly before?: ViewChange;
    readonly after?: ViewChange;
    readonly silent?: boolean;
  }
  const mismatch = () => ended(1, 'Could not negotiate a TLS connection: IP address mismatch');
  const refused = () => ended(1, 'Connection refused');
  const hangs = () => {
    throw new DeadlineError('it', 9000, 'Waiting for the cluster to join');
  };
  const neverStarts = () => {
    const request = { pod: 'redis-0', container: 'redis', argv: ['sh'], timeoutMs: 9000 };
    throw new ExecDeadlineError(request, false, 'killed');
  };
  const ownLine =
    (change: object): ViewChange =>
    (...view) => {
      const server = alone(...view);
      return { ...server, nodes: server.nodes.map((own) => ({ ...own, ...change })) };
    };
  const withSlots = ownLine({ slots: ['0-5460'] });
  const joined: ViewChange = (_pod, _ms, server) => server;
  const announcing: ViewChange = (_pod, _ms, server) => ({
    ...server,
    nodes: server.nodes.map((node) => ({ ...node, ip: '10.9.9.9' })),
  });

  async function attempt({ create, pings = {}, before, after, silent }: Told) {
    const { stage, judged } = unformed(statefulSet, [workload(false)], { wish: 'tool' });
    const { record } = stage.recorder;
    if (before) record(viewEvent(1, 0, now, before));
    stage.provider.exec = async (_pod, _container, argv) => {
      if (argv.at(-1) === 'ping') {
        const index = six.findIndex((one) => argv.includes(ipOf(one)));
        return pings[index]?.() ?? ended(0, 'PONG');
      }
      if (after) for (const index of six) record(viewEvent(index, 0, now, after));
      const event = viewEvent(2, 0, now, alone);
      const view = { ...event.view, status: 'unreachable', error: 'timeout', server: null };
      if (silent) record({ ...event, view });
      return create();
    };
    const error = await form(stage).catch((thrown) => thrown);
    return { error, verdict: judged().verdict };
  }

  test.each<[string, Told]>([
    [
      'it gets no answer from any server',
      { create: mismatch, pings: { 0: mismatch, 1: mismatch } },
    ],
    [
      'the image has no client',
      { create: () => ended(127, ''), pings: { 0: () => ended(127, '') } },
    ],
    ['all servers are new and answer it', { create: () => ended(1, 'Unrecognized option') }],
    ['it is killed halfway', { create: () => ended(137, ''), after: withSlots }],
    ['it hangs before it has assigned a slot', { create: hangs }],
    ['it hangs although the nodes have joined', { create: hangs, after: joined }],
    ['the PING to a peer is killed', { create: refused, pings: { 3: () => ended(137, '') } }],
    ['the PING to a peer never starts', { create: refused, pings: { 3: neverStarts } }],
    [
      'only the PING to the first pod is killed',
      { create: refused, pings: { 0: () => ended(137, ''), 3: refused } },
    ],
  ])('the error is ours if %s', async (_, told) => {
    const { error, verdict } = await attempt(told);
    expect(error).toMatchObject({
      name: 'InfrastructureError',
      message: expect.stringMatching(/own redis-cli in redis-0 .*\(--cluster create /),
    });
    expect(verdict).toBe('inconclusive');
  });

  test.each<[string, Told]>([
    ['redis-2 does not answer (timeout)', { create: refused, silent: true }],
    ['redis-1 had slots or peers already', { create: refused, before: withSlots }],
    [
      'redis-1 is not in cluster mode',
      { create: refused, before: (...view) => ({ ...alone(...view), clusterEnabled: false }) },
    ],
    ['redis-0 has not learnt of all masters', { create: hangs, after: withSlots }],
    ['redis-0 announces 10.9.9.9:6379', { create: hangs, after: announcing }],
    ['redis-3 does not answer redis-0', { create: refused, pings: { 3: refused } }],
    ['redis-4 does not answer redis-0', { create: hangs, pings: { 4: hangs } }],
  ])('the set-up fails if %s', async (shown, told) => {
    const { error, verdict } = await attempt(told);
    expect(error).toMatchObject({ name: 'SetupBroken', message: expect.stringContaining(shown) });
    expect(verdict).toBe('fail');
  });
});

test('nodes that already know each other, as from a volume, are left alone', async () => {
  const { stage, commands } = unformed(statefulSet, [workload(false)], { operatorFormsAtMs: 1000 });
  stage.recorder.record(viewEvent(0, 0, now, undefined));
  expect(await form(stage)).toBe('self');
  expect(commands).toEqual([]);
});

test('an unknown image gets the time to form the cluster', async () => {
  const objects = [workload(false, 'acme/redis:8')];
  const { stage, commands } = unformed(statefulSet, objects, { operatorFormsAtMs: 14_000 });
  expect(await form(stage)).toBe('self');
  expect(commands).toEqual([]);
});

test('the tool forms the cluster of an unknown image whose nodes do not join', async () => {
  const { stage, said } = unformed(statefulSet, [workload(false, 'acme/redis:8')]);
  expect(await form(stage)).toBe('tool');
  expect(said).toEqual([expect.stringMatching(/^waiting 15.* form itself; --form tool /)]);
});

test('a pass of the user’s manifests says whether the tool formed the cluster', () => {
  const run = scriptRun();
  const judged = (by: 'tool' | 'self') =>
    evaluate({
      ...run,
      plan: { ...run.plan, setup: { ...run.plan.setup, manifests: 'cluster.yaml' } },
      events: run.events.map((event) => (event.kind === 'formed' ? { ...event, by } : event)),
    });
  expect(judged('tool')).toMatchObject({
    verdict: 'pass',
    reasons: [expect.stringContaining('This tool formed the cluster')],
  });
  expect(judged('self')).toMatchObject({ verdict: 'pass', reasons: [] });
});

describe('--cluster-replicas', () => {
  const settings = { clusterReplicas: 0 };

  test('shapes the cluster that the tool forms', async () => {
    const { stage, commands } = unformed(statefulSet, [workload(false)], { settings });
    expect(await form(stage)).toBe('tool');
    expect(commands).toEqual([expect.stringContaining('--cluster-replicas 0 ')]);
  });

  test('is refused, and not ignored, when something else forms the cluster', async () => {
    const { stage, commands } = unformed(resource, [], { settings });
    await expect(form(stage)).rejects.toMatchObject({
      name: 'UsageError',
      message: expect.stringContaining('this set-up forms itself'),
    });
    expect(commands).toEqual([]);
  });
});
