import { expect, test } from 'vitest';
import { routeLanesOf } from '../../../../src/checker/course/route-lanes.ts';
import { indexEvidence } from '../../../../src/checker/index-evidence.ts';
import { clientOutageAnswer } from '../../../../src/report/answers/route-answers.ts';
import { routeTable } from '../../../../src/report/tables/route-table.ts';
import { pendingClients } from '../../../../src/run/routes/time-routes.ts';
import { reportOf } from '../../action/report.ts';
import { check, failedChecks, judge } from '../judging.ts';
import { scriptRun } from '../script.ts';
import { at } from '../small-index.ts';
import { client, tried } from './tried-routes.ts';

/** The scripted master stops at 20.2 s, its replica takes over at 27.6 s, and the hold ends at 45 s. */

const timed = (id = 1, more = {}) => ({ timing: { id, everyMs: 500, followMs: 0, ...more } });

/** A try in every half second, which fails from the master's stop until `backMs`. */
function answers(backMs, { route = 1, stays = false, key = 'k', fromMs = 20_200 } = {}) {
  return Array.from({ length: 181 }, (_, index) => 10_000 + 500 * index).map((ms) =>
    at(ms, {
      ...{ kind: 'client', address: 'kv:6379', key, stays, route, server: null },
      ...{ error: ms > fromMs && ms < backMs ? 'timeout' : null, count: 1, forUs: 0 },
    }),
  );
}

const script = (clients, more, options = {}) => ({
  releasedMs: 45_000,
  backMs: 50_000,
  ...options,
  events: (events) => [
    ...events.filter(({ kind }) => kind !== 'host' || !more.includes(stall[0])),
    { ...tried(clients), isTimed: true },
    tried(clients, 'f1'),
    ...more,
  ],
});
const run = (...args) => judge(script(...args));
const budget = (outageBudgetMs) => ({
  plan: (plan) => ({ ...plan, assert: { ...plan.assert, outageBudgetMs } }),
});
const web = client([timed()]);
const [inTime, late] = [answers(28_000), answers(40_000)];

test('a route that follows the master too late fails, with its figure and its line', () => {
  const result = run([web], late);
  expect(failedChecks(result)).toEqual(['routes-kept']);
  expect(check(result, 'routes-kept')).toMatchObject({
    headline: 'Deployment/web could not write for 20.0s, although the load could',
    cause: { id: 'route-follows-late' },
    fix: { place: { line: 13 } },
  });
  expect(result.routes[0].outage).toEqual({ ms: 20_000, ended: true, faultId: 'f1' });
});

const slow = client([timed(1, { followMs: 10_000 })]);
const second = (backMs) => [...late, ...answers(backMs, { route: 2 })];
const connected = (pod, role) => ({
  ...{ pod, role, unknownAddresses: 0 },
  workloads: [{ workload: 'Deployment/web', pods: 1, connections: 1 }],
});
const atNewMaster = (ms) =>
  at(ms, { kind: 'connections-after', faultId: 'f1', server: connected('redis-3', 'master') });
const atReplica = at(19_000, {
  ...{ kind: 'connections-before', faultId: 'f1' },
  servers: [connected('redis-3', 'replica')],
});

const stall = [21, 22, 23, 24, 25, 26, 27].map((second) =>
  at(1000 * second, { kind: 'host', cpuPressure: 1, loopLagMs: 1000, runDelay: 1 }),
);

// biome-ignore format: one case in each line
test.each([
  ['a route in time', web, inTime, 'pass'],
  ['one late shard', web, [...inTime, ...answers(40_000, { key: 'other' })], 'fail'],
  ['two shards in turn', web, [...inTime, ...answers(35_000, { key: 'other', fromMs: 27_000 })], 'pass'],
  ["a delay within the route's own interval", slow, late, 'pass'],
  ["the same under the user's budget", slow, late, 'fail', budget(12_000)],
  ['a load that is late too', web, late, 'pass route-untimed', budget(2000)],
  ['a route that is back with a late load', web, inTime, 'pass', budget(2000)],
  ['a second route in time', client([timed(), timed(2)]), second(28_000), 'pass route-late'],
  ['a second route that is late', client([timed(), timed(2)]), second(40_000), 'fail'],
  ['a second route that only reads', client([timed(), { ...timed(2), outcome: 'replica' }]), second(0), 'fail'],
  ['a late route for reading', client([{ ...timed(), outcome: 'replica' }]), late, 'pass'],
  ['a hidden second address', client([timed(), 'unread']), late, 'pass route-late route-excused'],
  ['an annotated client', client([timed()], { reason: 'only reads' }), late, 'pass route-excused'],
  ['an exporter', client([timed()], { isTool: true }), late, 'pass route-late'],
  ['a single seed', client([timed(1, { pods: ['redis-0'] })]), late, 'pass route-single-seed'],
  ['a seed in each setting', client([timed(1, { pods: ['a'] }), timed(2, { pods: ['b'] })]), second(28_000), 'pass'],
  ['two seeds', client([timed(1, { pods: ['a', 'b'] })]), late, 'fail'],
  ['a kept connection in time', web, [...inTime, ...answers(29_000, { stays: true })], 'pass'],
  ['a kept connection that hangs', web, [...inTime, ...answers(41_000, { stays: true })], 'pass hanging-connection'],
  ['a client at the new master in time', web, [...late, atNewMaster(29_000)], 'pass route-late'],
  ['a client that comes there with its route', web, [...late, atNewMaster(40_500)], 'fail'],
  ['a client that read there before', web, [...late, atReplica, atNewMaster(29_000)], 'fail'],
  ['a stall that covers the excess', web, [...answers(35_500), ...stall], 'inconclusive'],
  ['a long stall that does not', web, [...answers(44_000), ...stall], 'fail'],
  ['missing tries', web, late.filter(({ atUs }) => atUs < 25e6 || atUs > 39e6), 'inconclusive'],
  ['tries that end early', web, inTime.filter(({ atUs }) => atUs < 19e6), 'inconclusive'],
  ['no success before the fault', web, answers(28_000, { fromMs: 0 }), 'pass route-untimed'],
  ['a return only after a short hold', web, answers(30_000), 'pass route-untimed', { releasedMs: 28_000 }],
])('%s', (_, one, events, expected, options = {}) => {
  const { findings, warnings, notJudged = [] } = run([one], events, options);
  const said = [
    ...findings.flatMap(({ id, verdict }) => (id === 'routes-kept' ? verdict : [])),
    ...warnings.map(({ id }) => id).filter((id) => /^route-|^hanging/.test(id)),
    ...notJudged.map(({ type }) => type),
  ];
  expect(said.join(' ')).toBe(expected);
});

test.each([
  [10_000, []],
  [5000, ['routes-kept']],
])("a return that kept the master down for %i ms adds that to the user's budget", (ms, failed) => {
  const { events, ...options } = script([web], late, budget(12_000));
  const keptDown = (one) => (one.stage === 'landed' ? { ...one, keptDownMs: ms } : one);
  const result = judge({ ...options, events: (all) => events(all).map(keptDown) });
  expect(failedChecks(result)).toEqual(failed);
});

test('a route that was lost before the fault does not excuse a late one', () => {
  const [before, after] = [client([timed(), timed(2)]), client(['master', 'replica'])];
  const routes = [{ ...tried([before]), isTimed: true }, tried([after], 'f1')];
  const events = (own) => [...own, ...routes, ...late];
  expect(failedChecks(judge({ releasedMs: 45_000, backMs: 50_000, events }))).toEqual([
    'routes-kept',
  ]);
});

test('clients that share a late route fail together', () => {
  const result = run([web, { ...web, workload: 'Deployment/shop' }], late);
  expect(check(result, 'routes-kept').subjects).toHaveLength(2);
});

test.each([
  [29_000, null],
  [
    41_000,
    'Deployment/web at least 21.0s on a kept connection without a timeout, by variable URL_0',
  ],
])('a kept connection that is back at %i ms is on the first screen as %s', (backMs, text) => {
  const { routes, operations } = run([web], [...inTime, ...answers(backMs, { stays: true })]);
  expect(clientOutageAnswer([reportOf({ routes, operations })])?.more ?? null).toBe(text);
  expect(routeTable(routes).rows[0].cells.slice(-2)).toEqual([
    '8.0s',
    `at least ${backMs / 1000 - 20}.0s`,
  ]);
});

test("the timeline has the route's outage", () => {
  const index = indexEvidence(scriptRun(script([web], late)));
  const lanes = routeLanesOf(index, 'f1').within({ fromUs: 15e6, toUs: 60e6 });
  expect(lanes.get('route of web').map(({ state, toUs }) => `${state} ${toUs / 1e6}`)).toEqual([
    'succeeds 20',
    'hangs 40',
    'succeeds 60',
  ]);
});

test.each([
  ['a late route', web, late, 30, true],
  ['a route that is back', web, inTime, 30, false],
  ['a route whose budget is over', web, late, 36, false],
  ['a route with an interval of its own', slow, late, 36, true],
  [
    'the slower of two late routes',
    client([timed(), timed(2, { followMs: 10_000 })]),
    second(40_000),
    36,
    true,
  ],
  ['a route that cannot fail its client', { ...web, isTool: true }, late, 30, false],
])('the hold for %s', (_, one, all, nowSeconds, waits) => {
  const nowUs = () => nowSeconds * 1e6;
  const recorder = { nowUs, events: all.filter(({ atUs }) => atUs <= nowUs()) };
  const context = { recorder, plan: { assert: { outageBudgetMs: null } } };
  const fault = { injectedUs: 20e6, sinceUs: 27.6e6, budgetMs: 10_000, graceMs: 2000 };
  expect(pendingClients(context, [one], fault)).toHaveLength(Number(waits));
});
