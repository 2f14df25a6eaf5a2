import { Cluster, Redis } from 'ioredis';
import { createClient, createCluster } from 'redis';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { noConnection, troubleIn } from '../../../src/expectations/workloads/redis-error.ts';
import { loggedInClients } from '../../../src/redis/logged-in.ts';
import { freePorts, RedisProcess } from '../support/redis-process.ts';

/** Goal: what real libraries and a real server say of a client in trouble is recognised. */
const host = '127.0.0.1';
const ignore = () => {};
let server: RedisProcess;

beforeAll(async () => {
  server = await RedisProcess.start(
    '--requirepass secret --user app on >own ~app:* +@all'.split(' '),
  );
});
afterAll(() => server.dispose());

const messageOf = (call: Promise<unknown>) =>
  call.then(
    () => '',
    ({ message }: Error) => message,
  );

function get(client: Redis | Cluster): Promise<unknown> {
  client.on('error', ignore);
  onTestFinished(() => client.disconnect());
  return client.get('a');
}

test.each<[string, (port: number) => Promise<unknown>]>([
  ['ioredis without a queue', (port) => get(new Redis({ host, port, enableOfflineQueue: false }))],
  ['ioredis out of retries', (port) => get(new Redis({ host, port, maxRetriesPerRequest: 0 }))],
  ['ioredis that gave up', (port) => get(new Redis({ host, port, retryStrategy: () => null }))],
  [
    'ioredis without a cluster',
    (port) => get(new Cluster([{ host, port }], { clusterRetryStrategy: () => null })),
  ],
  [
    'ioredis without a Sentinel',
    (port) =>
      get(
        new Redis({ sentinels: [{ host, port }], name: 'main', sentinelRetryStrategy: () => null }),
      ),
  ],
  ['a closed node-redis', async (port) => createClient({ socket: { host, port } }).get('a')],
  [
    'node-redis without a queue',
    async (port) => {
      const client = createClient({
        socket: { host, port, reconnectStrategy: false },
        disableOfflineQueue: true,
      });
      client.on('error', ignore).connect().catch(ignore);
      return client.get('a');
    },
  ],
  [
    'node-redis without a cluster',
    (port) =>
      createCluster({ rootNodes: [{ socket: { host, port, reconnectStrategy: false } }] })
        .on('error', ignore)
        .connect(),
  ],
])('recognises the bare message of %s', async (_, call) => {
  const [port = 0] = await freePorts(1);
  const message = await messageOf(call(port));
  expect(troubleIn(message), message).toEqual({ error: noConnection });
});

/** Sends the commands on a connection that stays open, and returns the last one's error. */
async function sent(commands: readonly string[]): Promise<string> {
  const connection = await server.connect();
  onTestFinished(() => connection.close());
  const calls = commands.map((one) => messageOf(connection.send(one.split(' '))));
  return (await Promise.all(calls)).at(-1) ?? '';
}

test.each([
  ['NOAUTH', ['HELLO 3']],
  ['WRONGPASS', ['HELLO 3 AUTH default wrong']],
  ['NOPERM', ['AUTH app own', 'GET other']],
])('recognises %s without its code, as redis-py logs it', async (error, commands) => {
  expect(troubleIn((await sent(commands)).replace(error, ''))).toEqual({ error });
});

test('tells logged-in clients from refused ones', async () => {
  const refused = [[], ['HELLO 3'], ['AUTH wrong'], ['INCR app:a'], ['DECR app:a']];
  const accepted = [
    ['AUTH secret', 'SET a 1'],
    ['AUTH app own', 'INCR app:a'],
  ];
  for (const commands of [...refused, ...accepted]) await sent(commands);
  const admin = await server.connect('secret');
  onTestFinished(() => admin.close());
  const [list, info] = await admin.pipeline([
    ['CLIENT', 'LIST'],
    ['INFO', 'all'],
  ]);
  const commands = loggedInClients(String(list), String(info)).match(/(?<= cmd=)\w+/g);
  expect(commands).toEqual(['set', 'incr', 'client']);
});
