import { describe, expect, test } from 'vitest';
import { dataKeptFinding } from '../../../../../src/checker/data/data-kept.ts';
import { evictionBeforeFault, withDataSet } from '../../../../../src/checker/data/data-set.ts';
import type { DataVerifiedEvent } from '../../../../../src/model/event/data.ts';
import type { KeyspaceEvent } from '../../../../../src/model/event/keyspace.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { victim } from '../../script-plan.ts';
import { at, indexedFault, initial, runIndexOf } from '../../small-index.ts';

const shard = '0-16383';
const canary = (stage: 'before' | 'after', value: string | null) =>
  at(stage === 'after' ? 9000 : 1000, {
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
const master = (change: Partial<DataVerifiedEvent> = {}) =>
  at(5000, {
    kind: 'data-verified',
    faultId: 'f1',
    shard,
    pod: 'kv-1',
    master: true,
    recovered: true,
    keys: 10_240,
    missing: 0,
    changed: 0,
    stale: [],
    error: null,
    ...change,
  });
const replica = (change: Partial<DataVerifiedEvent> = {}) =>
  master({ pod: 'kv-0', master: false, ...change });
const evicting = (stage: KeyspaceEvent['stage'], change: Partial<KeyspaceEvent> = {}) =>
  at(2000, {
    kind: 'keyspace',
    stage,
    faultId: 'f1',
    shard,
    pod: 'kv-1',
    runId: 'a',
    master: true,
    keys: 9000,
    evictedKeys: 40,
    otherWrites: 0,
    usedMemoryBytes: 10,
    maxmemoryBytes: 100,
    maxmemoryPolicy: 'volatile-lru',
    ...change,
  });

function judged(events: readonly RunEvent[], { requested = true, canaryKept = true } = {}) {
  const run = runIndexOf([
    at(0, initial('c', 5)),
    at(500, { kind: 'data-filled', requested, keys: 10_240, bytes: 10 * 2 ** 20, tookMs: 100 }),
    canary('before', 'v'),
    ...events,
    canary('after', canaryKept ? 'v' : null),
  ]);
  const canaries = dataKeptFinding(run);
  return { run, canaries, finding: withDataSet(canaries, run, [{ fromUs: 3e6, toUs: 4e6 }]) };
}

test('passes and states the amount when masters and replicas have every key', () => {
  const { finding } = judged([master(), replica()]);
  expect(finding.verdict).toBe('pass');
  expect(finding.observed).toContain('10,240 keys of the data set (10 MiB), 0 are missing');
  expect(finding.note).toBeUndefined();
});

test('leaves evidence without a data set as it is', () => {
  const run = runIndexOf([canary('before', 'v'), canary('after', 'v')]);
  const canaries = dataKeptFinding(run);
  expect(withDataSet(canaries, run, [])).toBe(canaries);
});

test('fails with the counts when a master lacks keys, and does not repeat them for its replica', () => {
  const { finding } = judged([master({ missing: 7, changed: 2 }), replica({ missing: 7 })]);
  expect(finding).toMatchObject({ verdict: 'fail', contradiction: 'sure' });
  expect(finding.observed).toContain('7 are missing and 2 changed on kv-1, the master');
  expect(finding.evidence).toHaveLength(1);
});

test('fails when only a caught-up replica lacks keys', () => {
  const { finding } = judged([master(), replica({ missing: 3 })]);
  expect(finding.verdict).toBe('fail');
  expect(finding.observed).toContain('on kv-0, a caught-up replica');
});

test('only adds the counts when the canary is gone too', () => {
  const { finding, canaries } = judged([master({ missing: 10_240 })], { canaryKept: false });
  const { observed, expected, evidence } = canaries;
  expect({ ...finding, observed, expected, evidence }).toEqual(canaries);
  expect(finding.observed).toContain('10,240 are missing');
});

describe('churn', () => {
  const lostAt = (fromUs: number) => master({ stale: [{ keys: 112, fromUs, toUs: fromUs + 10 }] });

  test('allows an older value within a loss window', () => {
    const { finding } = judged([lostAt(3.5e6)]);
    expect(finding).toMatchObject({ verdict: 'pass', note: expect.stringContaining('112') });
  });

  test('fails for an older value outside it', () => {
    const { finding } = judged([lostAt(2e6)]);
    expect(finding.verdict).toBe('fail');
    expect(finding.observed).toContain('112 lost a rewrite outside any loss window');
  });
});

describe('eviction', () => {
  test('explains missing keys, and is a warning when it began before the fault', () => {
    const { finding, run } = judged([evicting('before'), master({ missing: 40 })]);
    expect(finding).toMatchObject({ verdict: 'pass', note: expect.stringContaining('eviction') });
    expect(evictionBeforeFault(run)).toHaveLength(1);
    expect(evictionBeforeFault(judged([evicting('after'), master({ missing: 40 })]).run)).toEqual(
      [],
    );
  });

  test.each([
    ['volatile-lru', 'fail'],
    ['allkeys-lru', 'pass'],
  ])('with %s, more missing keys than have a TTL is a %s', (maxmemoryPolicy, verdict) => {
    const events = [
      evicting('before', { maxmemoryPolicy, evictedKeys: 5000 }),
      master({ missing: 5000 }),
    ];
    expect(judged(events).finding.verdict).toBe(verdict);
  });

  test("excuses no more keys than the masters evicted, and none for a replica's evictions", () => {
    const verdict = (missing: number, ...servers: RunEvent[]) =>
      judged([...servers, master({ missing })]).finding.verdict;
    expect(verdict(40, evicting('after'))).toBe('pass');
    expect(verdict(41, evicting('after'))).toBe('fail');
    expect(verdict(1, evicting('after', { master: false }))).toBe('fail');
  });

  test("counts the old master's last evictions by the deletions that its replica got", () => {
    const full = { usedMemoryBytes: 100, evictedKeys: 0 };
    const servers = [
      evicting('before', { ...full, pod: 'kv-0', runId: 'old', evictedKeys: 40 }),
      evicting('before', { ...full, master: false, deletes: 40 }),
      evicting('after', { ...full, deletes: 100, evictedKeys: 5 }),
      { ...evicting('verified', { ...full, deletes: 100, evictedKeys: 10 }), atUs: 6e6 },
    ];
    expect(judged([...servers, master({ missing: 110 })]).finding.verdict).toBe('pass');
    expect(judged([...servers, master({ missing: 111 })]).finding.verdict).toBe('fail');
  });

  test.each([
    ['maxmemory', 'volatile-lru', 'pass'],
    ['maxmemory', 'noeviction', 'fail'],
    ['master-delete', 'volatile-lru', 'fail'],
  ] as const)('that was not counted, after %s with %s, is a %s', (name, policy, verdict) => {
    const before = evicting('before', { evictedKeys: 0, maxmemoryPolicy: policy });
    const { run, canaries } = judged([before, master({ missing: 2240 })]);
    const faults = [indexedFault({ name, beginUs: 3e6, targets: [{ ...victim, slots: [shard] }] })];
    expect(withDataSet(canaries, { ...run, faults }, []).verdict).toBe(verdict);
  });

  test('does not explain a changed value', () => {
    expect(judged([evicting('before'), master({ changed: 1 })]).finding.verdict).toBe('fail');
  });
});

test.each([
  ['an unreadable master', [master({ error: 'NOPERM' })]],
  ['a loss seen before any recovery', [master({ missing: 5, recovered: false })]],
  ['no verification', []],
])('%s is inconclusive with --data, and a note with the default set', (_, events) => {
  expect(judged(events).finding.verdict).toBe('inconclusive');
  expect(judged(events, { requested: false }).finding).toMatchObject({
    verdict: 'pass',
    note: expect.stringContaining('the data set was not verified'),
  });
});

test('judges the keys whose slots moved on their new master', () => {
  const moved = (missing: number) => {
    const part = { movedTo: '0-99', keys: 128, missing };
    const reads = [
      master({ movedTo: '100-16383', keys: 10_112 }),
      master({ ...part, pod: 'kv-6' }),
      replica(part),
    ];
    return judged(reads, { requested: false }).finding;
  };
  expect(moved(0).observed).toContain('10,240 keys of the data set (10 MiB), 0 are missing');
  expect(moved(128).symptoms).toMatchObject([{ kind: 'key-missing', moved: true }]);
  expect(moved(128)).toMatchObject({
    verdict: 'fail',
    evidence: [
      expect.stringContaining('128 are missing and 0 changed on kv-6, the master of 0-99'),
    ],
  });
});

test.each<[string, RunEvent[], string[]]>([
  ['nothing when all is read', [master(), replica()], []],
  ['an unread master', [master({ error: 'NOPERM' })], ['unread-data']],
  ['an unread replica', [master(), replica({ error: 'timeout' })], ['unread-data']],
  ['evicted keys', [evicting('before'), master({ missing: 7 })], ['evicted-keys']],
])('a pass declares %s as not judged', (_, events, types) => {
  const { verdict, exemptions = [] } = judged(events, { requested: false }).finding;
  expect([verdict, exemptions.map(({ type }) => type)]).toEqual(['pass', types]);
});

describe('40 missing keys', () => {
  const full = { usedMemoryBytes: 100, evictedKeys: 0 };
  const later = (event: RunEvent) => ({ ...event, atUs: 6e6 });
  const old = (change = {}) =>
    evicting('before', { ...full, pod: 'kv-0', runId: 'old', ...change });
  const roomy = (stage: KeyspaceEvent['stage'], change = {}) =>
    evicting(stage, { evictedKeys: 0, ...change });

  test.each<[string, string, RunEvent[], Partial<DataVerifiedEvent>?]>([
    ['another shard evicted 40', 'fail', [evicting('after', { shard: 'other' })]],
    [
      'their slots moved, and another shard evicted 40',
      'pass',
      [evicting('after', { shard: 'other' })],
      { movedTo: 'other' },
    ],
    ["another shard's full master stopped", 'fail', [old({ shard: 'other' }), roomy('after')]],
    ['40 evictions are counted with the verification', 'pass', [later(evicting('verified'))]],
    ['they are counted only later', 'fail', [later(evicting('after'))]],
    [
      "they are counted with the next fault's verification",
      'fail',
      [later(evicting('verified', { faultId: 'f2' }))],
    ],
    [
      '30 are counted twice',
      'fail',
      [30, 30].map((evictedKeys) => evicting('after', { evictedKeys })),
    ],
    [
      '30 are counted, and 10 after a reset',
      'pass',
      [30, 10].map((evictedKeys) => evicting('after', { evictedKeys })),
    ],
    ['a full master is not asked again', 'pass', [evicting('after', full)]],
    ['it is asked again and has evicted none', 'fail', [evicting('verified', full)]],
    ['it may not evict', 'fail', [evicting('after', { ...full, maxmemoryPolicy: 'noeviction' })]],
    [
      'a full master keeps running and evicts none',
      'fail',
      [evicting('before', full), evicting('after', full), roomy('verified')],
    ],
    ['a full master stops', 'pass', [old(), roomy('verified')]],
    ['a full master that may not evict stops', 'fail', [old({ maxmemoryPolicy: 'noeviction' })]],
    ['its successor is far from full', 'fail', [old(), roomy('after')]],
    [
      'its successor has as much data under a higher limit',
      'pass',
      [old(), roomy('after', { ...full, maxmemoryBytes: 900 })],
    ],
    [
      'its successor is full under a lower limit',
      'pass',
      [old(), roomy('after', { maxmemoryBytes: 10 }), roomy('verified')],
    ],
  ])('on a master if %s: %s', (_, verdict, servers, read) => {
    expect(judged([...servers, master({ missing: 40, ...read })]).finding.verdict).toBe(verdict);
  });

  test.each([
    ['it evicted 40 itself', 'pass', { pod: 'kv-0', master: false }],
    ['another replica did', 'fail', { pod: 'kv-2', master: false }],
    ['it evicted 20 as a master', 'fail', { pod: 'kv-0', evictedKeys: 20 }],
  ])('on a replica if %s: %s', (_, verdict, change) => {
    expect(
      judged([evicting('after', change), master(), replica({ missing: 40 })]).finding.verdict,
    ).toBe(verdict);
  });

  test.each([
    ['stopped', 'pass', {}, [roomy('before', { faultId: 'f0' })]],
    ['kept running', 'fail', {}, [roomy('after')]],
    ['stopped in another fault', 'fail', { id: 'f2' }, []],
    ['is of another shard', 'fail', { targets: [victim] }, []],
  ])('after maxmemory, whose master %s: %s', (_, verdict, change, events) => {
    const { run, canaries } = judged([roomy('before'), ...events, master({ missing: 40 })]);
    const faults = [
      indexedFault({ id: 'f0' }),
      indexedFault({ name: 'maxmemory', targets: [{ ...victim, shard }], ...change }),
    ];
    expect(withDataSet(canaries, { ...run, faults }, []).verdict).toBe(verdict);
  });

  test.each([
    ['a replica evicted', { master: false }, {}],
    ['another shard evicted', { shard: 'other' }, {}],
    ['eviction began before the next fault', { faultId: 'f2' }, {}],
    ['only a replica lacks them', {}, { master: false }],
    ['they are all there', {}, { missing: 0 }],
  ])('give no warning if %s', (_, server, read) => {
    expect(
      evictionBeforeFault({
        events: [evicting('before', server), master({ missing: 40, ...read })],
      }),
    ).toEqual([]);
  });
});

test('keys without a TTL may be evicted if one of the masters evicts any key', () => {
  const servers = [
    evicting('before'),
    evicting('after', { maxmemoryPolicy: 'allkeys-lru', evictedKeys: 5000 }),
  ];
  expect(judged([...servers, master({ missing: 5000 })]).finding.verdict).toBe('pass');
});

test.each([{ shard: 'other' }, { movedTo: 'other' }, { faultId: 'f0' }, { master: false }])(
  "a loss on a server with %j does not excuse a replica's",
  (change) => {
    const other = master({ missing: 3, recovered: false, ...change });
    expect(judged([other, master(), replica({ missing: 3 })]).finding.verdict).toBe('fail');
  },
);

test.each([
  ['only a replica is read', 'inconclusive', [replica({ missing: 3 })]],
  [
    'the master is not read after the last fault',
    'inconclusive',
    [master(), master({ faultId: 'f2', error: 'timeout' })],
  ],
  [
    'a read breaks off, and the last one is whole',
    'pass',
    [master({ missing: 3, error: 'timeout' }), master({ faultId: 'f2' })],
  ],
])('%s: %s', (_, verdict, events) => {
  const { finding } = judged(events);
  expect([finding.verdict, finding.exemptions]).toEqual([verdict, undefined]);
});

test('an unread replica is a note only with --data, and the reason for no verification is given', () => {
  const events = [master(), replica({ error: 'NOPERM' })];
  expect(judged(events).finding.note).toContain('NOPERM');
  expect(judged(events, { requested: false }).finding.note).toBeUndefined();
  expect(judged([master({ error: 'NOPERM' })]).finding.observed).toContain('NOPERM');
  expect(judged([master({ missing: 1, recovered: false })]).finding.observed).toContain(
    'before any recovery',
  );
});

test.each(['fail', 'inconclusive'] as const)(
  "a whole data set leaves the canaries' %s as it is",
  (verdict) => {
    const { run, canaries } = judged([master()]);
    expect(withDataSet({ ...canaries, verdict }, run, [])).toMatchObject({
      verdict,
      observed: canaries.observed,
    });
  },
);

test.each([
  [100, 'pass'],
  [99, 'fail'],
])(
  'a rewrite lost 100 µs after one of two windows, with a clock error of %i µs: %s',
  (errorUs, verdict) => {
    const { run, canaries } = judged([
      at(0, { kind: 'clock', offsetUs: 0, errorUs }),
      master({ stale: [{ keys: 1, fromUs: 900, toUs: 901 }] }),
    ]);
    expect(
      withDataSet(canaries, run, [
        { fromUs: 0, toUs: 1 },
        { fromUs: 700, toUs: 800 },
      ]).verdict,
    ).toBe(verdict);
  },
);

test.each([
  ['a master lacks keys', undefined, ['sample-missing'], [master({ missing: 1 })]],
  [
    'a shard without a canary lacks keys',
    'possible',
    ['sample-missing'],
    [master({ missing: 1, shard: '90-99' })],
  ],
  [
    'such a shard loses a rewrite',
    undefined,
    [],
    [master({ shard: '90-99', stale: [{ keys: 1, fromUs: 0, toUs: 1 }] })],
  ],
  ['a value changes', 'sure', [], [master({ changed: 1 })]],
  [
    'only a replica lacks moved keys',
    'sure',
    ['sample-missing'],
    [master({ movedTo: '0-9' }), replica({ movedTo: '0-9', missing: 1 })],
  ],
  [
    'only moved keys are missing',
    undefined,
    ['key-missing'],
    [master({ pod: 'kv-6', movedTo: '0-9', missing: 1 })],
  ],
  [
    'keys that stayed are missing too',
    undefined,
    ['sample-missing'],
    ['kv-6', 'kv-1'].map((pod) => master({ pod, movedTo: pod, missing: 1 })),
  ],
])('after a joint group %s: the contradiction is %s', (_, contradiction, kinds, reads) => {
  const servers = [{}, { pod: 'kv-6', shard: '0-9' }].map((one) =>
    evicting('after', { ...one, evictedKeys: 0 }),
  );
  const { run, canaries } = judged([...servers, ...reads]);
  const finding = withDataSet(
    canaries,
    { ...run, faults: [indexedFault({ traits: { joint: true } })] },
    [],
  );
  expect([finding.contradiction, finding.symptoms?.map(({ kind }) => kind)]).toEqual([
    contradiction,
    kinds,
  ]);
});

test('sums the losses of the masters after the first fault that lost keys', () => {
  const reads = [
    master({ missing: 1 }),
    master({ pod: 'kv-2', shard: 'other', missing: 2 }),
    replica({ missing: 4 }),
    master({ faultId: 'f2', missing: 8 }),
  ];
  expect(judged(reads).finding.observed).toContain('3 are missing and 0 changed on 2 masters');
});
