import { describe, expect, test } from 'vitest';
import { requireCoverage } from '../../../../src/checker/guards/require-coverage.ts';
import { unpolledBefore } from '../../../../src/checker/guards/unpolled.ts';
import { type RunIndex, worldAt } from '../../../../src/checker/run-index.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import type { CheckId, Finding } from '../../../../src/model/verdict/finding.ts';
import { serverView } from '../../topology/replication-world.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../small-index.ts';
import { gapAt, podAt, unlistedFrom, viewAt } from '../structure/bare-index.ts';

/** Goal: a check with a coverage gap names what was not observed. Method: the few events on which a check depends, less one. */
const app = (own: boolean): EventBody => ({ kind: 'app', own, service: 'shop' });
const ledger: EventBody = {
  kind: 'ledger',
  key: 'hits',
  owner: 'x',
  offset: 0,
  entries: [],
  last: true,
};
const read: Extract<EventBody, { kind: 'counter-read' }> = {
  kind: 'counter-read',
  key: 'hits',
  stage: 'after',
  value: 1,
  owner: 'x',
  error: null,
};
const begun = initial('hits', 100);

const looked = (
  id: CheckId,
  bodies: readonly EventBody[],
  change: Partial<RunIndex> = {},
  finding: Partial<Finding> = {},
) => {
  const passing: Finding = { id, verdict: 'pass', expected: '', observed: 'green', evidence: [] };
  const events = bodies.map((body) => at(0, body));
  const run = { ...runIndexOf(events, [request()]), ...change };
  return requireCoverage(run, { ...passing, ...finding }).observed;
};

test('of a counter: its first value, its last and, of our own app, its ledger', () => {
  const counted = (...bodies: EventBody[]) => looked('counter-continuity', bodies);
  expect(counted(app(true), begun, ledger, read)).toBe('green');
  expect(counted(app(true), ledger, read)).toBe('no observation of hits before the load');
  const unread = 'no observation of hits after the load';
  expect(counted(app(true), begun, ledger, { ...read, value: null })).toBe(unread);
  expect(counted(app(true), begun, ledger, { ...read, stage: 'before' })).toBe(unread);
  const whole = 'no observation of the whole ledger of hits';
  expect(counted(app(true), begun, { ...ledger, last: false } as EventBody, read)).toBe(whole);
  expect(counted(app(false), begun, read)).toBe('green');
  expect(counted(app(true))).toBe('no observation of hits before the load (and 2 more)');
});

test('of the load of a user’s app: one key', () => {
  expect(looked('load-sufficient', [app(false)])).toBe('green');
  expect(looked('load-sufficient', [app(false)], { keys: [] })).toBe(
    'no observation of a key under load',
  );
});

test('of the owners: a canary, and the pods that there are at the end', () => {
  expect(looked('one-owner', [])).toBe('no observation of a canary');
  const canary: EventBody = {
    kind: 'canary',
    purpose: 'canary',
    stage: 'after',
    seed: 'redis-0',
    key: 'c0',
    expected: 'v',
    value: 'v',
    owner: 'n@x',
    error: null,
  };
  expect(looked('one-owner', [canary])).toBe('green');
  const pods = [{ fromUs: 0, toUs: 9 }];
  const proof = { servers: new Map(), pods, observer: [] };
  expect(looked('one-owner', [canary], { gaps: proof, endUs: 5 })).toBe(
    'no observation of the pods at the end',
  );
  expect(looked('one-owner', [canary], { gaps: proof, endUs: 9 })).toBe('green');
});

test('of a fault: its targets, unless it does nothing', () => {
  const landed = (name: 'noop' | 'master-delete') => {
    const faults = [indexedFault({ name, targets: [] })];
    return looked('fault-landed', [], { faults }, { faultId: 'f1' });
  };
  expect(landed('noop')).toBe('green');
  expect(landed('master-delete')).toBe('no observation of a target of the fault');
});

test('of an upgrade: its targets, unless it is to restart nothing', () => {
  const landed = (skipsOwnRestart: boolean) => {
    const resize = { addedServers: [], addedSentinels: [], removed: [] };
    const rollout = { kind: 'rollout', faultId: 'f1', resize } as const;
    const faults = [indexedFault({ name: 'upgrade', targets: [] })];
    const { plan } = runIndexOf([]);
    const own = { ...plan, faults: { ...plan.faults, skipsOwnRestart } };
    return looked('fault-landed', [rollout], { faults, plan: own }, { faultId: 'f1' });
  };
  expect(landed(true)).toBe('green');
  expect(landed(false)).toBe('no observation of a target of the fault');
});

test('nothing passes on an incomplete record, and other verdicts are unchanged', () => {
  const incomplete = 'events are missing';
  expect(looked('promotion', [], { eventsIncomplete: incomplete })).toBe(incomplete);
  expect(looked('promotion', [], { eventsIncomplete: incomplete }, { verdict: 'fail' })).toBe(
    'green',
  );
  expect(looked('one-owner', [], {}, { verdict: 'fail' })).toBe('green');
});

const unless = (gap) => (gap === null ? 'green' : `no observation of ${gap}`);
const resize = { addedServers: [], addedSentinels: [], removed: [] };

// biome-ignore format: one case in each line
test.each([
  ['only adds a server', { resize: { ...resize, addedServers: ['redis-6'] } }, null],
  ['is left to an operator', { operator: { spared: [] } }, null],
  ["follows an operator's upgrade", { operator: { spared: [] }, faultId: 'f0' }, 'a target of the fault'],
])('an upgrade without targets that %s', (_, change, gap) => {
  const rollout = { kind: 'rollout', faultId: 'f1', resize, ...change };
  const faults = [indexedFault({ id: 'f0' }), indexedFault({ name: 'upgrade', targets: [] })];
  expect(looked('fault-landed', [rollout], { faults }, { faultId: 'f1' })).toBe(unless(gap));
});

test.each([
  [['uid-0'], null],
  [['uid-1'], 'whether it hit redis-0'],
])('a fault on uid-0 that %j confirmed', (uids, gap) => {
  const faults = [indexedFault({ confirmed: new Set(uids) })];
  expect(looked('fault-landed', [], { faults }, { faultId: 'f1' })).toBe(unless(gap));
});

test.each([
  [[{ kind: 'probe', name: 'cart' }], null],
  [[], 'any part of the application at work'],
])('a pass of the application with the subjects %j', (subjects, gap) => {
  expect(looked('probe-recovers', [], {}, { subjects })).toBe(unless(gap));
});

describe('right before the fault', () => {
  const world = (status) =>
    worldAt([podAt(0, 0), viewAt(0, { ...serverView(0, null), status })], 0);
  const removal = (faultId) => [
    { kind: 'rollout', faultId, resize: { ...resize, removed: ['redis-0'] } },
  ];
  const unknown = { ids: new Map() };
  const server = 'redis-0 right before the fault';

  // biome-ignore format: one case in each line
  test.each([
    ['the server was known', {}, [], {}, null],
    ['the server was not polled', {}, [], gapAt('uid-0', 9, 12), server],
    ['the server was unknown', unknown, [], {}, server],
    ['a server need not be known if this upgrade removes it', unknown, removal('f1'), {}, null],
    ['a server must be known if a later one does', unknown, removal('f2'), {}, server],
    ['no shard was known', { shards: [] }, [], {}, 'a shard before the fault'],
  ])('%s', (_, known, events, polls, gap) => {
    const expectation = { ids: new Map([['redis-0', 'a']]), shards: [{ name: 's' }], ...known };
    const run = { faults: [indexedFault({ before: world('ok'), expectation })], topology: { missingEvidence: () => [] }, ...polls };
    for (const id of ['identity-kept', 'ip-rewrite'])
      expect(looked(id, events, run, { faultId: 'f1' })).toBe(unless(gap));
  });

  test.each([
    ['a gap in the polls had ended', gapAt('uid-0', 5, 9), 'ok', null],
    ['a running server lacked polls', gapAt('uid-0', 9, 12), 'ok', 'redis-0'],
    ['an unreachable server needs none', gapAt('uid-0', 9, 12), 'unreachable', null],
    ['the pods were not listed', unlistedFrom(9, 12), 'ok', 'the pods'],
    ['an old release kept no proof', { gaps: null }, 'ok', null],
  ])('%s', (_, run, status, unpolled) => {
    expect(unpolledBefore(run, indexedFault({ before: world(status) }))).toBe(unpolled);
  });
});

describe('of two shards, a and b,', () => {
  const run = {
    faults: [indexedFault({ expectation: { shards: [{ name: 'a' }, { name: 'b' }] } })],
    covers: (shard, key) => key.startsWith(shard),
    topology: { seeds: () => [{ name: 'redis-0' }] },
    keys: [],
  };
  const canary = {
    kind: 'canary',
    purpose: 'canary',
    seed: 'redis-0',
    expected: 'v',
    value: 'v',
    error: null,
  };

  // biome-ignore format: one case in each line
  test.each([
    ['data-kept', 'was planted', {}, null],
    ['data-kept', 'was read only afterwards', { stage: 'after' }, 'b1 before the fault (and 1 more)'],
    ['data-kept', 'had another value', { value: 'w' }, 'b1 before the fault (and 1 more)'],
    ['data-kept', 'never had a value', { value: null, expected: null }, 'b1 before the fault (and 1 more)'],
    ['data-kept', 'is only a counter', { purpose: 'counter' }, 'a canary of b'],
    ['one-owner', 'was read at the end', {}, null],
    ['one-owner', 'was read only before', { stage: 'before' }, 'b1 through redis-0'],
    ['one-owner', 'got an error', { error: 'timeout' }, 'b1 through redis-0'],
  ])('%s where the canary of b %s', (id, _, change, gap) => {
    const first = { ...canary, key: 'a1', stage: id === 'data-kept' ? 'before' : 'after' };
    expect(looked(id, [first, { ...first, key: 'b1', ...change }], run)).toBe(unless(gap));
  });

  test.each([
    [['a1', 'b1'], null],
    [['a1'], 'a key of b under load'],
  ])('load-sufficient where the slots of %j are known', (keys, gap) => {
    const events = keys.map((key) => initial(key, 1));
    expect(looked('load-sufficient', events, { ...run, keys: ['a1', 'b1'] })).toBe(unless(gap));
  });
});
