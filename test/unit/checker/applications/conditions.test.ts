import { expect, test } from 'vitest';
import { reconnectionsOf } from '../../../../src/checker/applications/connections/reconnections.ts';
import {
  connectionOf,
  connectionsAfterRelease,
  missingConnections,
} from '../../../../src/checker/applications/connections/rows.ts';
import { stalledWorkloadOf } from '../../../../src/checker/applications/connections/stalled-workload.ts';
import { finalStates } from '../../../../src/checker/applications/judge-applications.ts';
import {
  probeLostPower,
  withRestartNote,
} from '../../../../src/checker/applications/powered-off.ts';
import { routeResults } from '../../../../src/checker/applications/route-results.ts';
import { judgeRoutes } from '../../../../src/checker/applications/routes.ts';
import { victim } from '../script-plan.ts';
import {
  atNewMaster,
  listedBefore,
  notInjected,
  overlapping,
  said,
  seconds,
  server,
  sketch,
  span,
  us,
} from './sketch.ts';
import { client } from './tried-routes.ts';
import { down, onLostNode, podB, refused, up, watched, worker } from './workloads/watched.ts';

const timed = (id = 1, more = {}) => ({ timing: { id, everyMs: 500, followMs: 0 }, ...more });
const own = (routes, more = {}) => client(routes, { workload: worker, ...more });
const shop = (routes) => client(routes, { workload: 'Deployment/shop' });
const routesAt = (atS, clients, faultId = null, isTimed = faultId === null) => [
  atS,
  { kind: 'routes', faultId, clients, isTimed },
];

/** The observer's tries on a route, which fail from the fault until `backS`. */
const answers = (backS, { route = 1, stays = false, fromS = 20 } = {}) =>
  seconds(16, 100, 4).map((atS) => [
    atS,
    {
      kind: 'client',
      key: 'k',
      route,
      stays,
      error: atS > fromS && atS < backS ? 'timeout' : null,
      forUs: 0,
    },
  ]);
const [inTime, late] = [answers(28), answers(40)];
const unseen = (steps) => steps.filter(([, { error }]) => !error);
const hangs = answers(60, { stays: true });

function routed(steps, { before = [own([timed()])], after = before, ofLines, ...given } = {}) {
  const evidence = sketch(given, routesAt(5, before), routesAt(55, after, 'f1'), ...steps);
  return { ...judgeRoutes(evidence, ofLines), events: evidence.run.events };
}

const falls = { after: [own(['replica'])] };
const resumes = (more = {}) => ({
  ofLines: [
    { id: 'work-resumes', faultId: 'f1', verdict: 'pass', subjects: [{ name: worker }], ...more },
  ],
});
const loaded = (ip) => [
  up(2, 0, { ips: ['10.0.9.1', '::1'] }),
  [2, { kind: 'app', service: 'web' }],
  [2, { kind: 'endpoint', service: 'web', addresses: [ip] }],
];
const swapped = { before: [own(['master', 'replica'])], after: [own(['replica', 'master'])] };
const rollout = (atS, refusal = null) => [atS, { kind: 'rollout', refusal }];
const beside = (name) => ({ second: { name }, plan: { faults: overlapping } });
const twoRoutes = { before: [own([timed(), timed(2)])] };
const twoClients = { before: [own([timed()]), shop([timed(2)])] };
const annotated = { before: [own([timed()], { reason: 'only reads', isDeployed: true })] };
const slowReadiness = {
  run: { allowance: { podMs: 5000 } },
  steps: [
    [2, { ...down(2)[1], part: 'sentinel' }],
    [28, { kind: 'endpoint', service: 'kv', addresses: ['10.0.9.1'] }],
  ],
};
const atPromoted = (pods, role) => server(pods, { pod: 'redis-3', role });

// biome-ignore format: one case in each line
test.each([
  ['falls', 'fail', inTime, falls],
  ['falls while its work resumes', 'pass', inTime, { ...falls, ...resumes() }],
  ['falls while its work is undecided', 'fail', inTime, { ...falls, ...resumes({ verdict: 'inconclusive' }) }],
  ['falls, and worked in another fault', 'fail', inTime, { ...falls, ...resumes({ faultId: 'f2' }) }],
  ['falls, and passes another check', 'fail', inTime, { ...falls, ...resumes({ id: 'jobs-done' }) }],
  ['falls, and takes the load', 'pass', [...inTime, ...loaded('10.0.9.1')], falls],
  ['falls while another takes the load', 'fail', [...inTime, ...loaded('10.0.9.2')], falls],
  ['falls, and is late too', 'fail', late, falls],
  ['falls in the first of two faults', 'fail', [...inTime, routesAt(95, falls.after, 'f2')], { ...falls, second: {} }],
  ['falls in the second', 'pass fail', [...inTime, routesAt(95, falls.after, 'f2')], { second: {} }],
  ['falls, and is back after the second', 'fail pass', [...inTime, routesAt(95, [own(['master'])], 'f2')], { ...falls, second: {} }],
  ['is late while another falls', 'fail fail', [...late, ...answers(28, { route: 2 })], { ...twoClients, after: [own(['master']), shop(['replica'])] }],
  ['swaps its addresses in an upgrade', 'pass', [rollout(21)], swapped],
  ['swaps them in a refused upgrade', 'fail', [rollout(21, 'invalid')], swapped],
  ['swaps them before an upgrade', 'fail', [rollout(101)], swapped],
  ['is deployed, and falls with an annotation', 'route-excused', inTime, { ...annotated, after: [{ ...annotated.before[0], routes: falls.after[0].routes }] }],
  ['is deployed with an unknown route, beside one that is not', 'route-unknown', [], { before: [own(['unread'], { isDeployed: true }), shop(['unread'])] }],
  ['falls with a hidden password', 'fail', inTime, { after: [own([{ outcome: 'replica', login: 'assumed' }])] }],
  ['is late', 'fail', late],
  ['is late while its work resumes', 'pass route-late', late, resumes()],
  ['is late in an outage without a budget', 'pass', late, { outage: null }],
  ['is late in the loss of all servers', 'pass', answers(60), { name: 'all-delete' }],
  ['is late while the load may be too', 'pass route-untimed', late, { outage: 'inconclusive' }],
  ['is late beside a delay', 'pass', late, { ...beside('delay'), landed: 'inconclusive' }],
  ['is late beside a DNS outage', 'pass', late, beside('dns')],
  ['is late beside a long outage', 'pass', late, beside('long-outage')],
  ['is late on a route that an upgrade replaces', 'pass', [...late, routesAt(50, [own([timed(2)])], 'x', true)]],
  ['is late on a route that an upgrade keeps', 'fail', [...late, routesAt(50, twoRoutes.before, 'x', true)]],
  ['is late after a try that was not timed', 'fail', [...late, routesAt(10, [], 'x')]],
  ['is late, but at the new master in time', 'pass route-late', [...late, listedBefore(server(), atPromoted(0, 'replica')), atNewMaster(26)]],
  ['is there, and knew only its Sentinel', 'pass route-late', [...late, listedBefore(atPromoted(1, 'sentinel')), atNewMaster(26)]],
  ['is there, but read from it before', 'fail', [...late, [9, { kind: 'connections-before', faultId: 'f0', servers: [] }], listedBefore(server(), atPromoted(1, 'replica')), atNewMaster(26)]],
  ['is late with a second route in time, beside a late client', 'fail route-late', [...late, ...answers(28, { route: 2 })], { before: [...twoRoutes.before, shop([timed()])] }],
  ['is not tried for long', 'inconclusive', unseen(late)],
  ['is not tried for long, with an annotation', 'pass', unseen(late), annotated],
  ['is late on one route, and not tried on the other', 'inconclusive route-late', [...late, ...unseen(answers(40, { route: 2 }))], twoRoutes],
  ['is late while another is not tried', 'fail', [...late, ...unseen(answers(40, { route: 2 }))], twoClients],
  ['is late in a stall while another is not tried', 'inconclusive', [...late, ...unseen(answers(40, { route: 2 }))], { ...twoClients, stall: [25, 40] }],
  ['has no tries', 'pass route-untimed', hangs],
  ['has no tries, and an annotation', 'pass', [], annotated],
  ['has no tries, and no budget', 'pass', [], { outage: null }],
  ['fails only its last try', 'pass', answers(200, { fromS: 98 })],
  ['keeps a connection that hangs', 'pass hanging-connection', [...inTime, ...hangs]],
  ['keeps one that is only not tried', 'pass', [...inTime, ...unseen(hangs)]],
  ['keeps one that hangs while its work resumes', 'pass', [...inTime, ...hangs], resumes()],
  ['is a tool whose connection hangs', 'pass', [...inTime, ...hangs], { before: [own([timed()], { isTool: true })] }],
  ['is late on one of two routes', 'pass route-late', [...late, ...answers(28, { route: 2 })], twoRoutes],
  ['is late, with a second route that was not observed', 'pass route-late', late, { before: [own([timed(), 'unobserved'])] }],
  ['waits for a pod to become ready', 'pass', answers(32), slowReadiness],
  ['waits as long although a replica took over', 'fail', answers(32), { ...slowReadiness, releaseS: 50 }],
])('routes-kept: a client that %s gives "%s"', (_, expected, steps, given = {}) => {
  const { findings, exemptions } = routed(steps, given);
  const verdicts = findings.flatMap(({ verdict, risks = [] }) => [verdict, ...risks.map(({ id }) => id)]);
  expect(said(verdicts, exemptions.map(({ type }) => type))).toBe(expected);
});

test('a late client is reported by a route that counts', () => {
  const { findings } = routed(late, { before: [own([timed(1, { counts: false }), timed()])] });
  expect(findings).toMatchObject([{ verdict: 'fail', observed: expect.stringContaining('URL_1') }]);
});

const repeated = (id, faultId = 'f1') => [{ id, faultId }];

// biome-ignore format: one case in each line
test.each([
  ['an ordinary attempt', 8, undefined, inTime, []],
  ['tries that are missing', 0, undefined, unseen(inTime), []],
  ['an attempt that was repeated for the route', undefined, undefined, [...inTime, ...answers(28, { stays: true })], repeated('routes-kept')],
  ['one that was repeated for the load', undefined, undefined, inTime, repeated('outage-within-budget')],
  ['the repeat of another fault', 8, undefined, inTime, repeated('routes-kept', 'f2')],
  ['a repeated one in which the route outlasted Redis', 20, undefined, late, repeated('routes-kept')],
  ['a repeated one in which a connection hung', undefined, 40, [...inTime, ...hangs], repeated('routes-kept')],
])("after %s, the route's row has an outage of %s s, and %s s on a kept connection", (_, outageS, keptS, steps, superseded) => {
  const clients = { before: twoClients.before.toReversed(), after: [shop(['replica']), own(['master'])] };
  const { events, outages } = routed([...steps, ...answers(80, { route: 2 })], clients);
  const [, { outage, keptOutage, after, needsClusterClient }] = routeResults(events, outages, superseded);
  expect([outage, keptOutage].map((one) => one && one.ms / 1000)).toEqual([outageS, keptS]);
  expect([after, needsClusterClient]).toEqual(['writes', undefined]);
});

test('a route that was tried only before the fault has no state after it', () => {
  const { events } = sketch({}, routesAt(5, [own([{ needsClusterClient: true }])])).run;
  expect(routeResults(events)).toMatchObject([
    { before: 'writes', after: null, needsClusterClient: true },
  ]);
});

const looks = (...pods) => pods.map((count, at) => atNewMaster(26 + 4 * at, server(count)));
const connected = listedBefore(server());
const mesh = server(0, { unknownAddresses: 1 });
const ending = up(40, 0, { terminating: true });
const clientPod = (atS) => [atS, { kind: 'client-pod', pod: up(atS, 0, podB)[1].pod }];
const silent = (releaseS) => ({ name: 'blackhole', releaseS });

// biome-ignore format: one case in each line
test.each([
  ['comes', 'reached', [listedBefore(server(), server(1, { pod: 'redis-1' }), server(1, { role: 'sentinel' })), ...looks(1)]],
  ['was at a victim that is no master', '', [connected, ...looks(1)], { fault: { targets: [{ ...victim, role: 'replica' }] } }],
  ['comes only in another fault', 'missing', [connected, ...looks(0, 0), atNewMaster(40, server(), { faultId: 'f2' })]],
  ['comes only to another shard', 'missing', [connected, ...looks(0, 0), atNewMaster(40, server(), { oldMaster: 'redis-1' })]],
  ['comes with one of two pods', 'missing', [listedBefore(server(2)), up(2, 0, podB), ...looks(1, 1)]],
  ['does so in an existing namespace', 'missing', [listedBefore(server(2)), clientPod(2), ...looks(1, 1)]],
  ['comes with the only pod that it has then', 'reached', [listedBefore(server(2)), clientPod(101), ...looks(1, 1)]],
  ['has ended', 'not-applicable', [connected, ending, ...looks(0, 0)]],
  ['read from the promoted replica', 'unknown', [listedBefore(server(), atPromoted(1, 'replica')), ...looks(1)]],
  ['read from it, and connects anew', 'reached', [listedBefore(server(), atPromoted(1, 'replica')), ...looks(0, 1)]],
  ['knew its Sentinel and another replica', 'reached', [listedBefore(server(), atPromoted(1, 'sentinel'), server(1, { pod: 'redis-4', role: 'replica' })), ...looks(1)]],
  ['is missing from the only answered look', 'unknown', [connected, atNewMaster(21, server(0, { failure: 'refused' })), ...looks(0)]],
  ['is missing beside one unknown address', 'missing', [connected, ...looks(0), atNewMaster(40, mesh)]],
  ['comes after the release', 'reached after-release', [connected, ...looks(0, 0, 1)], silent(32)],
  ['comes after a release right after the promotion', 'reached', [connected, ...looks(0, 0, 1)], silent(27)],
  ['comes after a fault without a hold', 'reached', [connected, ...looks(0, 0, 1)], { ...silent(32), fault: { held: false } }],
])('the reconnection of a client that %s is "%s"', (_, expected, steps, given = {}) => {
  const { run, fault } = sketch(given, up(2), ...steps);
  expect(said(reconnectionsOf(run, fault).flatMap(({ state, afterRelease }) => [state, afterRelease && 'after-release']))).toBe(expected);
});

const inSecondFault = (steps) =>
  steps.map(([atS, event]) => [atS + 40, { ...event, faultId: 'f2', askedUs: us(atS + 40) }]);

// biome-ignore format: one case in each line
test.each([
  ['only others were connected', /^not seen connected/, [listedBefore(server(1, {}, 'x'), server(0, { role: 'replica', failure: 'refused' }))]],
  ['a master did not answer', /^not known: redis-0 refused/, [listedBefore(server(0, { failure: 'refused' }))]],
  ['its master was spared', /no master that a fault hit/, [listedBefore(server(1, { pod: 'redis-1' }))]],
  ['it came later in the second fault', /10.0s \(f2\)/, [connected, ...looks(1), ...inSecondFault([connected, ...looks(0, 1)])]],
  ['it was missing only in the first', /^not seen.*\(f1\)/, [connected, ...looks(0, 0), ...inSecondFault([connected])]],
])("if %s, a client's row says %s", (_, text, steps) => {
  expect(connectionOf(sketch({ second: {} }, up(2), ...steps).run, worker).connection.text).toMatch(text);
});

const proxy = { declared: { supportsRedis: true } };

// biome-ignore format: one case in each line
test.each([
  ['a client', 1, 1, {}],
  ['a proxy', 0, 0, proxy],
  ['a client in an existing namespace', 0, 0, { plan: { setup: { existing: true } } }],
  ['a client that logs refusals', 0, 1, { steps: [refused()] }],
])('%s gets %i warnings if it is missing, and %i if it waits for the release', (_, ifMissing, ifLate, given) => {
  const runOf = (last) => watched([up(2), connected, ...looks(0, 0, last)], { ...silent(32), ...given }).run;
  expect([missingConnections(runOf(0)).length, connectionsAfterRelease(runOf(1)).length]).toEqual([ifMissing, ifLate]);
});

// Workloads whose names begin with `web` take the requests, which fail until 50 s.
// biome-ignore format: one case in each line
test.each([
  ['the worker alone is late', 'behind worker', { web: 26, worker: 50 }],
  ['the page alone is late', 'front web', { web: 50, worker: 26 }],
  ['the worker is over the budget, but back long before the page', 'behind worker', { web: 26, worker: 40 }],
  ['only the page uses Redis', 'alone', { web: 26 }],
  ['only the page does, with Sentinels', 'alone sentinels', { web: 26 }, { asks: ['web'] }],
  ['both are in time', 'undecided', { web: 26, worker: 26 }],
  ['one of two pages never came', 'undecided', { web: 26, web2: 99, worker: 50 }, { asks: ['web'] }],
  ['that page asks the Sentinels', 'behind worker', { web: 26, web2: 99, worker: 50 }, { asks: ['web2'] }],
  ['the page was never connected', 'undecided', { web: null, worker: 50 }],
  ['no page is known', 'undecided', { worker: 50 }],
  ['the late one is a proxy', 'alone', { web: 26, worker: 50 }, proxy],
  ['nobody was connected', '', { web: null }],
  ['no new master was seen', '', { web: 50 }, { lastS: 0 }],
  ['Redis was late', '', { web: 50 }, { writableS: 40 }],
  ['Redis never came back', '', { web: 50 }, { writableS: null, fault: { endUs: us(28) } }],
  ['the app is the built-in one', '', { web: 50 }, { isOwn: true }],
])('if %s, the stalled workload is "%s"', (_, expected, backS, { asks = [], isOwn = false, lastS = 60, ...given } = {}) => {
  const names = Object.keys(backS);
  const by = (atS) => names.filter((name) => (backS[name] ?? Infinity) <= atS);
  const listing = (some, more = {}) => server(0, { workloads: some.map((name) => ({ workload: `Deployment/${name}`, pods: 1 })), ...more });
  const { run, account } = watched([
    ...names.map((name) => up(2, 0, { name, ips: [name], owner: { kind: 'Deployment', name } })),
    [2, { kind: 'app', service: 'web', own: isOwn }],
    [2, { kind: 'endpoint', service: 'web', addresses: ['web', 'web2'] }],
    listedBefore(listing(by(100)), listing(asks, { role: 'sentinel' })),
    ...seconds(26, lastS, 2).map((atS) => atNewMaster(atS, listing(by(atS)))),
  ], given);
  const dependsOnHost = [{ kind: 'share' }, { kind: 'outage', gaps: [span(20, 50)], budgetMs: 10_000 }];
  const stalled = stalledWorkloadOf(run, account, { id: 'outage-within-budget', dependsOnHost });
  expect(said(stalled?.where, stalled?.workload?.split('/')[1], stalled?.asksSentinels && 'sentinels')).toBe(expected);
});

const poweredOff = (part, more = {}) => [2, { ...up(2, 0, { ...onLostNode, ...more })[1], part }];

// biome-ignore format: one case in each line
test.each([
  ['a client', true, poweredOff('other')],
  ['the app under load', true, poweredOff('app')],
  ['a client, by an overlapping fault', true, poweredOff('other'), { name: 'master-delete', ...beside('node-stop') }],
  ['a client, by a later fault', false, poweredOff('other'), { name: 'master-delete', second: { name: 'node-stop' } }],
  ['a Sentinel', false, poweredOff('sentinel')],
  ['a proxy', false, poweredOff('other'), proxy],
  ['a pod that had not started', false, poweredOff('other', { phase: 'Pending' })],
])('powering off %s may explain an outage, and is noted in a pass: %s', (_, expected, pod, given = {}) => {
  const { run, fault } = watched([pod], { name: 'node-stop', ...given });
  expect(probeLostPower(run, fault, { kind: 'image' }) !== null).toBe(expected);
  const findings = [{ faultId: 'f1', verdict: 'pass' }, { faultId: 'f1', verdict: 'fail' }, { verdict: 'pass' }];
  expect(findings.map((one) => 'note' in withRestartNote(run, one))).toEqual([expected, false, false]);
});

// biome-ignore format: one case in each line
test.each([
  ['Redis has recovered', true, {}],
  ['a later fault never came', true, { second: notInjected }],
  ['Redis has not recovered', false, { recoveredS: null }],
  ['no fault came', false, notInjected],
])('if %s, a probe must work at the end: %s', (_, expected, given) => {
  const probes = [{ name: 'p', everyMs: 1000, outageBudgetMs: null, target: { kind: 'image' } }];
  const tries = [{ startUs: 0, endUs: 1, outcome: 'ok' }];
  const states = finalStates(sketch({ ...given, plan: { probes } }, [1, { kind: 'probe-tries', probe: 'p', tries }]));
  expect(states).toHaveLength(Number(expected));
});
