import { expect, test } from 'vitest';
import { triedClients } from '../../../../src/checker/applications/routes.ts';
import { compareRoutes } from '../../../../src/checker/compare-routes.ts';
import { pairClients } from '../../../../src/model/application/pairing.ts';
import type { TriedClient } from '../../../../src/model/application/routes.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { applicationSection } from '../../../../src/report/html/application-section.ts';
import { resultText } from '../../../../src/report/result-text.ts';
import { routeTable } from '../../../../src/report/tables/route-table.ts';
import { sectionMarkdown } from '../../../../src/report/tables/section-markdown.ts';
import { migrateEvents } from '../../../../src/stored/migrate.ts';
import { reportOf } from '../../action/report.ts';
import { check, failedChecks, judge } from '../judging.ts';
import { at } from '../small-index.ts';
import { client, type RouteSketch, tried } from './tried-routes.ts';

const around = (before: TriedClient[], after: TriedClient[], ...more: RunEvent[]) =>
  judge({ events: (events) => [...events, tried(before), tried(after, 'f1'), ...more] });

test.each([
  ['master', 'replica', 'route-leads-to-replica'],
  ['master', 'mixed', 'route-leads-to-replica'],
  ['master', 'refused', 'route-refused'],
  ['replica', 'unreachable', 'route-leads-nowhere'],
] as const)("a fall from %s to %s fails at the client's line", (before, after, id) => {
  const result = around([client([before])], [client([after])]);
  expect(failedChecks(result)).toEqual(['routes-kept']);
  expect(check(result, 'routes-kept')).toMatchObject({
    cause: { id },
    fix: { place: { line: 13 } },
  });
});

const uncertain = { counts: false };
const db = (namedDatabase, outcome = 'master') => ({ namedDatabase, outcome });
const underPolicy = (outcome) => ({ outcome, unreadPolicies: ['CiliumNetworkPolicy out'] });
const excused = 'route-degraded route-excused';

// biome-ignore format: one case in each line
test.each<[string, RouteSketch[], RouteSketch[], string, Partial<TriedClient>?]>([
  ['a kept route', ['master'], ['master'], 'pass'],
  ['a reader', ['replica'], ['replica'], 'pass'],
  ['a second route that writes', ['master', 'master'], ['replica', 'master'], 'pass route-degraded'],
  ['a second route to another database', [db(1), db(0)], [db(1, 'replica'), db(0)], 'fail'],
  ['a second route to the same database', [db(1), db(1)], [db(1, 'replica'), db(1)], 'pass route-degraded'],
  ['a second route that names no database', [db(1), 'master'], [db(1, 'replica'), 'master'], 'pass route-degraded'],
  ['a second route that only read before', ['master', 'replica'], ['replica', 'master'], 'fail'],
  ['a reader whose replica is promoted', ['replica'], ['master'], 'pass'],
  ['a route that never worked', ['refused'], ['refused'], 'route-broken route-unknown'],
  ['a route that became unknown', ['master'], ['unread'], 'route-unknown'],
  ["the server's own error", ['master'], ['server-error'], 'route-unknown'],
  ['a fall beside a hidden address', ['master', 'unread'], ['replica', 'unread'], excused],
  ['a fall beside another Redis', ['master', 'elsewhere'], ['replica', 'elsewhere'], 'fail'],
  ['a fall beside an uncertain route', ['master', uncertain], ['replica', uncertain], 'fail'],
  ['the fall of an uncertain route', [uncertain], [{ ...uncertain, outcome: 'replica' }], 'route-degraded route-unknown'],
  ['a missing last try', ['master'], ['unobserved'], 'inconclusive'],
  ['a missing first try', ['unobserved'], ['replica'], 'inconclusive'],
  ['a hidden password', ['master'], [{ login: 'assumed' }], 'pass route-login'],
  ['a user without DEL', ['master'], [{ login: 'limited' }], 'pass route-login'],
  ['TLS that the settings do not show', ['master'], [{ isTlsAssumed: true }], 'pass route-login'],
  ['a hidden master name', ['master'], [{ isMasterAssumed: true }], 'pass route-login'],
  ['an unread policy', [underPolicy('master')], [underPolicy('master')], 'pass route-policy'],
  ['an unread policy on a deployed client', [underPolicy('master')], [underPolicy('master')], 'pass route-policy', { isDeployed: true }],
  ['a fall under an unread policy', [underPolicy('master')], [underPolicy('replica')], 'fail'],
  ['a fall beside a reader under an unread policy', ['master', underPolicy('replica')], ['replica', underPolicy('replica')], 'fail'],
  ['a tool that still reads', ['master'], ['replica'], 'pass', { isTool: true }],
  ['a tool that is cut off', ['master'], ['unreachable'], 'fail', { isTool: true }],
  ['an annotated client', ['master'], ['replica'], excused, { reason: 'only reads' }],
  ['a Job', ['master'], ['replica'], excused, { workload: 'Job/seed' }],
])('%s (%j, then %j) gives: %s', (_, before, after, expected, more = {}) => {
  const { findings, warnings, notJudged = [] } = around([client(before, more)], [client(after, more)]);
  const said = [
    ...findings.flatMap(({ id, verdict }) => (id === 'routes-kept' ? verdict : [])),
    ...warnings.map(({ id }) => id).filter((id) => id.startsWith('route-')),
    ...notJudged.map(({ type }) => type),
  ];
  expect(said.join(' ')).toBe(expected);
});

test.each([
  ['master', 'pass'],
  ['replica', 'fail'],
] as const)('a fallen client that is connected to a %s gives %s', (role, verdict) => {
  const workloads = [{ workload: 'Deployment/web', pods: 1, connections: 1 }];
  const servers = [{ pod: 'redis-3', role, workloads, unknownAddresses: 0 }];
  const look = at(59_000, { kind: 'connections-recovered', servers });
  const result = around([client(['master'])], [client(['replica'])], look);
  expect(check(result, 'routes-kept').verdict).toBe(verdict);
});

test.each([
  ['master', []],
  ['refused', ['routes-kept']],
] as const)('an inherited address whose other heir gets %s fails %j', (other, failed) => {
  const heirs = (...outcomes: ('master' | 'refused')[]) =>
    outcomes.map((outcome, at) => client([{ outcome, key: 'URL' }], { workload: `Pod/${at}` }));
  expect(failedChecks(around(heirs('master', 'master'), heirs('refused', other)))).toEqual(failed);
});

test("the result has the table, and does not let the load's figures stand for a failed client", () => {
  const { findings, routes = [] } = around([client(['master'])], [client(['replica'])]);
  const text = resultText(reportOf({ verdict: 'fail', checks: findings, routes }), 'report');
  const flat = text.replaceAll(/\s+/g, ' ');
  expect(flat).toContain('Deployment/web variable URL_0 kv writes reads');
  expect(flat.match(/not for Deployment\/web \(--through kv/g)).toHaveLength(2);
  expect(sectionMarkdown(routeTable(routes))).toContain('| kv | writes | reads |');
  expect(applicationSection(routeTable(routes)).markup).toContain('>reads</td>');
});

test('a connection for reading from the promoted replica does not excuse the lost route', () => {
  const workloads = [{ workload: 'Deployment/web', pods: 1, connections: 1 }];
  const servers = [{ pod: 'redis-3', role: 'master', workloads, unknownAddresses: 0 }];
  const look = at(59_000, { kind: 'connections-recovered', servers });
  const result = around([client(['master', 'replica'])], [client(['replica', 'master'])], look);
  expect(failedChecks(result)).toEqual(['routes-kept']);
});

const reader = { reason: 'only reads' };

function compared(base, head) {
  const workloads = (events) =>
    triedClients(events).map(({ workload }) => {
      const [kind, name] = workload.split('/');
      return { kind, metadata: { name } };
    });
  return compareRoutes(base, head, pairClients(workloads(base), workloads(head)));
}

// biome-ignore format: one case in each line
test.each([
  ['a fall', ['master'], ['replica'], 'warns'],
  ['no fall', ['master'], ['master'], 'silent'],
  ['a writer and a reader', ['master', 'replica'], ['replica', 'master'], 'silent'],
  ['a second reader', ['master', 'replica'], ['replica', 'replica'], 'warns'],
  ['a refusal, which fails any new client', ['master'], ['refused'], 'fails'],
  ['an old refusal', ['refused'], ['refused'], 'warns'],
  ['a second refusal', ['refused'], ['refused', 'refused'], 'fails'],
])('new names of clients with %s (%j, then %j): %s', (_, before, after, expected) => {
  const side = (outcomes, container) => [
    tried(outcomes.map((outcome, at) => client([{ outcome, container }], { workload: `Pod/${container}-${at}` }))),
  ];
  const { finding, warnings } = compared(side(before, 'old'), side(after, 'new'));
  expect(finding?.verdict === 'fail' ? 'fails' : warnings.length > 0 ? 'warns' : 'silent').toBe(expected);
});

test('a renamed client that falls in an upgrade only warns, but a stored report keeps its failure', () => {
  const judged = (pairing) => {
    const after = client(['replica'], { workload: 'Deployment/store', ...pairing });
    const events = migrateEvents(reportOf({}), [tried([client(['master'])]), tried([after], 'f1')]);
    return judge({ events: (own) => [...own, ...events] });
  };
  const guessed = judged({ formerly: ['Deployment/web'], isNew: true });
  expect(failedChecks(guessed)).toEqual([]);
  expect(guessed.warnings.map(({ id }) => id)).toContain('route-degraded');
  expect(failedChecks(judged({}))).toEqual(['routes-kept']);
});

test.each([
  ['a client that falls', client(['master']), client(['replica']), true],
  ['an old reader that is cut off', client(['replica'], reader), client(['refused'], reader), true],
  ['swapped addresses', client(['master', 'replica']), client(['replica', 'master']), false],
  ['a newly annotated client', client(['master']), client(['refused'], reader), false],
  ['a defect, which lint judges', client(['master']), client(['defect']), false],
  [
    'a move to another Redis',
    client(['master', 'replica']),
    client(['elsewhere', 'replica']),
    false,
  ],
])('a pull request with %s', (_, base, head, fails) => {
  expect(compared([tried([base])], [tried([head])]).finding?.verdict === 'fail').toBe(fails);
});

test.each([
  { refusal: 'its database', route: {}, verdict: 'fail' },
  { refusal: 'its password', route: { login: 'refused' }, verdict: 'pass' },
  { refusal: 'an inherited address', route: { key: 'URL' }, verdict: 'pass' },
])('a new client gives $verdict if Redis refuses $refusal', ({ route, verdict }) => {
  const [web, added] = [
    client(['master']),
    client([{ outcome: 'refused', ...route }], { workload: 'Pod/new' }),
  ];
  expect(compared([tried([web])], [tried([web, added])]).finding?.verdict).toBe(verdict);
});

test.each([
  ['declared', [{}], false],
  ["an operator's", [], true],
])(
  'a route to a lost port of %s servers is left to lint only if lint sees them',
  (_, servers, fails) => {
    const head = [{ kind: 'places', servers }, tried([client(['defect'])])];
    expect(compared([tried([client(['master'])])], head).finding?.verdict === 'fail').toBe(fails);
  },
);

test.each([
  [{}, 'writes'],
  [{ login: 'assumed' }, 'unknown'],
  [{ login: 'assumed', outcome: 'replica' }, 'reads'],
] as const)('a route with %j is shown as %s', (route, state) => {
  const { routes } = around([client([route])], [client([route])]);
  expect(routes).toMatchObject([{ before: state, after: state }]);
});

// biome-ignore format: one case in each line
test.each<[string, RouteSketch[], object | null, string | undefined]>([
  ['logs READONLY', ['mixed'], {}, 'fail'],
  ['logs nothing', ['mixed'], null, undefined],
  ['logs another error', ['mixed'], { error: 'NOPERM' }, undefined],
  ['logs what these servers did not count', ['mixed'], { counted: 0 }, undefined],
  ['has a second address', ['mixed', { service: 'other' }], {}, undefined],
])('a Service of all roles with a neutral name, whose client %s', (_, routes, logged, verdict) => {
  const web = client(routes, { isDeployed: true });
  const refusal = { faultId: 'f1', workload: web.workload, pod: 'web-1', lines: [], sinceUs: 40e6 };
  const seen = at(59_000, { kind: 'workload-refused', ...refusal, error: 'READONLY', counted: 9, ...logged });
  const { findings } = around([web], [web], ...(logged ? [seen] : []));
  expect(findings.find(({ id }) => id === 'endpoint-follows-master')?.verdict).toBe(verdict);
});

test('the table says that a route needs a cluster client', () => {
  const clients = [client([{ outcome: 'master', needsClusterClient: true }])];
  const { routes = [] } = around(clients, clients);
  expect(sectionMarkdown(routeTable(routes))).toMatch(/kv .*needs a cluster client.* writes/);
});

test.each([
  ['master', 'master', 'unknown', 'pass'],
  ['replica', 'replica', 'unknown', 'pass'],
  ['master', 'refused', 'broken', 'fail'],
])(
  'under an unread policy, %s and then %s shows as %s, and gives %s',
  (was, now, after, verdict) => {
    const [before, later] = [[client([underPolicy(was)])], [client([underPolicy(now)])]];
    const { findings, routes = [], notJudged } = around(before, later);
    expect(routes).toMatchObject([{ before: 'unknown', after }]);
    const text = resultText(reportOf({ verdict, checks: findings, routes, notJudged }), 'report');
    expect(text.replaceAll(/\s+/g, ' ')).toContain('CiliumNetworkPolicy out');
    expect(compared([tried(before)], [tried(later)]).finding?.verdict).toBe(verdict);
  },
);

test('a pull request that only adds an unread policy keeps its routes', () => {
  const head = [tried([client([underPolicy('master')])])];
  expect(compared([tried([client(['master'])])], head)).toMatchObject({
    finding: { verdict: 'pass' },
    warnings: [],
  });
});
