import { execFileSync } from 'node:child_process';
import { expect, onTestFinished, test } from 'vitest';
import { serverWarnings } from '../../../src/checker/warnings/servers.ts';
import { keySlot } from '../../../src/redis/slot.ts';
import { RedisCluster } from '../support/redis-cluster.ts';

test('the advice of slots-still-migrating closes the slot and keeps its key', async () => {
  const cluster = await RedisCluster.start({ replicas: false, nodeTimeoutMs: 15_000 });
  onTestFinished(() => cluster.dispose());
  const from = await cluster.ownerOf('a');
  const to = cluster.servers.find((one) => one !== from);
  const slot = String(keySlot('a'));
  await from.call('SET', 'a', 'kept');
  await to.call('CLUSTER', 'SETSLOT', slot, 'IMPORTING', await from.call('CLUSTER', 'MYID'));
  await from.call('CLUSTER', 'SETSLOT', slot, 'MIGRATING', await to.call('CLUSTER', 'MYID'));
  expect(await from.call('CLUSTER', 'NODES')).toContain(`[${slot}`);

  const env = { PATH: process.env.PATH, HOST: '127.0.0.1', PORT: String(from.port) };
  const { text } = serverWarnings['slots-still-migrating'].fix.snippet;
  execFileSync('sh', ['-c', text], { env, timeout: 60_000 });
  for (const one of [from, to]) expect(await one.call('CLUSTER', 'NODES')).not.toContain('[');
  expect(await to.call('GET', 'a')).toBe('kept');
});
