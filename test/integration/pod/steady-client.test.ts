import { expect, onTestFinished, test } from 'vitest';
import { systemClock } from '../../../src/platform/clock.ts';
import { loginsOf } from '../../../src/pod/logins.ts';
import { pathOf } from '../../../src/pod/observer/client-path.ts';
import { SteadyClient } from '../../../src/pod/observer/steady-client.ts';
import { RedisProcess } from '../support/redis-process.ts';

/** Goal: a client on a route reports what a write would get, and leaves no key and no error count. */

async function startServer(...args) {
  const server = await RedisProcess.start(args);
  onTestFinished(() => server.dispose());
  return server;
}

/** Returns a wait for the client's latest answer. */
function startClient(servers, { stays = false, allowed = {}, ...more } = {}) {
  const seeds = servers.map(({ port }) => ({ host: '127.0.0.1', pod: null, port }));
  const plain = { login: null, sentinel: null, isCluster: false, database: 0, tls: false };
  const route = { id: 1, everyMs: 50, seeds, writes: true, ...plain, ...more };
  const request = { address: servers[0].address, key: 'rkc:r0:route', stays, route };
  const around = { logins: loginsOf({}), allowed, resolve: (host) => Promise.resolve([host]) };
  const errors = [];
  const client = new SteadyClient({
    ...{ request, path: pathOf(request, around), clock: systemClock },
    onAnswers: ({ error }) => errors.push(error),
  });
  onTestFinished(() => client.stop());
  return (error) => expect.poll(() => errors.at(-1), { timeout: 30_000 }).toBe(error);
}

test.each([false, true])('paused writes and a demotion show (kept: %s)', async (stays) => {
  const [server, other] = [await startServer(), await startServer()];
  const gets = startClient([server], { stays });
  await gets(null);
  await server.call('CLIENT', 'PAUSE', '60000', 'WRITE');
  await gets('timeout');
  expect(await server.call('DBSIZE')).toBe(0);
  await server.call('CLIENT', 'UNPAUSE');
  await gets(null);
  await server.call('REPLICAOF', '127.0.0.1', String(other.port));
  await gets('READONLY');
});

test('a replica counts no error, and a list of addresses finds the master', async () => {
  const master = await startServer();
  const replica = await startServer('--replicaof', '127.0.0.1', String(master.port));
  await Promise.all([
    startClient([replica])('READONLY'),
    startClient([replica], { writes: false })(null),
    startClient([replica, master], { stays: true })(null),
  ]);
  expect(await replica.call('INFO', 'errorstats')).not.toContain('READONLY');
});

test("the client's login counts, unless its user may not touch the run's key", async () => {
  const user = (name, keys) => ['--user', name, 'on', '>pw', keys, '+@all'];
  const server = await startServer(...user('app', '~*'), ...user('limited', '~app:*'));
  const gets = startClient([server], { login: ['app', 'pw'] });
  await Promise.all([gets(null), startClient([server], { login: ['limited', 'pw'] })(null)]);
  await server.call('ACL', 'DELUSER', 'app');
  await gets('WRONGPASS');
});

test("an announced address gets the client's login only if it is a pod's", async () => {
  // The announced server lacks the user, so WRONGPASS shows that the login went there.
  const announced = await startServer();
  const seed = await startServer(
    ...['--cluster-enabled', 'yes', '--user', 'app', 'on', '>pw', '~*', '+@all'],
    ...['--cluster-announce-ip', '127.0.0.1', '--cluster-announce-port', String(announced.port)],
  );
  await seed.call('CLUSTER', 'ADDSLOTSRANGE', '0', '16383');
  const start = (host, isAnnounced) =>
    startClient([seed], {
      ...{ isCluster: true, login: ['app', 'pw'] },
      allowed: { podHost: () => host, isAnnounced: () => isAnnounced },
    });
  await Promise.all([
    start('127.0.0.1', true)('WRONGPASS'),
    start(undefined, true)(null),
    start(undefined, false)('unknown-master'),
  ]);
});
