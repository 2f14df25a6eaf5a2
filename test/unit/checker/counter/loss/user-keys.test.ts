import { describe, expect, test } from 'vitest';
import { allowsAnyLoss, withAllowedLoss } from '../../../../../src/checker/data/allowed-loss.ts';
import { dataKeptFinding } from '../../../../../src/checker/data/data-kept.ts';
import { withUserKeys } from '../../../../../src/checker/data/user-keys.ts';
import type { RunIndex } from '../../../../../src/checker/run-index.ts';
import type { KeyspaceEvent } from '../../../../../src/model/event/keyspace.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../../small-index.ts';
import { passedFinding } from '../../structure/bare-index.ts';
import { snapshot } from './events.ts';

const mib = 2 ** 20;
type Change = Partial<KeyspaceEvent>;

const server = (change: Change) =>
  at(change.stage === 'after' ? 3000 : 2000, {
    kind: 'keyspace',
    stage: 'before',
    faultId: 'f1',
    shard: '0-16383',
    pod: 'kv-1',
    runId: 'b',
    master: false,
    keys: 20_000,
    evictedKeys: 0,
    otherWrites: 7,
    usedMemoryBytes: 24 * mib,
    maxmemoryBytes: 100 * mib,
    maxmemoryPolicy: 'allkeys-lru',
    ...change,
  });
const canary = (stage: 'before' | 'after', value: string | null) =>
  at(stage === 'after' ? 4000 : 1000, {
    kind: 'canary',
    purpose: 'canary',
    stage,
    seed: 'kv-1',
    key: 'c',
    expected: 'v',
    value,
    owner: 'n@10.0.0.1:6379',
    error: null,
  });

/** kv-0 is the master before the fault; its replica kv-1 is the master after it. */
function judged(
  change: { old?: Change; replica?: Change; promoted?: Change; canary?: null },
  adjust = (run: RunIndex) => run,
) {
  const run = adjust(
    runIndexOf([
      at(0, initial('c', 5)),
      canary('before', 'v'),
      server({ pod: 'kv-0', runId: 'a', master: true, ...change.old }),
      server({ ...change.replica }),
      server({
        stage: 'after',
        master: true,
        sample: { read: 500, missing: 0 },
        ...change.promoted,
      }),
      canary('after', change.canary === null ? null : 'v'),
    ]),
  );
  return withUserKeys(dataKeptFinding(run), run);
}

const small = { maxmemoryBytes: 8 * mib, usedMemoryBytes: 8 * mib };
const fullCache = { evictedKeys: 900, usedMemoryBytes: 100 * mib };

test('passes without a note when all keys are kept', () => {
  const finding = judged({});
  expect(finding.verdict).toBe('pass');
  expect(finding.note).toBeUndefined();
  expect(finding.evidence[0]).toBe('500 of 500 sampled keys without a TTL were kept');
});

test('leaves evidence without keyspace events as it is', () => {
  const run = runIndexOf([canary('before', 'v'), canary('after', 'v')]);
  const canaries = dataKeptFinding(run);
  expect(withUserKeys(canaries, run)).toBe(canaries);
});

describe('evictions', () => {
  const evicting = { ...small, keys: 4664, evictedKeys: 15_340 };

  test('fails when the new master evicts keys that the old one had room for', () => {
    expect(judged({ promoted: evicting })).toMatchObject({
      verdict: 'fail',
      observed:
        'kv-1 evicted 15340 keys as master of 0-16383 (maxmemory 8.0 MiB, allkeys-lru); before the fault kv-0 had room for them (24.0 MiB used, maxmemory 100.0 MiB); the key count went from 20000 to 4664',
      symptoms: [{ kind: 'evicted' }],
    });
    expect(judged({ old: { maxmemoryBytes: 0 }, promoted: evicting }).verdict).toBe('fail');
  });

  test('counts from 0 after a restart or a reset, and otherwise from before the fault', () => {
    const replica = { evictedKeys: 15_340 };
    expect(judged({ replica, promoted: evicting }).verdict).toBe('pass');
    const restarted = judged({ replica, promoted: { ...evicting, runId: 'c' } });
    expect(restarted.observed).toContain('evicted 15340 keys');
    const reset = judged({ replica, promoted: { ...evicting, evictedKeys: 40 } });
    expect(reset.observed).toContain('evicted 40 keys');
  });

  test('only notes the evictions of a cache that evicts all the time', () => {
    const promoted = { ...fullCache, maxmemoryBytes: 99 * mib, sample: { read: 500, missing: 30 } };
    expect(judged({ old: fullCache, promoted: { ...promoted, keys: 19_000 } })).toMatchObject({
      verdict: 'pass',
      note: expect.stringContaining('kv-0 was evicting before the fault too'),
    });
  });

  test('only notes a cache that others fill up during the fault', () => {
    const filled = { ...fullCache, otherWrites: 80_000 };
    expect(judged({ promoted: filled }).note).toContain('kv-1 evicted 900 keys');
    expect(judged({ promoted: { ...filled, maxmemoryBytes: 50 * mib } }).verdict).toBe('pass');
  });

  test('names the eviction first when it took the canary too', () => {
    const { verdict, symptoms } = judged({ promoted: evicting, canary: null });
    expect([verdict, symptoms?.map(({ kind }) => kind)]).toEqual([
      'fail',
      ['evicted', 'key-missing'],
    ]);
  });

  test('excuses a canary that a full cache evicted, unless the cache was emptied or restarted', () => {
    const verdict = (promoted: Change, old: Change = fullCache) =>
      judged({ old, promoted: { ...fullCache, ...promoted }, canary: null }).verdict;
    expect(verdict({})).toBe('pass');
    expect(verdict({ runId: 'c' })).toBe('inconclusive');
    expect(verdict({ keys: 300 })).toBe('fail');
    expect(verdict({}, { ...fullCache, maxmemoryPolicy: 'volatile-lru' })).toBe('fail');
  });
});

describe('sampled keys without a TTL', () => {
  const lacking = { keys: 18_000, sample: { read: 500, missing: 50 } };

  test('fails when they vanish while no other client writes', () => {
    expect(judged({ promoted: lacking })).toMatchObject({
      verdict: 'fail',
      observed: expect.stringMatching(/^50 of 500 sampled keys without a TTL are missing on kv-1/),
      symptoms: [{ kind: 'sample-missing' }],
    });
  });

  test.each<[string, Change]>([
    ['another client wrote', { otherWrites: 8 }],
    ['the server does not tell who wrote', { otherWrites: null }],
    ['a restart reset the count of writes', { runId: 'c', otherWrites: 0 }],
  ])('is a note when %s', (_, change) => {
    expect(judged({ promoted: { ...lacking, ...change } })).toMatchObject({
      verdict: 'pass',
      note: expect.stringContaining('50 of 500 sampled keys'),
    });
  });
});

test('keys that expire are a note', () => {
  expect(judged({ promoted: { keys: 12 } })).toMatchObject({
    verdict: 'pass',
    note: 'in 0-16383 during fault f1, the key count went from 20000 to 12; expiry, eviction or other clients may explain that',
  });
});

test('says so when no master was counted after the fault', () => {
  expect(judged({ promoted: { master: false } }).note).toContain('could not be counted');
});

test('a cache that begins to evict after the first fault may evict the canary', () => {
  expect(judged({ promoted: fullCache, canary: null }).verdict).toBe('pass');
  expect(judged({ canary: null }).verdict).toBe('fail');
  const uncounted = { ...fullCache, evictedKeys: 0 };
  expect(judged({ promoted: uncounted, canary: null }).verdict).toBe('inconclusive');
});

describe('a sample that has mostly vanished', () => {
  const gone = { keys: 17_000, sample: { read: 500, missing: 500 } };
  const restarted = { ...gone, runId: 'c', otherWrites: 0 };

  test('fails after a restart if no other client wrote, and is inconclusive if one did', () => {
    expect(judged({ promoted: restarted }).verdict).toBe('fail');
    expect(judged({ promoted: { ...restarted, otherWrites: 1 } })).toMatchObject({
      verdict: 'inconclusive',
      dataLoss: 'unexplained',
    });
  });

  test('counts in one database among several, but not for a handful of keys', () => {
    const verdict = (read: number) => {
      const databases = { 0: { read: 500, missing: 0 }, 1: { read, missing: read } };
      const sample = { read: 500 + read, missing: read, databases };
      return judged({ promoted: { ...gone, otherWrites: 8, sample } }).verdict;
    };
    expect([verdict(100), verdict(3)]).toEqual(['inconclusive', 'pass']);
  });

  test('is excused by as many evictions, and not by one', () => {
    const verdict = (evictedKeys: number) =>
      judged({ promoted: { ...gone, otherWrites: 8, evictedKeys } }).verdict;
    expect([verdict(3000), verdict(1)]).toEqual(['pass', 'inconclusive']);
  });

  test('is excused after a fault that the plan does not require Redis to survive', () => {
    const faults = [indexedFault({ id: 'f1', name: 'all-delete' })];
    expect(judged({ promoted: restarted }, (run) => ({ ...run, faults }))).toMatchObject({
      verdict: 'pass',
      dataLoss: 'allowed',
    });
  });
});

test("BullMQ's finished jobs are no falling key count", () => {
  const { history } = runIndexOf([], [request({ id: 'a' }), request({ id: 'b' })]);
  const withJobs = (run: RunIndex): RunIndex => ({
    ...run,
    history,
    plan: { ...run.plan, load: { ...run.plan.load, workload: 'bullmq' } },
  });
  expect(judged({ promoted: { keys: 19_997 } }, withJobs).note).toBeUndefined();
  expect(judged({ promoted: { keys: 19_000 } }, withJobs).note).toContain('key count went');
});

describe('keys that came and went before the fault', () => {
  function queue(keysAfter: number, lastingMissing = 0, change: Change = {}) {
    const counts = { read: 430, missing: 400 + lastingMissing };
    const transient = { read: 400, missing: 400, keysBefore: 400, keysAfter };
    const sample = { ...counts, databases: { 0: { ...counts, transient } } };
    return judged({ promoted: { otherWrites: 900, sample, ...change } });
  }

  test('are not judged one by one, and the finding declares that', () => {
    expect(queue(380)).toMatchObject({ verdict: 'pass', exemptions: [{ type: 'transient-keys' }] });
    expect(judged({}).exemptions).toBeUndefined();
  });

  test('count when their number collapses', () => {
    expect(queue(10)).toMatchObject({ verdict: 'inconclusive', dataLoss: 'unexplained' });
  });

  test('count when no other client wrote', () => {
    expect(queue(380, 0, { otherWrites: 7, keys: 19_980 }).verdict).toBe('fail');
  });

  test('do not hide the loss of the other keys', () => {
    expect(queue(400, 30)).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining('30 of 30 sampled keys'),
    });
    expect(queue(400, 2).exemptions).toMatchObject([
      { type: 'transient-keys' },
      { type: 'keys-in-use' },
    ]);
  });
});

test('judges the sample of a shard that has lost slots', () => {
  const smaller = { shard: '0-9999', formerly: '0-16383', keys: 12_000 };
  expect(judged({ promoted: smaller }).note).toBeUndefined();
  const sample = { read: 500, missing: 200 };
  expect(judged({ promoted: { ...smaller, sample } }).verdict).toBe('fail');
});

const adding =
  (...servers: Change[]) =>
  (run: RunIndex) => ({ ...run, events: [...run.events, ...servers.map(server)] });
const missing = (count: number) => ({
  keys: 20_000 - count,
  sample: { read: 500, missing: count },
});

test.each<[string, string, Change, Change?]>([
  ['has a lower limit and evicts without other writers', 'fail', { maxmemoryBytes: 50 * mib }],
  ['is too small for the data while others write', 'fail', { ...small, otherWrites: 8 }],
  ['has the same limit', 'pass', {}],
  ['has no limit any more', 'pass', { maxmemoryBytes: 0 }],
  ['is smaller than a master that evicted long ago', 'fail', small, { evictedKeys: 900 }],
  [
    'is smaller than a full master that never evicted',
    'fail',
    small,
    { ...fullCache, evictedKeys: 0 },
  ],
])('a new master with evictions that %s: %s', (_, verdict, promoted, old) => {
  expect(judged({ old, promoted: { evictedKeys: 5, ...promoted } }).verdict).toBe(verdict);
});

test.each<[string, string, Change, Change?]>([
  ['the new master evicted as many', 'evicted-keys', { evictedKeys: 50 }],
  ['it evicted one fewer', 'fail', { evictedKeys: 49 }],
  ['it evicts only keys with a TTL', 'fail', { evictedKeys: 50, maxmemoryPolicy: 'volatile-lru' }],
  ['the old master was a full cache', 'evicted-keys', { usedMemoryBytes: 100 * mib }, fullCache],
  [
    'that cache evicted only keys with a TTL',
    'fail',
    { usedMemoryBytes: 100 * mib },
    { ...fullCache, maxmemoryPolicy: 'volatile-lru' },
  ],
  ['the key count did not fall', 'keys-in-use', { keys: 20_000 }],
])('50 sampled keys are missing, and %s: %s', (_, result, promoted, old) => {
  const { verdict, exemptions } = judged({ old, promoted: { ...missing(50), ...promoted } });
  expect(verdict === 'pass' ? exemptions?.map(({ type }) => type).join() : verdict).toBe(result);
});

test.each([
  [0, 'pass'],
  [1, 'fail'],
])(
  "a replica's writes beside %i evictions of its master, and 50 missing keys: %s",
  (evictedKeys, verdict) => {
    const replica = adding({ stage: 'after', pod: 'kv-2', runId: 'c' });
    expect(judged({ promoted: { ...missing(50), evictedKeys } }, replica).verdict).toBe(verdict);
  },
);

test.each([
  [{ deletes: 0 }, {}],
  [{}, { deletes: 0 }],
])("deletions of %j and then %j do not bound a full cache's evictions", (replica, after) => {
  const promoted = { ...missing(50), usedMemoryBytes: 100 * mib, ...after };
  expect(judged({ old: fullCache, replica, promoted }).verdict).toBe('pass');
});

test.each<[string, Change, Change[]]>([
  ['a restarted master has as many keys as before', { runId: 'c', keys: 20_000 }, []],
  ['the master kept running, and another server saw writes', {}, [{ stage: 'after', runId: 'c' }]],
])('a vanished sample is inconclusive if %s', (_, change, others) => {
  const promoted = { ...missing(500), otherWrites: 0, ...change };
  expect(judged({ promoted }, adding(...others)).verdict).toBe('inconclusive');
});

test.each([
  ['all-delete', 'master-delete', 'inconclusive', undefined],
  ['master-delete', 'all-delete', 'pass', [{ type: 'unclaimed-loss' }]],
] as const)(
  'a sample that outlives %s and vanishes in %s: %s',
  (earlier, name, verdict, exemptions) => {
    const faults = [indexedFault({ id: 'f0', name: earlier }), indexedFault({ name })];
    const finding = judged({ promoted: { ...missing(500), otherWrites: 8 } }, (run) => ({
      ...run,
      faults,
    }));
    expect([finding.verdict, finding.exemptions?.map(({ type }) => ({ type }))]).toEqual([
      verdict,
      exemptions,
    ]);
  },
);

test.each([
  [19, 'transient-keys'],
  [20, 'keys-in-use'],
])('%i short-lived keys that all go are declared as %s', (keysBefore, type) => {
  const counts = { read: 500, missing: keysBefore };
  const transient = { read: keysBefore, missing: keysBefore, keysBefore, keysAfter: 0 };
  const sample = { ...counts, databases: { 0: { ...counts, transient } } };
  expect(judged({ promoted: { sample } }).exemptions).toMatchObject([{ type }]);
});

test('claims no loss and no sample where there is none, and declares an unread shard', () => {
  const { dataLoss, evidence } = judged({ promoted: { sample: undefined } });
  expect([dataLoss, evidence.join().includes('sampled')]).toEqual([undefined, false]);
  expect(judged({ promoted: { master: false } }).exemptions).toMatchObject([
    { type: 'unread-data' },
  ]);
});

test('a missing canary keeps its own symptom and note', () => {
  expect(judged({ promoted: missing(50), canary: null }).symptoms).toMatchObject([
    { kind: 'key-missing' },
  ]);
  expect(judged({ promoted: fullCache, canary: null }).note).toContain('canary key');
  expect(judged({ promoted: { ...fullCache, runId: 'c' }, canary: null }).note).toBeUndefined();
});

test.each<[string, string, Change, string?]>([
  ['evicts its canary too', 'pass', {}],
  ['restarted', 'inconclusive', { runId: 'c' }],
  ['counted no eviction', 'inconclusive', { evictedKeys: 0 }],
  ['has a changed canary', 'fail', {}, 'other'],
])('one full shard evicts its canary, and a second one %s: %s', (_, verdict, change, value) => {
  const shard = (key: string, slot: number, after: Change, read: string | null) => [
    at(0, initial(key, slot)),
    ...[{ evictedKeys: 0 }, { stage: 'after', ...after }].map((one) =>
      server({ ...fullCache, master: true, shard: `${slot}-${slot + 1}`, ...one }),
    ),
    { ...canary('before', 'v'), key },
    { ...canary('after', read), key },
  ];
  expect(
    dataKeptFinding(
      runIndexOf([...shard('c', 0, {}, null), ...shard('d', 9, change, value ?? null)]),
    ).verdict,
  ).toBe(verdict);
});

describe('an allowed loss', () => {
  const runOf = (events, loss = 'any', fromBase = false) =>
    runIndexOf(events, [], (plan) => ({
      ...plan,
      faults: { ...plan.faults, fromBase },
      assert: { ...plan.assert, loss },
    }));
  const verified = (changed: number) => at(0, { kind: 'data-verified', changed });
  const other = canary('after', 'other');

  test.each([
    ['a missing canary', 'pass', [canary('after', null), verified(0)]],
    ['a counter that grew', 'pass', [{ ...other, purpose: 'counter' }]],
    ['a read that failed', 'pass', [{ ...other, error: 'timeout' }]],
    ['one changed canary of two', 'fail', [other, { ...other, key: 'd' }]],
    ['a changed key on one server of two', 'fail', [verified(0), verified(1)]],
  ])('beside %s: %s', (_, verdict, events) => {
    expect(
      withAllowedLoss(
        { ...passedFinding, verdict: 'fail' },
        runOf([canary('before', 'v'), ...events]),
      ).verdict,
    ).toBe(verdict);
  });

  test.each([
    ['unexplained', 'any', 'pass', false],
    ['unexplained', 'window', 'inconclusive', true],
    [undefined, 'any', 'inconclusive', false],
    [undefined, 'window', 'inconclusive', false],
  ] as const)(
    'a doubt whose loss is %s, under --loss %s: %s',
    (dataLoss, loss, verdict, namesFlag) => {
      const finding = withAllowedLoss(
        { ...passedFinding, verdict: 'inconclusive', dataLoss },
        runOf([], loss),
      );
      expect([finding.verdict, finding.observed.includes('add --loss any')]).toEqual([
        verdict,
        namesFlag,
      ]);
    },
  );

  const only = snapshot({ endsWithPod: true });
  test.each([
    ['its only pod is replaced', true, [only, snapshot({ stage: 'after', uid: 'new' })], true],
    ['that pod stays', false, [only, snapshot({ stage: 'after' })], true],
    ['only a later fault replaces it', false, [{ ...only, faultId: 'f2' }], true],
    ['its data outlives the pod', false, [snapshot()], true],
    ['it has a second server', false, [only, snapshot({ uid: 'uid-1' })], true],
    ['the run does not start from it', false, [only], false],
  ])("of the base's data if %s: %s", (_, isAllowed, events, fromBase) => {
    expect(allowsAnyLoss(runOf(events, 'window', fromBase))).toBe(isAllowed);
  });
});

test('a vanished sample names its database, and whether others are known to have written', () => {
  const counts = { read: 500, missing: 500 };
  const observed = (otherWrites: number | null) =>
    judged({ promoted: { otherWrites, sample: { ...counts, databases: { 3: counts } } } }).observed;
  expect(observed(8)).toMatch(/from database 3 .* that wrote/);
  expect(observed(null)).toContain('may have written');
});

test('a server that never tells who wrote proves no loss', () => {
  const untold = { otherWrites: null };
  expect(judged({ replica: untold, promoted: { ...missing(50), ...untold } }).verdict).toBe('pass');
});
