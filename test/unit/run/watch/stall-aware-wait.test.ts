import { describe, expect, test } from 'vitest';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Clock } from '../../../../src/platform/clock.ts';
import type { Recorder } from '../../../../src/run/watch/recorder.ts';
import { waitExcludingStalls } from '../../../../src/run/watch/stall-aware-wait.ts';

/**
 * Host stalls extend a deadline, but not for ever. A simulated clock with one host sample a second.
 */
const waiting = (
  runDelay: (second: number) => number,
  { sampledAtS = 0, tiltUntilS = 0 }: { sampledAtS?: number; tiltUntilS?: number } = {},
) => {
  let nowUs = 0;
  const tilted = (atS: number, tilt: boolean) =>
    ({
      kind: 'view',
      atUs: atS * 1e6,
      view: { kind: 'sentinel', uid: 's', sentinel: { tilt } },
    }) as unknown as RunEvent;
  const events: RunEvent[] = tiltUntilS > 0 ? [tilted(0, true)] : [];
  const clock: Clock = {
    nowUs: () => nowUs,
    wallMs: () => nowUs / 1000,
    sleep: async (ms) => {
      const before = Math.floor(nowUs / 1e6 - sampledAtS);
      nowUs += ms * 1000;
      for (let second = before + 1; second <= nowUs / 1e6 - sampledAtS; second++) {
        const host = { kind: 'host', cpuPressure: 1, steal: 0, loopLagMs: 1 } as const;
        events.push({ atUs: (second + sampledAtS) * 1e6, ...host, runDelay: runDelay(second) });
        if (second === tiltUntilS) events.push(tilted(second, false));
      }
    },
  };
  const recorder = { nowUs: () => nowUs, events } as unknown as Recorder;
  const { signal } = new AbortController();
  const wait = { what: 'it', timeoutMs: 10_000, everyMs: 100 };
  return waitExcludingStalls({ recorder, clock, signal }, wait, () => ({
    done: false,
    seen: 'nothing',
  })).then(
    () => Number.NaN,
    (error: unknown) => {
      expect(String(error)).toMatch(/for it; last seen: nothing/);
      return nowUs / 1e6;
    },
  );
};

describe('a deadline of 10 s', () => {
  test.each<[string, (second: number) => number, untilS: number]>([
    ['on a machine that had time', () => 0.1, 10],
    [
      'beside something that took it for 4 s',
      (second) => (second > 2 && second <= 6 ? 0.8 : 0.1),
      14,
    ],
    [
      'that was put off while it was put off',
      (second) => (second > 8 && second <= 16 ? 0.8 : 0.1),
      18,
    ],
    ['on a machine that never has time: twice', () => 0.9, 20],
  ])('%s', async (_, runDelay, untilS) => {
    expect(await waiting(runDelay)).toBeCloseTo(untilS, 0);
  });

  test('waits for the host sample that covers it, which may show a stall', async () => {
    const untilS = await waiting((second) => (second === 10 ? 0.8 : 0.1), { sampledAtS: 0.6 });
    expect(untilS).toBeCloseTo(11.6, 1);
  });

  test('is extended by a Sentinel’s earlier TILT, as in the checker', async () => {
    expect(await waiting(() => 0.1, { tiltUntilS: 6 })).toBeCloseTo(16, 1);
  });
});
