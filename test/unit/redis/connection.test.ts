import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { expect, test } from 'vitest';
import { openConnection } from '../../../src/redis/open-connection.ts';
import { classify, serversWord } from '../../../src/redis/outcome.ts';

/** Answers whatever comes with PONG, but for what has `silent` in it. */
const server = `
  const server = require('node:net').createServer((socket) =>
    socket.on('error', () => {}).on('data', (data) => String(data).includes('silent') || socket.write('+PONG\\r\\n')));
  server.listen(0, '127.0.0.1', () => require('node:fs').writeSync(1, String(server.address().port)));`;

test('an answer that came in time counts, however late we were ourselves', async () => {
  const child = spawn(process.execPath, ['-e', server], { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    const [port] = await once(child.stdout, 'data');
    const timeoutMs = 500;
    const opening = openConnection({
      address: { host: '127.0.0.1', port: Number(port) },
      password: null,
      connectTimeoutMs: timeoutMs,
      commandTimeoutMs: timeoutMs,
    });
    // nothing of this process runs meanwhile, as on a machine without a CPU for it
    const standStill = () =>
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2 * timeoutMs);
    standStill();
    const connection = await opening;
    const sent = connection.send(['PING']);
    standStill();
    expect(await sent).toBe('PONG');
    await expect(connection.send(['silent'])).rejects.toThrow();
    connection.close();
  } finally {
    child.kill('SIGKILL');
  }
});

/** Knows no users: refuses every AUTH, and everything else as well where `closed` is in its arguments. */
const stranger = `
  const closed = process.argv.includes('closed');
  const server = require('node:net').createServer((socket) =>
    socket.on('error', () => {}).on('data', (data) => socket.write(
      String(data).includes('AUTH') ? '-WRONGPASS invalid\\r\\n' : closed ? '-NOAUTH x\\r\\n' : '+PONG\\r\\n')));
  server.listen(0, '127.0.0.1', () => require('node:fs').writeSync(1, String(server.address().port)));`;

test.each([
  { says: 'lets everybody in', borrowed: true, open: true },
  { says: 'wants a login of its own', borrowed: true, open: false },
  { says: 'is one of those that the login is for', borrowed: false, open: true },
])('the login of other servers, at one that $says', async ({ borrowed, open }) => {
  const child = spawn(process.execPath, ['-e', stranger, open ? 'open' : 'closed'], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  try {
    const [port] = await once(child.stdout, 'data');
    const opening = openConnection({
      address: { host: '127.0.0.1', port: Number(port) },
      username: 'app',
      password: 'x',
      borrowed,
      connectTimeoutMs: 5000,
      commandTimeoutMs: 5000,
    });
    if (borrowed && open) (await opening).close();
    else {
      const error = await opening.catch((reason: Error) => reason);
      expect(String((error as Error).cause)).toContain('WRONGPASS');
    }
  } finally {
    child.kill('SIGKILL');
  }
});

/** Hangs up on everybody, as a server in protected mode or one without room does. */
const hangsUp = `
  const server = require('node:net').createServer((socket) =>
    socket.on('error', () => {}).end('-DENIED protected mode\\r\\n'));
  server.listen(0, '127.0.0.1', () => require('node:fs').writeSync(1, String(server.address().port)));`;

test('why a server hangs up is known, although nothing had been asked', async () => {
  const child = spawn(process.execPath, ['-e', hangsUp], { stdio: ['ignore', 'pipe', 'inherit'] });
  try {
    const [port] = await once(child.stdout, 'data');
    const connection = await openConnection({
      address: { host: '127.0.0.1', port: Number(port) },
      password: null,
      connectTimeoutMs: 5000,
      commandTimeoutMs: 5000,
    });
    const closed = await new Promise((resolve) => connection.onClose(resolve));
    expect(serversWord(closed)?.message).toBe('DENIED protected mode');
    const error: unknown = await connection.send(['PING']).catch((reason: unknown) => reason);
    expect(serversWord(error)?.message).toBe('DENIED protected mode');
    expect(classify(error, false)).toEqual({ outcome: 'rejected', errorClass: 'DENIED' });
  } finally {
    child.kill('SIGKILL');
  }
});
