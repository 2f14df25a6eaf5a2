import { describe, expect, test } from 'vitest';
import type { EventOf, RunIndex } from '../../../../src/checker/run-index.ts';
import { mergeResult } from '../../../../src/checker/structure/endpoint-result.ts';
import { masterTermOf } from '../../../../src/checker/structure/master-term.ts';
import {
  connectionShortfall,
  withPlainClients,
} from '../../../../src/checker/structure/plain-clients.ts';
import { servicesThatRefuseWrites } from '../../../../src/checker/structure/refused-clients.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Finding } from '../../../../src/model/verdict/finding.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import type { Topology } from '../../../../src/topology/topology.ts';
import {
  sentinelView,
  serverView,
  unreachable,
  worldOf,
} from '../../topology/replication-world.ts';
import { indexedFault } from '../small-index.ts';
import { bareIndex, passedFinding, stallFrom, us, viewAt } from './bare-index.ts';

/** The fault begins at 10 s, redis-1 takes over from redis-0 at 15 s, and all is healthy from 30 s to 100 s. */
const key = 'rkc:r1:client:@mymaster';
const topology: Topology = {
  ...sentinelTopology,
  ownerOf: (world, asked) => (asked === key ? sentinelTopology.ownerOf(world, key) : null),
};
const takeover = [serverView(1, null), ...[0, 1, 2].map((index) => sentinelView(index, 1))].map(
  (view) => viewAt(15, view),
);
const fault = indexedFault({ before: worldOf(0), after: worldOf(1) });
const answers = (
  seconds: number,
  server: number | null,
  change: Partial<EventOf<'client'>> = {},
): RunEvent => ({
  atUs: us(seconds),
  kind: 'client',
  address: 'proxy',
  key,
  stays: false,
  server: server === null ? null : `run-${server}`,
  error: null,
  count: 20,
  forUs: 0,
  ...change,
});
const judged = (
  events: readonly RunEvent[],
  findings: readonly Finding[] = [],
  change: Partial<RunIndex> = {},
) =>
  withPlainClients(
    bareIndex([...takeover, ...events], { topology, ...change }),
    fault,
    us(30),
    findings,
  )[0];
const led = answers(9, 0);
const well = [led, answers(16, 1), answers(50, 1)];

test.each([
  [5, false],
  [5.000001, true],
  [10, true],
  [10.000001, false],
])(
  'an address is judged if it led to the master in the 5 s before the fault: at %d s, %s',
  (seconds, isJudged) => {
    expect(judged([answers(seconds, 0)]) !== undefined).toBe(isJudged);
  },
);

test.each([
  ['new connections at the very end count', answers(100, 1), 'pass'],
  ['later ones do not count', answers(101, 1), 'inconclusive'],
  ['unanswered ones do not count', answers(50, null), 'inconclusive'],
  ['refused writes do not count', answers(50, 1, { error: 'NOREPLICAS' }), 'inconclusive'],
  ['a client that stayed does not count', answers(50, 1, { stays: true }), 'inconclusive'],
])('as proof of the recovery, %s', (_, last, verdict) => {
  expect(judged([led, last])?.verdict).toBe(verdict);
});

test('an address that took no writes before the fault only has to lead to the master', () => {
  const refused = { error: 'NOREPLICAS' } as const;
  expect(judged([answers(9, 0, refused), answers(50, 1, refused)])?.verdict).toBe('pass');
});

describe('an address without an answer up to the fault', () => {
  const single: Finding = { ...passedFinding, id: 'single-master' };
  test('is noted, behind what was noted already', () => {
    expect(judged([answers(10, null)], [single])?.note).toMatch(/^no server answered at proxy/);
    expect(judged([answers(10, null)], [{ ...single, note: 'slow' }])?.note).toMatch(
      /^slow; no server answered/,
    );
  });
  test('is not one that answered once', () => {
    expect(judged([answers(8, null), led], [single])).toEqual(single);
  });
});

describe('a replaced master with unknown settings may take writes for 12 s', () => {
  const once = { count: 1 };
  test.each([
    ['so long', [answers(16, 0), answers(28, 0)], 'pass'],
    ['and no longer', [answers(16, 0), answers(28.001, 0)], 'fail'],
    ['counted from the first after the takeover', [answers(15, 0), answers(29, 0)], 'pass'],
    [
      'answers over 2 s count from their beginning',
      [answers(18, 0, { forUs: us(2) }), answers(29, 0)],
      'fail',
    ],
    [
      'answers after a silence count from their end',
      [answers(18, 0, { forUs: us(3) }), answers(30, 0)],
      'pass',
    ],
    ['and as one write', [answers(16, 0, once), answers(30, 0, { forUs: us(3) })], 'pass'],
  ])('%s', (_, writes, verdict) => {
    expect(judged([...well, ...writes])?.verdict).toBe(verdict);
  });
  test('it is inconclusive where a host stall explains just the excess', () => {
    expect(judged([...well, answers(16, 0), answers(29, 0)], [], stallFrom(20, 21))?.verdict).toBe(
      'inconclusive',
    );
  });
});

test('refusals of the replaced master are noted from three on', () => {
  const note = (count: number) =>
    judged([...well, answers(17, 0, { count, error: 'READONLY' })])?.risks?.[0]?.message;
  expect(note(2)).toBeUndefined();
  expect(note(3)).toContain('3 new connections to proxy reached redis-0');
});

describe('an address that leads to the new master late', () => {
  const note = (seconds: number, change: Partial<RunIndex> = {}) =>
    judged([led, answers(11, 0), answers(seconds, 1), answers(50, 1)], [], change)?.risks?.[0]
      ?.message;
  test('is noted after more than 5 s without stalls', () => {
    expect(note(20)).toBeUndefined();
    expect(note(21)).toContain('proxy led to redis-1 only 6.0s after');
    expect(note(21, stallFrom(16, 18))).toBeUndefined();
  });
  test('is not one at which no write was ever taken', () => {
    expect(
      judged([led, answers(50, 1, { error: 'NOREPLICAS' })])?.risks?.[0]?.message ?? '',
    ).not.toContain('led to');
  });
  test('is not one whose master stayed', () => {
    const run = bareIndex([led, answers(50, 0)], { topology });
    const [finding] = withPlainClients(run, { ...fault, after: fault.before }, us(30), []);
    expect([finding?.verdict, finding?.risks?.[0]?.message]).toEqual(['pass', undefined]);
  });
});

test('only a failure has symptoms', () => {
  expect(judged([...well, answers(60, 2)])?.symptoms).toEqual([
    { kind: 'routed-to-non-master', stays: false },
  ]);
  expect(judged(well)?.symptoms).toBeUndefined();
  expect(
    judged([led], [{ ...passedFinding, id: 'endpoint-follows-master' }])?.symptoms,
  ).toBeUndefined();
});

test('a client that stayed connected and is never served again is noted', () => {
  const stays = { stays: true };
  const hanging = [answers(9, 0, stays), ...well];
  expect(judged(hanging)).toMatchObject({
    verdict: 'pass',
    risks: [{ id: 'hanging-connection', message: expect.stringContaining('not served again') }],
  });
  expect(judged([...hanging, answers(50, 1, stays)])?.risks?.[0]?.message).toBeUndefined();
  expect(
    judged([answers(9, 1, { ...stays, address: 'other' }), ...well])?.risks?.[0]?.message,
  ).toBeUndefined();
});

test.each([
  ['a few were served', [answers(50, 1, { count: 5 })], {}, 'unobserved'],
  ['none was tried', [answers(50, 1, { stays: true })], {}, 'unobserved'],
  ['none was served on a stalled host', [answers(50, null)], stallFrom(30, 100), 'unobserved'],
  ['none was served', [answers(50, null), answers(50, 1, { stays: true })], {}, 'ambiguous'],
])('whether more connections could decide when %s', (_, events, change, doubt) => {
  expect(judged([led, ...events], [], change)).toMatchObject({ verdict: 'inconclusive', doubt });
});

describe("an address's result and its check's", () => {
  const [pass, fail] = [{ verdict: 'pass' }, { verdict: 'fail' }];
  const open = (doubt) => ({ verdict: 'inconclusive', doubt });
  test.each([
    [pass, pass, 'pass', 'check', undefined],
    [fail, pass, 'fail', 'address', undefined],
    [fail, fail, 'fail', 'check', undefined],
    [fail, open('stall'), 'fail', 'address', undefined],
    [open(), fail, 'fail', 'check', undefined],
    [open(), pass, 'inconclusive', 'address', 'ambiguous'],
    [pass, open('stall'), 'inconclusive', 'check', 'stall'],
    [open(), open('stall'), 'inconclusive', 'check', 'ambiguous'],
    [open('unobserved'), open('ambiguous'), 'inconclusive', 'check', 'ambiguous'],
  ])('%j and %j give %s, as the %s observed', (address, check, ...expected) => {
    const result = { id: passedFinding.id, observed: 'address', symptoms: [], ...address };
    const [merged] = mergeResult([{ ...passedFinding, observed: 'check', ...check }], result);
    expect([merged.verdict, merged.observed, merged.doubt]).toEqual(expected);
  });
});

describe('a client that keeps logging READONLY', () => {
  const route = { service: 'master', counts: true, isPlain: true, outcome: 'mixed' };
  const routes = (faultId, changes) => ({
    kind: 'routes',
    faultId,
    clients: [
      { workload: 'api', routes: [] },
      { workload: 'web', routes: changes.map((change) => ({ ...route, ...change })) },
    ],
  });
  test.each([
    ['fails a Service of all servers', {}, true],
    ['fails a Service of replicas', { after: [{ outcome: 'replica' }] }, true],
    ['fails beside an unused address', { after: [{}, { service: 'b', counts: false }] }, true],
    ['may have written to its second Service', { after: [{}, { service: 'b' }] }, false],
    ['may have asked the Sentinels', { after: [{ isPlain: false }] }, false],
    ['blames no Service if it names a pod', { after: [{ service: undefined }] }, false],
    ['blames no Service of the master', { after: [{ outcome: 'master' }] }, false],
    ['leaves a changed route to routes-kept', { before: [{ outcome: 'master' }] }, false],
    ['does not count for another fault', { faultId: 'f2' }, false],
    ['does not count if Redis refused nothing', { counted: 0 }, false],
    ['is not one that logs OOM', { error: 'OOM' }, false],
  ])('%s', (_, { before = [{}], after = [{}], ...change }, fails) => {
    const refusal = { kind: 'workload-refused', faultId: 'f1', workload: 'web', error: 'READONLY' };
    const events = [
      routes(null, before),
      routes('f1', after),
      { ...refusal, counted: 9, ...change },
    ];
    expect(servicesThatRefuseWrites({ events }, fault)).toMatchObject(
      fails ? [{ verdict: 'fail', symptoms: [{ service: 'master', pod: 'redis-1' }] }] : [],
    );
  });
});

const [kept, denied] = [{ stays: true }, { error: 'NOREPLICAS' }];
test.each([
  ['pass', "an app's own route leads to a replica", [...well, answers(60, 2, { route: 'reads' })]],
  ['pass', 'an old connection was at a replica before the fault', [...well, answers(9, 2, kept)]],
  ['pass', 'one connection got no answer before the fault', [...well, answers(9, null)]],
  [
    'inconclusive',
    'writes that mostly worked are refused',
    [led, answers(9, 0, denied), answers(50, 1, denied)],
  ],
  [undefined, 'its key has no master', [answers(9, 0, { key: 'other' })]],
])('the result of an address is %s when %s', (verdict, _, events) => {
  expect(judged(events)?.verdict).toBe(verdict);
});

test('a stall does not excuse a replaced master that keeps serving an old connection', () => {
  const events = [...well, answers(16, 0, kept), answers(29, 0, kept)];
  expect(judged(events, [], stallFrom(16, 29))).toMatchObject({
    id: 'single-master',
    verdict: 'fail',
  });
});

test('the run waits for no more connections once another address has failed', () => {
  const shortfall = (...more) =>
    connectionShortfall(bareIndex([...takeover, led, ...more], { topology }), fault, us(30));
  const other = { address: 'other' };
  expect(shortfall()).toContain('only 0 new connections');
  expect(shortfall(answers(9, 0, other), answers(50, 2, other))).toBeNull();
});

test.each([
  ['single-master', 'pass', 1],
  ['single-master', 'fail', undefined],
  ['no-ghosts', 'pass', undefined],
])(
  'an address that first answers after the fault gives %s (%s) %s exemption',
  (id, verdict, count) => {
    const finding = judged([answers(9, null), answers(50, 1)], [{ ...passedFinding, id, verdict }]);
    expect(finding?.exemptions?.length).toBe(count);
  },
);

describe("the master's term", () => {
  const term = (events, change = {}) =>
    masterTermOf(bareIndex(events, { topology }), { ...fault, ...change }, key);
  const asReplica = (seconds, index = 0) => viewAt(seconds, serverView(index, 2));
  test('begins with the takeover, and the old one ends with its first demotion in the fault', () => {
    const meanwhile = [
      viewAt(11, unreachable(serverView(0, null))),
      viewAt(20, serverView(0, null)),
    ];
    const demotions = [asReplica(5), asReplica(25), asReplica(26), asReplica(101, 1)];
    const { sinceUs, demoted } = term([...takeover, ...meanwhile, ...demotions]);
    expect([sinceUs, ...demoted]).toEqual([us(15), ['run-0', us(25)]]);
  });
  test('covers the whole fault if the master stays', () => {
    expect(term([asReplica(50, 1)], { after: fault.before }).sinceUs).toBe(fault.beginUs);
  });
  test.each(['before', 'after'])('is unknown without a master %s the fault', (when) => {
    expect(term([], { [when]: indexedFault().before })).toBeNull();
  });
});
