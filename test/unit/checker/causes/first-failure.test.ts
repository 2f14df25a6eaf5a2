import { describe, expect, test } from 'vitest';
import { replay } from '../../../../scripts/known-bad/recordings.ts';
import { sentinelCauses } from '../../../../src/checker/causes/topology/sentinels.ts';
import { withDiagnostics } from '../../../../src/checker/diagnostics/describe.ts';
import { blockedStarts } from '../../../../src/checker/diagnostics/pods.ts';
import type { TriedClient } from '../../../../src/model/application/routes.ts';
import type { ContainerState } from '../../../../src/model/kube/pod.ts';
import type { ContainerExit } from '../../../../src/model/verdict/diagnosis.ts';
import { declaredFacts, factsOfServers } from '../../../../src/source/server-facts.ts';
import { object, script, service, store, workload } from '../../source/select/objects.ts';
import { podOf, worldOf } from '../../topology/replication-world.ts';
import { at, indexedFault } from '../small-index.ts';
import { causeOf, explained, failed, noDiagnosis } from './build-context.ts';

const dns = { port: 53, protocol: 'UDP' };
/** Three servers behind a proxy, where the pods of `app` may connect only to these ports. */
function allowing(app: string, ...ports: object[]) {
  const spec = {
    podSelector: { matchLabels: { app } },
    policyTypes: ['Egress'],
    egress: [{ ports }],
  };
  const objects = [
    store({ spec: { replicas: 3 } }, 'redis'),
    workload('Deployment', 'proxy', { container: { ports: [{ containerPort: 6379 }] } }),
    service('proxy'),
    object('NetworkPolicy', 'wall', { apiVersion: 'networking.k8s.io/v1', spec }),
  ];
  return declaredFacts({ objects, selector: null });
}
const logging = (line: string) => ({
  ...noDiagnosis,
  syncs: [{ pod: 'redis-2', role: 'replica' as const, lines: [line] }],
});
const proxyExit: ContainerExit = {
  pod: 'proxy-0',
  container: 'main',
  part: 'other',
  workload: 'proxy',
  exitCode: 1,
  reason: 'Error',
  restarts: 2,
  runsAgain: false,
  lines: [],
  warnings: [],
};

describe('an init container that does not end', () => {
  const init = { name: 'init', state: 'running', ready: true, restarts: 0, lastExit: null };
  const hanging = (...indexes: number[]) => ({
    ...worldOf(0, {
      pods: indexes.map((one) =>
        podOf(one, { phase: 'Pending', containers: [init as ContainerState] }),
      ),
    }),
    views: new Map(),
    sentinels: new Map(),
  });

  test('is blamed on blocked DNS, unless another pod got past it', () => {
    const declared = allowing('redis', { port: 6379 });
    const finding = failed('topology-formed');
    expect(explained(finding, { declared, world: hanging(0, 1, 2) }).why).toMatch(/wall .* DNS/);
    expect(causeOf(finding, { declared, world: hanging(1, 2) })).toBeNull();
  });

  test('is shown even if it is silent', () => {
    const period = { fault: null, world: hanging(0), events: [], isExisting: false };
    expect(blockedStarts(period)).toMatchObject([{ container: 'init', state: 'initializing' }]);
  });
});

describe('a proxy', () => {
  const open = allowing('proxy', dns, { port: 6379 });

  test.each([
    ['a policy blocks it', allowing('proxy', dns), [], 'network-policy-blocks-proxy'],
    ['its servers exit', open, [{ ...proxyExit, part: 'redis', workload: 'redis' }], null],
    ['the policy allows it', open, [], 'service-leads-nowhere'],
    ['it exits', allowing('proxy', dns), [proxyExit], 'service-leads-nowhere'],
  ])('serves nobody, and %s', (_, declared, exits, cause) => {
    const finding = failed('topology-formed', { kind: 'service-refuses', service: 'proxy' });
    expect(causeOf(finding, { declared, diagnosis: { ...noDiagnosis, exits } })).toBe(cause);
  });

  test.each([
    ['proxy', 'unreachable', 'Deployment proxy'],
    ['proxy', 'refused', 'Deployment shop'],
    ['redis', 'unreachable', 'Deployment shop'],
  ] as const)('a route to Service %s that is %s is fixed in %s', (name, outcome, where) => {
    const place = { object: 'Deployment shop' };
    const clients = [{ routes: [{ service: name, place }] }] as unknown as TriedClient[];
    const events = [at(0, { kind: 'routes', faultId: null, clients })];
    const lost = failed('routes-kept', { kind: 'route-lost', workload: 'shop', outcome, place });
    expect(explained(lost, { declared: open, events }).fix?.place?.object).toBe(where);
  });
});

describe('a release that changes the password', () => {
  const replacing = (...indexes: number[]) => {
    const before = worldOf(0);
    const pods = new Map([...before.pods].filter((_, index) => !indexes.includes(index)));
    return indexedFault({ before: { ...before, pods } });
  };
  const stalled = {
    changesPassword: true,
    fault: replacing(2),
    world: worldOf(0),
    diagnosis: logging('Unable to AUTH to MASTER: -WRONGPASS'),
  };
  const rejected = failed('upgrade-accepted', { kind: 'new-password-rejected' });

  test.each([rejected, failed('sentinels-agree')])('explains $id', (finding) => {
    expect(explained(finding, stalled).fix?.summary).toContain('accept both passwords');
  });

  test('needs a second user if there was no password', () => {
    const diagnosis = logging('AUTH called without any password configured');
    expect(explained(rejected, { ...stalled, diagnosis }).fix?.summary).toContain('ACL user');
  });

  test.each([
    ['the password stays', { changesPassword: false }],
    ['the master was replaced', { fault: replacing(0, 2) }],
    ['no login failed', { diagnosis: logging('Timeout connecting to the MASTER') }],
  ])('is not blamed when %s', (_, change) => {
    expect(causeOf(rejected, { ...stalled, ...change })).toBe('new-password-rejected');
  });
});

test.each([
  ['--masterauth x', /^Let masterauth reach every server[^;]*$/],
  ['', /^Set masterauth/],
])('the advice for NOAUTH fits the arguments "%s"', (words, advice) => {
  const container = script(`exec redis-server --requirepass x ${words}`);
  const servers = factsOfServers({ objects: [store({ container })], selector: null });
  const finding = failed('replication-restored', { kind: 'link-down', pod: 'a', master: 'b' });
  expect(explained(finding, { servers, diagnosis: logging('-NOAUTH') }).fix?.summary).toMatch(
    advice,
  );
});

test.each(['NOGROUP', 'READONLY', 'NOAUTH', 'NOPERM'])('advises only on %s', (error) => {
  const symptom = { kind: 'workload-down', how: 'refused', workload: 'web', error } as const;
  const { fix } = explained(failed('app-survives', symptom));
  expect(fix?.summary.match(/NO[A-Z]+|READONLY/g)).toEqual([error]);
});

test("a server's probe output comes before its log, and before another pod's crash", () => {
  const reasons = ['Unhealthy: Readiness probe failed: Connection refused'];
  const names = { object: 'redis-0', container: 'redis', workload: 'redis' };
  const blocked = [
    { ...names, part: 'redis', state: 'not-ready', reasons, lines: ['Ready'] },
  ] as const;
  const diagnosis = { ...noDiagnosis, exits: [proxyExit], blocked };
  const { diagnostics } = withDiagnostics(failed('topology-formed'), diagnosis);
  expect(diagnostics?.[0]?.lines).toEqual([`Kubernetes: ${reasons[0]}`, 'Ready']);
});

test('an inconclusive check has diagnostics and no cause, and a passed one has neither', () => {
  const { checks } = replay('sentinel-appends-config').judged;
  const shown = checks.filter(({ verdict, diagnostics }) => verdict !== 'fail' && diagnostics);
  expect(shown).not.toEqual([]);
  expect(shown.filter(({ verdict, cause }) => verdict === 'pass' || cause)).toEqual([]);
});

test.each([
  [6380, true],
  [6379, false],
])('with servers on port %i, the monitored port 6379 is blamed: %s', (port, isBlamed) => {
  const masters = [{ ip: 'redis-0', port: 6379, flags: ['disconnected'] }];
  const world = {
    views: new Map([['a', { server: {}, address: `10.0.0.1:${port}` }]]),
    sentinels: new Map([['b', { sentinel: { masters } }]]),
  };
  const { seen, narrow } = sentinelCauses.find(({ id }) => id === 'sentinel-cannot-reach-master');
  expect([seen({ world }).length > 0, narrow({ world }) !== null]).toEqual([isBlamed, isBlamed]);
});

test.each([
  [[proxyExit], 'The proxy keeps exiting'],
  [[], "Make the Service's selector"],
])('a refusing Service is blamed only while its proxy runs (%#)', (exits, advice) => {
  const finding = failed('topology-formed', { kind: 'service-refuses', service: 'proxy' });
  const { fix } = explained(finding, {
    declared: allowing('other'),
    diagnosis: { ...noDiagnosis, exits },
  });
  expect(fix?.summary).toContain(advice);
});
