import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { loginsOf } from '../../../../src/pod/logins.ts';
import {
  librariesByAddress,
  listConnections,
} from '../../../../src/pod/observer/list-connections.ts';

const bulk = (text: string): string => `$${Buffer.byteLength(text)}\r\n${text}\r\n`;

/** Lists the connections of a server with this many clients and this reply to CLIENT LIST. */
async function listed(clients: number, reply: string) {
  let lists = 0;
  const server = createServer((socket) => {
    socket.on('error', () => {});
    socket.on('data', (data) => {
      const isList = data.includes('LIST');
      if (isList) lists++;
      socket.write(isList ? reply : bulk(`# Clients\r\nconnected_clients:${clients}\r\n`));
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  try {
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    return { reply: await listConnections({ address, timeoutMs: 10_000 }, loginsOf({})), lists };
  } finally {
    server.close();
  }
}

test('clients are counted by address, without their names and without replicas', async () => {
  const lines = [
    'id=1 addr=10.0.0.7:4000 laddr=10.0.0.1:6379 name=addr=10.9.9.9:1 flags=N cmd=get',
    'id=2 addr=[::ffff:10.0.0.7]:4001 laddr=10.0.0.1:6379 name=secret flags=b cmd=blpop',
    'id=3 addr=[fd00::7]:4002 laddr=[fd00::1]:6379 name= flags=P cmd=subscribe',
    'id=4 addr=10.0.0.2:4003 laddr=10.0.0.1:6379 name= flags=S cmd=replconf',
    'id=5 addr=/run/redis.sock:0 laddr=/run/redis.sock:0 name= flags=U cmd=ping',
  ];
  const { reply } = await listed(5, bulk(`${lines.join('\n')}\n`));
  expect(reply).toEqual({ addresses: { '10.0.0.7': 2, 'fd00::7': 1 } });
});

test('a server with 50,000 clients is not asked for its list', async () => {
  expect(await listed(50_000, bulk(''))).toEqual({
    reply: { failure: 'has 50000 clients, and more than 5000 are not listed', lasting: false },
    lists: 0,
  });
});

test('a refusal is passed on without the name of the user', async () => {
  const { reply } = await listed(
    5,
    "-NOPERM User shop has no permissions to run 'client|list'\r\n",
  );
  expect(reply).toEqual({ failure: 'refused CLIENT LIST (NOPERM)', lasting: true });
});

test('passes on only the names of known libraries', () => {
  const list = ['go-redis(,go1.26)', 'Lettuce', 'hunter2', '']
    .map((name, at) => `id=${at} addr=10.0.0.${at}:4000 flags=N lib-name=${name} lib-ver=1`)
    .join('\n');
  expect(librariesByAddress(list)).toEqual({ '10.0.0.0': ['go-redis'], '10.0.0.1': ['lettuce'] });
});
