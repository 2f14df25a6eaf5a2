import { describe, expect, test } from 'vitest';
import { failoverStatistics } from '../../../../src/checker/availability/failover-statistics.ts';
import { failoverTrials } from '../../../../src/checker/availability/failover-trials.ts';
import { timelineOf } from '../../../../src/checker/availability/timeline.ts';
import { accountsOf } from '../../../../src/checker/counter/accounting.ts';
import { attributionOf } from '../../../../src/checker/counter/analysis.ts';
import { lossesOf } from '../../../../src/checker/counter/losses.ts';
import type { LossWindow } from '../../../../src/checker/data/loss-window.ts';
import type { IndexedFault } from '../../../../src/checker/run-index.ts';
import type { CheckId, Finding } from '../../../../src/model/verdict/finding.ts';
import { at, indexedFault, lossWindowAt, request, runIndexOf } from '../small-index.ts';
import { scene } from './scene.ts';
import { unseenMoments } from './victim/sentinel-index.ts';

describe('the statistics of failovers', () => {
  const [one, two] = [
    indexedFault({ id: 'f1', beginUs: 20e6, endUs: 50e6 }),
    indexedFault({ id: 'f2', beginUs: 50e6, endUs: 80e6 }),
  ];
  const finding = (faultId: string, change: Partial<Finding> = {}): Finding => ({
    id: 'fault-landed',
    verdict: 'pass',
    expected: '',
    observed: '',
    evidence: [],
    faultId,
    ...change,
  });
  const landed = [finding('f1'), finding('f2')];
  /** `hits` every second from 10 to 90 s but for 30-36 s and 60-69 s; these ids are in its ledger. */
  const seconds = Array.from({ length: 81 }, (_, index) => 10 + index).filter(
    (second) => !((second > 30 && second < 36) || (second > 60 && second < 69)),
  );
  const statistics = (
    findings: readonly Finding[],
    lost: readonly number[] = [],
    faults: readonly IndexedFault[] = [one, two],
    windows: readonly LossWindow[] = [],
    numbers: readonly { readonly second: number; readonly value: number }[] = [],
    twice: readonly number[] = [],
  ) => {
    const operations = seconds.map((second) =>
      request({
        id: `o${second}`,
        startUs: second * 1e6,
        endUs: second * 1e6,
        value: numbers.find((other) => other.second === second)?.value ?? second,
        node: 'n@x',
      }),
    );
    const entries = operations
      .map(({ id }) => id)
      .filter((id) => !lost.includes(Number(id.slice(1))))
      .concat(twice.map((second) => `o${second}`));
    const ledger = at(1, {
      kind: 'ledger',
      key: 'hits',
      owner: 'x',
      offset: 0,
      entries,
      last: true,
    });
    const drain = at(90_000, { kind: 'phase', name: 'drain', edge: 'begin' });
    const run = { ...runIndexOf([ledger, drain], operations), faults };
    const accounts = accountsOf(run);
    const counted = attributionOf(run, accounts, lossesOf(run, accounts, windows));
    return failoverStatistics([failoverTrials(run, counted, findings)]);
  };
  test('need two that landed', () => {
    expect(statistics(landed)).toMatchObject({ failovers: 2 });
    expect(statistics(landed.slice(1))).toBeNull();
    expect(statistics([finding('f1'), finding('f2', { verdict: 'inconclusive' })])).toBeNull();
    expect(statistics([finding('f1'), finding('f2', { id: 'promotion' })])).toBeNull();
  });
  test('count the faults with an unexpected failure of their own', () => {
    const failing = (change: Partial<Finding>) =>
      statistics([...landed, finding('f2', { id: 'promotion', ...change })])?.red.count;
    expect(failing({ verdict: 'fail' })).toBe(1);
    expect(failing({ verdict: 'fail', expectedRed: true })).toBe(0);
    expect(failing({ verdict: 'inconclusive' })).toBe(0);
    expect(failing({ verdict: 'fail', faultId: 'f9' })).toBe(0);
  });
  test('an inconclusive fault is not a trial, and a failed one is, even with inconclusive checks', () => {
    const open = finding('f2', { id: 'load-sufficient', verdict: 'inconclusive' });
    expect(statistics([...landed, open])?.red).toMatchObject({ count: 0, of: 1 });
    expect(statistics([...landed, open])?.red.upper).toBeCloseTo(0.95, 6);
    const failing = finding('f2', { id: 'promotion', verdict: 'fail' });
    expect(statistics([...landed, open, failing])?.red).toMatchObject({ count: 1, of: 2 });
    const excused = { ...open, expectedRed: true };
    expect(statistics([...landed, excused])?.red).toMatchObject({ count: 0, of: 2 });
    const both = [open, { ...open, faultId: 'f1' }];
    expect(statistics([...landed, ...both])?.red).toEqual({ count: 0, of: 0, upper: 1 });
  });
  describe('findings that apply to the whole run', () => {
    const ofRun = (id: CheckId, verdict: Finding['verdict'], change: Partial<Finding> = {}) => {
      const { faultId: _, ...whole } = finding('', { id, verdict, ...change });
      return whole;
    };
    const failuresOf = (
      findings: readonly Finding[],
      lost: readonly number[] = [],
      w?: LossWindow[],
    ) => {
      const failing = statistics([...landed, ...findings], lost, [one, two], w)?.red;
      return [failing?.count, failing?.of];
    };
    const continuity = ofRun('counter-continuity', 'fail');
    test('when inconclusive, no fault counts as a certain pass', () => {
      const unread = ofRun('linearizable', 'inconclusive');
      expect(failuresOf([unread])).toEqual([0, 0]);
      expect(failuresOf([unread, finding('f1', { id: 'promotion', verdict: 'fail' })])).toEqual([
        1, 1,
      ]);
      expect(failuresOf([ofRun('linearizable', 'inconclusive', { expectedRed: true })])).toEqual([
        0, 2,
      ]);
    });
    test('a lost write counts against the fault during which it was acknowledged', () => {
      expect(failuresOf([continuity], [55])).toEqual([1, 2]);
      expect(failuresOf([continuity], [40, 55])).toEqual([2, 2]);
      expect(failuresOf([ofRun('linearizable', 'fail')], [40, 55])).toEqual([2, 2]);
      expect(failuresOf([{ ...continuity, expectedRed: true }], [40, 55])).toEqual([0, 2]);
      const own = finding('f2', { id: 'promotion', verdict: 'fail' });
      expect(failuresOf([continuity, own], [55])).toEqual([1, 2]);
      expect(failuresOf([continuity, own], [40])).toEqual([2, 2]);
    });
    test('but not one that a window allows', () => {
      const window = lossWindowAt({ fromUs: 55e6, toUs: 55e6, node: 'n' });
      expect(failuresOf([continuity], [40, 55], [window])).toEqual([1, 2]);
    });
    test('a drop outside the loss windows counts against the fault during which the lower value came', () => {
      const back = [{ second: 55, value: 3 }];
      const faults = [one, two];
      const own = finding('f2', { id: 'promotion', verdict: 'fail' });
      const count = (findings: readonly Finding[], windows: readonly LossWindow[] = []) =>
        statistics([...landed, ...findings], windows.length > 0 ? [54] : [], faults, windows, back)
          ?.red.count;
      expect(count([continuity])).toBe(1);
      expect(count([continuity, own])).toBe(1);
      const earlier = { ...own, faultId: 'f1' };
      expect(count([continuity, earlier])).toBe(2);
      // what came before it was lost and excused: then nothing shows which fault the failure belongs to
      const window = lossWindowAt({ fromUs: 54e6, toUs: 54e6 });
      expect(count([continuity, earlier], [window])).toBe(1);
    });
    test('many deep drops of one fault do not hide a shallow one of the next', () => {
      const deep = Array.from({ length: 13 }, (_, value) => ({ second: 36 + value, value }));
      const back = [...deep, { second: 55, value: 54 }];
      expect(statistics([...landed, continuity], [], [one, two], [], back)?.red.count).toBe(2);
    });
    test('a duplicate counts against the fault during which it was requested', () => {
      const twice = ofRun('no-duplicates', 'fail');
      const own = finding('f2', { id: 'promotion', verdict: 'fail' });
      const count = (findings: readonly Finding[], second: number) =>
        statistics([...landed, ...findings], [], [one, two], [], [], [second])?.red.count;
      expect(count([twice, own], 55)).toBe(1);
      expect(count([twice, own], 40)).toBe(2);
      // it is not what a lost write is about
      expect(count([continuity, own], 40)).toBe(1);
    });
    test('a failure without a timestamp counts against one failover, unless another has failed', () => {
      expect(failuresOf([continuity])).toEqual([1, 2]);
      const own = finding('f2', { id: 'promotion', verdict: 'fail' });
      expect(failuresOf([ofRun('one-owner', 'fail'), own], [55])).toEqual([1, 2]);
      expect(failuresOf([ofRun('data-kept', 'fail'), own])).toEqual([1, 2]);
      expect(failuresOf([ofRun('data-kept', 'fail'), own, { ...own, faultId: 'f1' }])).toEqual([
        2, 2,
      ]);
      expect(
        failuresOf([ofRun('data-kept', 'fail'), ofRun('linearizable', 'inconclusive')]),
      ).toEqual([1, 1]);
    });
  });
  test('an unread counter counts in the loss rate only where a loss was observed', () => {
    const { faultId: _, ...unread } = finding('', {
      id: 'counter-continuity',
      verdict: 'inconclusive',
    });
    expect(statistics(landed)?.lossy).toMatchObject({ count: 0, of: 2 });
    expect(statistics([...landed, unread])?.lossy).toEqual({ count: 0, of: 0, upper: 1 });
    expect(statistics([...landed, unread], [55])?.lossy).toMatchObject({ count: 1, of: 1 });
  });
  test('an inconclusive outage is left out of the outage lengths', () => {
    const open = (faultId: string) =>
      finding(faultId, { id: 'outage-within-budget', verdict: 'inconclusive' });
    expect(statistics([...landed, open('f2')])?.outageMs.max).toBe(6000);
    expect(statistics([...landed, open('f1'), open('f2')])?.outageMs).toEqual({
      p50: null,
      p95: null,
      max: null,
    });
  });
  test('count those that lost a write: by its end, the fault whose span it is in or comes next', () => {
    const lossy = (...lost: readonly number[]) => statistics(landed, lost)?.lossy.count;
    expect(lossy()).toBe(0);
    expect(lossy(10)).toBe(1);
    expect(lossy(10, 30, 50)).toBe(1);
    expect(lossy(50, 51)).toBe(2);
    expect(lossy(51, 80)).toBe(1);
    expect(lossy(85)).toBe(1);
    expect(lossy(50, 85)).toBe(2);
    expect(statistics(landed, [85], [one, two])?.lossy.upper).toBeCloseTo(0.9747, 4);
  });
  test('count a write against the later fault that rolled it back', () => {
    const run = {
      ...runIndexOf(
        [],
        [
          request({ startUs: 30e6, endUs: 30e6 }),
          request({ id: 'late', startUs: 85e6, endUs: 85e6 }),
        ],
      ),
      faults: [one, two],
    };
    const accounts = accountsOf(run);
    const counted = { ...attributionOf(run, accounts, lossesOf(run, accounts, [])), lost: [0, 1] };
    const lossy = (...rollbacks: (typeof one)[]) =>
      failoverTrials(run, counted, landed, [], new Set(rollbacks)).lossy.count;
    expect(lossy(two)).toBe(1);
    expect(lossy(one, two)).toBe(2);
  });
  test('call no failover lossless when a counter without a ledger lost writes', () => {
    const run = { ...runIndexOf([], [request()]), faults: [one, two] };
    const accounts = accountsOf(run);
    const lossy = (verdict: Finding['verdict']) => {
      const continuity: Finding = {
        id: 'counter-continuity',
        verdict,
        expected: '',
        observed: '',
        evidence: [],
      };
      const counted = attributionOf(run, accounts, lossesOf(run, accounts, []));
      return failoverTrials(run, counted, [...landed, continuity], []).lossy;
    };
    expect(lossy('pass')).toEqual({ count: 0, of: 2 });
    expect(lossy('fail')).toEqual({ count: 0, of: 0 });
  });
  test('have the longest outage of each, in whole ms', () => {
    expect(statistics(landed)?.outageMs).toEqual({
      p50: { value: 6000, low: null, high: null },
      p95: { value: 9000, low: 6000, high: null },
      max: 9000,
    });
  });
});

describe('the trials of two failovers', () => {
  const landed = (faultId) => ({ id: 'fault-landed', verdict: 'pass', faultId });
  const open = { id: 'promotion', verdict: 'inconclusive', faultId: 'f1' };
  const repeated = { ...open, decidedBy: 'f2' };
  const workload = { lost: [], witnesses: () => [], knowsAllLosses: () => true };
  const trials = (findings, records = []) =>
    failoverTrials(
      scene({ next: {} }).run,
      workload,
      [landed('f1'), landed('f2'), ...findings],
      records,
    );

  // biome-ignore format: one case in each line
  test.each([
    ['it passed', [], undefined],
    ['a repeat decided it', [repeated], 1],
    ['a repeat decided only one of its checks', [repeated, open], undefined],
    ['it failed another check', [repeated, { ...open, verdict: 'fail' }], undefined],
  ])('whether one is superseded if %s', (_, findings, count) => {
    const found = trials(findings);
    expect([found.superseded, failoverStatistics([found]).superseded]).toEqual([count, count]);
  });

  test('have surviving gaps only where lost writes made one longer', () => {
    const plain = trials([]);
    const lossy = trials(
      [],
      [{ id: 'f2', timeline: timelineOf(unseenMoments), survivingGap: { ms: 70_000 } }],
    );
    expect([plain.survivingGapsMs, lossy.survivingGapsMs]).toEqual([undefined, [60_000, 70_000]]);
    expect(failoverStatistics([plain])).not.toHaveProperty('survivingGapMs');
    expect(failoverStatistics([plain, lossy]).survivingGapMs.max).toBe(70_000);
  });

  test('count an undecided outage as untimed', () => {
    const untimed = (...findings) => failoverStatistics([trials(findings)]).untimed;
    expect([untimed(), untimed({ ...open, id: 'outage-within-budget' })]).toEqual([undefined, 1]);
  });

  test('have the stages only of faults that landed', () => {
    const timeline = timelineOf({ ...unseenMoments, lastAckUs: 1e6, firstAckUs: 3e6 });
    const records = ['f1', 'f3'].map((id) => ({ id, timeline }));
    expect(trials([], records).stages).toEqual([
      { stage: 'silence', samples: [{ number: 1, ms: 2000 }] },
    ]);
  });
});
