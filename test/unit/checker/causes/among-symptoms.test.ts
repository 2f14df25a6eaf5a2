import { describe, expect, test } from 'vitest';
import type { CauseContext } from '../../../../src/checker/causes/context.ts';
import { worldAt } from '../../../../src/checker/run-index.ts';
import type { CheckId } from '../../../../src/model/verdict/finding.ts';
import type { Symptom } from '../../../../src/model/verdict/symptom.ts';
import type { Violation } from '../../../../src/model/verdict/violation.ts';
import { type ViewChange, viewEvent } from '../script-cluster.ts';
import { idOf, ipOf, victim } from '../script-plan.ts';
import { at, indexedFault } from '../small-index.ts';
import { causeOf, failed } from './build-context.ts';
import { scripts } from './role-script.ts';

/** A cause is recognised among unrelated symptoms, and not by those alone. */
function causeFor(id: CheckId, symptoms: readonly Symptom[], change: Partial<CauseContext> = {}) {
  const finding = failed(id, ...symptoms);
  return causeOf(finding, { findings: [finding], ...change });
}

const listed = (
  kind: 'clients-astray' | 'peer-address',
  pod: string,
  address: string,
): Violation => ({
  kind,
  pod: 'peer',
  node: { id: 'n', pod },
  address,
  right: null,
});
const unreachable = (error: string): Symptom => ({
  kind: 'unreachable',
  server: 's',
  ready: false,
  error,
});
const refusing = (error: string): Symptom => ({
  kind: 'no-answer',
  server: 's',
  status: 'error',
  error,
});
const unready = (phase: string): Symptom => ({
  kind: 'pod-not-ready',
  pod: 'p',
  phase,
  reason: null,
});
const knowing = (knows: number): Symptom => ({
  kind: 'sentinel-count',
  sentinel: 's',
  name: 'm',
  knows,
  there: 2,
});
const service = (...addresses: string[]): Symptom => ({
  kind: 'service-astray',
  service: 's',
  addresses,
  pod: 'p',
  ips: [],
});
const exporter = (up: boolean | null): Symptom => ({ kind: 'exporter-wrong', up });
const beyond = (unknown: number): Symptom => ({ kind: 'excess-increments', unknown });
const lost = { kind: 'lost', copied: false, atUs: 9e6 } as const;
const twice: Violation = {
  kind: 'listed-twice',
  sentinel: 's',
  name: 'm',
  pod: 'p',
  addresses: [],
};

test.each<
  [id: CheckId, cause: string, decisive: Symptom, other: Symptom, change?: Partial<CauseContext>]
>([
  [
    'topology-formed',
    'no-endpoint-announced',
    listed('clients-astray', 'p', ':6379'),
    unready('Pending'),
  ],
  [
    'topology-formed',
    'server-not-listening',
    unreachable('ECONNREFUSED'),
    unreachable('ETIMEDOUT'),
  ],
  ['topology-formed', 'protected-mode', refusing('DENIED Redis'), refusing('LOADING')],
  [
    'topology-formed',
    'cluster-bus-protected',
    { kind: 'bus-protected' },
    { kind: 'crash-loop', how: 'failed' },
  ],
  ['topology-formed', 'pod-never-ready', unready('Running'), unready('Pending')],
  [
    'topology-formed',
    'container-oom-killed',
    { kind: 'crash-loop', how: 'memory' },
    { kind: 'crash-loop', how: 'failed' },
  ],
  ['no-ghosts', 'stale-sentinel-entries', knowing(3), knowing(1)],
  ['endpoint-follows-master', 'service-selects-replicas', service('a', 'b'), service('a')],
  ['metrics', 'exporter-cannot-connect', exporter(false), exporter(null)],
  ['metrics', 'exporter-reports-other-server', exporter(true), exporter(null)],
  ['no-duplicates', 'unexplained-increments', beyond(0), beyond(1)],
  [
    'counter-continuity',
    'counter-rolled-back',
    { kind: 'rolled-back', atUs: 9e6, seenUs: 16e6 },
    lost,
  ],
  ['counter-continuity', 'asynchronous-replication', lost, { ...lost, followed: true }],
  [
    'counter-continuity',
    'writes-to-old-master',
    { kind: 'inconsistent-values', atUs: 21e6 },
    lost,
    { roles: scripts.twoMasters },
  ],
  [
    'replication-restored',
    'server-listed-twice',
    { kind: 'follows-itself', pod: 'p', address: 'a' },
    { kind: 'too-few-replicas', now: 1, before: 2 },
    { violations: [twice] },
  ],
])('%s: one symptom among others is enough for "%s"', (id, cause, decisive, other, change = {}) => {
  expect(causeFor(id, [other, decisive], change)).toBe(cause);
  expect(causeFor(id, [other], change)).not.toBe(cause);
});

test('a pod announces its old address when peers list that very pod under that very address', () => {
  const own: Violation = { kind: 'own-address', pod: 'p', own: 'old:1', right: [] };
  const withPeer = (pod: string, address: string) =>
    causeFor('topology-converged', [], { violations: [own, listed('peer-address', pod, address)] });
  expect(withPeer('p', 'old:1')).toBe('stale-announced-address');
  expect(withPeer('p', 'other:1')).toBeNull();
  expect(withPeer('q', 'old:1')).toBeNull();
});

test('a new node that knows too few others was not taken out of the cluster', () => {
  const few: Violation = { kind: 'node-count', pod: 'p', knows: 1, expected: 6 };
  const fresh: Violation = { kind: 'other-node', pod: 'p', id: 'b', was: 'a', as: null };
  expect(causeFor('slots-covered', [], { violations: [few] })).toBe('node-removed');
  expect(causeFor('slots-covered', [], { violations: [few, fresh] })).toBe('nodes-conf-lost');
});

test.each<[shards: string[][], cause: string]>([
  [[['a'], ['b', 'c']], 'only-copy-not-persisted'],
  [[['redis-0', 'b'], ['c']], 'master-restarted-empty'],
])('a server came back empty where the shards are %j: %s', (all, cause) => {
  const shards = all.map((members) => ({
    name: members.join(),
    masterId: 'm',
    replicas: members.length - 1,
    members,
  }));
  const targets = [{ ...victim, shard: shards[0]?.name ?? '' }];
  const fault = indexedFault({ targets, expectation: { ...indexedFault().expectation, shards } });
  expect(causeFor('data-kept', [], { wiped: true, fault })).toBe(cause);
});

describe('cluster-replica-no-failover', () => {
  type Replica = [master: number, ...flags: string[]];
  const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
  const saying =
    ([master, ...flags]: Replica): ViewChange =>
    (_pod, _ms, server) => ({
      ...server,
      nodes: server.nodes.map((node) =>
        node.flags.includes('myself')
          ? { ...node, masterId: idOf(master), flags: [...node.flags, ...flags] }
          : node,
      ),
    });
  const barred: Replica = [0, 'nofailover'];

  test.each<[name: string, victims: number[], replicas: Replica[], blamed: boolean]>([
    ['is the cause although the replica of another master stands', [0], [barred, [1]], true],
    ['is the cause with several victims too', [0, 1], [barred, [1, 'nofailover']], true],
    ['is not the cause when a second replica stands', [0], [barred, [0]], false],
  ])('%s', (_, victims, replicas, blamed) => {
    const views = replicas.map((one, index) => at(0, viewEvent(3 + index, 0, now, saying(one))));
    const targets = victims.map((index) => ({ ...victim, nodeId: idOf(index) }));
    const fault = indexedFault({ before: worldAt(views, 0), targets });
    expect(causeFor('promotion', [], { fault }) === 'replica-no-failover').toBe(blamed);
    const ofOutage = (findings: ReturnType<typeof failed>[]) =>
      causeFor('outage-within-budget', [], { fault, findings });
    expect(ofOutage([]) === 'replica-no-failover').toBe(blamed);
    expect(ofOutage([failed('promotion')])).toBe('no-promotion');
  });
});

test.each<[Symptom, string]>([
  [{ kind: 'decreased-without-restart' }, 'key-overwritten'],
  [{ kind: 'duplicate-value' }, 'app-returns-duplicate-values'],
])('%j is blamed on a writable replica only where there is one', (symptom, otherwise) => {
  expect(causeFor('linearizable', [symptom], { writableReplica: true })).toBe('writable-replica');
  expect(causeFor('linearizable', [symptom])).toBe(otherwise);
});

test('a writable replica does not explain a missing key', () => {
  const symptoms: Symptom[] = [
    { kind: 'decreased-without-restart' },
    { kind: 'key-missing', owner: null },
  ];
  expect(causeFor('data-kept', symptoms, { writableReplica: true })).toBe('key-overwritten');
});

test('a missing promotion names TILT only with its symptom', () => {
  expect(causeFor('promotion', [{ kind: 'tilt', sentinel: 's' }])).toBe('sentinel-tilt');
  expect(causeFor('promotion', [])).not.toBe('sentinel-tilt');
});

test.each([
  ['EXECABORT', true],
  ['NOREPLICAS', false],
])("whether a replica's %s explains a missing promotion is %s", (name, explains) => {
  const diagnosis = {
    exits: [],
    blocked: [],
    syncs: [],
    addresses: [],
    errors: [{ name, count: 5, pods: ['replica'] }],
  };
  const cause = causeFor('promotion', [], { diagnosis, topologyVariant: 'withSentinels' });
  expect(cause === 'promotion-refused').toBe(explains);
});

test('after TILT, Sentinels that found no good replica are named as such', () => {
  const tilt: Symptom[] = [{ kind: 'tilt', sentinel: 's' }];
  const logging = (text: string) => ({
    repeats: [{ text, count: 3, pod: 's', part: 'sentinel', workload: 's' }],
  });
  const noReplica = logging('-failover-abort-no-good-slave master mymaster redis-0 6379');
  expect(causeFor('promotion', tilt, noReplica)).toBe('replicas-too-stale');
  expect(causeFor('promotion', tilt, logging('Failed to resolve hostname'))).toBe('sentinel-tilt');
  expect(causeFor('promotion', [], noReplica)).not.toBe('replicas-too-stale');
});

test('a link that is down is a failed sync only when its master answers', () => {
  const symptoms: Symptom[] = [{ kind: 'link-down', pod: 'r', link: 'down', master: 'm' }];
  const whileSilent = (server: string) =>
    causeFor('replication-restored', symptoms, {
      violations: [{ kind: 'unreachable', server, ready: false, error: 'ECONNREFUSED' }],
    });
  expect(whileSilent('m')).toBe('replica-follows-dead-master');
  expect(whileSilent('another')).toBe('replica-cannot-sync');
});

test('Sentinels that flag a master as down have not replaced it, unless one was promoted', () => {
  const symptoms: Symptom[] = [
    { kind: 'master-flags', sentinel: 's', name: 'm', flags: ['s_down'] },
  ];
  expect(causeFor('sentinels-agree', symptoms)).toBe('sentinel-failover-missing');
  expect(causeFor('sentinels-agree', symptoms, { promoted: true })).not.toBe(
    'sentinel-failover-missing',
  );
});

test.each([
  ['across the end of a master', 9, 16, 'counter-rolled-back'],
  ['long before a master ended', 3, 4, null],
  ['long after a master ended', 40, 41, null],
])('a counter that went back %s (%i s to %i s) has the cause %s', (_, fromS, toS, cause) => {
  const symptom = { kind: 'rolled-back', atUs: fromS * 1e6, seenUs: toS * 1e6 } as const;
  expect(causeFor('counter-continuity', [symptom])).toBe(cause);
});
