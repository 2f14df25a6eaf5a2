import { describe, expect, test } from 'vitest';
import { type Moments, momentsOf } from '../../../../../src/checker/availability/timeline.ts';
import { accountsOf } from '../../../../../src/checker/counter/accounting.ts';
import { lossesOf, lossHeadline } from '../../../../../src/checker/counter/losses.ts';
import {
  clockErrorUs,
  inWindow,
  type LossWindow,
  lossWindow,
  stallWindows,
} from '../../../../../src/checker/data/loss-window.ts';
import { historyOf } from '../../../../../src/checker/history.ts';
import type { IndexedFault } from '../../../../../src/checker/run-index.ts';
import type { EventBody, RunEvent } from '../../../../../src/model/event.ts';
import type { FaultTarget } from '../../../../../src/model/fault.ts';
import type { Operation } from '../../../../../src/model/operation.ts';
import { viewEvent } from '../../script-cluster.ts';
import { idOf, ipOf, victim } from '../../script-plan.ts';
import { at, indexedFault, lossWindowAt, request, runIndexOf } from '../../small-index.ts';

const noMoments: Moments = momentsOf(runIndexOf([]), indexedFault({ targets: [] }), []);
const replica = { ...victim, role: 'slave' as const, nodeId: idOf(3) };

describe('the window of loss', () => {
  const windowOf = (
    change: Partial<IndexedFault>,
    moments: Partial<Moments> = {},
    events: readonly RunEvent[] = [],
    loss: 'strict' | 'window' = 'window',
    target: FaultTarget = victim,
  ) =>
    lossWindow(
      runIndexOf(events, [], (p) => ({ ...p, assert: { ...p.assert, loss } })),
      indexedFault({ targets: [victim, replica], injectedUs: 11e6, ...change }),
      { target, moments: { ...noMoments, ...moments } },
    );
  const base = { faultId: 'f1', node: idOf(0), copiedAt: expect.any(Function) };

  test.each(['process-kill', 'node-stop'] as const)('%s: the second before the death', (name) => {
    const alone = 'in the 1.0s before the sudden death';
    // a machine that lost its power lost what was not synced, whoever had copied it
    const text = name === 'node-stop' ? alone : `${alone} and copied by no replica`;
    expect(windowOf({ name }, { stoppedUs: 20e6 })).toEqual({
      ...base,
      ...(name !== 'node-stop' && { replicatingUntilUs: 20e6 }),
      fromUs: 19e6,
      toUs: 20e6,
      text,
    });
    expect(windowOf({ name })).toEqual({
      ...base,
      ...(name !== 'node-stop' && { replicatingUntilUs: 11e6 }),
      fromUs: 10e6,
      toUs: 11e6,
      text,
    });
    // when the machine lost its power is known from the injection only
    const early = windowOf({ name }, { stoppedUs: 10.5e6 });
    expect(early?.toUs).toBe(name === 'node-stop' ? 11e6 : 10.5e6);
  });
  test.each(['partition', 'bus-partition'] as const)('%s: while the minority goes on', (name) => {
    expect(windowOf({ name })).toEqual({
      ...base,
      fromUs: 10e6,
      toUs: 19.5e6,
      text: 'in the 8.5s after the cut, by the isolated master',
    });
  });
  test('blackhole: the second before the cut, and that of a partition after it', () => {
    const window = windowOf({ name: 'blackhole' });
    expect(window).toMatchObject({ node: idOf(0), fromUs: 9e6, toUs: 19.5e6 });
    expect(window?.text).toBe(
      'in the 1.0s before the cut and copied by no replica, or in the 8.5s after it',
    );
    expect(window?.copiedAt(12e6)).toEqual({ copied: 'no' });
    const unfenced = windowOf({ name: 'blackhole' }, {}, [], 'window', { ...victim, nodeId: null });
    expect(unfenced).toMatchObject({ fromUs: 9e6, toUs: 100e6 });
  });
  test('cut off without a cluster: as long as min-replicas-max-lag lets it, else until it is demoted', () => {
    const target = { ...victim, nodeId: null };
    const toUs = (fencedAfterMs: number | null | undefined) => {
      const said = fencedAfterMs === undefined ? {} : { fencedAfterMs };
      const snapshot: Extract<EventBody, { kind: 'snapshot' }> = {
        kind: 'snapshot',
        stage: 'before',
        faultId: 'f1',
        pod: target.pod,
        uid: target.uid,
        diskMyselfIp: null,
        diskNodes: [],
        announceIp: null,
        nodeTimeoutMs: null,
        error: null,
        ...said,
      };
      const others = [{ uid: 'uid-4' }, { stage: 'after' }, { faultId: 'f0' }] as const;
      const told: readonly EventBody[] = [
        ...others.map((other) => ({ ...snapshot, fencedAfterMs: 1, ...other })),
        snapshot,
      ];
      const events = told.map((one) => at(9000, one));
      return windowOf({ name: 'partition' }, {}, events, 'window', target)?.toUs;
    };
    expect(toUs(5000)).toBe(18e6);
    expect([toUs(null), toUs(undefined)]).toEqual([100e6, 100e6]);
  });
  test('a host stall during a partition extends the window, and losses there are inconclusive', () => {
    const still = (second: number, loopLagMs: number) =>
      at(second * 1000, { kind: 'host', loopLagMs, steal: 0, cpuPressure: 0 });
    const events = [still(11, 0), still(12, 900), still(13, 900), still(14, 0)];
    const window = windowOf({ name: 'partition' }, {}, events);
    expect(window).toMatchObject({ fromUs: 10e6, toUs: 21.5e6, doubt: { fromUs: 19.5e6 } });
    // what comes within the time that it is longer counts, too, and nothing later
    const again = [...events, still(20, 0), still(21, 900), still(22, 0), still(23, 900)];
    expect(windowOf({ name: 'partition' }, {}, again)?.toUs).toBe(22.5e6);
    expect(windowOf({ name: 'partition' }, {}, [still(11, 0)])?.doubt).toBeUndefined();
  });
  test('a paused master: until it learns that it was demoted', () => {
    const demoted = { promoted: true, back: true, victimIp: ipOf(0), flag: null };
    const saying = (ms: number, uid: string, promoted = true): RunEvent => {
      const event = viewEvent(0, ms, { ...demoted, promoted }, undefined);
      if (event.kind !== 'view') throw new Error('a view is told as a view');
      return at(ms, { ...event, view: { ...event.view, uid } });
    };
    const until = (...events: RunEvent[]) => windowOf({ name: 'process-pause' }, {}, events)?.toUs;
    expect(until()).toBe(100e6);
    expect(until(saying(30_000, 'uid-0', false), saying(31_000, 'uid-0'))).toBe(31e6);
    expect(until(saying(31_000, 'uid-4'))).toBe(100e6);
    expect(until(saying(10_000, 'uid-0'))).toBe(100e6);
    expect(until(saying(10_001, 'uid-0'))).toBe(10.001e6);
    expect(until(saying(100_000, 'uid-0'))).toBe(100e6);
    expect(until(saying(100_001, 'uid-0'))).toBe(100e6);
    expect(
      until(
        at(
          20_000,
          viewEvent(0, 0, demoted, () => null),
        ),
      ),
    ).toBe(100e6);
    expect(windowOf({ name: 'process-pause' })?.text).toBe(
      'until the old master learned that it was demoted',
    );
  });
  test('none for a delete, none that was not done, none with --loss strict', () => {
    expect(windowOf({ name: 'master-delete' })).toBeNull();
    expect(windowOf({ name: 'process-kill', injectedUs: null })).toBeNull();
    expect(windowOf({ name: 'process-kill' }, {}, [], 'strict')).toBeNull();
    expect(windowOf({ name: 'process-kill' }, {}, [], 'window', replica)).toBeNull();
  });
});

test('a master that was replaced after a host stall may have lost what it took since it fell silent', () => {
  const takeover = { pod: 'redis-1', node: 'n', fromUs: 30e6, toUs: 31e6, text: 'replaced' };
  /** The node timeout of 5 s and 2 s of lag before the takeover, a fifth of which stalled. */
  const windows = (untilUs: number) =>
    stallWindows({
      ...runIndexOf([]),
      takeovers: [takeover],
      stalls: [{ fromUs: 25e6, toUs: untilUs, share: 1 }],
    });
  expect(windows(26.4e6)).toMatchObject([{ fromUs: 23e6, toUs: 31e6, node: 'n' }]);
  expect(windows(26.3e6)).toEqual([]);
});

test('short stalls excuse no loss of a master that nobody marked as down', () => {
  const takeover = { pod: 'redis-1', node: 'n', fromUs: 30e6, toUs: 31e6, text: 'replaced' };
  const short = [24e6, 26e6, 28e6].map((fromUs) => ({ fromUs, toUs: fromUs + 0.6e6, share: 1 }));
  const count = (stalls, more = {}) =>
    stallWindows({ ...runIndexOf([]), takeovers: [{ ...takeover, ...more }], stalls }).length;
  const long = [{ fromUs: 27e6, toUs: 29e6, share: 1 }];
  const unmarked = { isUnmarked: true };
  expect([count(short), count(short, unmarked), count(long, unmarked)]).toEqual([1, 0, 1]);
});

describe('an operation is in a window', () => {
  const window = lossWindowAt();
  const inside = (startUs: number, endUs: number, node: string | null = 'n@x', errorUs = 0) =>
    inWindow(window, historyOf([request({ startUs, endUs, node })]), 0, errorUs);
  test('when it overlaps it, both ends included, within the clocks’ error', () => {
    expect([inside(50, 99), inside(50, 100), inside(200, 250), inside(201, 250)]).toEqual([
      false,
      true,
      true,
      false,
    ]);
    expect(inside(50, 90, 'n@x', 10)).toBe(true);
    expect(inside(50, 89, 'n@x', 10)).toBe(false);
    expect(inside(210, 250, 'n@x', 10)).toBe(true);
    expect(inside(211, 250, 'n@x', 10)).toBe(false);
  });
  test('and was acknowledged by the node that was lost', () => {
    expect(inside(150, 160, 'm@x')).toBe(false);
    expect(inside(150, 160, null)).toBe(false);
  });
});

describe('classifying lost writes', () => {
  const node = 'n@x';
  const operations = [
    request({ id: 'a', startUs: 100, value: 1, node }),
    request({ id: 'b', startUs: 200, value: 2, node }),
    request({ id: 'c', startUs: 300, value: 3, node }),
    request({ id: 'd', startUs: 400, value: 4, node }),
  ];
  const windowAt = (fromUs: number, faultId: string) =>
    lossWindowAt({ faultId, fromUs, toUs: fromUs + 10 });
  const echo = (errorUs: number): EventBody => ({ kind: 'clock', offsetUs: 0, errorUs });
  const told = (errors: readonly number[], windows: readonly LossWindow[], ledger = ['a']) => {
    const slice = { kind: 'ledger', key: 'hits', owner: 'x', offset: 0, last: true } as const;
    const events = [at(0, { ...slice, entries: ledger }), ...errors.map((us) => at(0, echo(us)))];
    const run = runIndexOf(events, operations);
    const accounts = accountsOf(run);
    const losses = lossesOf(run, accounts, windows);
    const groups = accounts.map((account) => losses.branchesOf(account).map(({ lost }) => lost));
    return { ...losses, allowed: [...losses.allowed], groups, error: clockErrorUs(run) };
  };
  const windows = [windowAt(195, 'f1'), windowAt(295, 'f2'), windowAt(900, 'f3')];

  test('by the window that allows it, a group for each that has any', () => {
    expect(told([7, 3], windows)).toMatchObject({
      allowed: [1, 2],
      forbidden: [3],
      groups: [[[1], [2]]],
      clockError: null,
      error: 7,
    });
    expect([0, 1, 2, 3].map(told([7], windows).mayCost)).toEqual([false, true, true, false]);
  });
  test('a replica is asked for what it had when the write may have been acknowledged at the latest', () => {
    const asked: number[] = [];
    const copiedAt = (us: number) => {
      asked.push(us);
      return { copied: 'no' } as const;
    };
    told([7], [{ ...windowAt(195, 'f1'), copiedAt }]);
    expect(asked).toEqual([208]);
  });
  test('the clocks may differ by up to 5 ms', () => {
    expect(told([5000], windows).clockError).toBeNull();
    expect(told([10, 5001], windows).clockError).toBe(
      'the clocks may differ by 5.001 ms, more than the 5 ms that the window of loss allows, and 3 lost writes were that near its edge',
    );
    expect(told([], windows.slice(0, 1)).clockError).toContain('never compared');
    expect(told([], windows)).toMatchObject({
      allowed: [1, 2],
      error: null,
      clockError:
        "the observer's clock was never compared with ours, so the window of loss is not known",
    });
  });
  test('also in a long window; what was measured before the first fault’s own echo is superseded', () => {
    const long = lossWindowAt({ fromUs: 195, toUs: 1_000_195 });
    expect(told([5001], [long]).clockError).toContain('more than the 5 ms');
    const echoes = [90_000, 20].map((us, second) => at(second * 1000, echo(us)));
    const run = { ...runIndexOf(echoes), faults: [indexedFault()] };
    expect(clockErrorUs(run)).toBe(20);
    expect(clockErrorUs({ ...run, faults: [indexedFault({ beginUs: 0.5e6 })] })).toBe(90_000);
    // a clock that was set between two echoes is wrong by as much, if a fault came before
    const set = [0, 3e6].map((offsetUs, second) =>
      at(second * 1000, { kind: 'clock', offsetUs, errorUs: 20 }),
    );
    const errorAfter = (beginUs: number) =>
      clockErrorUs({ ...runIndexOf(set), faults: [indexedFault({ beginUs })] });
    expect([errorAfter(0.5e6), errorAfter(10e6)]).toEqual([3e6, 20]);
  });
  test('a larger error puts in doubt only the writes that near an edge', () => {
    const errorOf = (change: Partial<LossWindow>) =>
      told([6000], [lossWindowAt({ fromUs: -1e6, toUs: 1e6, ...change })]).clockError;
    expect(errorOf({})).toBeNull();
    expect(errorOf({ toUs: 6400 })).toBeNull();
    expect(errorOf({ toUs: 6399 })).toContain('1 lost write was that near');
    expect(errorOf({ fromUs: -5799 })).toBeNull();
    expect(errorOf({ fromUs: -5798 })).toContain('1 lost write was that near');
    expect(errorOf({ doubt: { fromUs: 6399, text: '' } })).toContain('1 lost write');
    expect(errorOf({ doubt: { fromUs: -50_000, text: '' } })).toBeNull();
    const copiedUntil = (untilUs: number): Partial<LossWindow> => ({
      copiedAt: (us) => (us < untilUs ? { copied: 'yes', by: 'r' } : { copied: 'no' }),
    });
    expect(errorOf(copiedUntil(-6000))).toBeNull();
    expect(errorOf(copiedUntil(-5750))).toContain('1 lost write');
  });
  test('what is lost after a window is sure decides nothing', () => {
    const window = (fromUs: number) =>
      lossWindowAt({ fromUs: 195, toUs: 410, doubt: { fromUs, text: 'it stood still' } });
    expect(told([7], [window(310)])).toMatchObject({
      allowed: [1, 2, 3],
      unverified: ['1 acknowledged increment was lost when it stood still'],
    });
    expect(told([7], [window(400)]).unverified).toEqual([]);
  });
  test('and where nothing was lost in a window they do not matter', () => {
    expect(told([], [])).toMatchObject({ forbidden: [1, 2, 3], groups: [[]], clockError: null });
  });
});

describe('a dead branch has in common with the ledger', () => {
  const op = (id: string, endUs: number, change: Partial<Operation> = {}) =>
    request({ id, startUs: endUs - 1, endUs, node: 'n@x', ...change });
  /** `l` is lost in the window from 100 to 200; how much of the ledger is kept for sure. */
  const kept = (entries: readonly string[], ...others: readonly Operation[]) => {
    const lost = op('l', 150);
    const slice = { kind: 'ledger', key: 'hits', owner: 'x', offset: 0, last: true } as const;
    const run = runIndexOf(
      [at(0, { ...slice, entries }), at(0, { kind: 'clock', offsetUs: 0, errorUs: 0 })],
      [lost, ...others],
    );
    const accounts = accountsOf(run);
    return accounts.flatMap((account) =>
      lossesOf(run, accounts, [lossWindowAt()])
        .branchesOf(account)
        .map((branch) => branch.kept),
    );
  };
  test('all up to the last that the same server acknowledged before it went', () => {
    expect(kept([])).toEqual([0]);
    expect(kept(['a'], op('a', 10))).toEqual([1]);
    expect(kept(['a', 'b'], op('a', 10), op('b', 20))).toEqual([2]);
    expect(kept(['a', 'b', 'c'], op('a', 10), op('b', 200), op('c', 201))).toEqual([2]);
  });
  test('no entry that another node acknowledged, nor an unacknowledged or foreign one', () => {
    expect(kept(['a', 'b'], op('a', 10), op('b', 20, { node: 'm@x' }))).toEqual([1]);
    const unknown = op('b', 20, { outcome: 'indeterminate', value: null, error: 'timeout' });
    expect(kept(['a', 'b'], op('a', 10), unknown)).toEqual([1]);
    expect(kept(['a', 'somebody’s'], op('a', 10))).toEqual([1]);
    expect(kept(['somebody’s'])).toEqual([0]);
  });
});

test('the headline counts the allowed losses too, as the RPO does', () => {
  expect(lossHeadline('write', 387, 208)).toMatch(/^595 acknowledged writes were lost, 387 of /);
  expect(lossHeadline('job', 1, 0)).toBe('1 acknowledged job was lost');
});
