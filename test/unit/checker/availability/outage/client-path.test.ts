import { describe, expect, test } from 'vitest';
import {
  allowanceOf,
  redisOutageOf,
} from '../../../../../src/checker/applications/probes/redis-outage.ts';
import type { FaultAccount } from '../../../../../src/checker/availability/fault-account.ts';
import { outageFinding } from '../../../../../src/checker/availability/outage/outage.ts';
import { reachableUs } from '../../../../../src/checker/availability/outage/readiness-delay.ts';
import { type RunIndex, worldAt } from '../../../../../src/checker/run-index.ts';
import {
  clientsOfAllRoles,
  clientsOfEmptyServices,
  readinessDelays,
} from '../../../../../src/checker/warnings/services.ts';
import type { EventBody, RunEvent } from '../../../../../src/model/event.ts';
import { refuseReplicaService } from '../../../../../src/run/load/open-workload.ts';
import { topologyOf } from '../../../../../src/topology/catalogue.ts';
import { causeOf } from '../../causes/build-context.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../../small-index.ts';

const workload = 'Deployment/web';
const event = (second: number, body: object): RunEvent => at(second * 1000, body as EventBody);
const endpoint = (second: number, service: string, ...addresses: string[]): RunEvent =>
  event(second, { kind: 'endpoint', service, addresses });
/** The pod's name is also its uid and its address. */
const server = (second: number, name: string, role: string, ready = true): RunEvent[] => [
  event(second, { kind: 'pod', part: 'redis', pod: { name, uid: name, ips: [name], ready } }),
  event(second, { kind: 'view', view: { uid: name, server: { replication: { role } } } }),
];
const naming = (services: readonly string[], service = 'kv'): RunEvent =>
  event(0, {
    kind: 'service-clients',
    service,
    clients: services.map((one) => ({ workload, service: one })),
  });

describe('a master that is deleted at 10 s and takes writes again at 12 s', () => {
  const usual = {
    listedS: 32,
    servedS: 32,
    podMs: 31_000,
    through: 'kv',
    isReady: false,
    failsOver: false,
    budgetMs: null as number | null,
  };
  const fault = indexedFault();
  const moments = { promotedUs: null, lastAckUs: 10e6, firstAckUs: 12e6 };

  function restarted(change: Partial<typeof usual> = {}): RunIndex {
    const { listedS, servedS, podMs, through, isReady, failsOver, budgetMs } = {
      ...usual,
      ...change,
    };
    const requests = Array.from({ length: 90 }, (_, second) => second)
      .filter((second) => second <= 10 || second >= servedS)
      .map((second) => request({ id: `${second}`, startUs: second * 1e6, endUs: second * 1e6 }));
    const drain = event(90, { kind: 'phase', name: 'drain', edge: 'begin' });
    const run = runIndexOf([at(0, initial('hits', 1)), drain], requests, (plan) => ({
      ...plan,
      assert: { ...plan.assert, outageBudgetMs: budgetMs },
    }));
    const events = [
      ...run.events,
      naming([through], through),
      ...[endpoint(10, 'kv'), endpoint(11, 'pods', 'kv-0'), endpoint(listedS, 'kv', 'kv-0')],
      ...server(11, 'kv-0', 'master', isReady),
      ...[10.1, 12].map((second) => event(second, { kind: 'probe', key: 'k', ok: second === 12 })),
    ].sort((a, b) => a.atUs - b.atUs);
    const timing = failsOver ? run.timing : { ...run.timing, promotion: null };
    return { ...run, events, timing, faults: [fault], allowance: { ...run.allowance, podMs } };
  }

  test.each<[string, string, Partial<typeof usual>]>([
    ['pass', 'the app is served once the pod is ready', {}],
    ['pass', 'the budget is only a predicted one', { failsOver: true }],
    ['fail', 'the app needs 15 s more', { servedS: 47 }],
    ['fail', 'readiness takes far longer than declared', { listedS: 60, servedS: 60 }],
    ['fail', 'the pod was ready and only the Service was late', { isReady: true }],
    ['fail', "the app's own Service did not wait", { through: 'pods' }],
  ])('is a %s if %s', (verdict, _, change) => {
    expect(outageFinding(restarted(change), fault, moments)?.verdict).toBe(verdict);
  });

  test("fails the user's budget, with the delay as its cause", () => {
    const finding = outageFinding(restarted({ budgetMs: 10_000 }), fault, moments);
    expect(causeOf(finding ?? expect.fail(), { fault })).toBe('slow-readiness');
  });

  test('warns only where the delay is long and the load waited for it', () => {
    expect(readinessDelays(restarted())[0]?.message).toContain('20.0s of an outage of 22.0s');
    expect(readinessDelays(restarted({ listedS: 16, servedS: 16 }))).toEqual([]);
    expect(readinessDelays(restarted({ servedS: 13 }))).toEqual([]);
  });

  test("starts a workload's time with its own Service", () => {
    expect(reachableUs(restarted(), 12e6, [workload])).toBe(32e6);
    expect(reachableUs(restarted({ through: 'pods' }), 12e6, [workload])).toBe(12e6);
  });

  test("starts a probe's time with the endpoint, unless it has its own budget", () => {
    const run = restarted();
    const recovery = { recoveredUs: 32e6 } as FaultAccount['recovery'];
    const account = { fault, recovery, victims: [], findings: [] };
    const given = (outageBudgetMs: number | null) =>
      allowanceOf(run, account, redisOutageOf(run, account), { outageBudgetMs });
    expect(given(null)).toMatchObject({ kind: 'suspended', fromUs: 32e6 });
    expect(given(10_000)).toMatchObject({ kind: 'whole', budgetMs: 10_000 });
  });
});

describe('behind the Services of a master and its replica', () => {
  const before = worldAt(
    [
      ...[...server(0, 'kv-0', 'master'), ...server(0, 'kv-1', 'slave')],
      ...[endpoint(0, 'all', 'kv-0', 'kv-1'), endpoint(0, 'rw', 'kv-0'), endpoint(0, 'ro', 'kv-1')],
    ],
    1,
  );
  const runWith = (...events: RunEvent[]): RunIndex => ({
    ...runIndexOf([]),
    events,
    topology: topologyOf('sentinel'),
    faults: [indexedFault({ before })],
  });

  test.each<[string[], number, number]>([
    [['all'], 1, 0],
    [['typo'], 0, 1],
    [['rw'], 0, 0],
    [['ro'], 0, 0],
    [['all', 'rw'], 0, 0],
  ])('a client of %j gets %i warnings of replicas and %i of no endpoint', (named, mixed, empty) => {
    expect(clientsOfAllRoles(runWith(naming(named)))).toHaveLength(mixed);
    expect(clientsOfEmptyServices(runWith(naming(named)))).toHaveLength(empty);
  });

  test('a client that asks a Sentinel or uses a cluster gets none', () => {
    const servers = [{ role: 'sentinel', workloads: [{ workload, pods: 1 }] }];
    const asking = event(0, { kind: 'connections-before', servers });
    expect(clientsOfAllRoles(runWith(naming(['all']), asking))).toEqual([]);
    expect(
      clientsOfAllRoles({ ...runWith(naming(['all'])), topology: topologyOf('cluster') }),
    ).toEqual([]);
  });

  test("the tool's own wrong choice names --through and fails no check", () => {
    const choosing = (name: string, other: string) => () =>
      refuseReplicaService(
        { redisService: { name, port: 6379, reason: '', others: [other] } },
        before,
      );
    expect(choosing('ro', 'rw')).toThrow('--through rw');
    expect(choosing('rw', 'ro')).not.toThrow();
  });
});
