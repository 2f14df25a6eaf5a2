import { expect, test } from 'vitest';
import { accountsOf } from '../../../../../src/checker/counter/accounting.ts';
import { lossesOf } from '../../../../../src/checker/counter/losses.ts';
import { clockErrorUs } from '../../../../../src/checker/data/loss-window.ts';
import type { Operation } from '../../../../../src/model/operation.ts';
import { decide } from '../../small-history.ts';
import { at, indexedFault, initial, lossWindowAt, request, runIndexOf } from '../../small-index.ts';
import { continuityFinding, linearizableFinding } from '../checks.ts';
import { finalRead } from '../page/page-index.ts';

/** Goal: what is said of one write, acknowledged from 140 to 150 µs, that the ledger lacks. */
const node = 'n@here';
const losing = (value: number, ...kept: Operation[]) => {
  const entries = kept.map(({ id }) => id);
  const ledger = at(20_000, {
    kind: 'ledger',
    key: 'hits',
    owner: node,
    offset: 0,
    entries,
    last: true,
  });
  const lost = request({ id: 'lost', node, value, startUs: 140, endUs: 150 });
  return runIndexOf([at(0, initial('hits', 100)), finalRead(kept.length), ledger], [lost, ...kept]);
};

test.each([
  ['between the loss and the next fault', true, 151, 161],
  ['with a fault that had begun by the loss', true, 151, 150],
  ['that started as the lost one ended', false, 150, 161],
  ['that ended as the next fault began', false, 151, 160],
])('a kept write %s follows it: %s', (_, expected, startUs, beginUs) => {
  const run = {
    ...losing(1, request({ node, startUs, endUs: 160 })),
    faults: [indexedFault({ beginUs })],
  };
  const accounts = accountsOf(run);
  const { symptoms } = continuityFinding(run, accounts, lossesOf(run, accounts, []));
  expect(symptoms?.some((symptom) => 'followed' in symptom)).toBe(expected);
});

test('the symptom records that a replica had copied the lost write', () => {
  const run = losing(1);
  const accounts = accountsOf(run);
  const copiedBy = (index: number) => (index === 0 ? 'redis-3 had it' : null);
  const { symptoms } = linearizableFinding(run, accounts, {
    ...lossesOf(run, accounts, []),
    copiedBy,
  });
  expect(symptoms).toEqual([{ kind: 'lost', copied: true, atUs: expect.any(Number) }]);
});

test.each([
  ['complete', 'fail', null],
  ['incomplete', 'inconclusive', 'a hole'],
])('numbers before it went to no request, and the history is %s: %s', (_, verdict, missing) => {
  const run = { ...losing(3), historyIncomplete: missing };
  const accounts = accountsOf(run);
  expect(
    linearizableFinding(run, accounts, lossesOf(run, accounts, [lossWindowAt()])).verdict,
  ).toBe(verdict);
});

test('an echo at the very beginning of the fault replaces the clock error before it', () => {
  const echo = (ms: number, errorUs: number) => at(ms, { kind: 'clock', offsetUs: 0, errorUs });
  expect(
    clockErrorUs({ events: [echo(5000, 900), echo(10_000, 100)], faults: [indexedFault()] }),
  ).toBe(100);
});

test.each([
  ['no replica had it', 'pass', {}],
  ['the offsets are unknown', 'inconclusive', { copiedAt: () => ({ copied: 'unknown' }) }],
  ['the window names no server', 'fail', { node: null }],
])('it is in a window, and %s: %s', (_, verdict, change) => {
  const run = losing(1);
  const events = [...run.events, at(0, { kind: 'clock', offsetUs: 0, errorUs: 0 })];
  const accounts = accountsOf(run);
  const losses = lossesOf({ ...run, events }, accounts, [lossWindowAt(change)]);
  expect(continuityFinding(run, accounts, losses).verdict).toBe(verdict);
  expect(linearizableFinding({ ...run, historyIncomplete: null }, accounts, losses).verdict).toBe(
    verdict,
  );
});

// biome-ignore format: one case in each line
test.each([
  ['after', 'pass', 380],
  ['before', 'inconclusive', 320],
])('two windows lose a write each, and the second is in doubt from %s its write: %s', (_, verdict, fromUs) => {
  const events = [...losing(1).events, at(0, { kind: 'clock', offsetUs: 0, errorUs: 0 })];
  const run = runIndexOf(events, [140, 340].map((startUs) => request({ id: `${startUs}`, node, startUs })));
  const second = lossWindowAt({ fromUs: 300, toUs: 400, doubt: { fromUs, text: 'the host stalled' } });
  const accounts = accountsOf(run);
  expect(continuityFinding(run, accounts, lossesOf(run, accounts, [lossWindowAt(), second])).verdict).toBe(verdict);
});

const write = (id: string, value: number | null, startUs: number, endUs = startUs + 1) =>
  request({ id, value, startUs, endUs, outcome: value === null ? 'indeterminate' : 'ok' });

test.each([
  ['follows what its server kept', true, [write('k', 1, 0)], [write('a', 2, 10)], 1],
  ['repeats a number that its server kept', false, [write('k', 1, 0)], [write('a', 1, 10)], 1],
  [
    'needs an unanswered request that the ledger has',
    false,
    [write('k', null, 0)],
    [write('a', 3, 10)],
    0,
  ],
  [
    'is out of order around a slow request',
    false,
    [],
    [write('a', 1, 10), write('b', 2, 0, 50), write('c', 3, 0)],
    0,
  ],
])('a dead branch that %s is legal: %s', (_, legal, kept, lost, common) => {
  const history = {
    key: 'hits',
    base: 0,
    ledger: kept.map(({ id }) => id),
    operations: [...kept, ...lost],
  };
  expect(decide({ ...history, deadBranches: [lost], kept: [common] }).legal).toBe(legal);
});

test.each([
  ['a number below its place', [write('a', 1, 0), write('b', 1, 0)]],
  [
    'a wrong order around a slow request',
    [write('a', 1, 10), write('b', 2, 0, 50), write('c', 3, 0)],
  ],
])('a ledger with %s is illegal', (_, operations) => {
  const ledger = operations.map(({ id }) => id);
  expect(decide({ key: 'hits', base: 0, ledger, operations, deadBranches: [] }).legal).toBe(false);
});

test.each([
  ['single faults', 'sure', [false]],
  ['a joint group beside a single fault', undefined, [false, true]],
])(
  'a dead branch goes on from another lost write after %s: the contradiction is %s',
  (_, contradiction, joints) => {
    const base = losing(2);
    const writes = [write('a', 1, 0), { ...write('b', 2, 140), node }];
    const faults = joints.map((joint) => indexedFault({ traits: { joint } }));
    const run = { ...runIndexOf(base.events, writes), faults, historyIncomplete: null };
    const accounts = accountsOf(run);
    expect(
      linearizableFinding(run, accounts, lossesOf(run, accounts, [lossWindowAt()])).contradiction,
    ).toBe(contradiction);
  },
);

test.each([
  ['another server', true, 0],
  ['its own server', false, 1],
])('a dead branch that ended before a kept write of %s is legal: %s', (_, legal, kept) => {
  const lost = write('a', 2, 10);
  const operations = [write('unanswered', null, 0), lost, write('k', 1, 20)];
  expect(
    decide({
      key: 'hits',
      base: 0,
      ledger: ['k'],
      operations,
      deadBranches: [[lost]],
      kept: [kept],
    }).legal,
  ).toBe(legal);
});
