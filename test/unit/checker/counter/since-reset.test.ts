import { describe, expect, test } from 'vitest';
import { accountsOf } from '../../../../src/checker/counter/accounting.ts';
import { lossesOf } from '../../../../src/checker/counter/losses.ts';
import { faultsCausingRollback } from '../../../../src/checker/counter/rollback-faults.ts';
import {
  sinceReset,
  sinceRestart,
} from '../../../../src/checker/loads/http-counter/since-reset.ts';
import { boundsRules, httpCounter } from '../../../../src/checker/loads/http-counter/workload.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { at, indexedFault, initial, lossWindowAt, request, runIndexOf } from '../small-index.ts';
import { continuityFinding } from './checks.ts';
import { finalRead } from './page/page-index.ts';

/** Goal: with an app that keeps no ledger, what a counter lost is put down to the fault that emptied it. */
const op = (second: number, value: number | null, change: Partial<Operation> = {}) =>
  request({ id: `${second}`, startUs: second * 1e6, endUs: second * 1e6 + 1000, value, ...change });
const unknown = { outcome: 'indeterminate' } as const;

const indexWith = (operations: readonly Operation[], ...faultsAtS: readonly number[]) => ({
  ...runIndexOf([at(0, initial('hits', 100))], operations),
  faults: faultsAtS.map((second, index) =>
    indexedFault({ id: `f${index + 1}`, beginUs: second * 1e6 }),
  ),
});

describe('a number that was given before is attributed to the fault between the two', () => {
  const accused = (operations: readonly Operation[], ...faultsAtS: readonly number[]) => {
    const run = indexWith(operations, ...faultsAtS);
    return [...faultsCausingRollback(run, accountsOf(run))].map(({ id }) => id);
  };
  const two = [op(1, 1), op(2, 2)];
  test('blames only the fault after which the counter went back', () => {
    expect(accused([...two, op(4, 3)], 3)).toEqual([]);
    expect(accused([...two, op(4, 2)], 3)).toEqual(['f1']);
    expect(accused([...two, op(3, 2)], 3)).toEqual(['f1']);
    expect(accused([...two, op(4, 1), op(6, 2), op(7, 3)], 3, 5)).toEqual(['f1']);
    expect(accused([...two, op(4, 3), op(6, 1)], 3, 5)).toEqual(['f2']);
    expect(accused([...two, op(6, 1)], 3, 5)).toEqual(['f2']);
  });
  test('ignores a number acknowledged as the fault began, or not acknowledged at all', () => {
    expect(accused([op(1, 1), op(2, 2, { endUs: 3e6 }), op(4, 2)], 3)).toEqual([]);
    expect(accused([...two, op(4, 1, unknown)], 3)).toEqual([]);
  });
});

describe('the account of a counter since its reset', () => {
  const since = (storageOutlived: boolean, operations: readonly Operation[]) => {
    const run = indexWith(operations, 4);
    const [account] = accountsOf(run);
    if (!account) throw new Error('there is a key');
    const contradiction = storageOutlived ? 'sure' : null;
    const storage = { ofKey: () => contradiction, ofWrite: () => contradiction } as const;
    const anew = sinceReset(run, account, storage);
    return (
      anew && { ...anew, members: [...anew.members].map((index) => run.history.ids.idOf(index)) }
    );
  };
  const before = [op(1, 1), op(2, 2), op(3, 3), op(3.5, null, unknown)];
  // the old server is still ending, and one request waits for the new one
  const between = [op(4.1, 4), op(4.2, null, { ...unknown, endUs: 4.5e6 })];
  test('has what the new one answered, and what may have waited for it', () => {
    const anew = since(false, [...before, ...between, op(5, 1), op(6, 2)]);
    expect(anew).toMatchObject({
      members: ['4.2', '5', '6'],
      initial: 0,
      counts: { ok: 2, rejected: 0, indeterminate: 1 },
      stale: { count: 0 },
    });
  });
  test('begins at the value that the new server had', () => {
    expect(since(false, [...before, op(5, 3)])).toMatchObject({ members: ['5'], initial: 2 });
  });
  test('also where it had got no further than 1, and resets at once', () => {
    expect(since(false, [op(1, 1), op(4, 1)])).toMatchObject({ members: ['4'], initial: 0 });
  });
  test('is not there where its storage outlived the fault, or no number came again', () => {
    expect(since(true, [...before, op(5, 1)])).toBeNull();
    expect(since(false, [...before, op(5, 4)])).toBeNull();
  });
});

test('what is missing since a wipe is no wipe’s doing, but may be that of a fault that costs writes', () => {
  const read = { kind: 'counter-read', key: 'hits', stage: 'after', owner: 'x' } as const;
  const judged = (final: number, ...windows: Parameters<typeof lossWindowAt>) => {
    const operations = [op(1, 1), op(2, 2), op(3, 3), op(5, 1), op(6, 2)];
    const events = [
      at(0, initial('hits', 100)),
      at(0, { kind: 'app', own: false, service: 'shop' }),
      at(9000, { ...read, value: final, error: null }),
    ];
    const run = { ...runIndexOf(events, operations), faults: [indexedFault({ beginUs: 4e6 })] };
    const accounts = accountsOf(run);
    const storage = { ofKey: () => null, ofWrite: () => null };
    const losses = lossesOf(run, accounts, windows.map(lossWindowAt));
    const { verdict, contradiction } = continuityFinding(run, accounts, { ...losses, storage });
    return [verdict, contradiction];
  };
  expect(judged(2)).toEqual(['fail', undefined]);
  expect(judged(1)).toEqual(['fail', 'sure']);
  expect(judged(1, { fromUs: 0, toUs: 9e6 })).toEqual(['inconclusive', undefined]);
});

test('a number given as the fault began does not make a smaller one the new beginning', () => {
  const run = indexWith([op(1, 1), op(3, 3, { endUs: 4e6 }), op(4, 2), op(5, 1)], 4);
  const storage = { ofKey: () => null, ofWrite: () => null };
  expect(accountsOf(run).map((account) => sinceReset(run, account, storage)?.counts.ok)).toEqual([
    1,
  ]);
});

const restarting = [op(1, 1), op(2, 2), op(3, 3), op(5, 1), op(6, 2)];

test('an old request without an answer may be applied after a restart', () => {
  const run = indexWith([op(0.5, null, unknown), ...restarting]);
  const { members } = sinceRestart(run, accountsOf(run)[0]);
  expect([members.includes(0), members.includes(1)]).toEqual([true, false]);
});

// biome-ignore format: one case in each line
test.each([
  ['any', true],
  ['window', false],
])('with --loss %s, a restart that no fault explains can show duplicates: %s', (loss, hasDuplicates) => {
  const events = [at(0, initial('hits', 100)), at(0, { kind: 'app', own: false, exclusive: true }), finalRead(5)];
  const run = { ...runIndexOf(events, restarting, (plan) => ({ ...plan, assert: { ...plan.assert, loss } })), historyIncomplete: null };
  expect(boundsRules.duplicates(run, accountsOf(run)[0]) > 0).toBe(hasDuplicates);
});

// biome-ignore format: one case in each line
test.each([
  ['anyone can request', true, {}],
  ['only the load requests', false, { exclusive: true }],
])('others may increment a page that %s: %s', (_, isShared, change) => {
  const app = { kind: 'app', own: false, visitors: [], rest: { grown: 0, overMs: 5000 }, ...change };
  const run = runIndexOf([at(0, initial('hits', 100)), at(0, app), finalRead(5)]);
  expect(httpCounter.mayBeShared(run, 'hits')).toBe(isShared);
});
