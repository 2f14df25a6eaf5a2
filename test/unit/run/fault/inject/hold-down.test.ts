import { expect, test } from 'vitest';
import type { Clock } from '../../../../../src/platform/clock.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import { awaitPromotions } from '../../../../../src/run/fault/inject/hold-down.ts';
import type { InjectedFault } from '../../../../../src/run/injected-fault.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { clusterTopology } from '../../../../../src/topology/cluster/cluster.ts';
import { podState, viewEvent } from '../../../checker/script-cluster.ts';
import { ipOf, victim } from '../../../checker/script-plan.ts';

/** Waits on a simulated clock for a replica of redis-0 to take over. */
async function awaited(promoted: boolean) {
  let nowUs = 0;
  const clock: Clock = {
    nowUs: () => nowUs,
    wallMs: () => nowUs / 1000,
    sleep: async (ms) => {
      nowUs += ms * 1000;
    },
  };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  const state = { promoted, back: false, victimIp: ipOf(0), flag: null };
  for (const index of [1, 2, 3, 4, 5]) {
    recorder.record({ kind: 'pod', part: 'redis', pod: podState(index, ipOf(0)) });
    recorder.record(viewEvent(index, 0, state, undefined));
  }
  const lines: unknown[] = [];
  const progress = { status: () => {}, say: (...line: unknown[]) => lines.push(line) };
  const { signal } = new AbortController();
  const context = { topology: clusterTopology, recorder, clock, signal, progress };
  const timing = clusterTopology.timing({ silenceMs: 5000, known: true });
  const result = await awaitPromotions(
    context as unknown as TopologyContext,
    { timing, targets: [victim], fault: {} } as unknown as InjectedFault,
  );
  return { result, lines };
}

test('announces that promotion is failing when its deadline passes', async () => {
  expect(await awaited(false)).toEqual({
    result: false,
    lines: [[expect.stringMatching(/^promotion is failing: no promotion within/), 'bad']],
  });
});

test('names the promoted replica and raises no alert', async () => {
  expect(await awaited(true)).toEqual({ result: true, lines: [['promoted: redis-3']] });
});
