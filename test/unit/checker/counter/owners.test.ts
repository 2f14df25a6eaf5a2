import { describe, expect, test } from 'vitest';
import type { CanaryRead } from '../../../../src/checker/data/canary-reads.ts';
import { dataKeptFinding } from '../../../../src/checker/data/data-kept.ts';
import { oneOwnerFinding } from '../../../../src/checker/data/one-owner.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import { worldOf } from '../../topology/replication-world.ts';
import { at, indexedFault, initial, runIndexOf } from '../small-index.ts';
import { fullCache } from './loss/events.ts';
import { finalRead } from './page/page-index.ts';

/** Goal: what follows from the owners and addresses to which new clients were led. */
const read = (change: Partial<CanaryRead> = {}) =>
  at(20_000, {
    kind: 'canary',
    purpose: 'counter',
    stage: 'after',
    seed: 'redis-0',
    key: 'hits',
    expected: '1',
    value: '1',
    owner: 'n@here',
    error: null,
    ...change,
  });
const silent = (...hops: string[]) => read({ value: null, owner: null, error: 'timeout', hops });

test.each([
  [
    'one node has two values at two addresses',
    'inconclusive',
    [read(), read({ value: '2', owner: 'n@there' })],
  ],
  [
    'two nodes have two values at one address',
    'fail',
    [read(), read({ value: '2', owner: 'm@here' })],
  ],
  [
    'a counter grows, and a pod does not answer',
    'inconclusive',
    [read(), read({ value: '2' }), silent('pod')],
  ],
  [
    'owners without an id at two addresses',
    'inconclusive',
    [read({ owner: '@here' }), read({ owner: '@there' })],
  ],
  ['the owner changed in the fault', 'pass', [read({ stage: 'before', owner: 'm@there' }), read()]],
  ['no pod reaches the owner', 'inconclusive', [silent('pod', 'there')]],
  [
    'the owner does not tell the audit its id',
    'pass',
    [{ ...finalRead(1), owner: '@here' }, read()],
  ],
  ['a pod does not answer', 'inconclusive', [read(), silent('pod')]],
  ['a pod leads to nobody, and another to the owner', 'fail', [read(), silent('pod', 'there')]],
  ['the owner does not tell a new client its id', 'pass', [finalRead(1), read({ owner: '@here' })]],
])('%s: %s', (_, verdict, events) => {
  expect(oneOwnerFinding(runIndexOf(events)).verdict).toBe(verdict);
});

test('a canary has moved if it is missing in another shard than that which had it first', () => {
  const { expectation } = indexedFault();
  const shards = sentinelTopology
    .shards(worldOf())
    .flatMap((shard) => ['n', 'm'].map((id) => ({ ...shard, members: [id] })));
  const run = runIndexOf([
    read({ purpose: 'canary', stage: 'before' }),
    read({ purpose: 'canary', stage: 'before', owner: 'm@there' }),
    read({ purpose: 'canary', owner: 'm@there', value: null }),
  ]);
  const faults = [indexedFault({ expectation: { ...expectation, shards } })];
  expect(dataKeptFinding({ ...run, faults }).symptoms).toEqual([
    { kind: 'key-missing', owner: 'm', moved: true },
  ]);
});

test.each([
  ['CLUSTERDOWN The cluster is down', 15, 'inconclusive'],
  ['CLUSTERDOWN The cluster is down', -20, 'fail'],
  ['WRONGPASS invalid username-password pair', 15, 'fail'],
])('%s at 20 s, after a host stall of 5 s from %i s on: %s', (error, fromS, verdict) => {
  const run = runIndexOf([read(), read({ value: null, owner: null, error })]);
  const stalls = [{ fromUs: fromS * 1e6, toUs: (fromS + 5) * 1e6, share: 1 }];
  const found = oneOwnerFinding({
    ...run,
    timing: { ...run.timing, stableMs: 10_000 },
    stalls: stalls,
  });
  expect(found.verdict).toBe(verdict);
  expect(found.observed.includes('give the machine more CPU')).toBe(verdict !== 'fail');
});

const gone = (change: Partial<CanaryRead> = {}) => read({ value: null, ...change });

test.each([
  ['goes between two reads', 'pass', [read(), gone()]],
  ['goes before the reads', 'pass', [gone(), gone()]],
  ['goes, and a pod does not answer', 'inconclusive', [read(), gone(), silent('pod')]],
  ['is missing at a second owner', 'fail', [read(), gone({ owner: 'm@there' })]],
  [
    'is missing at an owner without an id',
    'fail',
    [read({ owner: '@here' }), gone({ owner: '@there' })],
  ],
  ['is lower than before', 'fail', [read({ expected: '2' })]],
  [
    'goes from another owner than the audit found',
    'fail',
    [finalRead(1), gone({ owner: 'm@there' })],
  ],
])('a counter in a full cache %s: %s', (_, verdict, reads) => {
  expect(
    oneOwnerFinding(runIndexOf([at(0, initial('hits', 1)), fullCache(), ...reads])).verdict,
  ).toBe(verdict);
});

describe('the canaries a and b after a joint group', () => {
  const canary = (key: string, change: Partial<CanaryRead> = {}) =>
    read({ purpose: 'canary', key, ...change });
  const missing = canary('a', { value: null });
  const changed = canary('b', { value: '2', expected: '2' });
  const unread = (key: string) => canary(key, { value: null, error: 'timeout' });
  const judged = (...reads) =>
    dataKeptFinding({
      ...runIndexOf([...['a', 'b'].map((key) => canary(key, { stage: 'before' })), ...reads]),
      faults: [indexedFault({ traits: { joint: true } })],
    });

  test('a changed value comes first, and unlike a missing one it is a contradiction', () => {
    const failure = { contradiction: 'sure', observed: expect.stringMatching(/^b /) };
    expect([judged(missing, changed), judged(changed, missing)]).toMatchObject([failure, failure]);
    expect(judged(missing).contradiction).toBeUndefined();
  });

  test('an outage explains unread keys only if each was asked for', () => {
    expect(judged(unread('a'), unread('b')).unanswered).toBe(true);
    expect(judged(unread('a')).unanswered).toBeUndefined();
  });

  test('a pass shows each of them', () => {
    expect(judged(canary('a'), canary('b')).evidence.map((line) => line.slice(0, 6))).toEqual([
      'a is 1',
      'b is 1',
    ]);
  });
});
