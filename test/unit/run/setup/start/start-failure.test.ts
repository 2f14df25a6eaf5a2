import { describe, expect, test } from 'vitest';
import { mappedImage } from '../../../../../src/kube/images.ts';
import type { ContainerState, PodState } from '../../../../../src/model/kube/pod.ts';
import type { ProviderName } from '../../../../../src/model/plan.ts';
import {
  crashedSince,
  endedServer,
  startFailureOf as startTroubleOn,
} from '../../../../../src/run/setup/start/start-failure.ts';

/** Transient start problems are ignored; lasting ones are classified by their cause. */

const startTrouble = (one: PodState) => startTroubleOn(one, 'kind');

const server: ContainerState = {
  name: 'redis',
  image: 'redis:8.0',
  state: 'waiting',
  reason: null,
  message: null,
  exitCode: null,
  restarts: 0,
  ready: false,
  lastExit: null,
};

function pod(change: Partial<PodState>, container: Partial<ContainerState> = {}): PodState {
  return {
    name: 'redis-0',
    uid: 'u',
    labels: {},
    owner: null,
    nodeName: null,
    phase: 'Pending',
    ips: [],
    ready: false,
    terminating: false,
    finalizers: [],
    containers: [{ ...server, ...container }],
    reason: null,
    ...change,
  };
}

test('a new pod has no start failure', () => {
  expect(startTrouble(pod({}))).toBeNull();
  expect(startTrouble(pod({}, { reason: 'ContainerCreating' }))).toBeNull();
});

describe('not scheduled', () => {
  test.each([
    'Unschedulable: 0/1 nodes are available: persistentvolumeclaim "data-redis-4" not found. not found',
    'Unschedulable: 0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims.',
    'Unschedulable: 0/3 nodes are available: 3 node(s) had volume node affinity conflict.',
  ])('a claim is given the time of its provisioner: %s', (reason) => {
    const failure = startTrouble(pod({ reason }));
    expect(failure).toMatchObject({ kind: 'infrastructure', text: reason });
    expect(failure?.lastsMs).toBeGreaterThanOrEqual(60_000);
    expect(failure?.next).toContain('storage class');
  });

  test('reports a lack of capacity within 30 s', () => {
    // Kubernetes 1.34, whole: its claims are of devices
    const reason =
      'Unschedulable: 0/1 nodes are available: 1 Insufficient cpu. no new claims to deallocate, preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.';
    const failure = startTrouble(pod({ reason }));
    expect(failure).toMatchObject({ kind: 'infrastructure' });
    expect(failure?.lastsMs).toBeGreaterThanOrEqual(10_000);
    expect(failure?.lastsMs).toBeLessThan(30_000);
    expect(failure?.next).toContain('add capacity');
  });

  test('advises --nodes only for a cluster that the run creates', () => {
    const pending = pod({ reason: 'Unschedulable: 0/1 nodes are available: 1 Insufficient cpu.' });
    expect(startTroubleOn(pending, 'kind')?.next).toContain('--nodes');
    expect(startTroubleOn(pending, 'kubeconfig')?.next).toBe('; add capacity to the cluster');
  });

  test('ignores a stale scheduler message on a pod that has a node', () => {
    expect(startTrouble(pod({ nodeName: 'node-1', reason: 'Unschedulable: x' }))).toBeNull();
  });
});

test('a failed pull is an infrastructure failure, a missing ConfigMap a configuration failure', () => {
  const pull = startTrouble(pod({ nodeName: 'n' }, { reason: 'ImagePullBackOff', message: 'no' }));
  expect(pull).toMatchObject({ kind: 'infrastructure' });
  expect(pull?.text).toBe('image redis:8.0 cannot be pulled (redis: ImagePullBackOff no)');
  const config = startTrouble(pod({ nodeName: 'n' }, { reason: 'CreateContainerConfigError' }));
  expect(config).toMatchObject({ kind: 'configuration' });
});

test('a third start is a crash loop and counts at once; a second one does not', () => {
  const lastExit = { reason: 'Error', exitCode: 7 };
  const crashed = startTrouble(pod({ nodeName: 'n' }, { restarts: 2, lastExit }));
  expect(crashed).toMatchObject({ kind: 'crash', lastsMs: 0 });
  expect(crashed?.text).toBe('redis crashed: Error, exit code 7, 2 restarts');
  expect(startTrouble(pod({ nodeName: 'n' }, { restarts: 1, lastExit }))).toBeNull();
  expect(startTrouble(pod({ nodeName: 'n' }, { restarts: 2, lastExit, ready: true }))).toBeNull();
});

test('an app that crashed until its servers were there gets another start', () => {
  const at = (restarts: number, state: ContainerState['state']) => pod({}, { restarts, state });
  const first = at(2, 'waiting');
  expect(crashedSince(first, first)).toBe(false);
  expect(crashedSince(first, at(3, 'running'))).toBe(false);
  expect(crashedSince(first, at(3, 'waiting'))).toBe(true);
  expect(crashedSince(first, at(4, 'running'))).toBe(true);
  expect(crashedSince(at(0, 'running'), at(1, 'waiting'))).toBe(false);
  expect(crashedSince(at(0, 'running'), at(2, 'running'))).toBe(true);
});

describe('a server that has ended since it was ready', () => {
  const lastExit = { reason: 'Error', exitCode: 137 };
  test.each<[string, Partial<ContainerState>, string]>([
    [
      'exited with 0 after a restart',
      { state: 'terminated', reason: 'Completed', exitCode: 0, restarts: 1, lastExit },
      'exit code 137, 1 restart',
    ],
    [
      'waits to be',
      { reason: 'CrashLoopBackOff', restarts: 3, lastExit },
      'exit code 137, 3 restarts',
    ],
    [
      'not yet restarted',
      { state: 'terminated', reason: 'OOMKilled', exitCode: 137 },
      'OOMKilled, exit code 137',
    ],
  ])('%s', (_, container, words) => {
    expect(endedServer(pod({ nodeName: 'n' }, container))?.text).toContain(words);
  });

  test('ignores a running server and a completed init container', () => {
    const init: ContainerState = { ...server, name: 'init', state: 'terminated', exitCode: 0 };
    const running: ContainerState = { ...server, state: 'running', ready: true };
    expect(endedServer(pod({ nodeName: 'n', containers: [init, running] }))).toBeNull();
    // One restart at the first start does not explain a later API server outage.
    const restarted = { ...running, restarts: 1, lastExit };
    expect(endedServer(pod({ nodeName: 'n', containers: [init, restarted] }))).toBeNull();
  });
});

describe('the advice for an image that cannot be pulled', () => {
  const adviceFor = (provider: ProviderName, ...images: string[]) => {
    const containers = images.map((image) => ({ ...server, image, reason: 'ImagePullBackOff' }));
    return startTroubleOn(pod({ containers }), provider)?.next ?? '';
  };

  test("on the user's cluster maps each image of the pod to its original", () => {
    const images = ['docker.io/bitnami/redis:7.2', 'a.invalid/library/busybox:1@sha256:00'];
    const pairs = [...adviceFor('kubeconfig', ...images).matchAll(/--image (\S+)=(\S+)/g)].map(
      ([, from = '', to = '']) => ({ from, to }),
    );
    expect(images.map((image) => mappedImage(pairs, image))).toEqual([
      'bitnamilegacy/redis:7.2',
      'busybox:1@sha256:00',
    ]);
    expect(adviceFor('kubeconfig', 'redis:0', 'bitnami/redis-exporter:1')).not.toMatch(/bitnami/i);
  });

  test('names no legacy copy of Debian 10', () => {
    const advice = adviceFor('kubeconfig', 'bitnami/redis:6.0.9-debian-10-r0');
    expect(advice).toContain('kept no copy');
    expect(advice).not.toContain('bitnamilegacy');
  });

  test('on kind says how to bring a private image', () => {
    expect(adviceFor('kind', 'a.invalid/redis:1')).toContain('--load-image a.invalid/redis:1');
  });
});
