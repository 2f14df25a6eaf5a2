import { expect, test } from 'vitest';
import { worldAt } from '../../../../src/checker/run-index.ts';
import { neighbourOf, reusedAddress } from '../../../../src/fault/pods/reused-address.ts';
import { UnfitTargetError } from '../../../../src/model/errors.ts';
import { topologyOf } from '../../../../src/topology/catalogue.ts';
import { podState, viewEvent } from '../../checker/script-cluster.ts';
import { ipOf } from '../../checker/script-plan.ts';
import { at } from '../../checker/small-index.ts';
import { worldOf } from '../../topology/replication-world.ts';

const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };

/** Pods 0 to 2 are the masters, and 3 to 5 their replicas. Each has a letter for its node. */
const clusterOn = (nodes: string) =>
  worldAt(
    [...nodes].flatMap((nodeName, index) => [
      at(0, { kind: 'pod', part: 'redis', pod: { ...podState(index, ipOf(0)), nodeName } }),
      at(0, viewEvent(index, 0, now, undefined)),
    ]),
    0,
  );

const choose = (world, topology = 'cluster') =>
  reusedAddress.choose({ topology: topologyOf(topology), world, key: 'b', target: null });

test.each([
  ['aaaaaa', 'redis-0', 'redis-4'],
  ['abcbca', 'redis-0', 'redis-5'],
  ['aacbbb', 'redis-0', 'redis-1'],
  ['aacbcb', 'redis-2', 'redis-4'],
])('on the nodes %s, the address of %s goes to %s', (nodes, master, neighbour) => {
  const world = clusterOn(nodes);
  const targets = choose(world);
  expect(targets).toHaveLength(6);
  expect([targets[0].pod, neighbourOf(world, targets, targets[0]).pod]).toEqual([
    master,
    neighbour,
  ]);
});

test.each([
  ['abcdef', 'fewer --nodes'],
  ['abcabc', 'fewer --nodes'],
  ['aaa', 'a master with a replica'],
  ['a', 'several shards'],
])('on the nodes %s, the fault has no target', (nodes, why) => {
  expect(() => choose(clusterOn(nodes))).toThrow(UnfitTargetError);
  expect(() => choose(clusterOn(nodes))).toThrow(why);
});

test('servers outside cluster mode are no target', () => {
  expect(() => choose(worldOf(0), 'sentinel')).toThrow('needs a Redis Cluster');
});

test.each([
  ['StatefulSet', { replicas: 6 }, expect.stringContaining('podManagementPolicy Parallel')],
  ['StatefulSet', { replicas: 6, podManagementPolicy: 'Parallel' }, null],
  ['StatefulSet', {}, null],
  ['Deployment', {}, expect.stringContaining('only a StatefulSet')],
])('what a %s with %j lacks', (kind, spec, why) => {
  const workloads = [{ kind, metadata: { name: 'redis' }, spec }];
  expect(reusedAddress.unmetRequirement({ workloads })).toEqual(why);
});
