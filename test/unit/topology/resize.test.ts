import { expect, test } from 'vitest';
import type { Resize } from '../../../src/model/event/fault.ts';
import { topologyOf } from '../../../src/topology/catalogue.ts';
import { resized } from '../../../src/topology/resize.ts';
import { emptyWorld } from '../../../src/topology/state.ts';
import { expected, well } from './cluster-world.ts';
import { podOf, serverView } from './replication-world.ts';

const none: Resize = { addedServers: [], addedSentinels: [], removed: [] };
const replication = topologyOf('standalone');
/** A master with replicas and without Sentinels. */
const servers = (count: number) => {
  const indexes = Array.from({ length: count }, (_, index) => index);
  const pods = indexes.map((index) => ({ pod: podOf(index), part: 'redis' }) as const);
  const views = indexes.map((index) => serverView(index, index === 0 ? null : 0));
  return {
    ...emptyWorld,
    pods: new Map(pods.map((entry) => [entry.pod.uid, entry])),
    views: new Map(views.map((view) => [view.uid, view])),
  };
};
const violations = (before: number, resize: Partial<Resize>, after: number) => {
  const expectation = resized(replication, replication.expect(servers(before)), {
    ...none,
    ...resize,
  });
  return replication.violations(servers(after), expectation).map(({ violation }) => violation.kind);
};

test('an added server must exist and replicate', () => {
  expect(violations(2, { addedServers: ['redis-2'] }, 3)).toEqual([]);
  expect(violations(2, { addedServers: ['redis-2'] }, 2)).toEqual([
    'pod-missing',
    'too-few-replicas',
  ]);
});

test('a removed server is not missed', () => {
  expect(violations(3, { removed: ['redis-2'] }, 2)).toEqual([]);
  expect(violations(3, {}, 2)).toContain('pod-missing');
});

test('every cluster node must know an added one, which need not be a replica', () => {
  const cluster = topologyOf('cluster');
  const resize = { ...none, addedServers: ['redis-6'] };
  const grown = resized(cluster, expected, resize);
  expect(grown.shards).toEqual(expected.shards);
  expect(cluster.violations(well, grown).map(({ violation }) => violation)).toContainEqual(
    expect.objectContaining({ kind: 'node-count', knows: 6, expected: 7 }),
  );
  expect(resized(cluster, grown, resize)).toEqual(grown);
});

test('Sentinels come and go with their pods', () => {
  const before = { ...replication.expect(servers(1)), sentinels: ['a-0/s', 'a-1/s'] };
  const resize = { ...none, addedSentinels: ['a-0', 'b-0'], removed: ['a-1'] };
  expect(resized(replication, before, resize).sentinels).toEqual(['a-0/s', 'b-0']);
});
