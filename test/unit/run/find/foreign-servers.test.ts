import { expect, test } from 'vitest';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { ownProxy, refuseForeignSentinels } from '../../../../src/run/find/foreign-servers.ts';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import { advance } from '../../../../src/topology/state.ts';
import { plan } from '../../checker/script-plan.ts';
import { sentinelView, worldOf } from '../../topology/replication-world.ts';

/** Goal: a proxy or a Sentinel that serves another Redis is known by that server's run_id. */
async function proxyTo(info: string, topology: string | null = null) {
  const shipped = { ...plan, setup: { ...plan.setup, topology: 'sentinel-proxy' } } as const;
  const { objects } = await prepareSetup(shipped, 'r1', {
    namespace: 'ns',
    clusterScoped: 'allow',
  });
  return ownProxy({
    plan,
    setup: { objects, topology },
    recorder: { world: worldOf(), record: () => {} },
    observer: { ask: async () => ({ ok: true, reply: `# Server\r\n${info}\r\n` }) },
  } as unknown as TopologyContext);
}

test.each([
  ['run_id:run-0', 'redis-proxy'],
  ['version:1', 'redis-proxy'],
  ['run_id:other', undefined],
])('a proxy that answers %s: %s', async (info, name) => {
  expect((await proxyTo(info))?.name).toBe(name);
});

test("the load does not go through another set-up's proxy", async () => {
  await expect(proxyTo('run_id:other', 'sentinel-proxy')).rejects.toThrow('not under test');
});

function watching(answeredId: string | null, selector: string | null = 'app=cache') {
  const dial = { pod: 'redis-0', uid: 'uid-0', announced: 'queue:6379', answeredId, error: null };
  const before = worldOf(0, { sentinels: [sentinelView(1, 0, { ip: 'queue' })] });
  const world = advance(before, { atUs: 0, kind: 'announced', ...dial });
  const context = { plan: { setup: { selector } }, recorder: { world } };
  return () => refuseForeignSentinels(context as unknown as TopologyContext);
}

test('refuses a selector that leaves out a Sentinel’s master', () => {
  expect(watching('other')).toThrow(/Sentinel in redis-1 .* --selector app=cache/);
});

test('a Sentinel of our master, of a dead one, or without a selector, is judged', () => {
  expect(watching('run-0')).not.toThrow();
  expect(watching(null)).not.toThrow();
  expect(watching('other', null)).not.toThrow();
});
