import { describe, expect, test } from 'vitest';
import { uninterruptedMaster } from '../../../../src/checker/counter/continuity.ts';
import { forksOf, isFarBelow } from '../../../../src/checker/counter/forks.ts';
import { finalUnread, unanswered } from '../../../../src/checker/counter/unread.ts';
import type { LossWindow } from '../../../../src/checker/data/loss-window.ts';
import { loadCheckerOf } from '../../../../src/checker/loads/catalogue.ts';
import { externalRequestBound } from '../../../../src/checker/loads/http-counter/external-requests.ts';
import { mayBeResent } from '../../../../src/checker/loads/http-counter/resent.ts';
import { isUncounted } from '../../../../src/checker/loads/http-counter/rollback.ts';
import { sinceReset } from '../../../../src/checker/loads/http-counter/since-reset.ts';
import { surplusOfLoad } from '../../../../src/checker/loads/http-counter/surplus.ts';
import { ledgerDoubt } from '../../../../src/checker/loads/ledger-counter/followed.ts';
import type { EventOf, RunIndex } from '../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { notReported, type Operation } from '../../../../src/model/operation.ts';
import { standaloneTopology } from '../../../../src/topology/replication/replication.ts';
import { podOf, serverView } from '../../topology/replication-world.ts';
import { fullCache } from '../counter/loss/events.ts';
import { finalRead } from '../counter/page/page-index.ts';
import { ranges, victim } from '../script-plan.ts';
import { at, indexedFault, initial, lossWindowAt, request, runIndexOf } from '../small-index.ts';
import { passedFinding } from '../structure/bare-index.ts';

/** The number that a request got, or how else it ended. Requests a, b, c start at 1 s, 2 s, 3 s. */
type Answers = (number | Partial<Operation>)[];
const unknown = { outcome: 'indeterminate', value: null } as const;
const rejected = { outcome: 'rejected', value: null } as const;
const unreported = { ...unknown, error: notReported };
const slow = (value: number, endSeconds = 9) => ({ value, endUs: endSeconds * 1e6 });

interface Counter {
  /** The value before the load, by default 0; null if it was not read. */
  from?: number | null;
  /** The value at the end, by default the ledger's length or the last number. */
  to?: number | null;
  /** A letter for each entry. Without it, the app is a page that only the load requests. */
  ledger?: string;
  app?: Partial<EventOf<'app'>>;
  loss?: 'any';
  events?: RunEvent[];
  windows?: LossWindow[];
  run?: Partial<RunIndex>;
}

const slice = (letters: string, change = {}) =>
  at(0, {
    kind: 'ledger',
    key: 'hits',
    owner: 'n',
    offset: 0,
    entries: [...letters],
    last: true,
    ...change,
  });
const during = (from: number, to: number) => [lossWindowAt({ fromUs: from * 1e6, toUs: to * 1e6 })];
const faultsAt = (...seconds: number[]) =>
  seconds.map((second, n) =>
    indexedFault({
      id: `f${n + 1}`,
      beginUs: second * 1e6,
      injectedUs: second * 1e6,
      endUs: (seconds[n + 1] ?? 100) * 1e6,
    }),
  );
const page = { port: 80, path: '/', pattern: '', key: 'hits' };
/** Other clients added this much in 20 s before the load. */
const shared = (grown: number) => ({
  exclusive: undefined,
  visitors: [],
  rest: { grown, overMs: 20_000 },
});
const otherKey = [at(0, initial('other', 200)), finalRead(0, 'other')];
const emptiedCache = [fullCache(), fullCache({ stage: 'after', keys: 1 })];
const withHole = { run: { historyIncomplete: 'a hole' } };
const keepsRunning: Counter = {
  events: [
    at(0, { kind: 'pod', part: 'redis', pod: podOf(0) }),
    at(0, { kind: 'view', view: serverView(0, null) }),
  ],
  run: { topology: standaloneTopology },
};

function counter(answers: Answers, { from = 0, ledger, ...options }: Counter = {}) {
  const { to = ledger?.length ?? answers.findLast((one) => typeof one === 'number') ?? 0 } =
    options;
  const operations = answers.map((one, n) =>
    request({
      id: String.fromCharCode(97 + n),
      startUs: (n + 1) * 1e6,
      node: 'n@here',
      ...(typeof one === 'number' ? { value: one } : one),
    }),
  );
  const events = [
    ...(from === null ? [] : [at(0, initial('hits', 100, from, from))]),
    ...(ledger === undefined ? [] : [slice(ledger)]),
    at(0, { kind: 'app', own: false, service: 'shop', exclusive: true, ...options.app }),
    at(0, { kind: 'clock', offsetUs: 0, errorUs: 0 }),
    finalRead(to),
    ...(options.events ?? []),
  ];
  const index = runIndexOf(events, operations, (plan) => ({
    ...plan,
    assert: { ...plan.assert, loss: options.loss ?? 'window' },
  }));
  const run = { ...index, historyIncomplete: null, ...options.run };
  const analysis = loadCheckerOf(run).analyse(run);
  const result = analysis.check(options.windows ?? [], passedFinding);
  const [continuity, duplicates, linearizable] = result.findings;
  return {
    run,
    ...analysis,
    ...result,
    account: analysis.accounts[0],
    continuity,
    duplicates,
    linearizable,
  };
}

describe('a full cache', () => {
  const events = [fullCache()];

  test.each<[string, string, Answers, Counter]>([
    ['keeps the counter', 'pass', [1, 2, 3], {}],
    ['keeps a counter at 1', 'pass', [1], {}],
    ['acknowledges nothing', 'pass', [rejected], {}],
    ['loses the counter before the first request', 'inconclusive', [1, 2], { from: 9 }],
    ['loses it during the load', 'inconclusive', [1, 2, 3, 1, 2], {}],
    ['loses it after the load', 'inconclusive', [1, 2, 3], { to: 0 }],
    ['loses it after it lost a write', 'inconclusive', [1, 2, 3, 3, 1], {}],
    [
      'loses the ledger before the first request',
      'inconclusive',
      [10],
      { from: 9, to: 10, ledger: 'a' },
    ],
    ['loses the ledger during the load', 'inconclusive', [1, 2, 3], { to: 3, ledger: 'c' }],
    ['loses only the last write', 'fail', [1, 2, 3], { to: 2 }],
    ['gives its last number again', 'fail', [1, 2, 3, 3], {}],
    [
      'loses the last write, and its final value is unread',
      'fail',
      [1, 2, 3],
      { ledger: 'ab', to: null },
    ],
    ['applies a rejected request', 'fail', [1, rejected], { ledger: 'b' }],
    ['is emptied by the fault', 'fail', [1, 2, 1], { events: emptiedCache }],
    [
      'evicts only keys with a TTL',
      'fail',
      [1, 2, 1],
      { events: [fullCache({ maxmemoryPolicy: 'volatile-lru' })] },
    ],
    ['is only the replica', 'fail', [1, 2, 1], { events: [fullCache({ master: false })] }],
    ['is another shard', 'fail', [1, 2, 1], { events: [fullCache({ shard: ranges[1] })] }],
    ['has no limit', 'fail', [1, 2, 1], { events: [fullCache({ maxmemoryBytes: 0 })] }],
    [
      'is emptied by the second fault',
      'fail',
      [1, 2, 1],
      { events: [fullCache({ faultId: 'f0' }), ...emptiedCache] },
    ],
    [
      "loses the counter, and another key's last write",
      'fail',
      [1, 2, 1, { key: 'other', value: 9 }],
      { events: [...events, at(0, initial('other', 200, 8)), finalRead(8, 'other')] },
    ],
  ])('that %s: %s', (_, verdict, answers, options) => {
    expect(counter(answers, { events, ...options }).continuity.verdict).toBe(verdict);
  });

  test('leaves the loss and the order open, and still shows a duplicate', () => {
    const { findings } = counter([1, 1], { events, ledger: 'bb' });
    expect(findings.map(({ verdict, dataLoss }) => [verdict, dataLoss])).toEqual([
      ['inconclusive', 'unexplained'],
      ['fail', undefined],
      ['inconclusive', undefined],
    ]);
    expect(findings[0].observed).toMatch(/^hits or its ledger vanished .* on redis-0\), so/);
  });

  test('counts the further keys that it lost', () => {
    const { observed } = counter([1, 1, { key: 'other' }], {
      events: [...events, ...otherKey],
    }).continuity;
    expect(observed).toMatch(/^hits vanished .*and 1 more key/);
  });
});

describe('--loss any', () => {
  const judged = (answers: Answers, options: Counter = {}) =>
    counter(answers, { loss: 'any', ...options });

  test.each<[string, string, Answers, Counter, string]>([
    ['nothing is lost', 'pass', [1, 2], {}, 'are there'],
    ['the total is too low', 'allowed', [1, 2, 3], { to: 2 }, '^hits went from 0 to 2'],
    [
      'unanswered requests hide a loss',
      'allowed',
      [1, 2, 2, unknown],
      { to: 3 },
      'went back from 2 to 2',
    ],
    [
      'a running master loses the whole key',
      'allowed',
      [1, 2, 3, 1],
      keepsRunning,
      'went from 0 to 1',
    ],
    ['a running master loses its last write', 'fail', [1, 2, 3, 3], keepsRunning, 'twice'],
    [
      'it does so in a loss window',
      'allowed',
      [1, 2, 3, 3],
      { ...keepsRunning, windows: during(3, 3) },
      'went from 0 to 3',
    ],
    [
      'it does so again after the window',
      'fail',
      [1, 2, 3, 3, 4, 4],
      { ...keepsRunning, windows: during(3, 3) },
      'twice',
    ],
    ['the final value is unread', 'inconclusive', [1, 2], { to: null }, 'could not be read'],
    ['the first value is unread', 'inconclusive', [1, 2], { from: null, to: 1 }, 'was not read'],
    [
      'a ledger names the lost write',
      'allowed',
      [1, 2],
      { ledger: 'a' },
      '1 of 2 were lost; --loss any',
    ],
    ['a ledger loses older entries', 'pass', [1], { from: 9, ledger: 'a' }, 'is there'],
    [
      'an emptied cache loses only the ledger',
      'allowed',
      [1, 2],
      { ledger: 'b', to: 2, events: emptiedCache },
      '^1 acknowledged increment was lost',
    ],
  ])('%s: %s', (_, result, answers, options, words) => {
    const { verdict, dataLoss, observed, expected } = judged(answers, options).continuity;
    expect(verdict === 'pass' ? (dataLoss ?? verdict) : verdict).toBe(result);
    expect(observed).toMatch(new RegExp(words));
    expect(expected).toContain('--loss any');
  });

  test('says for how many keys the order was not judged', () => {
    expect(judged([1, 1]).linearizable.observed).toMatch(/^the order of 1 of 1 key/);
    expect(judged([1, 1], { events: otherKey }).linearizable.observed).toContain(
      '; the order of 1 of 2',
    );
  });

  test.each([
    [5, 'pass'],
    [6, 'fail'],
  ])('a counter that restarted with 4 requests to apply ends at %i: %s', (to, verdict) => {
    // The last request before the restart may have been applied after it too.
    expect(judged([unknown, 1, 2, 3, 1, 2, rejected, 3], { to }).duplicates.verdict).toBe(verdict);
  });
});

test.each<[string, Answers, number[][]]>([
  ['it only grows', [1, 2, 3], []],
  ['it restarts once', [1, 2, 3, 1, 2], [[2, 3]]],
  ['the higher number was still in flight', [slow(2), 1], []],
  ['a lower number ended after the highest', [slow(2, 2.5), 1, 2], [[0, 2]]],
  ['the lower number was not acknowledged', [2, { ...unknown, value: 1 }], []],
  ['its first answer has no number', [{ value: null }, 2, 1], [[1, 2]]],
  ['it starts at 0', [0, 1], []],
])("a counter's forks and stale reads if %s", (_, answers, pairs) => {
  const { run, account } = counter(answers);
  const expected = pairs.map(([earlier, operation]) => ({ earlier, operation }));
  expect(forksOf(run.history, account.members)).toEqual(expected);
  expect(account.stale.deepest(1, () => false)).toEqual(expected);
});

test('stale reads among many concurrent requests are those of the definition', () => {
  const answers = Array.from({ length: 60 }, (_, n) => ({
    ...slow(n + ((n * 7) % 13), n + 1.5 + ((n * n * 5) % 17)),
    ...(n % 9 === 4 && { ...unknown, value: n % 2 ? 0 : 999 }),
    ...(n % 20 === 0 && { value: null }),
  }));
  const numbered = answers.filter(({ outcome, value }) => !outcome && value !== null);
  const expected = numbered.flatMap((one) => {
    const ended = numbered.filter(({ endUs }) => endUs < (answers.indexOf(one) + 1) * 1e6);
    const depth = Math.max(...ended.map(({ value }) => value)) - one.value;
    return depth >= 0 ? [depth] : [];
  });
  const { stale } = counter(answers).account;
  const depths = stale
    .deepest(60, () => false)
    .map(({ earlier, operation }) => answers[earlier].value - answers[operation].value);
  expect(depths).toEqual(expected.sort((a, b) => b - a));
  expect(stale.count).toBe(expected.length);
  expect(stale.count).toBeGreaterThan(5);
});

test('a counter has restarted if it is at 1 or has lost half of its value', () => {
  expect([isFarBelow(1, 1), isFarBelow(5, 10), isFarBelow(6, 10)]).toEqual([true, true, false]);
});

test.each([
  ['n@here', 'n@here', 'redis-0'],
  ['n@here', 'm@there', null],
  [null, 'n@here', 'redis-0'],
  ['n@here', null, 'redis-0'],
])(
  'a drop between answers of %s and %s is put down to the running master %s',
  (first, second, pod) => {
    const { run } = counter([{ node: first }, { node: second }], keepsRunning);
    expect(uninterruptedMaster(run, 'hits', { earlier: 0, operation: 1 })).toBe(pod);
  },
);

describe('a fault wiped the shard', () => {
  const lostAll = { ledger: 'c' };
  const survived = [fullCache(), fullCache({ stage: 'after' })];

  test.each<[string, boolean[], Answers, Counter, number[]?]>([
    ['every earlier write of one key is lost', [true], [1, 2, 1], { ...lostAll, events: otherKey }],
    ['later writes are lost too', [true], [1, 2, 3], { ledger: '' }],
    ['only the last write is lost', [false], [1, 2, 2], { ledger: 'ac' }],
    ['nothing was written before', [false], [rejected, rejected, 1], lostAll],
    [
      'older entries of the ledger are lost',
      [true],
      [rejected, rejected, 1],
      { ...lostAll, from: 9 },
    ],
    ['a cache kept its other keys', [false], [1, 2, 1], { ...lostAll, events: survived }],
    ['a cache lost its other keys', [true], [1, 2, 1], { ...lostAll, events: emptiedCache }],
    [
      'no master of a cache outlived a second fault',
      [true],
      [1, 2, 1],
      { ...lostAll, events: [...survived, fullCache({ faultId: 'f2' })] },
    ],
    [
      'the counter restarts only in the second fault',
      [false, true],
      [1, 2, 1],
      lostAll,
      [1.5, 2.5],
    ],
    [
      'it restarts in the first and third of four',
      [true, false, true, true],
      [1, 1, 2, 1],
      { ledger: '' },
      [1.5, 2.5, 3.5, 4.5],
    ],
  ])('if %s: %j', (_, wiped, answers, options, seconds = [2.5]) => {
    const faults = faultsAt(...seconds);
    const { wasWiped } = counter(answers, { ...options, run: { faults } });
    expect(faults.map((fault) => wasWiped(fault, ranges[0]))).toEqual(wiped);
    expect(wasWiped(faults[0], ranges[1])).toBe(false);
  });
});

test.each<[string, Answers, Counter, number[], number[]]>([
  ['a duplicate', [1], { ledger: 'aa' }, [], [0]],
  ['a loss with the first drop after it', [1, 2, 1, 2], { ledger: 'cd' }, [0, 1, 2], []],
  ['nothing after an allowed loss', [1, 1], { ledger: 'b', windows: during(1, 1) }, [], []],
  [
    'nothing for an old number on a dead branch',
    [1, 1],
    { ledger: 'a', windows: during(2, 2) },
    [],
    [],
  ],
])('the requests that date a failure: %s', (_, answers, options, ofOrder, ofDuplicates) => {
  const { witnesses } = counter(answers, { ...options, run: { faults: faultsAt(0, 50) } });
  expect(
    ['counter-continuity', 'linearizable', 'no-duplicates', 'data-kept'].map(witnesses),
  ).toEqual([ofOrder, ofOrder, ofDuplicates, []]);
});

test.each<[string, boolean, Counter]>([
  ['a ledger names them', true, { ledger: 'a' }],
  ["another key's ledger is unread", false, { ledger: 'a', events: otherKey }],
  ['the final value is unread', false, { ledger: 'ab', to: null }],
  ['a page only counts too much', true, { to: 3 }],
  ['a page counts too little', false, { to: 1 }],
  ['--loss any allows that', false, { to: 1, loss: 'any' }],
])('all lost writes are known if %s: %s', (_, isKnown, options) => {
  const { knowsAllLosses, findings } = counter([1, 2], options);
  expect(knowsAllLosses(findings)).toBe(isKnown);
});

test.each<[string, boolean, Answers, Counter]>([
  ['a ledger settles an unanswered request', true, [unknown], { ledger: 'a' }],
  ['our own app has no readable ledger, and the numbers fit', true, [1], { app: { own: true } }],
  ['every request to an unread counter was rejected', true, [rejected], { to: null }],
  ['requests are missing', false, [1], withHole],
  ['two requests share an id', false, [1, { id: 'a', value: 2 }], { to: 2 }],
  ['the first value of one key is unread', false, [1], { from: null, events: otherKey }],
  ['other clients request the page', false, [1], { app: shared(1) }],
  ['a number is above the final value', false, [1, 3], { to: 2 }],
  ['a number comes twice', false, [1, 1, 3], {}],
])('the totals are exact if %s: %s', (_, isExact, answers, options) => {
  expect(counter(answers, options).totals().lostExact).toBe(isExact);
});

test.each([
  ['follow each other', 'pass', [slice('b', { offset: 1 })]],
  ['skip an entry', 'inconclusive', [slice('b', { offset: 2 })]],
  ['come from two owners', 'inconclusive', [slice('b', { offset: 1, owner: 'm' })]],
  [
    'go on after a wrong one',
    'inconclusive',
    [slice('b', { offset: 2 }), slice('b', { offset: 1 })],
  ],
])("a ledger's slices %s: %s", (_, verdict, later) => {
  expect(
    counter([1, 2], { events: [slice('a', { last: false }), ...later] }).continuity.verdict,
  ).toBe(verdict);
});

test.each<[string, string | null, Answers, Counter]>([
  ['it fits the numbers', null, [1, unknown], {}],
  [
    'a probe requests the page',
    'other clients',
    [1, 2],
    { app: { visitors: [{ name: 'p', count: 1, periodMs: 1000 }] } },
  ],
  ['the counter grew before the load', 'other clients', [1, 2], { app: shared(1) }],
  ['it is read in part', 'not read', [1, 2], { events: [slice('a', { last: false })] }],
  ['the first value is unread', 'not read', [1, 2], { from: null }],
  ['the final value is unread', 'not read', [1, 2], { to: null }],
  ['it has a foreign id', 'no request', [1], {}],
  ['the counter is ahead of it', 'grew by 3', [1, 2], { to: 3 }],
  ['one number is out of place', 'its order', [2, 2], {}],
])("the doubt about a user's ledger if %s: %s", (_, words, answers, options) => {
  const { run } = counter(answers, { ledger: 'ab', ...options, app: { page, ...options.app } });
  expect(ledgerDoubt(run)).toEqual(words && expect.stringContaining(words));
  expect(loadCheckerOf(run).keepsLedger).toBe(words === null);
});

test.each<[string, string, Answers, Counter]>([
  [
    'a page repeats a number of the loss window',
    'inconclusive',
    [1, 2, 2],
    { windows: during(2, 2) },
  ],
  ['a page repeats a number after the window', 'fail', [1, 2, 2], { windows: during(1, 1) }],
  [
    'a ledger keeps both writes with that number',
    'fail',
    [1, 2, 2],
    { ledger: 'abc', windows: during(2, 2) },
  ],
  [
    'an old master gives an old number in its window',
    'pass',
    [1, 1],
    { ledger: 'a', windows: during(2, 2) },
  ],
  [
    'the clocks are too inexact for that window',
    'inconclusive',
    [1, 1],
    {
      ledger: 'a',
      windows: during(2, 2),
      events: [at(1, { kind: 'clock', offsetUs: 0, errorUs: 9000 })],
    },
  ],
  [
    'no server is named for a lost write in the window',
    'inconclusive',
    [{ node: null }],
    { ledger: '', windows: during(1, 1) },
  ],
  [
    'no server is named for one outside it',
    'fail',
    [{ node: null }],
    { ledger: '', windows: during(2, 2) },
  ],
])('%s: %s', (_, verdict, answers, options) => {
  expect(counter(answers, options).continuity.verdict).toBe(verdict);
});

test('a ledger is advised only where it would decide', () => {
  const advises = (answers: Answers, options: Counter) =>
    counter(answers, options).continuity.observed.includes('keep a ledger');
  const windows = during(1, 1);
  expect(advises([1, 1], { windows })).toBe(true);
  expect(advises([1, 2, 2], { windows })).toBe(false);
  expect(advises([1], { windows, to: null })).toBe(false);
  expect(advises([1, 1, 3], {})).toBe(false);
});

test('only a lost write gives a failure its headline', () => {
  expect(counter([1, 2], { ledger: 'a' }).continuity.headline).toBe(
    '1 acknowledged write was lost',
  );
  expect(counter([1, 1], { ledger: 'ab' }).continuity.headline).toBeUndefined();
});

test('a joint group explains a drop after a lost write, but none between kept writes', () => {
  const options = {
    run: { faults: [indexedFault({ traits: { joint: true } })] },
    events: otherKey,
  };
  expect(counter([1, 1], { ...options, ledger: 'b' }).continuity.contradiction).toBeUndefined();
  expect(counter([1, 1], { ...options, ledger: 'ab' }).continuity.contradiction).toBe('sure');
});

test.each([
  ['its owner did not answer', true, null, [finalUnread('hits')]],
  ['its owner answered', undefined, 1, [finalUnread('hits')]],
  ['something else is unknown too', undefined, null, [finalUnread('hits'), 'a hole']],
  ['nothing is unknown', undefined, null, []],
])('a doubt about a counter is put down to an outage if %s: %s', (_, expected, value, doubts) => {
  const run = runIndexOf([{ ...finalRead(null), stage: 'before' }, finalRead(value)]);
  expect(unanswered(run, doubts).unanswered).toBe(expected);
});

describe("a page's surplus", () => {
  const run = { faults: faultsAt(1.5) };

  test.each<[string, string, Answers, Counter]>([
    ['an unanswered request explains it', 'pass', [1, unknown, 3], {}],
    ['only a request of a lost generator may explain it', 'inconclusive', [1, unreported, 3], {}],
    ['there is none beside such a request', 'pass', [1, unreported, 2], {}],
    ['nobody else can request the page', 'fail', [1, 3], {}],
    ['unseen traffic may explain it', 'pass', [1, 3], { app: shared(0) }],
    ['it is too large for that', 'inconclusive', [1, 6], { app: shared(0) }],
    ['a small one comes in a fault', 'inconclusive', [1, 3], { app: shared(0), run }],
    ['a large one comes in a fault', 'fail', [1, 6], { app: shared(0), run }],
    ['measured traffic explains it in a fault', 'pass', [1, 3], { app: shared(1), run }],
  ])('%s: %s', (_, verdict, answers, options) => {
    expect(counter(answers, options).duplicates.verdict).toBe(verdict);
  });

  test.each<[string, string, Answers, number[]]>([
    ['right after a failed request', 'maybe', [1, 2, rejected, 3, 5, 6], [0, 50]],
    ['after a request that is only unreported', 'no', [1, 2, unreported, 3, 6, 7], [0]],
    ['after the last answer', 'maybe', [1, 2], [2.5]],
  ])('%s was resent: %s', (_, expected, answers, seconds) => {
    const { run, account } = counter(answers, {
      to: answers.length + 1,
      run: { faults: faultsAt(...seconds) },
    });
    expect(mayBeResent(run, account)).toBe(expected);
  });

  const even = [3, 6, 9, 12, 15, 18, 21, 24, 27, 30];
  const idle = (key: string) => at(21_000, { kind: 'idle-growth', key, grown: 0, overMs: 1000 });
  test.each<[string, number, Answers, Counter]>([
    ['each request counts three times', 20, even, {}],
    ['rejected requests lie between them', 20, even.flatMap((n) => [rejected, n]), {}],
    ['unanswered requests lie between them', 0, even.flatMap((n) => [unknown, n]), {}],
    ['requests are missing', 0, even, withHole],
    ['the first value is unread', 0, even, { from: null }],
    ['other traffic was not measured', 0, even, { app: { exclusive: undefined } }],
    ['only another key was watched after the load', 0, even, { events: [idle('other')] }],
  ])("is the load's own if %s: %i", (_, surplus, answers, options) => {
    const { run, account } = counter(answers, { events: [idle('hits')], ...options });
    expect(surplusOfLoad(run, account)).toBe(surplus);
  });

  test.each([
    ['the page', 3, { kind: 'url', service: 'shop.prod', path: '/?a' }],
    ['another Service', 0, { kind: 'url', service: 'blog', path: '/' }],
    ['a command', 0, { kind: 'exec' }],
  ])(
    'a probe of %s explains %i increments with one try between the reads and two pods',
    (_, seen, target) => {
      const tries = [-1, 5, 21].map((second) => ({
        startUs: second * 1e6,
        endUs: second * 1e6,
        outcome: 'ok',
      }));
      const events = ['p', 'other'].map((probe) =>
        at(0, { kind: 'probe-tries', probe, tries, pods: ['a', 'b'] }),
      );
      const { run } = counter([1], { app: { ...shared(0), page }, events });
      const bound = externalRequestBound(
        { ...run, plan: { ...run.plan, probes: [{ name: 'p', target }] } },
        'hits',
      );
      expect(bound).toMatchObject({
        seen,
        max: 6,
        text: expect.stringContaining("the plan's probes"),
      });
      expect(bound?.text.includes('external traffic')).toBe(seen === 0);
    },
  );
});

test.each<[string, number[] | undefined, Answers]>([
  ['every request is clearly before or after it', [2, 3], [1, 2, 1, 2]],
  ["a lost generator's request may come at any time", [0, 2], [unreported, 2, 1]],
  ['an earlier request ends within the clock error', undefined, [2, slow(1, 2.95), 1]],
  ['a higher number ends within the clock error', undefined, [1, 2, slow(3, 3.95), 1]],
])('the requests since a wipe if %s: %j', (_, members, answers) => {
  const { run, account } = counter(answers, { run: { faults: faultsAt(2.5) } });
  const generators = { pods: [], stalls: [], clockErrorUs: 50_000 };
  const since = sinceReset({ ...run, generators }, account, {
    ofKey: () => null,
    ofWrite: () => null,
  });
  expect(since ? [...since.members] : undefined).toEqual(members);
});

test.each<[string, boolean, Answers, object?]>([
  ['counts on by itself', true, [1, 2, 3, 4, 3, 4]],
  ['shows its last number', false, [1, 2, 2, 2, 2, 3]],
  ['refuses requests', false, [1, 2, rejected, rejected, 2, 3]],
  ['counts on in another shard', false, [1, 2, 3, 4, 3, 4], { slots: [ranges[1]] }],
])(
  'an app that %s while a master is away gave uncounted numbers: %s',
  (_, expected, answers, change) => {
    const probe = (ms: number, ok: boolean) =>
      [100, 6000].map((slot) =>
        at(ms, {
          kind: 'probe',
          key: `p${slot}`,
          slot,
          ok,
          node: null,
          error: null,
          lastOkUs: null,
        }),
      );
    const events = [
      at(2500, { kind: 'pod-gone', name: victim.pod, uid: victim.uid }),
      ...probe(2600, false),
      ...probe(4900, true),
    ];
    const targets = [
      { ...victim, role: 'slave' },
      { ...victim, ...change },
    ];
    const { run, account } = counter(answers, {
      events,
      run: { faults: faultsAt(2.5, 50).map((fault) => ({ ...fault, targets })) },
    });
    expect(isUncounted(run, account, { earlier: 3, operation: 4 })).toBe(expected);
  },
);
