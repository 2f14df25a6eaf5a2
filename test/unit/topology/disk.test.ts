import { describe, expect, test } from 'vitest';
import { worldAt } from '../../../src/checker/run-index.ts';
import type { SnapshotEvent } from '../../../src/model/event/fault.ts';
import type { EventBody, RunEvent } from '../../../src/model/event.ts';
import type { PodState } from '../../../src/model/kube/pod.ts';
import type { Finding } from '../../../src/model/verdict/finding.ts';
import { clusterTopology as cluster } from '../../../src/topology/cluster/cluster.ts';
import {
  disksUnread,
  withAddressNote,
  withDisk,
  withStaleAddressRisk,
} from '../../../src/topology/cluster/disk.ts';
import type { FaultObservation } from '../../../src/topology/topology.ts';
import { podState } from '../checker/script-cluster.ts';
import { ipOf, newIp } from '../checker/script-plan.ts';
import { at, indexedFault } from '../checker/small-index.ts';
import { changed, expected, saying, silenced, well } from './cluster-world.ts';

/** Goal: what a node keeps on its disk decides where, and only where, Redis would use it. */
const pod = (ms: number, index: number, change: Partial<PodState> = {}): RunEvent =>
  at(ms, { kind: 'pod', part: 'redis', pod: { ...podState(index, ipOf(0)), ...change } });
const world = (events: readonly RunEvent[] = [0, 1, 2, 3, 4, 5].map((index) => pod(0, index))) =>
  worldAt(events, 1e9);

describe('the myself address in nodes.conf', () => {
  const snapshot = (change: Partial<Extract<EventBody, { kind: 'snapshot' }>> = {}): RunEvent =>
    at(5, {
      kind: 'snapshot',
      stage: 'after',
      faultId: 'f1',
      pod: 'redis-0',
      uid: 'uid-0',
      diskMyselfIp: '9.9.9.9',
      diskNodes: [],
      announceIp: '',
      nodeTimeoutMs: null,
      error: null,
      ...change,
    });
  const finding: Finding = {
    id: 'ip-rewrite',
    verdict: 'pass',
    expected: '',
    observed: 'fine',
    evidence: ['a'],
  };
  const fault = indexedFault({ after: world() });
  const text = 'nodes.conf of redis-0 has 9.9.9.9 as its own address, but the pod has 10.0.0.1';
  const told = (change: Parameters<typeof snapshot>[0], base: Finding = finding) =>
    withDisk(fault, [snapshot(change) as SnapshotEvent], base);
  test('fails the check when it is stale and cluster-announce-ip is unset', () => {
    expect(told({})).toEqual({
      ...finding,
      verdict: 'fail',
      observed: text,
      evidence: ['a', text],
    });
    expect(told({ diskMyselfIp: '' }).observed).toContain('has no address as its own');
    expect(told({}, { ...finding, verdict: 'fail' })).toMatchObject({
      verdict: 'fail',
      observed: 'fine',
      evidence: ['a', text],
    });
    const many = { ...finding, evidence: Array.from({ length: 12 }, () => 'a') };
    expect(told({}, many).evidence).toEqual(many.evidence);
  });
  test.each([
    { stage: 'before' as const },
    { faultId: 'f2' },
    { announceIp: '1.1.1.1' },
    { announceIp: null },
    { diskMyselfIp: null },
    { diskMyselfIp: ipOf(0) },
    { uid: 'uid-9' },
  ])('leaves the finding unchanged: %o', (change) => {
    expect(told(change)).toBe(finding);
  });

  test('notes that a reused IP tests no rewrite', () => {
    const noted = (change: Partial<PodState>, base: Finding = finding) =>
      withAddressNote(
        indexedFault({ after: world([pod(0, 0, { uid: 'uid-0b', ...change }), pod(0, 1)]) }),
        base,
      ).note;
    expect(noted({})).toBe('redis-0 came back with its old address, so no rewrite was tested');
    expect(noted({ uid: 'uid-0' })).toBeUndefined();
    expect(noted({ ips: [newIp] })).toBeUndefined();
    expect(noted({ name: 'redis-7' })).toBeUndefined();
    expect(noted({}, { ...finding, verdict: 'fail' })).toBeUndefined();
    const [target, other] = cluster.targets(well);
    if (!target || !other) throw new Error('there are targets');
    const back = (...indexes: readonly number[]) =>
      withAddressNote(
        indexedFault({
          after: world(
            indexes.map((index) => pod(0, index, { uid: `uid-${index}b`, ips: [ipOf(index)] })),
          ),
          targets: [target, other],
        }),
        finding,
      ).note;
    expect(back(0, 1)).toMatch(/^redis-0 came back/);
    expect(back(1)).toMatch(/^redis-1 came back/);
  });
});

const named = (index: number, world = well) =>
  changed(
    index,
    ({ slots }) => ({
      slots: slots.map((range) => ({
        ...range,
        nodes: range.nodes.map((node) => ({ ...node, ip: 'name.redis' })),
      })),
    }),
    world,
  );
const looked = (after = well, id = 'f1') =>
  ({ id, after, expectation: expected }) as FaultObservation;
const finding: Finding = {
  id: 'ip-rewrite',
  verdict: 'pass',
  expected: '',
  observed: 'fine',
  evidence: ['a'],
};
const read = (index: number, change: Partial<SnapshotEvent> = {}): SnapshotEvent => ({
  ...{
    kind: 'snapshot',
    stage: 'after',
    faultId: 'f1',
    pod: `redis-${index}`,
    uid: `uid-${index}`,
  },
  diskMyselfIp: ipOf(index),
  diskNodes: [],
  announceIp: '',
  nodeTimeoutMs: null,
  error: null,
  ...change,
});

describe('an unread nodes.conf', () => {
  const others = [1, 2, 3, 4, 5].map((index) => read(index));
  const unread = (...more: readonly SnapshotEvent[]) => disksUnread(looked(), [...others, ...more]);
  const missing = ['nodes.conf of redis-0 after the fault'];
  test('is missing evidence when it would decide the check', () => {
    expect(unread(read(0))).toEqual([]);
    expect(unread()).toEqual(missing);
    expect(unread(read(0, { stage: 'before' }))).toEqual(missing);
    expect(unread(read(0, { faultId: 'f0' }))).toEqual(missing);
    expect(unread(read(0, { diskMyselfIp: null }))).toEqual(['nodes.conf of redis-0']);
    expect(unread(read(0, { diskMyselfIp: null, error: 'gone' }))).toEqual([
      'nodes.conf of redis-0: gone',
    ]);
    expect(unread(read(0, { diskMyselfIp: null }), read(0))).toEqual([]);
  });
  test('is not needed with cluster-announce-ip or host names', () => {
    expect(unread(read(0, { diskMyselfIp: null, announceIp: '1.1.1.1' }))).toEqual([]);
    expect(disksUnread(looked(named(0)), others)).toEqual([]);
    expect(disksUnread(looked(silenced(0)), others)).toEqual(missing);
  });
  test('needs cluster-announce-ip when it differs from the pod’s address', () => {
    const unknown = { announceIp: null };
    expect(unread(read(0, unknown))).toEqual([]);
    expect(unread(read(0, { ...unknown, diskMyselfIp: '9.9.9.9' }))).toEqual([
      'cluster-announce-ip of redis-0, whose nodes.conf has 9.9.9.9',
    ]);
    expect(unread(read(0, { diskMyselfIp: '9.9.9.9' }))).toEqual([]);
  });
});

describe('clients that get host names', () => {
  const stale = (...indexes: readonly number[]) =>
    indexes.reduce((now, index) => saying(index, { ip: '9.9.9.9' }, named(index, now)), well);
  const noted = (after: typeof well, base = finding) => withStaleAddressRisk(looked(after), base);
  const line = (index: number) => `redis-${index} lists itself at 9.9.9.9:6379 in CLUSTER NODES`;
  test('are not misled by a stale address next to them, which is a warning', () => {
    expect(noted(stale())).toBe(finding);
    expect(noted(named(0))).toBe(finding);
    expect(noted(saying(0, { ip: '9.9.9.9' }))).toBe(finding);
    expect(noted(changed(0, () => ({ nodes: [] }), named(0)))).toBe(finding);
    expect(noted(stale(0)).risks?.[0]?.message).toContain(`but ${line(0)}, which is stale`);
    expect(noted(stale(0, 1)).risks?.[0]?.message).toContain(
      `but ${line(0)} (and 1 more), which is stale`,
    );
    expect(noted(stale(0)).evidence).toEqual(['a', line(0)]);
    expect(noted(stale(0), { ...finding, note: 'slow' }).note).toBe('slow');
    const many = { ...finding, evidence: Array.from({ length: 12 }, () => 'a') };
    expect(noted(stale(0), many).evidence).toEqual(many.evidence);
    const red: Finding = { ...finding, verdict: 'fail' };
    expect(noted(stale(0), red)).toBe(red);
  });
  test('do not use the address on the disk', () => {
    const told = (after: typeof well) =>
      withDisk(looked(after), [read(0, { diskMyselfIp: '9.9.9.9' })], finding).verdict;
    expect([well, named(0), silenced(0)].map(told)).toEqual(['fail', 'pass', 'fail']);
  });
});

test('nodes.conf affects only ip-rewrite', () => {
  const snapshots = [read(0, { diskMyselfIp: '9.9.9.9' })];
  const fault = { ...looked(), targets: [] } as unknown as FaultObservation;
  const refined = (id: Finding['id']) => cluster.refine({ ...finding, id }, fault, snapshots);
  expect(refined('ip-rewrite').verdict).toBe('fail');
  expect(refined('slots-covered')).toEqual({ ...finding, id: 'slots-covered' });
  expect(cluster.missingEvidence('ip-rewrite', looked(), [])).toHaveLength(6);
  expect(cluster.missingEvidence('slots-covered', looked(), [])).toEqual([]);
});

test('a node that kept its id kept its disk, and its data if it writes any', () => {
  const [target] = cluster.targets(well);
  if (!target) throw new Error('there is a target');
  const kept = (after: typeof well, persists: boolean | null, nodeId = target.nodeId) =>
    cluster.storage(looked(after), { ...target, nodeId }, read(0, { persists }));
  expect([true, false, null].map((persists) => kept(well, persists))).toEqual([
    ...['yes', 'no', 'unknown'],
  ]);
  expect(
    kept(
      changed(0, () => ({ myId: 'new' })),
      true,
    ),
  ).toBe('no');
  expect(
    kept(
      changed(0, () => ({ myId: null })),
      true,
    ),
  ).toBe('unknown');
  expect(kept(silenced(0), true)).toBe('unknown');
  expect(kept(well, true, null)).toBe('no');
});
