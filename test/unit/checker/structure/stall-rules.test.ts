import { describe, expect, test } from 'vitest';
import { withBystanders } from '../../../../src/checker/structure/bystanders.ts';
import { onlyProbeKills } from '../../../../src/checker/structure/pod-trouble.ts';
import {
  type Repairers,
  repairersOf,
  stallEffectOn,
} from '../../../../src/checker/structure/stall-rules.ts';
import { judgeStructure } from '../../../../src/checker/structure/structure.ts';
import type { DeclaredFacts, PodFeature } from '../../../../src/model/event/places.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Violation } from '../../../../src/model/verdict/violation.ts';
import { clusterTopology } from '../../../../src/topology/cluster/cluster.ts';
import { advance, type CheckViolation } from '../../../../src/topology/state.ts';
import { changed, expected, saying, well } from '../../topology/cluster-world.ts';
import { podOf, sentinelView, worldOf } from '../../topology/replication-world.ts';
import { indexedFault } from '../small-index.ts';
import {
  bareIndex,
  endedWith,
  existingPlan,
  passedFinding,
  podAt,
  sampleViolations,
  span,
  stallFrom,
  us,
  viewAt,
} from './bare-index.ts';

/** Goal: a stall excuses only through a mechanism. The deadline is 60 s, and the host always stalls. */
const alone: Repairers = {
  hasAutomation: false,
  hasSentinels: false,
  podIps: new Set(['10.0.0.9']),
};
const of = (violation: Violation): CheckViolation => ({
  check: 'no-ghosts',
  code: 'stale-entries',
  pod: 'redis-1',
  violation,
});
const entry = { sentinel: 'redis-1', name: 'mymaster' };
const counted = (knows: number) =>
  of({ kind: 'sentinel-count', ...entry, knows, there: 2, astray: ['10.0.0.9:26379'] });
const twice = of({ kind: 'listed-twice', ...entry, pod: 'redis-0', addresses: ['a:1', 'b:1'] });
const linkTo = (master: string) =>
  of({ kind: 'link-down', pod: 'redis-1', link: 'down', master, astray: true });
const deadLink = linkTo('10.0.0.9:6379');
const silent = (error: string): CheckViolation => ({
  ...sampleViolations.link,
  violation: { kind: 'unreachable', pod: 'redis-0', error },
});
const unobserved: CheckViolation = { ...sampleViolations.link, code: 'unobserved' };

/** The violations last from `fromS` to 90 s, and all is healthy before. */
function judged(violations: CheckViolation[], change: Partial<Repairers> = {}, fromS = 0) {
  const spans = [
    { ...span(0, fromS), violations: [], blind: false },
    { ...span(fromS, 90), violations, blind: false },
  ];
  return judgeStructure('no-ghosts', spans, {
    ...{ baseUs: 0, contentUs: us(60), deadlineUs: us(260), neededUs: us(10), relapseUs: us(5) },
    ...stallFrom(0, 200),
    repairers: { ...alone, ...change },
  });
}
const excused = { verdict: 'inconclusive', doubt: 'stall' };

describe.each([
  ['a surplus Sentinel', counted(3), 'inconclusive'],
  ['a link to a deleted pod', deadLink, 'inconclusive'],
  ['a server that is listed twice', twice, 'fail'],
])('%s', (_, violation, formerly) => {
  test('fails if nothing can repair it', () => {
    expect(judged([violation]).verdict).toBe('fail');
  });
  test('is excused while an operator or a script may be late', () => {
    expect(judged([violation], { hasAutomation: true })).toMatchObject(excused);
  });
  test('keeps its verdict in a report that does not say which it is', () => {
    expect(judged([violation], { hasAutomation: null }).verdict).toBe(formerly);
  });
});

test.each<[string, CheckViolation[], Partial<Repairers>?]>([
  ['an entry that the next hello may replace', [counted(2)]],
  ['a surplus entry while a start script may be running', [counted(3), sampleViolations.gone]],
  ['a surplus entry while a server refuses connections', [counted(3), silent('ECONNREFUSED')]],
  ['a dead link that a Sentinel may correct', [deadLink], { hasSentinels: true }],
  ["a link to what may be a Service's address", [linkTo('10.96.0.9:6379')]],
])('a stall excuses %s', (_, violations, change) => {
  expect(judged(violations, change)).toMatchObject(excused);
});

test('a server that only times out is not starting, so it excuses no surplus entry', () => {
  expect(judged([counted(3), silent('timeout')]).verdict).toBe('fail');
});

describe('a new Sentinel that watches the deleted master', () => {
  const lists = { sentinel: 'redis-0', name: 'mymaster', knows: 0, there: 2 };
  const noPeers = of({ kind: 'sentinel-count', ...lists, astray: [] });
  const noReplicas = of({ kind: 'replica-count', ...lists, astray: ['10.0.0.9:6379'] });

  test('fails if it knows nobody, and nobody knows its address', () => {
    expect(judged([noPeers, noReplicas, counted(2)]).verdict).toBe('fail');
  });
  test('fails in a pod of its own too', () => {
    const events = [podAt(1, 8), { ...podAt(1, 9), part: 'sentinel' as const }];
    const { podIps } = repairersOf(bareIndex(events), worldOf());
    const peer = of({
      kind: 'sentinel-count',
      ...entry,
      knows: 2,
      there: 2,
      astray: ['10.0.0.10:26379'],
    });
    expect(judged([noPeers, noReplicas, peer], { podIps }).verdict).toBe('fail');
    expect(judged([noPeers, noReplicas, peer])).toMatchObject(excused);
  });
  test.each<[string, CheckViolation[], Partial<Repairers>?]>([
    ['its peers have its address', [noPeers, noReplicas]],
    ['it knows the replicas', [noPeers, counted(2)]],
    ['it knows its peers', [noReplicas, counted(2)]],
    ['a script may help', [noPeers, noReplicas, counted(2)], { hasAutomation: true }],
  ])('is excused if %s', (_, violations, change) => {
    expect(judged(violations, change)).toMatchObject(excused);
  });
});

test('a timeout may cause a new stale entry, but no dead link', () => {
  expect(judged([counted(3)], {}, 20)).toMatchObject(excused);
  expect(judged([twice], {}, 20)).toMatchObject(excused);
  expect(judged([deadLink], {}, 20).verdict).toBe('fail');
});

test('a time without polls is called not observed, unless something was violated', () => {
  expect(judged([unobserved], {}, 20).observed).toMatch(
    /then not observed for .*not observed at the end/,
  );
  expect(judged([unobserved, counted(3)], {}, 20).observed).toMatch(
    /then unhealthy for .*not healthy at the end/,
  );
});

const declaring = (facts: Partial<DeclaredFacts>): RunEvent => ({
  atUs: 0,
  kind: 'places',
  places: [],
  declared: { workloads: [], blockedLinks: [], ...facts },
});

describe('what may repair a set-up', () => {
  const none = declaring({ mayRepair: false });
  const automation = (events: RunEvent[], change = {}) =>
    repairersOf(bareIndex(events, change), events.reduce(advance, worldOf())).hasAutomation;
  const other = (phase: 'Running' | 'Succeeded'): RunEvent => ({
    ...podAt(1, 7),
    part: 'other',
    pod: podOf(7, { phase }),
  });

  test('is unknown in an old report', () => {
    expect(automation([])).toBeNull();
    expect(automation([declaring({})])).toBeNull();
  });
  test('is a script, an operator or a running Job, but no finished one', () => {
    const operated = podOf(0, { owner: { kind: 'Redis', name: 'redis' } });
    expect(automation([none, other('Succeeded')])).toBe(false);
    expect(automation([none, other('Running')])).toBe(true);
    expect(automation([none, declaring({ mayRepair: true })])).toBe(true);
    expect(automation([none, { ...podAt(1, 0), pod: operated }])).toBe(true);
    expect(automation([none], { plan: existingPlan })).toBe(true);
  });
  test('includes the Sentinels, and the addresses that pods have had', () => {
    const events = [podAt(1, 8), viewAt(2, sentinelView(0, 0))];
    expect(repairersOf(bareIndex(events), worldOf())).toMatchObject({
      hasSentinels: true,
      podIps: new Set(['10.0.0.9']),
    });
    expect(repairersOf(bareIndex([]), worldOf()).hasSentinels).toBe(false);
  });
});

test.each<[name: string, has: PodFeature[], bystander: string, isSlowStart: boolean]>([
  ['redis', ['livenessProbe'], 'inconclusive', true],
  ['redis', ['startupProbe'], 'fail', true],
  ['redis', ['readinessProbe'], 'fail', false],
  ['another workload', [], 'inconclusive', true],
])('a stop during a stall, where %s has %j: %s', (name, has, bystander, isSlowStart) => {
  const stop = podAt(20, 1, endedWith(0, 2));
  const run = bareIndex([declaring({ workloads: [{ name, has }] }), stop], stallFrom(10, 20));
  const fault = indexedFault({ before: worldOf(), after: worldOf() });
  expect(withBystanders(run, fault, passedFinding, us(30)).verdict).toBe(bystander);
  expect(onlyProbeKills(run, [stop.pod])).toBe(isSlowStart);
});

describe('a master of a cluster without a replica', () => {
  const asMaster = (slots: string[], world = well) =>
    changed(
      3,
      ({ replication }) => ({ replication: { ...replication, role: 'master' } }),
      saying(3, { flags: ['myself', 'master'], masterId: null, slots }, world),
    );
  test.each([
    ['waits for a node without slots', asMaster([]), true],
    ['waits for a replaced master', asMaster(['0-5460']), true],
    [
      'waits for none if a fourth master has slots',
      asMaster(['0-99'], saying(0, { slots: ['100-5460'] })),
      false,
    ],
  ])('%s', (_, world, isExcused) => {
    const all = clusterTopology.violations(world, expected);
    const lacking = all.filter(({ violation }) => violation.kind === 'too-few-replicas');
    expect(lacking.map((one) => stallEffectOn(one, all).delaysCure)).toEqual([isExcused]);
  });
});
