import { describe, expect, test } from 'vitest';
import type { PodEvent } from '../../../../../src/model/event/kube.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import type { ContainerState, PodState } from '../../../../../src/model/kube/pod.ts';
import type { ProviderName } from '../../../../../src/model/plan.ts';
import { providerTraits } from '../../../../../src/model/provider-traits.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { RunContext } from '../../../../../src/run/context.ts';
import { throwIfInfrastructureFailed } from '../../../../../src/run/setup/start/infrastructure-failure.ts';
import { awaitRedisPods, observerStarted } from '../../../../../src/run/setup/start/ready.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { partLabel } from '../../../../../src/source/parts/part.ts';
import { podOf } from '../../../topology/replication-world.ts';

/**
 * Goal: a slow or refusing cluster is waited for or is an error, and never a verdict. Method: one
 * pod whose status changes at given seconds of a simulated clock.
 */
interface Scenario {
  readonly provider?: ProviderName;
  readonly part?: PodEvent['part'];
  readonly pod?: Readonly<Record<number, PodState>>;
  /** Null when we may not list them. */
  readonly events?: readonly object[] | null;
  readonly workload?: Partial<KubeObject>;
}

async function outcome(wait: (context: RunContext) => Promise<void>, scenario: Scenario) {
  const { provider: name = 'kind', part = 'redis', pod = {}, events = [] } = scenario;
  const workload = {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'redis', uid: 'set' },
    spec: { template: { metadata: { labels: { [partLabel]: part } } } },
    ...scenario.workload,
  };
  let second = 0;
  const pods: object[] = [];
  const tick = () => {
    const now = pod[second];
    if (!now) return;
    recorder.record({ kind: 'pod', part, pod: now });
    pods.push({ metadata: { name: now.name } });
  };
  const sleep = async () => {
    second++;
    tick();
  };
  const clock = { nowUs: () => second * 1e6, wallMs: () => 0, sleep };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  tick();
  const list = async (kind: string) => {
    if (kind === 'Event') return events ?? Promise.reject(new Error('forbidden'));
    return kind === 'Pod' ? pods : [workload];
  };
  const context = {
    recorder,
    clock,
    signal: new AbortController().signal,
    progress: { status: () => {} },
    setup: { objects: [workload], applied: [workload], selector: null, redisPorts: new Map() },
    provider: { name, traits: providerTraits[name], list, logs: async () => '' },
  };
  const end = await wait(context as unknown as RunContext).then(() => 'started', String);
  return { second, end };
}

const container: ContainerState = {
  name: 'main',
  image: 'example:1',
  state: 'running',
  reason: null,
  message: null,
  exitCode: null,
  restarts: 0,
  ready: true,
  lastExit: null,
};
const running = podOf(0, { nodeName: 'node', containers: [container] });
const waiting = (reason: string, message: string | null = null): PodState => ({
  ...running,
  phase: 'Pending',
  ready: false,
  containers: [{ ...container, state: 'waiting', ready: false, reason, message }],
});
const creating = waiting('ContainerCreating');
const unschedulable: PodState = {
  ...creating,
  nodeName: null,
  containers: [],
  reason: 'Unschedulable: 1 Insufficient cpu',
};
const event = (reason: string, message = '', count = 1) => ({
  involvedObject: { uid: running.uid, fieldPath: 'spec.containers{main}' },
  reason,
  message,
  count,
});
const error = (text: string) => expect.stringMatching(`^InfrastructureError: .*${text}`);
const verdict = expect.stringMatching(/^SetupBroken: /);

describe('a failed pull', () => {
  const failing = waiting('ErrImagePull', 'unexpected status: 503 Service Unavailable');

  test.each(['429 Too Many Requests', 'read: connection reset by peer', 'Back-off pulling image'])(
    'is retried after "%s"',
    async (message) => {
      const pod = { 0: waiting('ImagePullBackOff', message), 75: running };
      expect(await outcome(awaitRedisPods, { pod })).toEqual({ second: 75, end: 'started' });
    },
  );

  test.each([
    ['ErrImagePull', 'failed to resolve reference "example:1": example:1: not found', 0],
    ['ErrImagePull', 'pull access denied, repository does not exist', 10],
    ['InvalidImageName', null, 0],
  ])('is final after %s %s', async (reason, message, second) => {
    const ended = await outcome(awaitRedisPods, { pod: { 0: waiting(reason, message) } });
    expect(ended).toEqual({ second, end: error('example:1 cannot be pulled') });
  });

  test('is an error when every retry fails, and on embedded without retries', async () => {
    const events = [event('Pulling', '', 4), event('Failed', 'Failed to pull image', 4)];
    const end = error('cannot be pulled');
    const pod = { 0: failing };
    expect(await outcome(awaitRedisPods, { pod, events })).toEqual({ second: 90, end });
    expect(await outcome(awaitRedisPods, { pod, provider: 'embedded' })).toEqual({
      second: 0,
      end,
    });
  });

  test.each([
    ['downloads', []],
    ['has succeeded and the status does not show it yet', [event('Pulled')]],
  ])('is waited for while its retry %s', async (_, later) => {
    const events = [event('Pulling', '', 2), event('Failed', 'Failed to pull image'), ...later];
    const ended = await outcome(awaitRedisPods, { pod: { 0: failing, 200: running }, events });
    expect(ended).toEqual({ second: 200, end: 'started' });
  });
});

describe.each([
  ['at the first start', awaitRedisPods, verdict],
  ['after a fault', (context: RunContext) => throwIfInfrastructureFailed(context), 'started'],
])('a pod that is still being created %s', (_, wait, notTheCluster) => {
  const end = async (events: readonly object[] | null, pod = creating) =>
    (await outcome(wait, { pod: { 0: pod }, events })).end;

  test('is an error while its image is being pulled', async () => {
    expect(await end([event('Pulling')])).toEqual(error('redis-0 .*example:1 is still being'));
  });
  test('is an error while its volume is attached elsewhere', async () => {
    expect(await end([event('FailedAttachVolume', 'Multi-Attach')])).toEqual(error('Multi-Attach'));
  });
  test('is an error when the Events cannot be read', async () => {
    expect(await end(null)).toEqual(error('right to list events'));
  });
  test('is left to the checks when its image is there or its ConfigMap is missing', async () => {
    expect(await end([event('Pulling'), event('Pulled')])).toEqual(notTheCluster);
    expect(await end([event('FailedMount', 'configmap "x" not found')])).toEqual(notTheCluster);
  });
});

describe('a cluster without capacity', () => {
  test('is waited for where an autoscaler may add a node; the pull deadline starts afterwards', async () => {
    const pod = { 0: unschedulable, 240: waiting('ErrImagePull', '503'), 260: running };
    expect((await outcome(awaitRedisPods, { pod, provider: 'kubeconfig' })).end).toBe('started');
    expect(await outcome(awaitRedisPods, { pod })).toEqual({
      second: 20,
      end: error('add capacity'),
    });
  });
  test('is an error after five minutes there', async () => {
    const ended = await outcome(awaitRedisPods, {
      pod: { 0: unschedulable },
      provider: 'kubeconfig',
    });
    expect(ended).toEqual({ second: 300, end: error('Insufficient cpu') });
  });
  test('after a fault is an error while a node is being added', async () => {
    const scenario = { pod: { 0: unschedulable }, events: [event('TriggeredScaleUp')] };
    expect((await outcome(throwIfInfrastructureFailed, scenario)).end).toEqual(
      error('adding a node'),
    );
  });
});

describe('pods that the API server refuses', () => {
  const quota = 'pods "redis-0" is forbidden: exceeded quota: none';
  const failedCreate = (why: string, uid = 'set') => ({
    involvedObject: { uid },
    reason: 'FailedCreate',
    message: `create Pod redis-0 in StatefulSet redis failed error: ${why}`,
  });

  test('are an error that quotes the refusal, long before the deadline', async () => {
    const ended = await outcome(awaitRedisPods, { events: [failedCreate(quota)] });
    expect(ended).toEqual({ second: 24, end: error('StatefulSet redis: .*exceeded quota') });
  });
  test('are an error for a Deployment, without Events', async () => {
    const conditions = [{ type: 'ReplicaFailure', reason: 'FailedCreate', message: quota }];
    const workload = { kind: 'Deployment', status: { conditions } };
    const { end } = await outcome(awaitRedisPods, { workload, events: null });
    expect(end).toEqual(error('Deployment redis: .*exceeded quota'));
  });
  test('fail the set-up when it lacks their ServiceAccount', async () => {
    const events = [failedCreate('serviceaccount "redis" not found')];
    expect(await outcome(awaitRedisPods, { events })).toEqual({ second: 24, end: verdict });
  });
  test('are waited for while a webhook is down, then an error', async () => {
    const ended = await outcome(awaitRedisPods, {
      events: [failedCreate('failed calling webhook')],
    });
    expect(ended).toEqual({ second: 300, end: error('failed calling webhook') });
  });
  test('do not count once the pod exists, or for an earlier StatefulSet of that name', async () => {
    const pod = { 5: creating, 60: running };
    expect((await outcome(awaitRedisPods, { pod, events: [failedCreate(quota)] })).end).toBe(
      'started',
    );
    const earlier = { pod: { 60: running }, events: [failedCreate(quota, 'earlier')] };
    expect((await outcome(awaitRedisPods, earlier)).end).toBe('started');
  });
});

describe('the observer', () => {
  const wait = (pod: Readonly<Record<number, PodState>>) =>
    outcome(observerStarted, { part: 'observer', pod });

  test('gets the time of a slow pull', async () => {
    expect(await wait({ 0: creating, 250: running })).toEqual({ second: 250, end: 'started' });
  });
  test('is named with its image when that cannot be pulled', async () => {
    const { end } = await wait({ 0: waiting('ErrImagePull', 'example:1: not found') });
    expect(end).toEqual(error('redis-0 cannot start: image example:1'));
  });
  test('never fails the set-up', async () => {
    const { end } = await wait({ 0: waiting('RunContainerError') });
    expect(end).toEqual(error('the observer pod does not start'));
  });
});
