import { describe, expect, test } from 'vitest';
import { accountsOf } from '../../../../src/checker/counter/accounting.ts';
import { lossesOf } from '../../../../src/checker/counter/losses.ts';
import type { LossWindow } from '../../../../src/checker/data/loss-window.ts';
import { loadCheckerOf } from '../../../../src/checker/loads/catalogue.ts';
import { boundsProblems } from '../../../../src/checker/loads/http-counter/bounds.ts';
import type { RunIndex } from '../../../../src/checker/run-index.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { at, indexedFault, initial, lossWindowAt, request, runIndexOf } from '../small-index.ts';
import { continuityFinding, duplicatesFinding, linearizableFinding } from './checks.ts';

/** What the counters' three checks say of a handful of requests, in their words. */
const op = (id: string, second: number, value: number | null, change: Partial<Operation> = {}) =>
  request({ id, startUs: second * 1e6, endUs: second * 1e6 + 1000, value, ...change });
const unknown = { outcome: 'indeterminate', error: 'timeout' } as const;
const ledger = (entries: readonly string[], key = 'hits', last = true): EventBody => ({
  kind: 'ledger',
  key,
  owner: 'x',
  offset: 0,
  entries,
  last,
});
const value = (final: number | null, key = 'hits'): EventBody => ({
  kind: 'counter-read',
  key,
  stage: 'after',
  value: final,
  owner: 'x',
  error: null,
});
const theirs: EventBody = {
  kind: 'app',
  own: false,
  service: 'shop',
  visitors: [],
  rest: { grown: 0, overMs: 5000 },
};
const clock: EventBody = { kind: 'clock', offsetUs: 0, errorUs: 1 };
const window = lossWindowAt({ fromUs: 0, toUs: 9e6, text: 'then' });
const three = [op('a', 1, 1), op('b', 2, 2), op('c', 3, 3)];
const begun = initial('hits', 100);

const judged = (
  operations: readonly Operation[],
  bodies: readonly EventBody[],
  windows: readonly LossWindow[] = [],
  change: Partial<RunIndex> = {},
) => {
  const events = [...bodies, clock].map((body) => at(0, body));
  const run = { ...runIndexOf(events, operations), ...change };
  const accounts = accountsOf(run);
  const losses = lossesOf(run, accounts, windows);
  return {
    continuity: continuityFinding(run, accounts, losses),
    duplicates: duplicatesFinding(run, accounts),
    linearizable: linearizableFinding(run, accounts, losses),
  };
};
const said = (verdict: string, observed: string, evidence?: readonly string[]) =>
  expect.objectContaining({ verdict, observed, ...(evidence ? { evidence } : {}) });

describe('with a ledger', () => {
  test('passes when every acknowledged increment is present', () => {
    const healthy = judged(
      [...three, op('x', 4, null, unknown)],
      [begun, ledger(['a', 'b', 'c', 'x']), value(4)],
    );
    expect(healthy.continuity).toEqual(
      said('pass', 'all 3 acknowledged increments are there', [
        'hits: 0 before + 4 in the ledger = 4; acknowledged 3, unknown 1, rejected 0',
      ]),
    );
    expect(healthy.duplicates.evidence).toEqual(['hits: 4 ledger entries, 4 different op ids']);
    expect(healthy.linearizable).toEqual(
      said('pass', '1 key, a single counter', [
        "hits: 4 operations, 4 in the ledger's order, of 1 unknown one 1 applied",
      ]),
    );
  });
  test('is inconclusive without load', () => {
    const { continuity, duplicates, linearizable } = judged([], [begun, ledger([]), value(0)]);
    for (const finding of [continuity, duplicates, linearizable]) {
      expect(finding).toEqual(said('inconclusive', 'there was no load'));
    }
  });
  test('fails when an acknowledged increment is missing', () => {
    const { continuity, linearizable } = judged(three, [begun, ledger(['a', 'b']), value(2)]);
    expect(continuity).toEqual(
      said('fail', '1 acknowledged increment lost: c (3.000-3.001 s) got 3 and is missing', [
        'c (3.000-3.001 s) got 3 and is missing',
      ]),
    );
    expect(continuity.expected).toBe('no acknowledged increment is missing');
    const line = "hits: c (3.000-3.001 s) got 3, and the counter's final history does not have it";
    expect(linearizable).toEqual(said('fail', `${line} (1 such)`, [`${line} (1 such)`]));
  });
  test('what is missing inside a window is allowed, and said', () => {
    const lost = { ...three[2], node: 'n@x' } as Operation;
    const operations = [...three.slice(0, 2), lost, op('d', 5, 3)];
    const allowed = judged(operations, [begun, ledger(['a', 'b', 'd']), value(3)], [window]);
    expect(allowed.continuity).toEqual(
      said('pass', "1 of 4 were lost, all within the fault's window", [
        'hits: 0 before + 3 in the ledger = 3; acknowledged 4, unknown 0, rejected 0',
        'f1: allowed then',
      ]),
    );
    expect(allowed.continuity.expected).toBe('none is missing except those acknowledged then');
    expect(allowed.linearizable.evidence).toEqual([
      "hits: 4 operations, 3 in the ledger's order, of 0 unknown ones 0 applied, 1 on a dead branch",
    ]);
    // where lines are missing, they may have got the numbers between
    const missing = 'lines are missing';
    const bodies = [begun, ledger(['a', 'b', 'd']), value(3)];
    expect(
      judged(operations, bodies, [window], { historyIncomplete: missing }).linearizable,
    ).toEqual(said('inconclusive', missing));
    const whole = judged(three, [begun, ledger(['a', 'b', 'c']), value(3)], [], {
      historyIncomplete: missing,
    });
    expect(whole.linearizable.verdict).toBe('pass');
  });
  test('a number went back: the deepest first, in front of what is missing', () => {
    const operations = [op('a', 1, 9), op('b', 2, 2), op('c', 3, 1), op('d', 4, 4)];
    const { continuity } = judged(operations, [begun, ledger(['a', 'b', 'c']), value(3)]);
    const drop = (who: string) =>
      `the counter hits went back from 9 to ${who.split(' ').at(-1)}: request a (1.000-1.001 s) got 9, and then ${who}`;
    expect(continuity.evidence).toEqual([
      drop('c (3.000-3.001 s) got 1'),
      'd (4.000-4.001 s) got 4 and is missing',
      drop('b (2.000-2.001 s) got 2'),
      drop('d (4.000-4.001 s) got 4'),
    ]);
    const miscounted = { kind: 'inconsistent-values', atUs: 1_001_000 };
    const lost = { kind: 'lost', copied: false, atUs: 4_001_000 };
    expect(continuity.symptoms).toEqual([miscounted, lost, miscounted, miscounted]);
    const same = [op('a', 1, 9), op('b', 2, 9)];
    const twice = judged(same, [begun, ledger(['a', 'b']), value(2)]);
    expect(twice.continuity.symptoms).toEqual([{ kind: 'duplicate-value', atUs: 1_001_000 }]);
    const again = judged([op('a', 1, 1), op('b', 2, 1)], [begun, ledger(['b']), value(1)]);
    expect(again.continuity.symptoms).toEqual([
      miscounted,
      { ...lost, atUs: 1_001_000, followed: true },
    ]);
    expect(continuity.observed).toBe(
      `1 acknowledged increment lost: ${drop('c (3.000-3.001 s) got 1')}`,
    );
  });
  test('a later write of the same server is still there: no fault lost the one before it', () => {
    /** Whether that is said of `b`, with a fault at that second. */
    const isFollowed = (later: Partial<Operation>, faultS = 99) => {
      const node = 'n@x';
      const run = runIndexOf(
        [begun, ledger(['a', 'c']), value(2), clock].map((body) => at(0, body)),
        [op('a', 1, 1, { node }), op('b', 2, 2, { node }), op('c', 3, 2, { node, ...later })],
      );
      const faults = [faultS, 200].map((second) => indexedFault({ beginUs: second * 1e6 }));
      const faulted = { ...run, faults };
      const accounts = accountsOf(faulted);
      const { symptoms = [] } = continuityFinding(
        faulted,
        accounts,
        lossesOf(faulted, accounts, []),
      );
      return symptoms.some((symptom) => symptom.kind === 'lost' && symptom.followed);
    };
    expect(isFollowed({})).toBe(true);
    expect(isFollowed({}, 1.5)).toBe(true);
    expect(isFollowed({}, 2.5)).toBe(false);
    expect(isFollowed({ node: 'm@x' })).toBe(false);
    expect(isFollowed({ startUs: 2e6 + 500 })).toBe(false);
  });
  test('a write is missing since its own master was replaced, and no other', () => {
    const takeover = (node: string, toS: number) => ({
      pod: node,
      node,
      fromUs: 0,
      toUs: toS * 1e6,
      text: `${node} was replaced by ${toS} s`,
    });
    const run = {
      ...runIndexOf(
        [begun, ledger(['a']), value(1), clock].map((body) => at(0, body)),
        [op('a', 1, 1), op('b', 2, 2, { node: 'n@x' })],
      ),
      takeovers: [takeover('m', 9), takeover('n', 1), takeover('n', 2), takeover('n', 9)],
    };
    const accounts = accountsOf(run);
    expect(continuityFinding(run, accounts, lossesOf(run, accounts, [])).evidence).toEqual([
      'b (2.000-2.001 s) got 2 and is missing; n was replaced by 2 s',
    ]);
  });
  test('fails when the counter was reset', () => {
    const { continuity } = judged(three, [
      initial('hits', 100, 7, 7),
      ledger(['a', 'b', 'c']),
      value(3),
    ]);
    expect(continuity).toEqual(
      said(
        'fail',
        'hits was started again: its ledger has only 3 entries, and the counter was 7 before the load',
      ),
    );
    // a ledger that is gone is nobody else's increments
    const higher = three.map((one) => ({ ...one, value: (one.value ?? 0) + 7 }));
    const cut = judged(higher, [initial('hits', 100, 7, 7), ledger(['a', 'b', 'c']), value(10)]);
    expect(cut.linearizable.verdict).toBe('fail');
  });
  test('caps the evidence of each check at 12 lines', () => {
    const many = Array.from({ length: 14 }, (_, index) => op(`o${index}`, index, index + 1));
    const gone = judged(many, [begun, ledger([]), value(0)]);
    expect(gone.continuity.evidence).toHaveLength(12);
    expect(gone.continuity.observed).toContain('14 acknowledged increments lost: o0 ');
    expect(gone.linearizable.observed).toContain('(14 such)');
    const ids = many.map(({ id }) => id);
    const { duplicates } = judged(many, [begun, ledger([...ids, ...ids]), value(28)]);
    expect(duplicates.evidence).toHaveLength(12);
    expect(duplicates.evidence[11]).toContain('o11 ');
  });
  test('fails when a request is in the ledger twice', () => {
    const { duplicates, linearizable } = judged(three, [
      begun,
      ledger(['a', 'b', 'c', 'c']),
      value(4),
    ]);
    const line = 'c (3.000-3.001 s) got 3 and is in the ledger of hits twice';
    expect(duplicates).toEqual(said('fail', line, [line]));
    expect(linearizable.observed).toBe('hits: c is in the ledger of hits more than once');
  });
  test('a foreign entry leaves the order inconclusive', () => {
    const { linearizable } = judged([op('a', 1, 2)], [begun, ledger(['alien', 'a']), value(2)]);
    expect(linearizable).toEqual(
      said('inconclusive', '1 entry in the ledger of hits belongs to no request in the history'),
    );
  });
  test('what was not read leaves all inconclusive, each with its words', () => {
    const unread = 'the ledger of hits could not be read completely';
    const cut = judged(three, [begun, ledger(['a', 'b', 'c'], 'hits', false), value(3)]);
    for (const finding of Object.values(cut)) {
      expect(finding).toEqual(said('inconclusive', unread, [unread]));
    }
    expect(judged(three, [begun, ledger(['a', 'b', 'c'])]).continuity.observed).toBe(
      'the final value of hits could not be read',
    );
    expect(judged(three, [ledger(['a', 'b', 'c']), value(3)]).continuity.observed).toBe(
      'the value of hits before the load was not read',
    );
    const twins = [...three, op('c', 4, null, unknown)];
    expect(judged(twins, [begun, ledger(['a', 'b', 'c']), value(3)]).continuity.observed).toBe(
      '1 operation ids appear in the history more than once',
    );
  });
  test('the counter and its ledger are one transaction', () => {
    const late = [...three, op('x', 4, null, unknown), op('y', 5, null, unknown)];
    const all = ['a', 'b', 'c', 'x', 'y'];
    const final = (count: number, entries = all) =>
      judged(late, [begun, ledger(entries), value(count)]).continuity;
    expect(final(5).verdict).toBe('pass');
    expect(final(3).verdict).toBe('pass');
    expect(final(2)).toEqual(said('fail', 'hits is 2, but its ledger makes it 5'));
    const others =
      "something else incremented hits during the run: it is 6, but the app's own ledger explains only 5";
    expect(final(6)).toEqual(said('inconclusive', others, [others]));
    expect(final(3, [...all, 'alien']).verdict).toBe('fail');
    const first = judged([op('x', 1, null, unknown)], [begun, ledger(['x']), value(0)]);
    expect(first.continuity.verdict).toBe('pass');
    const based = judged(
      late.map((o) => (o.value ? { ...o, value: o.value + 7 } : o)),
      [initial('hits', 100, 7, 0), ledger(all), value(10)],
    );
    expect(based.continuity.verdict).toBe('pass');
  });
});

describe('without a ledger', () => {
  const final = (
    count: number,
    operations: readonly Operation[] = three,
    windows: LossWindow[] = [],
  ) => judged(operations, [theirs, begun, value(count)], windows);
  test('the numbers alone must fit', () => {
    const healthy = final(3);
    expect(healthy.continuity).toEqual(
      said(
        'pass',
        'all 3 acknowledged increments are there; only the totals could be compared, because the app keeps no ledger',
        ['hits: 0 before, 3 after; acknowledged 3, unknown 0, rejected 0'],
      ),
    );
    expect(healthy.duplicates.evidence).toEqual(['hits: grew from 0 to 3 by 3 requests']);
    expect(healthy.linearizable).toEqual(
      said('pass', '1 key, a single counter, as far as the numbers alone tell (no ledger)', [
        'hits: 3 operations, 0 unknown ones',
      ]),
    );
  });
  test('too little was lost, and what is too much may be external', () => {
    expect(final(2).continuity).toEqual(
      said('fail', 'hits grew by 2, and 3 increments were acknowledged'),
    );
    // those without an answer may fill up the total, and not the numbers
    const late = [
      op('a', 1, 1),
      op('x', 2, null, unknown),
      op('y', 3, null, unknown),
      op('b', 4, 4),
    ];
    expect(final(4, late).continuity.verdict).toBe('pass');
    expect(final(3, late).continuity).toEqual(
      said('fail', 'hits is 3 at the end, and a request had got 4'),
    );
    const unclear = [...three, op('x', 4, null, unknown)];
    expect(final(4, unclear).duplicates.verdict).toBe('pass');
    expect(final(5, unclear).duplicates).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining('or an external client requested the page'),
    });
  });
  test('a number from before the load was given twice too', () => {
    const stale = [op('a', 1, 0), op('b', 2, 2)];
    expect(final(2, stale).linearizable.symptoms?.[0]).toEqual({ kind: 'duplicate-value' });
  });
  test('numbers that fit no line fail, or inconclusive where a fault may fork', () => {
    const twice = [op('a', 1, 1), op('b', 2, 1)];
    const line = 'hits: a (1.000-1.001 s) got 1 and b (2.000-2.001 s) got 1 got the same number';
    expect(final(2, twice).linearizable).toEqual(said('fail', line));
    expect(final(2, twice).linearizable.symptoms?.[0]).toEqual({ kind: 'duplicate-value' });
    expect(final(2, twice, [window]).linearizable).toEqual(said('inconclusive', line));
    // A number that was given twice is no lost write as long as the total holds.
    const drop =
      'the counter hits gave 1 twice: request a (1.000-1.001 s) got 1, and then b (2.000-2.001 s) got 1';
    expect(final(2, twice).continuity).toEqual(said('inconclusive', drop));
    const missing = 'hits grew by 1, and 2 increments were acknowledged';
    expect(final(1, twice).continuity).toEqual(said('fail', drop, [drop, missing]));
    expect(final(2, three, [window]).continuity.verdict).toBe('inconclusive');
    expect(final(3, three, [window]).linearizable.verdict).toBe('pass');
  });
  test('without the value of before nothing is said of the order', () => {
    const { linearizable, continuity } = judged([op('a', 1, 9)], [theirs, value(3)]);
    expect(linearizable.verdict).toBe('pass');
    expect(continuity.verdict).toBe('inconclusive');
  });
  test('what was there before belongs to no request of the run', () => {
    const bodies = [theirs, initial('hits', 100, 7), value(9)];
    const { linearizable } = judged([op('a', 1, 8), op('b', 2, 12)], bodies);
    expect(linearizable.verdict).toBe('fail');
  });
  test('without the value at the end the number of external increments is unknown', () => {
    const { linearizable } = judged([op('a', 1, 1), op('b', 2, 9)], [theirs, begun]);
    expect(linearizable.verdict).toBe('pass');
  });
  test('without an acknowledged one there is no branch', () => {
    const { continuity, linearizable } = final(0, [op('x', 1, null, unknown)]);
    expect([continuity.verdict, linearizable.verdict]).toEqual(['pass', 'pass']);
  });
  test('bounds need both ends', () => {
    const run = runIndexOf([at(0, theirs), at(0, value(1))], three);
    const account = accountsOf(run)[0];
    if (!account) throw new Error('there is a key');
    expect(boundsProblems(run, [account])).toEqual({
      continuity: [],
      duplicates: [],
      external: [],
      unknown: [],
    });
    expect(boundsProblems(run, [{ ...account, initial: 0, final: null }]).continuity).toEqual([]);
    expect(boundsProblems(run, [{ ...account, initial: 5, final: 7 }]).continuity).toHaveLength(1);
    expect(boundsProblems(run, [{ ...account, initial: 5, final: 8 }]).continuity).toEqual([]);
  });
});

test('whose app it is decides whether there is a ledger', () => {
  const uses = (pattern: string | null, ...bodies: EventBody[]) =>
    loadCheckerOf(
      runIndexOf(
        bodies.map((body) => at(0, body)),
        [],
        (p) => ({ ...p, load: { ...p.load, pattern } }),
      ),
    ).keepsLedger;
  expect(uses(null)).toBe(true);
  expect(uses('(\\d+)')).toBe(false);
  expect(uses(null, theirs)).toBe(false);
  expect(uses('(\\d+)', { ...theirs, own: true })).toBe(true);
  expect(uses(null, theirs, { ...theirs, own: true })).toBe(true);
  expect(uses('(\\d+)', theirs, ledger([]))).toBe(true);
});
