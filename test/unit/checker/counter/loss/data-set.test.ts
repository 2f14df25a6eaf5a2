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
