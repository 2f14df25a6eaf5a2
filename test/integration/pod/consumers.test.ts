import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { systemClock } from '../../../src/platform/clock.ts';
import { PubSubCounter } from '../../../src/pod/hit-counter/pubsub.ts';
import { SingleCounter } from '../../../src/pod/hit-counter/single-counter.ts';
import { ask } from '../../../src/pod/observer/ask.ts';
import { parseAddress } from '../../../src/redis/address.ts';
import type { Connection } from '../../../src/redis/connection.ts';
import { openConnection } from '../../../src/redis/open-connection.ts';
import {
  findStreams,
  type Observer,
  positionAfter,
  readStreams,
  readSubscriptions,
} from '../../../src/run/consumers/read-consumers.ts';
import { RedisProcess } from '../support/redis-process.ts';

const options = { password: null, connectTimeoutMs: 20_000, commandTimeoutMs: 20_000 };
let redis: RedisProcess;
const connections: Connection[] = [];
beforeAll(async () => {
  redis = await RedisProcess.start();
});
afterEach(() => {
  for (const connection of connections.splice(0)) connection.close();
});
afterAll(() => redis.dispose());

/** Sends the commands on a new connection, which stays open. */
async function send(...commands: readonly string[]): Promise<void> {
  const connection = await openConnection({ ...options, address: parseAddress(redis.address) });
  connections.push(connection);
  for (const command of commands) await connection.send(command.split(' '));
}

const observerAs = (login: { username?: string; password: string | null }): Observer => ({
  askAll: (address, argvs) =>
    ask({ address, timeoutMs: 20_000 }, argvs, { data: login, sentinel: login }),
});
const observer = observerAs({ password: null });
const server = () => ({ pod: 'redis-0', address: redis.address, shard: 'main', master: true });

test("finds the user's streams in every database once a group is read, and their positions", async () => {
  await send('XADD rkc:r1:own 1-0 a 1', 'SET other 1');
  await send('SELECT 2', 'XADD orders 1-0 a 1', 'XADD orders 2-0 a 1', 'XGROUP CREATE orders w 0');
  expect(await findStreams(observer, server())).toEqual({ streams: [], gap: null });

  await send('SELECT 2', 'XREADGROUP GROUP w one COUNT 1 STREAMS orders >');
  const streams = [{ shard: 'main', database: '2', key: 'orders' }];
  expect(await findStreams(observer, server())).toEqual({ streams, gap: null });
  expect(await readStreams(observer, redis.address, '2', ['orders', 'gone'])).toEqual([
    { lastEntry: '2-0', delivered: new Map([['w', '1-0']]), pending: new Map([['w', 1]]) },
    { lastEntry: null, delivered: new Map() },
  ]);
});

test('a new group stands in for an old one, and a group that a client removed has no work', () => {
  const stream = (groups: Record<string, string>) => ({
    lastEntry: '9-0',
    delivered: new Map(Object.entries(groups)),
  });
  const after = (groups: Record<string, string>) =>
    positionAfter(stream(groups), 'a', new Set(['a', 'b']));
  expect(after({ a: '1-0', b: '9-0' })).toEqual({ lastEntry: '9-0', delivered: '1-0' });
  expect(after({ a: '1-0', c: '8-0' })).toEqual({ lastEntry: '9-0', delivered: '8-0' });
  expect(after({ b: '9-0' })).toEqual({ lastEntry: null, delivered: null });
  expect(after({})).toEqual({ lastEntry: '9-0', delivered: null });
});

test("lists subscribers, but not the run's own or Sentinel's", async () => {
  for (const name of ['news', 'news', '__sentinel__:hello', 'rkc:r1:a']) {
    await send(`SUBSCRIBE ${name}`);
  }
  await send('PSUBSCRIBE a*');
  const pods = ['redis-0'];
  expect(await readSubscriptions(observer, [server()])).toEqual({
    subscriptions: [
      { name: 'patterns', subscribers: 1, pods },
      { name: 'channel news', subscribers: 2, pods },
    ],
    gap: null,
  });
});

test('an ACL user that may not ask leaves a gap, not an empty answer', async () => {
  await send('ACL SETUSER limited on >secret ~* +@all -xinfo -pubsub', 'SUBSCRIBE news');
  const limited = observerAs({ username: 'limited', password: 'secret' });
  expect((await readSubscriptions(limited, [server()])).gap).toContain('NOPERM');
  expect(await readStreams(limited, redis.address, '0', ['orders'])).toEqual([
    expect.stringContaining('NOPERM'),
  ]);
});

test('the pubsub app misses messages while its subscriber is away, and then hears again', async () => {
  const address = parseAddress(redis.address);
  const single = new SingleCounter(address, { ...options, mode: 'single', clock: systemClock });
  const app = new PubSubCounter(single, options);
  let count = 0;
  const hit = async () => {
    const result = await app.increment({ key: 'hits', opId: `o${count++}`, wait: null });
    return result.errorClass ?? result.outcome;
  };
  try {
    await expect.poll(hit, { timeout: 20_000 }).toBe('ok');
    await send('ACL SETUSER default -subscribe', 'CLIENT KILL TYPE pubsub');
    expect([await hit(), await hit()]).toEqual(['not-heard', 'not-heard']);
    await send('ACL SETUSER default +subscribe');
    await expect.poll(hit, { timeout: 20_000 }).toBe('ok');
  } finally {
    app.close();
  }
});
