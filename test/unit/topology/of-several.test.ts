import { expect, test } from 'vitest';
import { slotOwner } from '../../../src/topology/cluster/owner.ts';
import { sentinelTopology as sentinel } from '../../../src/topology/replication/replication.ts';
import { predecessors } from '../../../src/topology/successor.ts';
import { saying } from './cluster-world.ts';
import { podOf, sentinelView, worldOf } from './replication-world.ts';

/** Goal: where several could be meant, it is certain which one is. */
test('a second claim to a slot wins only with a higher epoch', () => {
  const owner = (epoch: number) => slotOwner(saying(1, { slots: ['100'], epoch }), 100)?.pod.name;
  expect([owner(1), owner(2)]).toEqual(['redis-0', 'redis-1']);
});

test('of several Sentinels that are gone the first is named', () => {
  const found = sentinel.violations(
    { ...worldOf(), sentinels: new Map() },
    sentinel.expect(worldOf()),
  );
  expect(found.find(({ wrong }) => wrong.kind === 'sentinel-unseen')?.pod).toContain('redis-0');
});

test('a Sentinel names a master only for a shard that it watches', () => {
  const named = (shard: string) => sentinel.named(sentinelView(0, 1), shard, worldOf());
  expect([named('mymaster'), named('other')]).toEqual(['uid-1', null]);
});

test('new pods of one controller stand for its old ones in order', () => {
  const ids = new Map(['a', 'b'].map((name) => [name, name]));
  const owners = new Map(['a', 'b'].map((name) => [name, 'StatefulSet/redis']));
  const found = predecessors([podOf(0), podOf(1)], () => null, { ids, owners });
  expect(Object.fromEntries(found)).toEqual({ 'redis-0': 'a', 'redis-1': 'b' });
});
