import { expect, test } from 'vitest';
import { systemClock } from '../../../../src/platform/clock.ts';
import type { RunContext, TopologyContext } from '../../../../src/run/context.ts';
import { endingOnOutsideMaster } from '../../../../src/run/outside/outside-master.ts';
import { dialAnnounced } from '../../../../src/run/watch/announced.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';

const cluster = [
  { kind: 'Pod', status: { podIPs: [{ ip: '10.1.0.1' }, { ip: 'fd00::1' }] } },
  {
    kind: 'Node',
    spec: { podCIDRs: ['10.2.0.0/24'] },
    status: { addresses: [{ address: '10.3.0.1' }] },
  },
  {
    kind: 'Service',
    spec: { clusterIPs: ['10.4.0.1'], loadBalancerIP: '10.5.0.1', externalIPs: ['10.6.0.1'] },
  },
];
const outside = '192.0.2.1';
const names: Record<string, string> = { alias: outside, near: '10.4.0.1' };
const stopped = ['outside-master', 'cut', 'removed', 'pods-stopped'];

/** What a run does on mocks when its one pod names this master. With `runId`, the pod is a Sentinel. */
async function actions(
  ip: string,
  {
    link = 'up',
    runId = null as string | null,
    existing = false,
    mayList = true,
    dials = false,
    crashes = false,
    crashesUnpolled = false,
    observerPod = null as object | null,
    connects = true,
  } = {},
) {
  const done: string[] = [];
  const pod = {
    name: 'redis-0',
    uid: 'u',
    owner: null,
    labels: {},
    ips: ['10.0.0.1'],
    containers: [{ name: 'c' }],
  };
  const replication = { masterHost: ip, masterPort: 6379, masterLink: link };
  const masters = [{ name: 'main', ip, port: 6379, flags: ['master'] }];
  const dialled = Promise.withResolvers<void>();
  const context = {
    plan: { setup: { existing } },
    setup: { redisPorts: new Map([['c', 6379]]), sentinelPorts: new Map([['c', 26379]]) },
    clock: systemClock,
    signal: new AbortController().signal,
    progress: { say() {} },
    topology: { announced: { addresses: () => [`${ip}:6379`], identity: () => null } },
    recorder: {
      nowUs: () => 0,
      subscribe: () => () => {},
      events: [{ kind: 'pod', pod: { ips: ['10.0.0.9'] } }],
      record: ({ kind }: { kind: string }) =>
        kind === 'announced' ? dialled.resolve() : done.push(kind),
      world: {
        ...emptyWorld,
        pods: new Map([['u', { part: 'redis', pod }]]),
        views: new Map([['u', { server: runId === null ? { replication } : { runId: 'ours' } }]]),
        sentinels: new Map(runId === null ? [] : [['u/c', { sentinel: { masters } }]]),
      },
    },
    observer: {
      async ask(address: string) {
        if (address === `${ip}:6379`) done.push('dialled');
        return { ok: true, reply: ['ip', ip, 'runid', runId] };
      },
    },
    provider: {
      name: 'kubeconfig',
      list: async () => [],
      listEverywhere: async (kind: string) =>
        mayList ? cluster.filter((one) => one.kind === kind) : Promise.reject(new Error('403')),
      exec: async () => ({ stdout: `${names[ip] ?? ''} STREAM ${ip}` }),
      confine: async () => done.push('cut'),
      remove: async () => done.push('removed'),
    },
  } as unknown as TopologyContext;
  if (observerPod) context.recorder.world.pods.set('o', { part: 'observer', pod: observerPod });
  const connectObserver = async (record) => {
    if (!connects) {
      done.push('awaited');
      throw new Error('no observer');
    }
    record?.({ kind: 'view', view: { uid: 'u', server: { replication } } });
    return context;
  };
  await endingOnOutsideMaster(context, { connectObserver }, async (_: RunContext, watch) => {
    if (crashes) throw new Error('crashed');
    await watch.connectObserver();
    if (crashesUnpolled) {
      const { world } = context.recorder;
      context.recorder.world = { ...world, views: new Map() };
      setImmediate(() => Object.assign(context.recorder, { world }));
      throw new Error('crashed');
    }
    if (dials) {
      using _dialling = dialAnnounced(context, watch.isOutside);
      await dialled.promise;
    }
    await watch.check?.();
    done.push('load');
  }).catch((error) => done.push(error.message));
  return done;
}

test.each([
  ['a stale pod address', '10.0.0.9'],
  ['a pod in another namespace', '10.1.0.1'],
  ['its IPv6 address', 'fd00:0::1'],
  ["a node's pod range", '10.2.0.7'],
  ['a node port', '10.3.0.1'],
  ['a cluster IP', '10.4.0.1'],
  ['an external IP', '10.6.0.1'],
  ['loopback', '127.0.0.1'],
  ["a Service's name", 'near'],
])('%s is inside', async (_, host) => {
  expect(await actions(host)).toEqual(['load']);
});

test.each([outside, 'alias'])('a replica of %s ends the run before the load', async (host) => {
  expect(await actions(host)).toEqual(stopped);
});

test('a Sentinel counts only once a server that is not ours has answered it', async () => {
  expect(await actions(outside, { runId: 'theirs' })).toEqual(stopped);
  expect(await actions(outside, { runId: '' })).toEqual(['load']);
  expect(await actions(outside, { runId: 'ours' })).toEqual(['load']);
});

test('an outside master whose link is down ends nothing, and is not dialled', async () => {
  expect(await actions(outside, { link: 'down', dials: true })).toEqual(['load']);
  expect(await actions('10.4.0.1', { link: 'down', dials: true })).toEqual(['dialled', 'load']);
});

test('says when it cannot judge', async () => {
  expect(await actions(outside, { mayList: false })).toEqual(['note', 'load']);
  expect(await actions('unresolved')).toEqual(['note', 'load']);
});

const waiting = (reason: string) => ({
  phase: 'Pending',
  reason: null,
  nodeName: 'node',
  containers: [{ name: 'observer', state: 'waiting', reason, restarts: 0 }],
});

test.each([
  ['still starts', waiting('ContainerCreating')],
  ['has no pod yet', null],
])('a failed start waits for an observer that %s', async (_, observerPod) => {
  expect(await actions(outside, { crashes: true, observerPod })).toEqual(stopped);
});

test('a start that fails before the first poll waits for that poll', async () => {
  expect(await actions(outside, { crashesUnpolled: true })).toEqual(stopped);
});

test('without an observer, a failed start keeps its error and says what was not judged', async () => {
  const failed = { crashes: true, connects: false };
  expect(await actions(outside, failed)).toEqual(['awaited', 'note', 'crashed']);
  const observerPod = waiting('CreateContainerError');
  expect(await actions(outside, { ...failed, observerPod })).toEqual(['note', 'crashed']);
  expect(await actions(outside, { connects: false })).toEqual(['awaited', 'note', 'no observer']);
});

test('leaves an existing set-up alone', async () => {
  expect(await actions(outside, { existing: true })).toEqual(['load']);
});
