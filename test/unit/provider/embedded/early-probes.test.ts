import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { startProbes } from '../../../../src/provider/embedded/agent/container/container-probes.ts';
import type { EarlyProbes } from '../../../../src/provider/embedded/agent/container/early-probes.ts';
import type { Pod, Probe } from '../../../../src/provider/embedded/agent/store/pod-objects.ts';
import { fakeCluster } from './cluster.ts';

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
});
afterEach(() => {
  vi.useRealTimers();
});

type Probes = Partial<Record<'startupProbe' | 'readinessProbe' | 'livenessProbe', Probe>>;

const delayed = (initialDelaySeconds: number, rest: Probe = {}): Probe => ({
  initialDelaySeconds,
  ...rest,
});

/** `log` has the first time, in seconds, at which each thing happened. */
function probing(probes: Probes, passes: (seconds: number) => boolean, isOn = true) {
  const { store } = fakeCluster();
  const container = { name: 'c', image: 'redis:8.0', ...probes };
  const pod: Pod = store.create({
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'p' },
    spec: { containers: [container] },
    status: { phase: 'Pending', conditions: [] },
  });
  const containerStartMs = performance.now();
  const seconds = () => Math.floor((performance.now() - containerStartMs) / 500) / 2;
  const log: Record<string, number> = {};
  const note = (what: string) => {
    log[what] ??= seconds();
  };
  const early: EarlyProbes = { isOn, unconfirmed: new Set(), onPass: () => note('early') };
  const running = startProbes({
    store,
    pod,
    container,
    containerStartMs,
    early,
    attempt: async (probe) => {
      if (probe === probes.livenessProbe) note('liveness');
      return { ok: passes(seconds()), message: '' };
    },
    onStarted: () => note('started'),
    onReady: (ready) => note(ready ? 'ready' : 'unready'),
    onDead: () => note('killed'),
  });
  onTestFinished(running.stop);
  const until = (to: number) =>
    vi.advanceTimersByTimeAsync(containerStartMs + to * 1000 - performance.now());
  return { log, early, until, running, store };
}

const all = () => ({
  startupProbe: delayed(20, { failureThreshold: 2 }),
  readinessProbe: delayed(30, { successThreshold: 3 }),
  livenessProbe: delayed(5),
});

test('a container is ready early, its failures leave no Event, and liveness keeps its time', async () => {
  const { log, early, until, store } = probing(all(), (seconds) => seconds >= 4);
  await until(29);
  expect(log).toEqual({ early: 4, started: 4, ready: 5, liveness: 21 });
  expect(store.list('Event')).toEqual([]);
  expect(early.unconfirmed.size).toBe(1);
  await until(31);
  expect(early.unconfirmed.size).toBe(0);
});

test('every delay stays while the shortcut is off', async () => {
  const { log, until } = probing(all(), () => true, false);
  await until(60);
  expect(log).toEqual({ started: 20, liveness: 21, ready: 50 });
});

test('the end of the shortcut ends the early attempts of a running container', async () => {
  const { log, early, until } = probing({ readinessProbe: delayed(30) }, (seconds) => seconds >= 4);
  await until(3);
  early.isOn = false;
  await until(60);
  expect(log).toEqual({ started: 0, ready: 30 });
});

test('an early success saves no container that the real timers kill', async () => {
  const { log, early, until } = probing(all(), (seconds) => seconds < 10);
  await until(60);
  expect(log).toEqual({ early: 0, started: 0, ready: 1, unready: 20.5, killed: 30 });
  expect(early.unconfirmed.size).toBe(0);
});

test('the first real failure takes an early readiness back, and a later one needs the threshold', async () => {
  const first = probing({ readinessProbe: delayed(30) }, (seconds) => seconds < 10);
  const later = probing({ readinessProbe: delayed(30) }, (seconds) => seconds < 35);
  await first.until(90);
  expect([first.log.unready, later.log.unready]).toEqual([30.5, 60]);
});

test('probes without a delay take no shortcut', async () => {
  const { log, until } = probing({ startupProbe: {}, readinessProbe: {} }, (at) => at >= 4);
  await until(30);
  expect(log).toEqual({ started: 11, ready: 11 });
});

test('nobody waits for a container whose pod is being deleted', async () => {
  const { early, until, running } = probing(all(), () => true);
  await until(5);
  running.terminating();
  expect(early.unconfirmed.size).toBe(0);
});
