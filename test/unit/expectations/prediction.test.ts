import { expect, test } from 'vitest';
import type { RunEvent } from '../../../src/model/event.ts';
import { topologyOf } from '../../../src/topology/catalogue.ts';
import { serverView, worldOf } from '../topology/replication-world.ts';

const snapshot: RunEvent = {
  atUs: 0,
  kind: 'snapshot',
  stage: 'before',
  faultId: 'f1',
  pod: 'redis-0',
  uid: 'uid-0',
  diskMyselfIp: null,
  diskNodes: [],
  announceIp: '',
  nodeTimeoutMs: 5000,
  error: null,
};

test.each([
  ['7.0.15', 6000],
  ['9.0.0', 6000],
  ['valkey 8.1.1', 6000],
  ['valkey 9.1.0', 5000],
  ['valkey 10.0.0', 5000],
])('at a node timeout of 5 s, %s promotes no sooner than after %d ms', (version, lowMs) => {
  const cluster = topologyOf('cluster');
  const view = serverView(1, 0);
  const server = { ...(view.server ?? expect.fail()), version };
  const settings = cluster.readSettings([snapshot], worldOf(0, { views: [{ ...view, server }] }));
  expect(cluster.timing(settings ?? expect.fail()).promotion).toEqual({ lowMs, highMs: 10_000 });
});
