import { describe, expect, test } from 'vitest';
import { clockSteps } from '../../../../src/checker/guards/clock-steps.ts';
import { gapsOf } from '../../../../src/checker/guards/gaps.ts';
import {
  observerGuards,
  silences,
  silencesAfterWindows,
} from '../../../../src/checker/guards/silence.ts';
import type { Span } from '../../../../src/model/duration.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { serverView } from '../../topology/replication-world.ts';
import { at, indexedFault, runIndexOf } from '../small-index.ts';

const span = (fromS: number, toS: number): Span => ({ fromUs: fromS * 1e6, toUs: toS * 1e6 });
const blind = (fromS: number, toS: number) =>
  at(toS * 1000, { kind: 'blind', ...span(fromS, toS) });
const echo = (s: number, offsetUs: number, errorUs = 0) =>
  at(s * 1000, { kind: 'clock', offsetUs, errorUs });

describe('load from 5 s, faults at 10 s and 30 s, the drain at 50 s', () => {
  const faults = [indexedFault({ endUs: 30e6 }), indexedFault({ id: 'f2', beginUs: 30e6 })];
  const phases = [
    at(5000, { kind: 'phase', name: 'load-before', edge: 'begin' }),
    at(50_000, { kind: 'phase', name: 'drain', edge: 'begin' }),
  ];
  const unmet = (events: readonly RunEvent[], observer: readonly Span[] = []) => {
    const gaps = { servers: new Map(), pods: [], observer };
    const run = { ...runIndexOf([]), events: [...phases, ...events], faults, gaps };
    return faults.map((fault) => observerGuards(run, fault));
  };
  const doubted = (...events: RunEvent[]) =>
    unmet(events).flatMap((lines, index) => lines.map(() => faults[index]?.id));

  test.each<[fromS: number, toS: number, ids: string[]]>([
    [1, 5, []],
    [7, 11, ['f1']],
    [26, 30, ['f1']],
    [28, 32, ['f1', 'f2']],
    [30, 34, ['f2']],
    [50, 54, []],
  ])('a silence or a step of the clock from %i s to %i s puts %j in doubt', (fromS, toS, ids) => {
    expect(doubted(blind(fromS, toS))).toEqual(ids);
    expect(doubted(echo(fromS, 0), echo(toS, 2_000_001))).toEqual(ids);
  });
  test('a silence that ended before the first fault puts nothing in doubt, unlike a step', () => {
    expect(doubted(blind(5, 9))).toEqual([]);
    expect(doubted(echo(5, 0), echo(9, 2_000_001))).toEqual(['f1']);
  });
  test('a silence during one fault does not hide a coverage gap during the next', () => {
    expect(unmet([blind(20, 23)], [span(20, 40)]).map((lines) => lines.length)).toEqual([1, 1]);
  });
  test('tolerates a clock step of 2 s', () => {
    expect(doubted(echo(11, 0), echo(12, 2e6))).toEqual([]);
  });
  test('silences and long coverage gaps are reported in order, each once', () => {
    const [first] = unmet([blind(20, 23)], [span(11, 14), span(16, 18), span(20, 23)]);
    expect(first).toEqual([
      expect.stringContaining('from 11.0 s'),
      expect.stringContaining('from 20.0 s'),
    ]);
  });
});

test('two echoes may differ by the errors of both', () => {
  const steps = (us: number) => clockSteps({ events: [echo(1, 0, 30), echo(2, us, 70)] });
  expect(steps(100)).toEqual([]);
  expect(steps(101)).toEqual([{ ...span(1, 2), errorUs: 101 }]);
});

describe('a silence', () => {
  const looks = (s: number, ...agoS: number[]) =>
    at(s * 1000, {
      kind: 'looks',
      looks: agoS.map((ago, index) => ({ uid: `${index}`, turn: 1, agoUs: ago * 1e6 })),
    });
  const cut = (...told: RunEvent[]) => silences({ events: [...told, blind(10, 20)] });

  test('is split at the newest poll of each event, in poll order', () => {
    expect(cut(looks(16, 1, 2), looks(17, 5))).toEqual([span(10, 12), span(12, 15), span(15, 20)]);
  });
  test('is not split by polls at its ends, nor by an event without polls', () => {
    expect(cut(looks(10, 0), looks(15), looks(20, 0))).toEqual([span(10, 20)]);
  });
});

test('a server that went away must be polled until its pod is gone', () => {
  const seen = at(1000, { kind: 'view', view: serverView(0, null), turn: 1 });
  const unseen = (event: RunEvent) => gapsOf([seen, event], 9e6)?.servers.get('uid-0');
  expect(unseen(at(2000, { kind: 'target-gone', pod: 'redis-0', uid: 'uid-0' }))).toHaveLength(1);
  expect(unseen(at(2000, { kind: 'pod-gone', name: 'redis-0', uid: 'uid-0' }))).toEqual([]);
});

// biome-ignore format: one case in each line
test.each([
  ['after the recovery and its window', {}, 0, 1],
  ['without a recovery', { recoveredUs: null }, 1, 1],
  ['before the recovery', { recoveredUs: 26e6 }, 1, 1],
  ['in a window that never ended', { phase: { edge: 'begin' } }, 1, 0],
  ['after another phase', { phase: { name: 'recover' } }, 1, 0],
  ['that began within the window', { silence: blind(19, 25) }, 1, 0],
  ['that lasts into the next fault', { silence: blind(22, 31) }, 1, 0],
])('a silence %s', (_, { recoveredUs = 15e6, phase, silence = blind(22, 25) }, doubts, afterWindows) => {
  const faults = [indexedFault({ endUs: 30e6 }), indexedFault({ id: 'f2', beginUs: 30e6 })];
  const events = [at(20_000, { kind: 'phase', name: 'window', edge: 'end', ...phase }), silence];
  const run = { events, faults, endUs: 100e6 };
  expect(observerGuards(run, faults[0], recoveredUs)).toHaveLength(doubts);
  expect(silencesAfterWindows(run)).toHaveLength(afterWindows);
});
