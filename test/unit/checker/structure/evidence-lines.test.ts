import { describe, expect, test, vi } from 'vitest';
import { eligibleFinding } from '../../../../src/checker/availability/eligible.ts';
import { indexEvidence } from '../../../../src/checker/index-evidence.ts';
import { type RunIndex, worldAt } from '../../../../src/checker/run-index.ts';
import { assertOnlyFindings } from '../../../../src/checker/structure/assert-only.ts';
import { authFinding } from '../../../../src/checker/structure/auth.ts';
import { violationsBefore } from '../../../../src/checker/structure/start/violations-before.ts';
import type { EventBody, RunEvent } from '../../../../src/model/event.ts';
import type { TopologyName } from '../../../../src/model/plan.ts';
import { expectationOf } from '../../../../src/topology/cluster/expectation.ts';
import { unreachable } from '../../topology/replication-world.ts';
import { type ClusterNow, podState, type ViewChange, viewEvent } from '../script-cluster.ts';
import { idOf, ipOf, plan } from '../script-plan.ts';
import { at, runIndexOf } from '../small-index.ts';
import { bareIndex, existingPlan, sampleViolations, viewAt, violationsFrom } from './bare-index.ts';
import { structureEvidence } from './structure-evidence.ts';

const now: ClusterNow = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
const six = [0, 1, 2, 3, 4, 5];
const set = (ms: number, change?: ViewChange): RunEvent[] =>
  six.flatMap((index) => [
    at(ms, { kind: 'pod', part: 'redis', pod: podState(index, ipOf(0)) }),
    at(ms, viewEvent(index, ms, now, change)),
  ]);

describe('evidence of a passed check for an unusual pod', () => {
  const odd: ViewChange = (pod, _ms, server) =>
    pod === 'redis-1'
      ? {
          ...server,
          myId: null,
          nodes: server.nodes.filter(({ flags }) => !flags.includes('myself')),
          clusterState: 'fail',
        }
      : server;
  const before = worldAt(set(0), 1e9);
  const looked = {
    after: worldAt([...set(0), ...set(1, odd)], 1e9),
    expectation: { ...expectationOf(before), ids: new Map([['redis-2', idOf(5)]]) },
  };
  test('without a line about itself', () => {
    expect(structureEvidence('ip-rewrite', looked)[1]).toBe(
      'redis-1 announces nothing; its address is 10.0.0.2:6379',
    );
    expect(structureEvidence('topology-converged', looked)[1]).toMatch(
      /^redis-1 \(no line\) lists/,
    );
    expect(structureEvidence('slots-covered', looked)).toEqual([
      'redis-0 claims 0-5460: 5461 slots',
      'redis-2 claims 10923-16383: 5461 slots',
      'cluster_state is ok on 5 of 6 pods',
    ]);
  });
  test('with another id than before', () => {
    const short = structureEvidence('identity-kept', looked).map((line) =>
      line.replaceAll(/(\w)\1{39}/g, '$1*'),
    );
    expect(short.slice(0, 3)).toEqual([
      'redis-0 is node a*, unknown before, and knows 6 nodes',
      'redis-1 is node (none), unknown before, and knows 5 nodes',
      'redis-2 is node c*, f* before, and knows 6 nodes',
    ]);
  });
  test('a replica without a master, and a master without slots', () => {
    const lonely: ViewChange = (pod, _ms, server) => ({
      ...server,
      nodes: server.nodes.map((node) =>
        pod === 'redis-4' && node.flags.includes('myself') ? { ...node, masterId: null } : node,
      ),
    });
    const after = worldAt([...set(0), ...set(1, lonely)], 1e9);
    const told = structureEvidence('replication-restored', { ...looked, after });
    expect(told).toContain('redis-4 connects to 10.0.0.2:6379 for no node, link up');
    expect(told).toHaveLength(3);
    const idle: ViewChange = (_pod, _ms, server) => ({
      ...server,
      nodes: server.nodes.map((node) => (node.id === idOf(0) ? { ...node, slots: [] } : node)),
    });
    const empty = worldAt([...set(0), ...set(1, idle)], 1e9);
    expect(structureEvidence('slots-covered', { ...looked, after: empty })[0]).toContain('redis-1');
  });
});

describe('assert-only mode', () => {
  const phase = (ms: number, name: 'window' | 'settle', edge: 'begin' | 'end'): RunEvent =>
    at(ms, { kind: 'phase', name, edge });
  const end = (ms: number) => at(ms, { kind: 'note', text: 'end' });
  const wrong: ViewChange = (_pod, _ms, server) => ({ ...server, clusterState: 'fail' });
  const covered = (...events: RunEvent[]) => {
    const run = runIndexOf([...set(1000), ...events].sort((a, b) => a.atUs - b.atUs));
    return assertOnlyFindings(run).find(({ id }) => id === 'slots-covered');
  };
  test('has four checks, each with its evidence', () => {
    const findings = assertOnlyFindings(
      runIndexOf([...set(1000), phase(2000, 'window', 'begin'), end(60_000)]),
    );
    expect(findings.map(({ id, verdict }) => [id, verdict])).toEqual([
      ['ip-rewrite', 'pass'],
      ['topology-converged', 'pass'],
      ['slots-covered', 'pass'],
      ['replication-restored', 'pass'],
    ]);
    expect(findings[2]).toMatchObject({
      expected: 'holds for as long as it is watched',
      observed: 'healthy after 0ms',
      evidence: [
        'redis-0 claims 0-5460: 5461 slots',
        'redis-1 claims 5461-10922: 5462 slots',
        'redis-2 claims 10923-16383: 5461 slots',
        'cluster_state is ok on 6 of 6 pods',
      ],
    });
  });
  test('is judged from the window on, else from the end of settling', () => {
    const early = [...set(3000, wrong), ...set(5000), end(60_000)];
    expect(covered(...early, phase(2000, 'window', 'begin'))?.observed).toBe('healthy after 3.0s');
    expect(covered(...early, phase(4000, 'window', 'begin'))?.observed).toBe('healthy after 1.0s');
    expect(covered(...early, phase(4500, 'settle', 'end'))?.observed).toBe('healthy after 500ms');
    expect(
      covered(...early, phase(4500, 'settle', 'end'), phase(2000, 'window', 'begin'))?.observed,
    ).toBe('healthy after 3.0s');
    expect(covered(...early)?.observed).toBe('healthy after 5.0s');
  });
  test('must be healthy for the last two node timeouts at least', () => {
    const begun = phase(2000, 'window', 'begin');
    expect(covered(begun, ...set(3000, wrong), ...set(50_000), end(60_000))?.verdict).toBe('pass');
    expect(covered(begun, ...set(3000, wrong), ...set(50_001), end(60_000))).toMatchObject({
      verdict: 'fail',
      evidence: expect.arrayContaining(['redis-0 reports cluster_state fail']),
    });
    expect(covered(begun, end(6000))?.verdict).toBe('inconclusive');
    expect(covered(begun, ...set(20_000, wrong), ...set(25_000), end(60_000))?.verdict).toBe(
      'fail',
    );
    expect(covered(begun, ...set(20_000, wrong), ...set(24_999), end(60_000))?.verdict).toBe(
      'inconclusive',
    );
  });
});

describe('auth-enforced', () => {
  const refusal = (change: Partial<Extract<EventBody, { kind: 'refusal' }>> = {}): RunEvent =>
    at(1, {
      kind: 'refusal',
      pod: 'redis-0',
      stage: 'after',
      refused: true,
      answer: 'NOAUTH',
      ...change,
    });
  const judged = (events: readonly RunEvent[], topology: TopologyName = 'cluster') => {
    const run: RunIndex = indexEvidence({ plan, topology, events, operations: [] });
    return authFinding(run);
  };
  test('applies when an attempt was made or the topology has a password', () => {
    expect(judged([])).toBeNull();
    const untried = {
      verdict: 'inconclusive',
      observed: 'no attempt was made',
    };
    expect(judged([], 'cluster-auth')).toMatchObject({ ...untried, evidence: [] });
  });
  test('passes when all refuse, before and after', () => {
    expect(judged([refusal({ stage: 'before' }), refusal()])).toMatchObject({
      verdict: 'pass',
      observed: '2 attempts, all refused',
      evidence: ['redis-0 (before) answered NOAUTH', 'redis-0 (after) answered NOAUTH'],
    });
  });
  test('fails when one server accepts a client, at any stage', () => {
    const open = refusal({ stage: 'before', refused: false, answer: 'PONG', pod: 'redis-1' });
    const text = 'redis-1 accepted a command without a password (before): PONG';
    expect(judged([refusal({ stage: 'before' }), open])).toMatchObject({
      verdict: 'fail',
      observed: text,
      evidence: [text],
    });
  });
});

describe('an existing set-up', () => {
  const broken = violationsFrom(1, 'link');
  test.each([
    ['pass', 'healthy for all of 1m40s', [], {}],
    ['pass', 'healthy after 5.0s', [broken, violationsFrom(5)], {}],
    ['fail', 'there is no live pod replication', [broken], {}],
    ['inconclusive', expect.stringContaining('observed for only 1.0s'), [], { endUs: 1e6 }],
  ])('%s: %s', (verdict, observed, events, change) => {
    expect(assertOnlyFindings(bareIndex(events, { plan: existingPlan, ...change }))).toMatchObject([
      { verdict, observed },
    ]);
  });

  test('need not be watched for a long stability window, unlike a deployed one', () => {
    const timing = { ...bareIndex([]).timing, stableMs: 200_000 };
    const verdict = (plan) => assertOnlyFindings(bareIndex([], { plan, timing }))[0].verdict;
    expect([existingPlan, plan].map(verdict)).toEqual(['pass', 'inconclusive']);
  });

  test('gets a check that does not apply to it only if that is violated', () => {
    const usual = bareIndex([]).topology;
    const topology = { ...usual, checks: [{ ...usual.checks[0], applies: () => false }] };
    expect(assertOnlyFindings(bareIndex([], { topology }))).toEqual([]);
    expect(assertOnlyFindings(bareIndex([broken], { topology }))).toMatchObject([
      { verdict: 'fail' },
    ]);
  });

  test.each([
    ['pass', 'nofailover', [], 'may replace redis-0'],
    ['fail', 'nofailover', [4], 'every replica of redis-1 has cluster-replica-no-failover'],
    [undefined, 'fail', [3, 4, 5], undefined],
  ])(
    'replica-eligible is %s with the flag %s on the replicas %j',
    (verdict, flag, replicas, text) => {
      const flagged: ViewChange = (_pod, _ms, server) => ({
        ...server,
        nodes: server.nodes.map((node) =>
          replicas.map(idOf).includes(node.id) ? { ...node, flags: [...node.flags, flag] } : node,
        ),
      });
      const finding = eligibleFinding(bareIndex(set(0, flagged)));
      expect(finding?.verdict).toBe(verdict);
      expect(finding?.evidence[0]).toEqual(text && expect.stringContaining(text));
    },
  );
});

const replica = viewEvent(3, 0, now).view;
const renamed = { ...replica, server: { ...replica.server, myId: 'new' } };

// biome-ignore format: one case in each line
test.each([
  ['keeps its node id', idOf(3), set(0)],
  ['gets another id after the fault', idOf(3), [...set(0), viewAt(60, renamed)]],
  ['had got another id', 'new', [...set(0), viewAt(5, renamed)]],
  ['never answered', null, set(0).filter(({ kind }) => kind === 'pod')],
])('a replica that is silent before the fault and %s is taken for node %s', (_, id, events) => {
  const violations = vi.fn(() => []);
  const run = bareIndex([...events, viewAt(10, unreachable(replica))], { topology: { ...runIndexOf([]).topology, violations } });
  violationsBefore(run, worldAt(run.events, 50e6), 50e6);
  const [, { ids }] = violations.mock.lastCall;
  expect(ids.has('redis-3') ? ids.get('redis-3') : null).toBe(id);
});

// biome-ignore format: one case in each line
test.each([
  ['replication', true],
  ['master-service', false],
])('a violation of %s before the fault counts against the servers: %s', (code, counts) => {
  const topology = { ...bareIndex([]).topology, violations: () => [{ ...sampleViolations.link, code }] };
  expect(violationsBefore(bareIndex([], { topology }), worldAt([], 0), 50e6) !== null).toBe(counts);
});

// biome-ignore format: one case in each line
test.each([
  ['was reset 5 s before the fault', 45, [], false],
  ['has not found its replicas for 13 s', 37, [], true],
  ['has listed a stale replica for 5 s', 45, ['old:1'], true],
])('a Sentinel that %s', (_, seconds, astray, lasting) => {
  const violation = { kind: 'replica-count', sentinel: 'redis-0', knows: 1, there: 2, astray };
  const found = [{ ...sampleViolations.link, violation }];
  const topology = { ...bareIndex([]).topology, violations: ({ endpoints }) => (endpoints.has('wrong') ? found : []) };
  const load = at(30_000, { kind: 'phase', name: 'load-before', edge: 'begin' });
  const run = bareIndex([load, violationsFrom(seconds, 'link')], { topology });
  expect(violationsBefore(run, worldAt(run.events, 50e6), 50e6)?.lasting).toBe(lasting);
});
