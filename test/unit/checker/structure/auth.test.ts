import { describe, expect, test } from 'vitest';
import { type RunIndex, worldAt } from '../../../../src/checker/run-index.ts';
import {
  authFinding,
  hasPassword,
  missingRefusals,
} from '../../../../src/checker/structure/auth.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { sentinelView } from '../../topology/replication-world.ts';
import { plan } from '../script-plan.ts';
import { indexedFault } from '../small-index.ts';
import { bareIndex, existingPlan, gapAt, overlapPlan, podAt, viewAt } from './bare-index.ts';

test.each([
  ['cluster', []],
  ['cluster-tls', ['whether redis-0 refuses an unauthenticated client']],
] as const)(
  'an existing %s that was never probed lacks these answers: %j',
  (topologyName, missing) => {
    expect(missingRefusals(bareIndex([podAt(0, 0)], { plan: existingPlan, topologyName }))).toEqual(
      missing,
    );
  },
);

describe('after a fault, a pod with a server and a Sentinel', () => {
  const shipped = { ...plan, setup: { ...plan.setup, sentinelAuth: null } };
  const after = worldAt([podAt(0, 0), viewAt(0, sentinelView(0, 0))], 0);
  const missing = (topologyName: RunIndex['topologyName'], uid: string, plan = shipped) => {
    const refusal: RunEvent = {
      atUs: 0,
      kind: 'refusal',
      pod: 'redis-0',
      uid,
      stage: 'after',
      refused: true,
      answer: 'NOAUTH',
    };
    return missingRefusals(
      bareIndex([refusal], { plan, topologyName, faults: [indexedFault({ after })] }),
    );
  };
  test('needs only the refusal of the server where Sentinels have no password', () => {
    expect(missing('cluster-auth', 'uid-0')).toEqual([]);
  });
  test('needs that of the Sentinel too in the shipped set-up', () => {
    expect(missing('sentinel', 'uid-0')).toEqual([
      'whether redis-0/sentinel refuses a client without a password (after)',
    ]);
  });
  test('needs none of the Sentinel in a report from before Sentinels were tried', () => {
    expect(missing('sentinel', 'uid-0', planWith({ sentinelAuth: undefined }))).toEqual([]);
  });
  test('is not covered by an earlier pod of the same name', () => {
    expect(missing('cluster-auth', 'uid-old')).toEqual([
      'whether redis-0 refuses a client without a password (after)',
    ]);
  });
});

const planWith = (setup) => ({ ...plan, setup: { ...plan.setup, ...setup } });
const own = { manifests: ['kv.yaml'] };
const tried = (stage, index, change = {}) => ({
  atUs: 0,
  kind: 'refusal',
  faultId: 'f1',
  pod: `redis-${index}`,
  uid: `uid-${index}`,
  stage,
  refused: true,
  answer: 'no',
  ...change,
});
const plain = { client: 'plain' };

test.each([
  ['the shipped Sentinel set-up', 'sentinel', {}, [], true],
  ["a user's Sentinel set-up", 'sentinel', own, [], false],
  ['a set-up with a login', 'sentinel', { ...own, auth: {} }, [], true],
  ["a user's cluster-auth", 'cluster-auth', own, [], true],
  ['servers that were tried', 'cluster', {}, [tried('after', 0, plain), tried('after', 0)], true],
  ['servers that were tried only without TLS', 'cluster', {}, [tried('after', 0, plain)], false],
  ['a Sentinel that was tried', 'cluster', {}, [tried('after', '0/sentinel')], false],
])('whether the servers have a password: %s', (_, topologyName, setup, events, has) => {
  expect(hasPassword(bareIndex(events, { plan: planWith(setup), topologyName }))).toBe(has);
});

test.each([
  ['nobody', { sentinelAuth: null }, undefined],
  ['a client without a password', { sentinelAuth: {} }, 'inconclusive'],
  ['a client without TLS at its TLS port', { tls: {} }, 'inconclusive'],
])('an untried set-up that must refuse %s', (whom, setup, verdict) => {
  const finding = authFinding(
    bareIndex([], { plan: planWith({ ...own, ...setup }), topologyName: 'sentinel' }),
  );
  expect(finding?.verdict).toBe(verdict);
  expect(finding?.expected).toEqual(verdict && expect.stringContaining(`refuses ${whom}, before`));
});

test.each([
  ['TLS', plain],
  ['a password', {}],
])('a client without %s must be refused', (what, client) => {
  const judged = (refused) =>
    authFinding(
      bareIndex([tried('after', 0, { ...client, refused })], { topologyName: 'cluster-tls' }),
    );
  const named = expect.stringContaining(`without ${what}`);
  expect(judged(false)).toMatchObject({ verdict: 'fail', headline: named, observed: named });
  expect(judged(true)).toMatchObject({ verdict: 'pass', observed: '1 attempt, refused' });
  expect(judged(true).evidence[0].includes('without TLS')).toBe(what === 'TLS');
});

describe('around a fault of redis-0, the attempts that are missing', () => {
  const world = worldAt([podAt(0, 0), podAt(0, 1), viewAt(0, sentinelView(0, 0))], 0);
  const [before, after] = ['before', 'after'].map((stage) => [tried(stage, 0), tried(stage, 1)]);
  const ends = [...before, ...after];
  const all = (change) => [...ends, tried('during', 1, change)];
  const late = [tried('during', 1), ...after];
  const plainly = (events) => events.map((one) => ({ ...one, ...plain }));
  const lacks = (stage, ...pods) =>
    pods.map((pod) => `whether redis-${pod} refuses a client without a password (${stage})`);
  const bystander = lacks('during', 1);
  const joint = { fault: { traits: { joint: true } } };
  const second = { earlier: [indexedFault({ id: 'f2', beginUs: 0, injectedUs: null })] };
  const ofSentinel = ['before', 'after'].map((stage) => tried(stage, '0/sentinel'));

  test.each([
    ['all were made', all(), {}, []],
    ['the bystander was not tried during the fault', ends, {}, bystander],
    ['it was tried during another fault', all({ faultId: 'f2' }), {}, bystander],
    ['it was tried only without TLS', all(plain), {}, bystander],
    ['an old report names only its pod', all({ uid: undefined, faultId: undefined }), {}, []],
    ['an old report names another pod', all({ uid: undefined, pod: 'redis-0' }), {}, bystander],
    ['it could not be polled', ends, gapAt('uid-1', 5, 15), []],
    ['it did not survive', ends, { fault: { after: worldAt([podAt(0, 0)], 0) } }, []],
    ['the fault was never injected', [], { fault: { injectedUs: null } }, []],
    ['none preceded the first fault of a group', late, joint, lacks('before', 0, 1)],
    ['none preceded the second fault of a group', late, { ...joint, ...second }, []],
    ['none preceded a fault that only overlaps', late, second, lacks('before', 0, 1)],
    ['only the Sentinel has a password', ofSentinel, { setup: { sentinelAuth: {} } }, []],
    [
      'the bystander was not tried without TLS',
      [...plainly(ends), ...ofSentinel],
      { setup: { tls: {}, sentinelAuth: {} } },
      ['whether redis-1 refuses a client without TLS (during)'],
    ],
    [
      'one existing server was tried',
      [podAt(0, 0), podAt(0, 1), tried('before', 0)],
      { plan: existingPlan },
      ['whether redis-1 refuses an unauthenticated client'],
    ],
  ])('when %s', (_, events, { setup = { auth: {} }, fault, earlier = [], ...change }, missing) => {
    const faults = [...earlier, indexedFault({ before: world, after: world, ...fault })];
    const overlapping = { ...planWith(setup), faults: overlapPlan.faults };
    expect(missingRefusals(bareIndex(events, { plan: overlapping, faults, ...change }))).toEqual(
      missing,
    );
  });
});
