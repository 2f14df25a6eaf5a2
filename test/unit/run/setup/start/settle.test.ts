import { expect, test } from 'vitest';
import type { EventBody } from '../../../../../src/model/event.ts';
import type { Clock } from '../../../../../src/platform/clock.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import { awaitHealthy, awaitSteadyPods } from '../../../../../src/run/setup/start/settle.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { clusterTopology } from '../../../../../src/topology/cluster/cluster.ts';
import { expectationOf } from '../../../../../src/topology/cluster/expectation.ts';
import { podState, viewEvent } from '../../../checker/script-cluster.ts';
import { ipOf, plan } from '../../../checker/script-plan.ts';

/**
 * The stability window lasts until it is fully covered. Six healthy pods on a simulated clock, with
 * heartbeats missing for a while.
 */
const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
const indices = [0, 1, 2, 3, 4, 5];

/** The seconds observed, when heartbeats are left out in the given seconds. */
async function watched(
  missing: { readonly listed?: (s: number) => boolean; readonly looks?: (s: number) => boolean },
  forMs: number,
  timeoutMs = 60_000,
): Promise<number> {
  let nowUs = 0;
  const second = (s: number) => {
    const say = (body: EventBody) => recorder.record(body, s * 1e6);
    const looks = indices.map((index) => ({ uid: `uid-${index}`, turn: 1, agoUs: 0 }));
    if (!missing.looks?.(s)) say({ kind: 'looks', looks });
    if (!missing.listed?.(s)) {
      say({ kind: 'listed', pods: indices.map((index) => ({ uid: `uid-${index}`, turn: 1 })) });
    }
  };
  const clock: Clock = {
    nowUs: () => nowUs,
    wallMs: () => nowUs / 1000,
    sleep: async (ms) => {
      const from = Math.floor(nowUs / 1e6);
      nowUs += ms * 1000;
      for (let s = from + 1; s <= nowUs / 1e6; s++) second(s);
    },
  };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  for (const index of indices) {
    recorder.record({ kind: 'pod', part: 'redis', pod: podState(index, ipOf(0)), turn: 1 });
    recorder.record({ ...viewEvent(index, 0, now, undefined), turn: 1 } as EventBody);
  }
  second(0);
  const progress = { status: () => {}, say: () => {} };
  const context = {
    topology: clusterTopology,
    recorder,
    clock,
    signal: new AbortController().signal,
    progress,
  };
  const expectation = expectationOf(recorder.world);
  expect(
    await awaitHealthy(context as unknown as TopologyContext, expectation, forMs, timeoutMs),
  ).toBe(true);
  return nowUs / 1e6;
}
const between = (from: number, to: number) => (s: number) => s > from && s < to;

test('observes a healthy set-up for exactly the window when there is no gap', async () => {
  expect(await watched({}, 10_000)).toBeCloseTo(10, 1);
  expect(await watched({ listed: between(2, 6), looks: between(2, 4) }, 10_000)).toBeCloseTo(10, 1);
});

test('restarts the window after a coverage gap', async () => {
  expect(await watched({ listed: between(0, 8) }, 10_000)).toBeCloseTo(18, 1);
  expect(await watched({ looks: between(3, 7) }, 10_000)).toBeCloseTo(17, 1);
  expect(await watched({ listed: between(1, 8), looks: between(12, 16) }, 10_000)).toBeCloseTo(
    26,
    1,
  );
});

test('stops restarting at the deadline, and ignores gaps for a zero window', async () => {
  expect(await watched({ listed: (s) => s > 0 }, 10_000, 20_000)).toBeLessThanOrEqual(31);
  expect(await watched({ listed: between(0, 8) }, 0)).toBe(0);
});

test('announces a failing check once, at the deadline', async () => {
  let nowUs = 0;
  const clock: Clock = {
    nowUs: () => nowUs,
    wallMs: () => nowUs / 1000,
    sleep: async (ms) => {
      nowUs += ms * 1000;
    },
  };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  for (const index of indices) {
    recorder.record({ kind: 'pod', part: 'redis', pod: podState(index, ipOf(0)), turn: 1 });
    recorder.record({ ...viewEvent(index, 0, now, undefined), turn: 1 } as EventBody);
  }
  const expectation = expectationOf(recorder.world);
  const announced = async () => {
    const lines: string[] = [];
    const progress = { status: () => {}, say: (text: string) => lines.push(text) };
    const { signal } = new AbortController();
    const context = { plan, topology: clusterTopology, recorder, clock, signal, progress };
    expect(await awaitHealthy(context as unknown as TopologyContext, expectation, 0, 200)).toBe(
      false,
    );
    return lines;
  };
  recorder.record({
    kind: 'pod',
    part: 'redis',
    pod: { ...podState(5, ipOf(0)), ready: false },
    turn: 2,
  });
  expect(await announced()).toEqual([
    expect.stringMatching(/^topology-converged is failing: .*redis-5/),
  ]);
});

/** The lines printed in a stability window of 10 s, in which a pod is not ready at the given times. */
async function alertsInWindow(isUnready: (seconds: number) => boolean) {
  let nowUs = 0;
  const clock: Clock = {
    nowUs: () => nowUs,
    wallMs: () => nowUs / 1000,
    sleep: async (ms) => {
      const wasUnready = isUnready(nowUs / 1e6);
      nowUs += ms * 1000;
      if (isUnready(nowUs / 1e6) === wasUnready) return;
      const pod = { ...podState(5, ipOf(0)), ready: wasUnready };
      recorder.record({ kind: 'pod', part: 'redis', pod });
    },
  };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  for (const index of indices) {
    recorder.record({ kind: 'pod', part: 'redis', pod: podState(index, ipOf(0)) });
    recorder.record(viewEvent(index, 0, now, undefined));
  }
  const lines: unknown[] = [];
  const progress = { status: () => {}, say: (...line: unknown[]) => lines.push(line) };
  const { signal } = new AbortController();
  const context = { plan, topology: clusterTopology, recorder, clock, signal, progress };
  const expectation = expectationOf(recorder.world);
  await awaitHealthy(context as unknown as TopologyContext, expectation, 10_000, 20_000);
  return lines;
}

test('announces a relapse in the stability window once, as a risk', async () => {
  expect(await alertsInWindow(between(3, 5))).toEqual([
    [expect.stringMatching(/^topology-converged is at risk: .*redis-5/), 'open'],
  ]);
});

test('announces nothing while the set-up stays healthy', async () => {
  expect(await alertsInWindow(() => false)).toEqual([]);
});

test.each([
  ['restart during the wait name their exit', 1, [{ kind: 'crash-loop', how: 'ended' }]],
  ['only become unready name none', 0, []],
])('pods that are never steady and %s', async (_, growth, symptoms) => {
  let [nowUs, turn] = [0, 0];
  const flap = () => {
    const pod = podState(0, ipOf(0));
    const lastExit = { reason: 'Completed', exitCode: 0 };
    const containers = pod.containers.map((one) => ({
      ...one,
      restarts: 2 + growth * turn,
      lastExit,
    }));
    for (const ready of [false, true])
      recorder.record({
        kind: 'pod',
        part: 'redis',
        pod: { ...pod, ready, containers },
        turn: ++turn,
      });
  };
  const sleep = async (ms) => {
    nowUs += ms * 1000;
    if (nowUs > turn * 1e6) flap();
  };
  const clock = { nowUs: () => nowUs, wallMs: () => nowUs / 1000, sleep };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  flap();
  const context = {
    recorder,
    clock,
    signal: new AbortController().signal,
    progress: { status() {} },
  };
  const error = await awaitSteadyPods(context, 20_000).catch((thrown) => thrown);
  expect([error.name, error.symptoms]).toEqual(['SetupBroken', symptoms]);
});
