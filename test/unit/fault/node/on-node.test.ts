import { describe, expect, test } from 'vitest';
import type { Choice } from '../../../../src/fault/fault.ts';
import { onNodeOf } from '../../../../src/fault/node/on-node.ts';
import type { FaultTarget } from '../../../../src/model/fault.ts';

/** Goal: a node is taken with all that it carries, unless that is more than the set-up can survive. */
type Server = readonly [pod: string, node: string, role: 'master' | 'slave', shard: string];

function taken(servers: readonly Server[], cluster: boolean) {
  const targets = servers.map(
    ([pod, , role, shard]): FaultTarget => ({
      pod,
      uid: pod,
      ip: pod,
      role,
      shard,
      slots: null,
      nodeId: cluster ? pod : null,
    }),
  );
  const world = {
    pods: new Map(servers.map(([pod, nodeName]) => [pod, { pod: { nodeName } }])),
  };
  const owners = targets.filter(({ role }) => role === 'master').map((pod) => ({ pod }));
  const topology = { targets: () => targets, owners: () => owners };
  const choice = { topology, world } as unknown as Choice;
  const [master] = targets;
  if (!master) throw new Error('nobody');
  return () => onNodeOf(choice, master, 'node-drain').map(({ pod }) => pod);
}

describe('the node of a master', () => {
  test('includes every server on it', () => {
    const six: readonly Server[] = [
      ['m0', 'a', 'master', '0'],
      ['m1', 'b', 'master', '1'],
      ['m2', 'c', 'master', '2'],
      ['r0', 'b', 'slave', '0'],
      ['r1', 'a', 'slave', '1'],
    ];
    expect(taken(six, true)()).toEqual(['m0', 'r1']);
  });
  test('is refused when it holds the majority, or a master with all its replicas', () => {
    const two: readonly Server[] = [
      ['m0', 'a', 'master', '0'],
      ['m1', 'a', 'master', '1'],
      ['m2', 'c', 'master', '2'],
    ];
    expect(taken(two, true)).toThrow('carries 2 of 3 masters');
    const both: readonly Server[] = [
      ['m0', 'a', 'master', 'mymaster'],
      ['r0', 'a', 'slave', 'mymaster'],
    ];
    expect(taken(both, false)).toThrow('carries m0 and all its replicas');
  });
  test('is accepted for a Sentinel master whose replica is elsewhere, and for a single server', () => {
    const sentinel: readonly Server[] = [
      ['m0', 'a', 'master', 'mymaster'],
      ['r0', 'b', 'slave', 'mymaster'],
    ];
    expect(taken(sentinel, false)()).toEqual(['m0']);
    expect(taken([['m0', 'a', 'master', 'mymaster']], false)()).toEqual(['m0']);
  });
});
