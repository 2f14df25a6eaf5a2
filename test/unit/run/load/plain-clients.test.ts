import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { SetupPlan } from '../../../../src/model/plan.ts';
import { plainClients } from '../../../../src/run/load/plain-clients.ts';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import { proxyOf } from '../../../../src/source/parts/services/proxy.ts';
import { sentinelTopology as topology } from '../../../../src/topology/replication/replication.ts';
import { plan } from '../../checker/script-plan.ts';
import { worldOf } from '../../topology/replication-world.ts';

/** Goal: plain clients go where a user's would: the Service by role, the proxy, at the port that leads to servers. */
const knownBad = join(import.meta.dirname, '..', '..', '..', '..', 'manifests', 'known-bad');

async function addressesOf(setup: Partial<SetupPlan>, services: readonly string[]) {
  const given = { ...plan, setup: { ...plan.setup, ...setup } };
  const prepared = await prepareSetup(given, 'r1', { namespace: 'ns', clusterScoped: 'allow' });
  const world = worldOf();
  const masterServices = new Map(services.map((name) => [name, 'mymaster']));
  const context = { setup: prepared, topology, runId: 'r1' };
  const clients = plainClients(
    context,
    { ...topology.expect(world), masterServices },
    proxyOf(prepared.objects),
  );
  expect(new Set(clients.map(({ key }) => key))).toEqual(new Set(['rkc:r1:client:@mymaster']));
  expect(clients.filter(({ stays }) => stays)).toHaveLength(clients.length / 2);
  return {
    addresses: [...new Set(clients.map(({ address }) => address))],
    proxy: proxyOf(prepared.objects)?.name ?? null,
  };
}

test.each([
  ['sentinel', ['redis-master:6379'], null],
  ['sentinel-proxy', ['redis-master:6379', 'redis-proxy:6379'], 'redis-proxy'],
] as const)('of the shipped %s', async (name, addresses, proxy) => {
  expect(await addressesOf({ topology: name }, ['redis-master'])).toEqual({ addresses, proxy });
});

test('of a proxy in front of a user’s own Sentinels', async () => {
  const manifests = join(knownBad, 'sentinel-naive-proxy.yaml');
  const auth = { kind: 'secret', name: 'redis-sentinel-auth', key: 'password' } as const;
  const { addresses, proxy } = await addressesOf({ topology: null, manifests, auth }, []);
  expect([addresses, proxy]).toEqual([['redis-proxy:6379'], 'redis-proxy']);
});
