import { describe, expect, test } from 'vitest';
import { dataKeptFinding } from '../../../../src/checker/data/data-kept.ts';
import { oneOwnerFinding } from '../../../../src/checker/data/one-owner.ts';
import type { EventOf } from '../../../../src/checker/run-index.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import { podState } from '../script-cluster.ts';
import { ipOf } from '../script-plan.ts';
import { at, indexedFault, runIndexOf } from '../small-index.ts';

type Read = Partial<EventOf<'canary'>>;
const read = (change: Read = {}) =>
  at(2000, {
    kind: 'canary',
    purpose: 'canary',
    stage: 'after',
    seed: 'redis-0',
    key: 'c0',
    expected: 'v',
    value: 'v',
    owner: 'n@1.1.1.1:6379',
    error: null,
    ...change,
  });
const pods = [0, 1].map((index) =>
  at(1000, { kind: 'pod', part: 'redis', pod: podState(index, ipOf(0)) }),
);
const counter = { purpose: 'counter', key: 'hits', expected: '7', value: '7' } as const;
const dead = { value: null, owner: null, error: 'connect ECONNREFUSED' } as const;

describe('one-owner', () => {
  const judged = (...reads: readonly Read[]) => {
    const { id, expected, ...said } = oneOwnerFinding(runIndexOf([...pods, ...reads.map(read)]));
    return said;
  };
  const both = (...changes: readonly Read[]) =>
    changes.flatMap((change) => [change, { seed: 'redis-1', ...change }]);

  test('is inconclusive when no pod was queried', () => {
    expect(judged()).toEqual({
      verdict: 'inconclusive',
      observed: 'no key was read through every pod',
      evidence: [],
    });
    expect(judged({ stage: 'before' }).verdict).toBe('inconclusive');
  });
  test('passes when every pod returns the same value and owner', () => {
    expect(judged(...both({}))).toEqual({
      verdict: 'pass',
      observed: '1 key, with one value at one owner',
      evidence: ['c0 is v at n@1.1.1.1:6379, through redis-0 redis-1'],
    });
  });
  test('an owner is the node, wherever it is; nothing at an unknown server is an answer, too', () => {
    expect(judged({}, { seed: 'redis-1', owner: 'n@2.2.2.2:6379' }).verdict).toBe('pass');
    expect(judged(...both({ value: null, owner: null })).evidence).toEqual([
      'c0 is nothing at an unknown server, through redis-0 redis-1',
    ]);
  });
  test('fails on two values or two owners', () => {
    expect(judged({}, { seed: 'redis-1', value: null })).toEqual({
      verdict: 'fail',
      observed: 'c0 has 2 values, depending on the pod that is asked',
      symptoms: [{ kind: 'split-brain' }],
      evidence: [
        'c0 has 2 values, depending on the pod that is asked',
        'c0 through redis-0: v, from n@1.1.1.1:6379',
        'c0 through redis-1: nothing, expected v, from n@1.1.1.1:6379',
      ],
      contradiction: 'sure',
    });
    expect(judged({}, { seed: 'redis-1', owner: null })).toMatchObject({
      verdict: 'fail',
      observed: 'c0 has 2 owners, depending on the pod that is asked',
    });
    // who it was is not known of one: that is no second owner for sure
    const contradiction = (owner: string | null) =>
      judged({}, { seed: 'redis-1', owner }).contradiction;
    expect([contradiction(null), contradiction('m@x')]).toEqual([undefined, 'sure']);
    expect(contradiction('m@1.1.1.1:6379')).toBe('sure');
  });
  test('an unanswered read is inconclusive, not a disagreement', () => {
    expect(judged({}, { seed: 'redis-1', ...dead })).toEqual({
      verdict: 'inconclusive',
      observed: '1 of 2 reads were not answered: c0 through redis-1: connect ECONNREFUSED',
      evidence: ['c0 through redis-1: connect ECONNREFUSED'],
    });
  });
  test('a growing counter with one owner is inconclusive, with its reads as evidence', () => {
    const growing = judged(counter, { ...counter, seed: 'redis-1', value: '8' });
    expect(growing).toEqual({
      verdict: 'inconclusive',
      observed: 'hits still grew while it was read',
      evidence: [
        'hits through redis-0: 7, from n@1.1.1.1:6379',
        'hits through redis-1: 8, expected 7, from n@1.1.1.1:6379',
      ],
    });
    const apart = judged(counter, { ...counter, seed: 'redis-1', value: '8', owner: 'm@x' });
    expect(apart.verdict).toBe('fail');
    const nobody = { ...counter, owner: null };
    expect(judged(nobody, { ...nobody, seed: 'redis-1', value: '8' }).verdict).toBe('fail');
  });
  test('a growing counter does not hide that another key is split', () => {
    const growing = [counter, { ...counter, seed: 'redis-1', value: '8' }];
    expect(judged(...growing, {}, { seed: 'redis-1', value: 'w' })).toMatchObject({
      verdict: 'fail',
      observed: 'c0 has 2 values, depending on the pod that is asked',
    });
  });
  test('an answer of Redis itself is a refusal, also when no pod gave another', () => {
    const refused = { ...dead, error: 'MOVED 5 1.1.1.1:6379' };
    expect(judged(...both(refused))).toMatchObject({
      verdict: 'fail',
      observed: 'c0 through redis-0: MOVED 5 1.1.1.1:6379',
      evidence: [
        'c0 through redis-0: MOVED 5 1.1.1.1:6379',
        'c0 through redis-1: MOVED 5 1.1.1.1:6379',
      ],
    });
    expect(judged(...both(dead))).toMatchObject({
      verdict: 'inconclusive',
      observed: 'no read was answered: c0 through redis-0: connect ECONNREFUSED',
    });
  });
  test('fails when a counter that should be at least 1 is missing', () => {
    const gone = { purpose: 'counter', key: 'hits', expected: '1', value: null } as const;
    expect(judged(...both(gone))).toMatchObject({
      verdict: 'fail',
      contradiction: 'sure',
      symptoms: [],
    });
    expect(judged(...both({ ...gone, expected: null, value: '0' })).verdict).toBe('pass');
  });
  test('who was led to the owner and got no answer there was not led nowhere', () => {
    const hops = ['9.9.9.9:6379', '1.1.1.1:6379'];
    expect(judged({}, { seed: 'redis-1', ...dead, hops }).verdict).toBe('inconclusive');
    const astray = { seed: 'redis-1', ...dead, hops: hops.toReversed() };
    expect(judged({ hops }, astray).verdict).toBe('fail');
  });
  test('a counter or a ledger of another node than clients are led to', () => {
    const told = (bodies: readonly EventBody[], ...reads: readonly Read[]) => {
      const { verdict, observed, evidence } = oneOwnerFinding(
        runIndexOf([...pods, ...reads.map(read), ...bodies.map((body) => at(3000, body))]),
      );
      return verdict === 'fail' ? [observed, evidence.length] : verdict;
    };
    const counted = (owner: string, change = {}) =>
      ({
        kind: 'counter-read',
        key: 'hits',
        stage: 'after',
        value: 7,
        owner,
        error: null,
        ...change,
      }) as EventBody;
    const ledger = (owner: string, change = {}) =>
      ({
        kind: 'ledger',
        key: 'hits',
        owner,
        offset: 0,
        entries: [],
        last: true,
        ...change,
      }) as EventBody;
    const reads = both(counter);
    const led = 'hits through redis-0: 7, from n@1.1.1.1:6379';
    expect(told([counted('m@x')], ...reads)).toEqual([`hits was read from m@x; ${led}`, 1]);
    expect(told([counted('m@x'), counted('n@y')], ...reads)).toBe('pass');
    expect(told([ledger('m@x')], ...reads)).toEqual([
      `the ledger of hits was read from m@x; ${led}`,
      1,
    ]);
    expect(told([ledger('m@x'), ledger('n@y')], ...reads)).toBe('pass');
    const others = [{ key: 'k0' }, { stage: 'before' }, { error: 'timeout' }];
    for (const other of others) expect(told([counted('m@x', other)], ...reads)).toBe('pass');
    for (const other of [{ key: 'k0' }, { last: false }]) {
      expect(told([ledger('m@x', other)], ...reads)).toBe('pass');
    }
    // who got no answer was led nowhere else
    const silent = { ...counter, seed: 'redis-1', ...dead };
    expect(told([counted('n@y')], counter, silent)).toBe('inconclusive');
  });
  test('a pod that was not asked', () => {
    expect(judged({})).toEqual({
      verdict: 'inconclusive',
      observed: 'redis-1 was not asked',
      evidence: ['redis-1 was not asked'],
    });
  });
  test('caps split-brain evidence at 12 lines', () => {
    const many = Array.from({ length: 14 }, (_, index) => ({ value: `${index}` }));
    expect(judged(...many).evidence).toHaveLength(12);
  });
});

describe('data-kept', () => {
  const judged = (...reads: readonly Read[]) => {
    const { id, expected, ...said } = dataKeptFinding(runIndexOf(reads.map(read)));
    return said;
  };
  const before = { stage: 'before' } as const;
  test('is inconclusive when no canary was written', () => {
    const nothing = {
      verdict: 'inconclusive',
      observed: 'no canary was written before the fault',
      evidence: [],
    };
    expect(judged({})).toEqual(nothing);
    expect(judged({ ...before, value: null, expected: null }, {})).toEqual(nothing);
    expect(judged({ ...before, value: 'w' }, {})).toEqual(nothing);
    expect(judged({ ...before, ...counter }, counter)).toEqual(nothing);
  });
  test('passes when the canary was kept', () => {
    expect(judged(before, {}, { seed: 'redis-1' })).toEqual({
      verdict: 'pass',
      observed: 'the canary key was kept',
      evidence: ['c0 is v at n@1.1.1.1:6379, through redis-0 redis-1'],
    });
  });
  test('fails when the canary is missing through one pod', () => {
    expect(judged(before, {}, { seed: 'redis-1', value: null, owner: null })).toEqual({
      verdict: 'fail',
      symptoms: [{ kind: 'key-missing', owner: null }],
      observed: 'c0 through redis-1: nothing, expected v, from an unknown server',
      evidence: ['c0 through redis-1: nothing, expected v, from an unknown server'],
      contradiction: 'sure',
    });
  });
  test('it is gone, and its slots are with a master of another shard', () => {
    const shard = (name: string, id: string) => ({
      name,
      masterId: id,
      replicas: 0,
      members: [id],
    });
    const shards = [shard('8192-16383', 'a'), shard('0-8191', 'b')];
    const expectation = { ids: new Map(), owners: new Map(), nodeCount: 2, shards };
    const symptoms = (owner: string) => {
      const run = runIndexOf(
        [
          { ...before, owner: 'a@1.1.1.1:6379' },
          { value: null, owner },
        ].map(read),
      );
      return dataKeptFinding({ ...run, faults: [indexedFault({ expectation })] }).symptoms;
    };
    expect(symptoms('a@1.1.1.1:6379')).toEqual([{ kind: 'key-missing', owner: 'a' }]);
    expect(symptoms('b@1.1.1.2:6379')).toEqual([{ kind: 'key-missing', owner: 'b', moved: true }]);
    expect(symptoms('new@1.1.1.3:6379')).toEqual([{ kind: 'key-missing', owner: 'new' }]);
  });
  test('it; what answers for another key does not count could not be read', () => {
    const other = { key: 'c1' };
    expect(judged(before, dead)).toEqual({
      verdict: 'inconclusive',
      observed: 'c0 could not be read',
      evidence: ['c0 through redis-0: connect ECONNREFUSED'],
      unanswered: true,
    });
    expect(judged(before, { ...before, ...other }, other, dead)).toEqual({
      verdict: 'inconclusive',
      observed: 'c0 could not be read',
      evidence: ['c0 through redis-0: connect ECONNREFUSED'],
      unanswered: true,
    });
    expect(judged(before, {}, { key: 'c1', value: null }).verdict).toBe('pass');
  });
  test('an answer for a key without an expectation says so', () => {
    expect(judged(before, { expected: null }).observed).toBe(
      'c0 through redis-0: v, expected nothing, from n@1.1.1.1:6379',
    );
  });
  test('another value is no symptom of a wipe', () => {
    expect(judged(before, { value: 'w' })).toMatchObject({ verdict: 'fail', symptoms: [] });
  });
  test('caps evidence of lost keys at 12 lines', () => {
    const many = Array.from({ length: 14 }, () => ({ value: null }));
    expect(judged(before, ...many).evidence).toHaveLength(12);
  });
});
