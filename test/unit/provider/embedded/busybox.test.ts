import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { connect, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import {
  busyboxPrograms,
  failurePipe,
} from '../../../../src/provider/embedded/agent/image/busybox.ts';
import { findProgram } from '../../../../src/provider/embedded/agent/image/tools.ts';

/** Goal: the network tools accept what those of the images accept. Method: the scripts, with the host's busybox, on loopback. */
const folder = mkdtempSync(join(tmpdir(), 'busybox-'));
const libexec = '/usr/local/libexec/image';
const busybox = findProgram('busybox');
if (busybox) symlinkSync(busybox, join(folder, 'nc'));
const needs = busybox ? '' : ' (skipped: apt-get install busybox-static)';
let server: Server;
let port = 0;
beforeAll(async () => {
  server = createServer({ allowHalfOpen: true }, (socket) => {
    socket.on('data', () => socket.end('+PONG\r\n')).on('error', () => {});
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  port = (server.address() as { port: number }).port;
});
afterAll(() => {
  server.close();
  rmSync(folder, { recursive: true });
});

function run(script: string, words: readonly string[], input = '') {
  const text = script.replaceAll(libexec, folder);
  return new Promise<{ code: number | null; out: string }>((resolve) => {
    const child = spawn('sh', ['-c', text, 'sh', ...words], { stdio: ['pipe', 'pipe', 'ignore'] });
    let out = '';
    child.stdout.on('data', (chunk: Buffer) => {
      out += chunk.toString();
    });
    child.stdin.on('error', () => {}); // it may end without reading
    child.on('close', (code) => resolve({ code, out }));
    child.stdin.end(input);
  });
}

describe.skipIf(!busybox)(`nc${needs}`, () => {
  const nc = (words: readonly string[], input = '') =>
    run(busyboxPrograms(null, busybox).nc.script, words, input);
  test('-z tells whether the port is open', async () => {
    expect(await nc(['-z', '-w', '2', '127.0.0.1', String(port)])).toEqual({ code: 0, out: '' });
    expect(await nc(['127.0.0.1', String(port), '-vz'])).toEqual({ code: 0, out: '' });
    expect(await nc(['-zw2', '127.0.0.1', '1'])).toEqual({ code: 1, out: '' });
  });
  test('carries a command there and its answer back', async () => {
    expect(await nc(['127.0.0.1', String(port)], 'PING\r\n')).toEqual({
      code: 0,
      out: '+PONG\r\n',
    });
  });
});

describe.skipIf(!busybox)(`nc as a web server${needs}`, () => {
  /** The response to one request, sent as soon as the port is open. */
  async function visit(at: number): Promise<string> {
    for (;;) {
      const answer = await new Promise<string | null>((resolve) => {
        const socket = connect(at, '127.0.0.1', () => socket.write('GET / HTTP/1.1\r\n\r\n'));
        let text = '';
        socket.on('data', (chunk) => {
          text += chunk;
        });
        socket.on('end', () => socket.end());
        socket.on('close', () => resolve(text));
        socket.on('error', () => resolve(null));
      });
      if (answer !== null) return answer;
    }
  }
  async function freePort(): Promise<number> {
    const probe = createServer();
    await new Promise<void>((resolve) => probe.listen(0, '127.0.0.1', resolve));
    const { port: free } = probe.address() as { port: number };
    await new Promise((resolve) => probe.close(resolve));
    return free;
  }
  const nc = busyboxPrograms(null, busybox).nc.script;

  test('-l sends its input to one client and exits', async () => {
    const at = await freePort();
    const ended = run(nc, ['-l', '-p', String(at)], 'HTTP/1.0 200 OK\n\n7\n');
    expect(await visit(at)).toBe('HTTP/1.0 200 OK\n\n7\n');
    expect(await ended).toEqual({ code: 0, out: 'GET / HTTP/1.1\r\n\r\n' });
  });
  test('-lk -e starts a program for each', async () => {
    const at = await freePort();
    const handler = 'read -r verb path rest; read -r _; echo "$0 $verb $path"';
    const words = ['-lkp', String(at), '-e', 'sh', '-c', handler, 'page'];
    const text = nc.replaceAll(libexec, folder);
    const child = spawn('sh', ['-c', text, 'sh', ...words], { stdio: 'ignore' });
    try {
      expect(await visit(at)).toBe('page GET /\n');
      expect(await visit(at)).toBe('page GET /\n');
    } finally {
      child.kill();
    }
  });
});

test('nslookup of 1.28 asks the C library, so it needs no busybox', async () => {
  const getent = join(folder, 'getent');
  const text = '#!/bin/sh\n[ "$2" = redis.default ] && echo "10.0.0.7 STREAM whole.name"\n';
  writeFileSync(getent, text, { mode: 0o755 });
  const script = busyboxPrograms('1.28', null).nslookup.script.replace(
    `${libexec}/nslookup`,
    getent,
  );
  const found = await run(script, ['redis.default']);
  expect(found.code).toBe(0);
  expect(found.out).toContain('Address 1: 10.0.0.7 whole.name\n');
  expect((await run(script, ['mysql.default'])).code).toBe(1);
});

test.each(['nc', 'nslookup', 'ping'] as const)('%s reports a missing busybox', async (name) => {
  const pipe = join(folder, failurePipe);
  rmSync(pipe, { force: true });
  expect((await run(busyboxPrograms('1.36', null)[name].script, ['127.0.0.1'])).code).toBe(127);
  expect(readFileSync(pipe, 'utf8')).toBe('busybox\n');
});

test('nc reports an option of the images that it lacks, and fails at one that they lack too', async () => {
  const { script } = busyboxPrograms(null, '/bin/busybox').nc;
  const pipe = join(folder, failurePipe);
  writeFileSync(pipe, '');
  expect((await run(script, ['-Q', '127.0.0.1', '1'])).code).toBe(1);
  expect(readFileSync(pipe, 'utf8')).toBe('');
  await run(script, ['-zu', '127.0.0.1', '1']);
  expect(readFileSync(pipe, 'utf8')).toBe('nc_option\n');
});
