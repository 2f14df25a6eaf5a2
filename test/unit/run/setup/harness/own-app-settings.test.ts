import { expect, test } from 'vitest';
import { shippedManifests } from '../../../../../src/kube/shipped.ts';
import type { LoadPlan } from '../../../../../src/model/plan.ts';
import { ownAppObjects } from '../../../../../src/run/setup/harness/own-app.ts';

/** The built-in app connects and writes as the plan says. */
async function appWith(load: Pick<LoadPlan, 'through' | 'waitReplicas' | 'pods'>): Promise<string> {
  const theirs = await shippedManifests('sentinel-proxy', { nodeTimeoutMs: 5000 });
  const redis = theirs.filter(({ kind }) => kind === 'StatefulSet');
  const app = await ownAppObjects({ ...load, theirs, redis, sentinels: redis, topology: null });
  return JSON.stringify(app.find(({ kind }) => kind === 'Deployment'));
}
const variable = (name: string, value: string) => JSON.stringify({ name, value });

test.each(['redis-master', 'redis-proxy'])('through %s it is a plain client', async (through) => {
  const app = await appWith({ through });
  expect(app).toContain(variable('REDIS_MODE', 'single'));
  expect(app).toContain(variable('REDIS_HOST', through));
});

test('refuses a Service that leads to no server, and lists those that do', async () => {
  await expect(appWith({ through: 'redis-metrics' })).rejects.toThrow(
    'there are: redis-master, redis-nodes, redis-proxy, redis-replicas',
  );
});

test('it has two pods, or as many as the plan says', async () => {
  expect(await appWith({})).toContain('"replicas":2');
  expect(await appWith({ pods: 5 })).toContain('"replicas":5');
});

test('sends WAIT only with --wait-replicas', async () => {
  expect(await appWith({ waitReplicas: 2 })).toContain(variable('WAIT_REPLICAS', '2'));
  expect(await appWith({})).not.toContain('WAIT_REPLICAS');
});
