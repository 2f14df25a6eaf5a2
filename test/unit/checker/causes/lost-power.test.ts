import { expect, test } from 'vitest';
import { lostPower } from '../../../../src/checker/lost-power.ts';
import type { FaultName } from '../../../../src/model/fault.ts';
import type { WorldState } from '../../../../src/topology/state.ts';
import { podOf, worldOf } from '../../topology/replication-world.ts';
import { indexedFault } from '../small-index.ts';

const before: WorldState = {
  ...worldOf(0, { pods: [podOf(0, { nodeName: 'a' })] }),
  placement: {
    pairedBy: 'set-up',
    available: { node: 3, zone: 2 },
    nodes: Object.entries({ a: 'x', b: 'x', c: 'y' }).map(([name, zone]) => ({ name, zone })),
  },
};

test.each<[FaultName, string]>([
  ['node-stop', 'a'],
  ['zone-outage', 'a b'],
  ['node-drain', ''],
])('%s of a master on node a powers off the pods on nodes "%s"', (name, nodes) => {
  const fault = indexedFault({ name, before });
  const off = ['a', 'b', 'c', 'control', null].filter((nodeName) => lostPower(fault, { nodeName }));
  expect(off.join(' ')).toBe(nodes);
});
