import { describe, expect, test } from 'vitest';
import {
  type Circumstances,
  circumstancesOf,
} from '../../../../src/checker/causes/circumstances.ts';
import { withWhy } from '../../../../src/checker/causes/why.ts';
import { worldAt } from '../../../../src/checker/run-index.ts';
import type { CheckId, Finding } from '../../../../src/model/finding.ts';
import type { Symptom } from '../../../../src/model/symptom.ts';
import type { Violation } from '../../../../src/model/violation.ts';
import { type ViewChange, viewEvent } from '../script-cluster.ts';
import { idOf, ipOf, victim } from '../script-plan.ts';
import { at, faultStory } from '../small-story.ts';

/** Goal: a cause is recognised among symptoms that say something else, and not by those alone. */
const plain = circumstancesOf(faultStory(), null, [], {
  ...{ wiped: false, promoted: false, handedOver: false, overlapped: false },
  ...{ killed: null, app: null, crowded: false, writableReplica: false },
});
function why(
  id: CheckId,
  symptoms: readonly Symptom[],
  change: Partial<Circumstances> = {},
): string {
  const red: Finding = {
    id,
    verdict: 'fail',
    expected: '',
    observed: '',
    evidence: [],
    symptoms,
  };
  return withWhy(red, { ...plain, findings: [red], ...change }).why ?? '';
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
const lost = { kind: 'lost', copied: false } as const;
const twice: Violation = {
  kind: 'listed-twice',
  sentinel: 's',
  name: 'm',
  pod: 'p',
  addresses: [],
};

test.each<
  [id: CheckId, words: string, telling: Symptom, other: Symptom, change?: Partial<Circumstances>]
>([
  [
    'topology-formed',
    'told no address',
    listed('clients-astray', 'p', ':6379'),
    unready('Pending'),
  ],
  [
    'topology-formed',
    'no Redis server listens',
    unreachable('ECONNREFUSED'),
    unreachable('ETIMEDOUT'),
  ],
  ['topology-formed', 'protected-mode', refusing('DENIED Redis'), refusing('LOADING')],
  [
    'topology-formed',
    'cluster-bus-port-protected-mode no',
    { kind: 'bus-protected' },
    { kind: 'crash-loop', how: 'failed' },
  ],
  ['topology-formed', 'never ready', unready('Running'), unready('Pending')],
  [
    'topology-formed',
    'more memory',
    { kind: 'crash-loop', how: 'memory' },
    { kind: 'crash-loop', how: 'failed' },
  ],
  ['no-ghosts', 'does not know all the others', knowing(1), knowing(3)],
  ['endpoint-follows-master', 'selects more pods', service('a', 'b'), service('a')],
  ['metrics', 'cannot log in', exporter(false), exporter(null)],
  ['metrics', 'reports another server', exporter(true), exporter(null)],
  ['no-duplicates', 'nobody repeated one', beyond(0), beyond(1)],
  ['counter-continuity', 'lost its last visits', { kind: 'rolled-back' }, lost],
  ['counter-continuity', 'never copied', lost, { ...lost, followed: true }],
  [
    'counter-continuity',
    'two servers said',
    { kind: 'inconsistent-values' },
    lost,
    { twoMasters: true },
  ],
  [
    'replication-restored',
    'take it for two',
    { kind: 'follows-itself', pod: 'p', address: 'a' },
    { kind: 'too-few-replicas', now: 1, before: 2 },
    { wrong: [twice] },
  ],
])('%s: one symptom among others is enough for "%s"', (id, words, telling, other, change = {}) => {
  expect(why(id, [other, telling], change)).toContain(words);
  expect(why(id, [other], change)).not.toContain(words);
});

test('a pod announces its old address when peers list that very pod under that very address', () => {
  const own: Violation = { kind: 'own-address', pod: 'p', own: 'old:1', right: [] };
  const told = (pod: string, address: string) =>
    why('topology-converged', [], { wrong: [own, listed('peer-address', pod, address)] });
  expect(told('p', 'old:1')).toContain('its peers believe it');
  expect(told('p', 'other:1')).toBe('');
  expect(told('q', 'old:1')).toBe('');
});

test('a new node that knows too few others was not taken out of the cluster', () => {
  const few: Violation = { kind: 'node-count', pod: 'p', knows: 1, expected: 6 };
  const fresh: Violation = { kind: 'other-node', pod: 'p', id: 'b', was: 'a', as: null };
  expect(why('slots-covered', [], { wrong: [few] })).toContain('taken out of the cluster');
  expect(why('slots-covered', [], { wrong: [few, fresh] })).toContain('that nobody knows');
});

test('without a fault, nobody saw two masters after it', () => {
  expect(plain.twoMasters).toBe(false);
});

test.each<[shards: string[][], words: string]>([
  [[['a'], ['b', 'c']], 'there is no other copy'],
  [[['redis-0', 'b'], ['c']], 'its replica copied the empty data'],
])('a server came back empty where the shards are %j: %s', (all, words) => {
  const shards = all.map((members) => ({
    name: members.join(),
    masterId: 'm',
    replicas: members.length - 1,
    members,
  }));
  const targets = [{ ...victim, shard: shards[0]?.name ?? '' }];
  const fault = faultStory({ targets, expectation: { ...faultStory().expectation, shards } });
  expect(why('data-kept', [], { wiped: true, fault })).toContain(words);
});

test.each<[words: string, symptom: Symptom]>([
  [
    'one of the app’s pods, or some of its connections, wait',
    { kind: 'persistent-errors', by: 'silence' },
  ],
  ['some of the app’s connections lead to a replica', { kind: 'persistent-errors', by: 'replica' }],
  ['one of the app’s pods did not come through', { kind: 'persistent-errors' }],
])('visitors are turned away: %s', (words, symptom) => {
  expect(why('outage-within-budget', [symptom])).toContain(`all the same: ${words}`);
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
    const fault = faultStory({ before: worldAt(views, 0), targets });
    expect(why('promotion', [], { fault }).includes('never to take over')).toBe(blamed);
  });
});

test.each<[Symptom, string]>([
  [{ kind: 'decreased-without-restart' }, 'deleted or overwrote the key'],
  [{ kind: 'duplicate-value' }, 'Two visitors got the same number'],
])('%j is put down to replicas that take writes only where one does', (symptom, otherwise) => {
  expect(why('linearizable', [symptom], { writableReplica: true })).toContain(
    'replica-read-only no',
  );
  expect(why('linearizable', [symptom])).toContain(otherwise);
});

test('no key vanishes because a replica takes writes', () => {
  const symptoms: Symptom[] = [
    { kind: 'decreased-without-restart' },
    { kind: 'key-missing', owner: null },
  ];
  expect(why('data-kept', symptoms, { writableReplica: true })).toContain('deleted or overwrote');
});

test.each<[string, Violation[]]>([
  ['not on a volume that outlives the pod', []],
  [
    'not on the volume but the data is',
    [{ kind: 'slots-claimed-twice', pods: ['p', 'q'], slots: '1' }],
  ],
])('a new node’s nodes.conf is %s, or has another name now', (words, more) => {
  const fresh: Violation = { kind: 'other-node', pod: 'p', id: 'b', was: 'a', as: null };
  const told = why('identity-kept', [], { wrong: [fresh, ...more] });
  expect(told).toContain(words);
  expect(told).toContain('its name changes with the pod');
});

test('a missing promotion names TILT only with its symptom', () => {
  expect(why('promotion', [{ kind: 'tilt', sentinel: 's' }])).toContain('TILT');
  expect(why('promotion', [])).not.toContain('TILT');
});

test('a link that is down is blamed on masterauth only when its master answers', () => {
  const symptoms: Symptom[] = [{ kind: 'link-down', pod: 'r', link: 'down', master: 'm' }];
  const whileSilent = (server: string) =>
    why('replication-restored', symptoms, {
      wrong: [{ kind: 'unreachable', server, ready: false, error: 'ECONNREFUSED' }],
    });
  expect(whileSilent('m')).toContain('a master that does not answer');
  expect(whileSilent('another')).toContain('masterauth');
});

test('Sentinels that flag a master as down have not replaced it, unless one was promoted', () => {
  const symptoms: Symptom[] = [
    { kind: 'master-flags', sentinel: 's', name: 'm', flags: ['s_down'] },
  ];
  expect(why('sentinels-agree', symptoms)).toContain('have not replaced it');
  expect(why('sentinels-agree', symptoms, { promoted: true })).not.toContain(
    'have not replaced it',
  );
});
