import { expect, test } from 'vitest';
import { lastMaster } from '../../../../../src/run/fault/inject/peers-first.ts';
import { topologyOf } from '../../../../../src/topology/catalogue.ts';
import { eventsOf } from '../../../checker/causes/role-script.ts';
import { worldOf } from '../../../topology/replication-world.ts';

test.each([
  ['6 1 stops, 7 0 stops', 'redis-0'],
  ['6 1 master, 7 0 master, 8 0 stops, 8 1 stops', 'redis-1'],
  ['6 1 master, 7 0 follows 1, 8 0 master', 'redis-0'],
])('after %s, the master that returns late is %s', (script, pod) => {
  const topology = topologyOf('sentinel');
  const injected = { targets: topology.targets(worldOf(0)), injectedUs: 5e6 };
  expect(lastMaster({ topology, recorder: { events: eventsOf(script) } }, injected).pod).toBe(pod);
});
