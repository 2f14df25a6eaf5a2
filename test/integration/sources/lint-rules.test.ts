import { execFile } from 'node:child_process';
import { afterEach, expect, test } from 'vitest';
import { lintObjects } from '../../../src/lint/findings.ts';
import { explained, failed } from '../../unit/checker/causes/build-context.ts';
import { indexedFault } from '../../unit/checker/small-index.ts';
import { objectsWith, type Parts } from '../../unit/lint/build.ts';
import { RedisProcess } from '../support/redis-process.ts';

/**
 * Goal: the commands that lint prints for an upgrade keep the keys of real servers.
 * Method: a shell function stands in for kubectl, and runs the pod's command on this machine.
 */

const servers: RedisProcess[] = [];
afterEach(() => Promise.all(servers.splice(0).map((server) => server.dispose())));

async function start(...args: string[]): Promise<RedisProcess> {
  const server = await RedisProcess.start(args);
  servers.push(server);
  return server;
}

function sh(script: string): Promise<string> {
  return new Promise((resolve, reject) => {
    execFile('sh', ['-ec', script], { timeout: 60_000 }, (error, output) =>
      error ? reject(new Error(`${error.message}\n${output}`)) : resolve(output),
    );
  });
}

function paste(id: string, before: Parts, after: Parts): Promise<string> {
  const { findings } = lintObjects(objectsWith(after), { previous: objectsWith(before) });
  const text = findings.find((one) => one.id === id)?.fix.snippet?.text ?? 'false';
  return sh(`kubectl() { if [ "$1" = get ]; then echo pod; else shift 5; "$@"; fi; }\n${text}`);
}

test('after the fix, a server that starts with appendonly has its keys; without it, none', async () => {
  const keysAfterUpgrade = async (isFixed: boolean) => {
    const old = await start();
    await old.call('SET', 'key', 'value');
    await old.call('SAVE');
    const conf = [`port ${old.port}`];
    if (isFixed)
      await paste('appendonly-switched-on', { conf }, { conf: [...conf, 'appendonly yes'] });
    const folder = (await sh(`redis-cli -p ${old.port} config get dir | tail -n 1`)).trim();
    await old.kill();
    const next = await start('--dir', folder, '--appendonly', 'yes');
    await expect.poll(() => next.call('PING').catch(String), { timeout: 60_000 }).toBe('PONG');
    return next.call('DBSIZE');
  };
  expect([await keysAfterUpgrade(false), await keysAfterUpgrade(true)]).toEqual([0, 1]);
});

function pasteCause(port: number): Promise<string> {
  const shards = [{ name: '0-5460', masterId: 'a', replicas: 0, members: ['a'] }];
  const { fix } = explained(failed('data-kept'), {
    fault: indexedFault({
      name: 'upgrade',
      expectation: { ...indexedFault().expectation, shards },
    }),
    wiped: true,
    isUpgrade: true,
    persistence: { appendOnly: true, hasClaim: true, lostPower: false, lostClaim: false },
  });
  return sh(fix?.snippet?.text.replaceAll('redis-cli', `$& -p ${port}`) ?? 'false');
}

test.each<[string, number, (port: number) => unknown]>([
  ['no fix', 0, () => null],
  [
    "lint's fix",
    2,
    (port) =>
      paste('appendonly-switched-off', { conf: [`port ${port}`, 'appendonly yes', 'save ""'] }, {}),
  ],
  ["the cause's fix", 2, pasteCause],
])('after %s, a server that starts without appendonly has %i keys', async (_, keys, fix) => {
  const old = await start('--appendonly', 'yes');
  await old.call('SET', 'before', 'value');
  await fix(old.port);
  await old.call('SET', 'after', 'value');
  const folder = (await sh(`redis-cli -p ${old.port} config get dir | tail -n 1`)).trim();
  // As on SIGTERM, the server saves only if it has a save point.
  await sh(`redis-cli -p ${old.port} shutdown`);
  const next = await start('--dir', folder);
  await expect.poll(() => next.call('PING').catch(String), { timeout: 60_000 }).toBe('PONG');
  expect(await next.call('DBSIZE')).toBe(keys);
});

test('the fix for a scale-in moves every key off the master that goes', async () => {
  const clustered = () => start('--cluster-enabled', 'yes');
  const [leaving, ...staying] = [await clustered(), await clustered(), await clustered()];
  // Few slots, because each one takes several round trips to move.
  const ranges = ['0 15', '16 8199', '8200 16383'];
  for (const [index, server] of [leaving, ...staying].entries()) {
    await sh(`redis-cli -p ${server.port} cluster addslotsrange ${ranges[index]}`);
    await server.call('CLUSTER', 'SET-CONFIG-EPOCH', String(index + 1));
  }
  for (const { port, busPort } of staying) {
    await leaving.call('CLUSTER', 'MEET', '127.0.0.1', String(port), String(busPort));
  }
  for (const server of [leaving, ...staying]) {
    await expect
      .poll(() => server.call('CLUSTER', 'INFO'), { timeout: 60_000 })
      .toContain('cluster_state:ok');
  }
  // The tag 06S is in slot 0.
  await sh(`seq 60 | sed 's/.*/set {06S}& 1/' | redis-cli -c -p ${leaving.port}`);
  expect(await leaving.call('DBSIZE')).toBe(60);
  const conf = ['cluster-enabled yes', `port ${leaving.port}`];
  await paste('scale-in-drops-slots', { conf, replicas: 3 }, { conf, replicas: 2 });
  const counts = await Promise.all(staying.map((server) => server.call('DBSIZE')));
  expect(Number(counts[0]) + Number(counts[1])).toBe(60);
}, 180_000);
