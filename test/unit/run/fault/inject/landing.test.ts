import { expect, test } from 'vitest';
import type { EventBody } from '../../../../../src/model/event.ts';
import type { ContainerState, PodState } from '../../../../../src/model/kube/pod.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import { confirmLanded } from '../../../../../src/run/fault/inject/landing.ts';
import type { InjectedFault } from '../../../../../src/run/injected-fault.ts';
import { podState } from '../../../checker/script-cluster.ts';
import { ipOf, victim } from '../../../checker/script-plan.ts';

/** A fault is confirmed however long its pod takes to stop. The clock advances only in waits. */
const target = { ...victim, container: 'redis' };
const container = (name: string, state: ContainerState['state']): ContainerState => ({
  name,
  image: name,
  state,
  reason: null,
  message: null,
  exitCode: state === 'terminated' ? 0 : null,
  restarts: 0,
  ready: false,
  lastExit: null,
});

/**
 * The events recorded for a pod, given its state at each second after its deletion (null: gone).
 * With `runIdAt`, its server is killed instead and reports this run_id.
 */
async function landing(
  held: boolean,
  podAt: (seconds: number) => Partial<PodState> | null,
  runIdAt?: (seconds: number) => string | null,
  restarts = 0,
) {
  let nowUs = 0;
  const recorded: EventBody[] = [];
  const before = {
    ...podState(0, ipOf(0)),
    containers: [{ ...container('redis', 'running'), restarts }],
  };
  const context = {
    clock: {
      nowUs: () => nowUs,
      sleep: (ms: number) => {
        nowUs += Math.max(ms, 500) * 1000;
        return Promise.resolve();
      },
    },
    signal: new AbortController().signal,
    recorder: {
      events: [{ atUs: 0, kind: 'pod', part: 'redis', pod: before }],
      nowUs: () => nowUs,
      record: (event: EventBody) => recorded.push(event),
      get world() {
        const change = podAt(nowUs / 1e6);
        const pod = { ...podState(0, ipOf(0)), terminating: true, ...change };
        const runId = runIdAt?.(nowUs / 1e6);
        const views = runId ? [[target.uid, { server: { runId } }] as const] : [];
        const pods = change === null ? [] : [[target.uid, { pod, part: 'redis' }] as const];
        return { pods: new Map(pods), views: new Map(views) };
      },
    },
  } as unknown as TopologyContext;
  const injected = {
    id: 'f1',
    fault: { name: 'any', lastsMs: null, shownBy: runIdAt ? 'new-run-id' : 'uid-gone' },
    step: { hold: held ? 'auto' : 'none' },
    targets: [target],
    held,
    holds: held ? [{}] : [],
    predicted: null,
    injectedUs: 0,
    runIds: new Map([[target.uid, 'before']]),
  } as unknown as InjectedFault;
  await confirmLanded(context, injected);
  const [event] = recorded;
  return event?.kind === 'fault' ? { stage: event.stage, detail: event.detail } : null;
}

test('confirms a held server whose sidecar ignores SIGTERM', async () => {
  const containers = [container('redis', 'terminated'), container('exporter', 'running')];
  expect(await landing(true, () => ({ containers, graceSeconds: 600 }))).toEqual({
    stage: 'landed',
    detail: 'redis-0: held: redis stopped, exporter not yet, UID kept',
  });
  const living = [container('redis', 'running'), container('exporter', 'terminated')];
  expect(await landing(true, () => ({ containers: living }))).toMatchObject({ stage: 'missed' });
});

test('waits for the pod’s whole grace period', async () => {
  const drains = (graceSeconds: number) =>
    landing(false, (seconds) => (seconds < 85 ? { graceSeconds } : null));
  expect(await drains(90)).toEqual({ stage: 'landed', detail: 'redis-0: UID gone' });
  expect(await drains(1)).toMatchObject({ stage: 'missed' });
});

test('waits out the kubelet’s backoff for a server that was killed often', async () => {
  const waiting = (reason: string) => (seconds: number) => ({
    terminating: false,
    containers: [
      seconds < 160
        ? { ...container('redis', 'waiting'), reason }
        : { ...container('redis', 'running'), restarts: 6 },
    ],
  });
  const killed = (reason: string) =>
    landing(false, waiting(reason), (seconds) => (seconds < 161 ? null : 'after'));
  expect(await killed('CrashLoopBackOff')).toEqual({
    stage: 'landed',
    detail: 'redis-0: run_id changed',
  });
  expect(await killed('ImagePullBackOff')).toMatchObject({ stage: 'missed' });
});

test.each([
  [5, 'landed'],
  [0, 'missed'],
])('a kill after %i restarts, whose status names no back-off, has %s', async (restarts, stage) => {
  const containers = [{ ...container('redis', 'terminated'), reason: 'Error', restarts }];
  const podAt = () => ({ terminating: false, containers });
  const runIdAt = (seconds: number) => (seconds < 161 ? null : 'after');
  expect(await landing(false, podAt, runIdAt, restarts)).toMatchObject({ stage });
});

test.each<[string, ContainerState]>([
  ['crashes at every start', { ...container('redis', 'waiting'), reason: 'CrashLoopBackOff' }],
  ['hangs in its start script', container('redis', 'running')],
])('a kill has landed although the server then %s', async (_, state) => {
  let polledUntilSeconds = 0;
  const podAt = (seconds: number) => {
    polledUntilSeconds = seconds;
    return { terminating: false, containers: [{ ...state, restarts: 1 }] };
  };
  expect(await landing(false, podAt, () => null)).toEqual({
    stage: 'landed',
    detail: 'redis-0: its container was restarted, and the server does not answer yet',
  });
  expect(polledUntilSeconds).toBeLessThan(state.state === 'running' ? 15 : 1); // the test's own clock
});

test('a kill has landed when its pod is never restarted', async () => {
  const failed = () => ({ terminating: false, phase: 'Failed' as const });
  expect(await landing(false, failed, () => null)).toMatchObject({ stage: 'landed' });
});

test('the restart of a sidecar does not prove a kill', async () => {
  const sidecar = { ...container('exporter', 'running'), restarts: 1 };
  const pod = () => ({ terminating: false, containers: [container('redis', 'running'), sidecar] });
  expect(await landing(false, pod, () => 'before')).toMatchObject({ stage: 'missed' });
});

test('a restarted server that needs a few seconds is confirmed by its run_id', async () => {
  const containers = [{ ...container('redis', 'running'), restarts: 1 }];
  const runIdAt = (seconds: number) => (seconds < 8 ? null : 'after');
  const landed = await landing(false, () => ({ terminating: false, containers }), runIdAt);
  expect(landed?.detail).toBe('redis-0: run_id changed');
});
