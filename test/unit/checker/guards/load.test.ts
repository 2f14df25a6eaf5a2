import { describe, expect, test } from 'vitest';
import { loadCounts } from '../../../../src/checker/availability/load-counts.ts';
import { loadFinding } from '../../../../src/checker/guards/load.ts';
import type { IndexedFault } from '../../../../src/checker/run-index.ts';
import type { Recovery } from '../../../../src/checker/structure/convergence.ts';
import { loadNeeds } from '../../../../src/expectations/load-needs.ts';
import type { EventBody, RunEvent } from '../../../../src/model/event.ts';
import { notReported } from '../../../../src/model/operation.ts';
import { plan, victim } from '../script-plan.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../small-index.ts';

/** The victim's `hits` and another's `k1`, each every 100 ms from 0 to 60 s; the fault is at 10 s. */
const keys = ['hits', 'k1'] as const;
const operations = Array.from({ length: 600 }, (_, step) => step * 100_000).flatMap((startUs) =>
  keys.map((key) => request({ id: `${key}${startUs}`, key, startUs, endUs: startUs + 1000 })),
);
const slots = [at(0, initial('hits', 100)), at(0, initial('k1', 6000))];
const sample = (change: Partial<Extract<EventBody, { kind: 'generator' }>> = {}, ms = 5000) =>
  at(ms, { kind: 'generator', scheduled: 20, started: 20, maxLagUs: 900, inFlight: 3, ...change });
const drain = at(60_000, { kind: 'phase', name: 'drain', edge: 'begin' });
const recoveredAt20: Recovery = { parts: [], baseUs: 10e6, recoveredUs: 20e6 };
const never: Recovery = { ...recoveredAt20, recoveredUs: null };
const fault = indexedFault({ endUs: 60e6 });

const run = (some = operations, ...more: RunEvent[]) =>
  runIndexOf([...slots, drain, ...more], some, (p) => ({ ...p, load: { ...p.load, rate: 20 } }));
const counts = (some = operations, change: Partial<IndexedFault> = {}, recovery = recoveredAt20) =>
  loadCounts(run(some), { ...fault, ...change }, recovery);

describe('the load around a fault is counted', () => {
  test('before: counts what was acknowledged until the injection began', () => {
    expect([...counts().before]).toEqual([
      ['hits', 100],
      ['k1', 100],
    ]);
    expect(counts(operations, { beginUs: 9_901_000 }).before.get('hits')).toBe(100);
    expect(counts(operations, { beginUs: 9_900_999 }).before.get('hits')).toBe(99);
  });
  test('during: counts scheduled and started requests until recovery, both ends included', () => {
    expect(counts().during).toEqual({
      scheduled: 200,
      started: 202,
      victims: 101,
      victimsScheduled: 100,
    });
    expect(counts(operations, {}, { ...recoveredAt20, recoveredUs: 19.99e6 }).during?.started).toBe(
      200,
    );
    expect(counts(operations, { injectedUs: 10.01e6 }).during?.started).toBe(200);
    expect(counts(operations, {}, never).during).toMatchObject({ scheduled: 1000, started: 1000 });
    expect(counts(operations, { endUs: 30e6 }, never).during?.scheduled).toBe(400);
  });
  test('during: nothing without load or injection, and no victims without slots', () => {
    expect(counts([]).during).toBeNull();
    expect(counts(operations, { injectedUs: null }).during).toBeNull();
    const replica = { targets: [{ ...victim, slots: [] }] };
    expect(counts(operations, replica).during).toMatchObject({ victims: null, started: 202 });
    const other = { targets: [{ ...victim, slots: ['5461-10922'] }] };
    expect(counts(operations, other).during?.victims).toBe(101);
    const nobody = { targets: [{ ...victim, slots: ['12000'] }] };
    expect(counts(operations, nobody).during?.victims).toBe(0);
    expect(counts(operations, {}, { ...recoveredAt20, recoveredUs: 5e6 }).during?.started).toBe(0);
  });
  test('during: counts the keys of every victim, and no request that went unreported', () => {
    const targets = [victim, { ...victim, slots: ['5461-10922'] }];
    expect(counts(operations, { targets }).during?.victims).toBe(202);
    const unreported = request({ startUs: 15e6, outcome: 'indeterminate', error: notReported });
    expect(counts([...operations, unreported]).during?.started).toBe(202);
  });
  test('after: counts started and acknowledged requests from recovery to the end of the span', () => {
    expect(counts().after).toBe(800);
    expect(counts(operations, {}, { ...recoveredAt20, recoveredUs: 20e6 + 1 }).after).toBe(798);
    expect(counts(operations, { endUs: 30_000_999 }).after).toBe(200);
    expect(counts(operations, { endUs: 30_001_000 }).after).toBe(202);
    const rejected = operations.map((op) =>
      op.startUs === 25e6 ? { ...op, outcome: 'rejected' as const, value: null } : op,
    );
    expect(counts(rejected).after).toBe(798);
    expect(counts(operations, {}, never).after).toBeNull();
  });
});

test('what is needed follows the rate of a key, and is never less than ten', () => {
  const at = (rate: number, count: number) =>
    loadNeeds({ ...plan, load: { ...plan.load, rate } }, count);
  expect(at(200, 4)).toEqual({ beforePerKey: 200, duringVictim: 20, after: 200 });
  expect(at(400, 4)).toEqual({ beforePerKey: 400, duringVictim: 40, after: 400 });
  expect(at(4, 4)).toEqual({ beforePerKey: 10, duringVictim: 10, after: 10 });
  expect(at(50, 0)).toEqual({ beforePerKey: 200, duringVictim: 20, after: 200 });
});

describe('load-sufficient', () => {
  /** Needs 40 before, 10 during and 40 after. */
  const judged = (
    some = operations,
    events: readonly RunEvent[] = [sample()],
    recovery = recoveredAt20,
    change: Partial<IndexedFault> = {},
  ) => loadFinding(run(some, ...events), { ...fault, ...change }, recovery);
  const first = (key: string, count: number) => {
    const kept = operations.filter((op) => op.key === key && op.startUs < 10e6).slice(0, count);
    return operations.filter((op) => op.key !== key || op.startUs >= 10e6 || kept.includes(op));
  };
  const unmet = (...args: Parameters<typeof judged>) => {
    const { verdict, evidence, observed } = judged(...args);
    expect([verdict, observed]).toEqual(['inconclusive', evidence[0]]);
    return evidence;
  };

  test('enough: the counts are the evidence', () => {
    expect(judged(operations, [sample(), sample({ maxLagUs: 2000, inFlight: 9 }, 6000)])).toEqual({
      id: 'load-sufficient',
      verdict: 'pass',
      expected:
        "40 acknowledged requests a key before the fault; half of the schedule started during it, with 10 for the victim's keys; 40 acknowledged after it; the observer never silent for more than 2.0s",
      observed: '1200 acknowledged in all',
      evidence: [
        'before: hits 100, k1 100 acknowledged',
        "during: 202 of 200 scheduled requests started, 101 for the victim's keys",
        'after recovery at 20.000 s: 800 acknowledged',
        'the generator was at most 2ms late in 2 samples, with at most 9 requests at a time',
        'the observer was silent for at most 0ms',
      ],
      faultId: 'f1',
    });
  });
  test('leaves it to another check when the set-up was observed long enough and never recovered', () => {
    const long = { endUs: 70e6 };
    expect(judged(operations, [sample()], never, long)).toMatchObject({ verdict: 'pass' });
    expect(judged(operations, [sample()], never, long).evidence[2]).toBe(
      'after: the set-up never recovered',
    );
    expect(unmet(operations, [sample()], never, { endUs: 70e6 - 1 })).toEqual([
      'the run ended before the set-up had recovered',
    ]);
    expect(unmet(operations, [sample()], { ...never, baseUs: null }, long)).toEqual([
      'the run ended before the set-up had recovered',
    ]);
  });
  test('needs no load after a recovery that the run gave up on', () => {
    expect(judged(operations, [sample(), at(30_000, { kind: 'gave-up' })], never).verdict).toBe(
      'pass',
    );
  });
  test("needs no requests for a replica's keys", () => {
    const replica = { targets: [{ ...victim, role: 'slave' }] };
    expect(judged(operations, [sample()], recoveredAt20, replica).verdict).toBe('pass');
  });
  test('needs 40 acknowledged requests per key before the fault', () => {
    expect(judged(first('k1', 40)).verdict).toBe('pass');
    expect(unmet(first('k1', 39))).toEqual([
      'before the fault only 39 requests for k1 were acknowledged, 40 are needed',
    ]);
    expect(unmet([], [])).toContain(
      'before the fault only 0 requests for hits were acknowledged, 40 are needed',
    );
    // the first of all and the last before the fault count, and nothing after it
    const errors = ['b', 'a', 'b', 'c', 'c', 'c', 'd', 'd', 'd', 'd', 'e', 'e', 'e', 'e', 'e'];
    const refused = operations
      .toSorted((a, b) => a.startUs - b.startUs)
      .map((op, index) => {
        const error = op.startUs < 10e6 ? (errors[index % 21] ?? 'f') : 'f';
        return { ...op, outcome: 'rejected' as const, value: null, error };
      });
    const count = (name: string) =>
      refused.filter(({ error, startUs }) => error === name && startUs < 10e6).length;
    expect(unmet(refused).at(-1)).toBe(
      `answers before the fault: ${['f', 'e', 'd', 'c', 'b'].map((name) => `${name} ${count(name)}`).join(', ')}`,
    );
    expect(loadFinding(runIndexOf([]), fault, recoveredAt20).evidence[0]).toBe('there was no load');
  });
  test('during: half of the schedule, and ten for the victim', () => {
    const away = (key: string, kept: number) => {
      const inside = operations.filter(
        (op) => op.key === key && op.startUs >= 10e6 && op.startUs <= 20e6,
      );
      return operations.filter((op) => !inside.includes(op) || inside.indexOf(op) < kept);
    };
    expect(judged(away('k1', 0)).verdict).toBe('pass');
    expect(judged(away('hits', 10)).verdict).toBe('pass');
    expect(unmet(away('hits', 9))).toEqual([
      "during the fault only 9 requests for the victim's keys were started, 10 are needed",
    ]);
    const half = away('k1', 0).filter(({ id }) => id !== 'hits20000000');
    expect(judged(half).verdict).toBe('pass');
    expect(unmet(half.filter(({ id }) => id !== 'hits19900000'))).toEqual([
      'during the fault 99 of 200 scheduled requests were started',
    ]);
  });
  test('a brief fault needs half of the requests scheduled for the victim', () => {
    // recovered 0.8 s after the injection: 16 were due, 8 of them for the victim, and it had 9
    const moment = { ...recoveredAt20, recoveredUs: 10.8e6 };
    expect(judged(operations, [sample()], moment).verdict).toBe('pass');
    const kept = (count: number) => {
      const inside = operations.filter(
        (op) => op.key === 'hits' && op.startUs >= 10e6 && op.startUs <= 10.8e6,
      );
      return operations.filter((op) => !inside.includes(op) || inside.indexOf(op) < count);
    };
    expect(judged(kept(4), [sample()], moment).verdict).toBe('pass');
    expect(judged(kept(3), [sample()], moment).observed).toBe(
      "during the fault only 3 requests for the victim's keys were started, 4 are needed",
    );
  });
  test('needs 40 acknowledged requests in total after recovery', () => {
    const until = (endUs: number) => judged(operations, [sample()], recoveredAt20, { endUs });
    expect(until(21_901_000).verdict).toBe('pass');
    expect(until(21_900_999)).toMatchObject({
      verdict: 'inconclusive',
      observed: 'after recovery only 38 requests were acknowledged, 40 are needed',
    });
    const refused = operations.map((op) =>
      op.startUs < 20e6 ? op : ({ ...op, outcome: 'rejected', error: 'http-500' } as const),
    );
    expect(judged(refused).observed).toMatch(/only \d+ requests.*the others got http-500 \d+$/);
  });
  test('the generator: it must say how late it was, however late, and never wait for room', () => {
    expect(unmet(operations, [])).toEqual(['the generator did not report how late it was']);
    expect(judged(operations, [sample({ started: operations.length })]).verdict).toBe('pass');
    expect(unmet(operations, [sample({ started: operations.length + 1 })])).toEqual([
      `the history has ${operations.length} of the ${operations.length + 1} requests that were started, so what happened to the others is not known`,
    ]);
    const late = [sample({ maxLagUs: 360_000 }), sample({}, 6000)];
    expect(judged(operations, late).verdict).toBe('pass');
    expect(judged(operations, late).evidence[3]).toMatch(/^the generator was at most 360ms late/);
    expect(judged(operations, [sample({ inFlight: 9999 })]).verdict).toBe('pass');
    expect(unmet(operations, [sample({ inFlight: 10_000 }), sample({}, 6000)])).toEqual([
      'the generator had 10000 requests open at 5.000 s and had to wait, so it is not known whether the others would have been acknowledged',
    ]);
    const drain = at(61_000, { kind: 'phase', name: 'drain', edge: 'begin' });
    const afterwards = [sample({}, 7000), drain, sample({ inFlight: 10_000 }, 62_001)];
    expect(judged(operations, afterwards).verdict).toBe('pass');
  });
  test('allows an observer gap of at most 2 s between the fault and the last poll', () => {
    const last = at(61_000, { kind: 'note', text: 'end' });
    const blind = (fromS: number, toS: number, ...more: RunEvent[]) =>
      judged(operations, [
        sample(),
        last,
        at(0, { kind: 'blind', fromUs: fromS * 1e6, toUs: toS * 1e6 }),
        ...more,
      ]);
    expect(blind(12, 14)).toMatchObject({ verdict: 'pass' });
    expect(blind(12, 14).evidence[4]).toBe('the observer was silent for at most 2.0s');
    expect(blind(12, 14.5)).toMatchObject({
      verdict: 'inconclusive',
      evidence: [
        'the observer was silent for 2.5s from 12.0 s on, so what the servers said then is not known',
      ],
    });
    expect(blind(6, 10).verdict).toBe('pass');
    expect(blind(6, 10).evidence[4]).toContain('at most 4.0s, outside this fault and its window');
    expect(blind(6, 10.1).verdict).toBe('inconclusive');
    expect(blind(61, 64).verdict).toBe('pass');
    const drain = at(40_000, { kind: 'phase', name: 'drain', edge: 'begin' });
    expect(blind(41, 49, drain).verdict).toBe('pass');
    expect(blind(39, 49, drain).verdict).toBe('inconclusive');
    expect(blind(49.9, 64).verdict).toBe('inconclusive');
    // our connection stalled, and what the observer saw meanwhile came later
    const looked = (s: number) =>
      at(s * 1000, { kind: 'looks', looks: [{ uid: victim.uid, turn: 1, agoUs: 100_000 }] });
    expect(blind(12, 15, looked(13.1))).toMatchObject({ verdict: 'pass' });
    expect(blind(12, 15, looked(13.1)).evidence[4]).toBe(
      'the observer was silent for at most 2.0s',
    );
    expect(blind(12, 15, looked(12.9), looked(15.2)).evidence[0]).toContain('2.2s from 12.8 s on');
    expect(blind(12, 15, at(13_000, { kind: 'looks', looks: [] })).verdict).toBe('inconclusive');
  });
});

test('a passing run names the apps in the manifests that got no load', () => {
  const judged = (untried: readonly string[]) => {
    const app = at(0, { kind: 'app', own: true, service: 'hit-counter-lb', untried });
    return loadFinding(run(operations, app, sample()), fault, recoveredAt20);
  };
  expect(judged(['web']).note ?? '').toContain('--probe http://web/ tests it, or --service web');
  expect(judged([]).note).toBeUndefined();
});
