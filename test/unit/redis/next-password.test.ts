import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, test } from 'vitest';
import { loginsOf } from '../../../src/pod/logins.ts';
import { openConnection } from '../../../src/redis/open-connection.ts';

test.each([
  ['old-secret', 'connected'],
  ['new-secret', 'connected'],
  ['third-secret', 'WRONGPASS invalid'],
])('during an upgrade, a server with the password %s: %s', async (password, outcome) => {
  await using server = createServer((socket) =>
    socket
      .on('error', () => {})
      .on('data', (data) =>
        socket.write(String(data).includes(password) ? '+OK\r\n' : '-WRONGPASS invalid\r\n'),
      ),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const result = await openConnection({
    ...loginsOf({ REDIS_PASSWORD: 'old-secret', REDIS_NEXT_PASSWORD: 'new-secret' }).data,
    address: { host: '127.0.0.1', port: (server.address() as AddressInfo).port },
    connectTimeoutMs: 10_000,
    commandTimeoutMs: 10_000,
  }).then(
    (connection) => {
      connection.close();
      return 'connected';
    },
    (error: Error) => (error.cause as Error).message,
  );
  expect(result).toBe(outcome);
});
