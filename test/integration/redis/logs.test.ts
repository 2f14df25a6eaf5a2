import { spawn, spawnSync } from 'node:child_process';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { startRefusal } from '../../../src/checker/diagnostics/server-log.ts';
import { exitLines, repeatedErrors, syncLines } from '../../../src/expectations/log-lines.ts';
import { fatalRefusal } from '../../../src/expectations/never-starts.ts';
import { refusalsIn } from '../../../src/expectations/start-refusals.ts';
import { parseLogLine } from '../../../src/redis/log-line.ts';
import { freePorts, redisProgram } from '../support/redis-process.ts';

/** Goal: the patterns for logs fit the words of this machine's server, and of those in RKC_TEST_SERVERS. */
const programs = [
  ['local', redisProgram()],
  ...['redis-6.2', 'redis-8.8', 'valkey-9.1']
    .map((name) => [
      name,
      join(process.env.RKC_TEST_SERVERS ?? '', name, 'bin', `${name.split('-')[0]}-server`),
    ])
    .filter(([, path]) => existsSync(path)),
];

/** Root may open any file. */
const asUser = { argv0: 'redis-server', ...(process.getuid() === 0 && { uid: 65534, gid: 65534 }) };

function folderWith(files = {}) {
  const cwd = mkdtempSync(join(tmpdir(), 'rkc-logs-'));
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));
  chmodSync(cwd, 0o777);
  for (const [name, given] of Object.entries(files)) {
    const [text, mode = 0o666] = [given].flat();
    writeFileSync(join(cwd, name), text);
    chmodSync(join(cwd, name), mode);
  }
  return cwd;
}

const aof = ['--appendonly', 'yes'];
const ping = '*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n';
const watching = (...lines) => ({ 's.conf': `${lines.join('\n')}\n` });
const monitor = 'sentinel monitor main 127.0.0.1 1 2';
const sentinel = ['s.conf', '--sentinel'];

describe.each(programs)('%s', (name, program) => {
  // biome-ignore format: one case in each line
  test.each([
    ['newer-format', { 'dump.rdb': 'REDIS0079\xff' }, [], true],
    ['damaged-rdb', { 'dump.rdb': 'no snapshot at all' }, [], true],
    ['truncated-aof', { 'appendonly.aof': `${ping}*2\r\n$3` }, [...aof, '--aof-load-truncated', 'no'], true],
    ['damaged-aof', { 'appendonly.aof': `${ping}rubbish\r\n${ping}` }, aof, true],
    ['damaged-nodes-conf', { 'nodes.conf': 'rubbish\n' }, ['--cluster-enabled', 'yes'], true],
    ['denied-data', { 'dump.rdb': ['', 0] }, [], true],
    ['denied-data', { 'appendonly.aof': [ping, 0] }, aof, true],
    ['denied-data', { 'nodes.conf': ['', 0] }, ['--cluster-enabled', 'yes'], true],
    ['missing-module', {}, ['--loadmodule', '/none.so'], true],
    ['missing-config', {}, ['/none.conf'], false],
    ['directive', { 'r.conf': 'maxmemory much\n' }, ['r.conf'], true],
    ['refused-host-name', watching('sentinel monitor main localhost 1 2'), sentinel, false],
    ['read-only-config', { 's.conf': [`${monitor}\n`, 0o444] }, sentinel, false],
    ['duplicate-monitor', watching(monitor, monitor), sentinel, true],
    ['empty-monitor', watching('sentinel monitor main  6379 2'), sentinel, false],
  ])('refuses to start with %s, given %j', async (id, files, args, isFinal) => {
    const [port] = await freePorts(1);
    // The bus needs a port too, 10,000 above the server's.
    const listen = ['--bind', '127.0.0.1', '--port', String(port - (port > 55_000 ? 10_000 : 0))];
    const { stdout, stderr } = spawnSync(program, [...args, ...listen], {
      ...asUser,
      cwd: folderWith(files),
      encoding: 'utf8',
      timeout: 20_000,
    });
    const log = stdout + stderr;
    const lines = exitLines(log);
    expect(refusalsIn(lines.map((line) => parseLogLine(line)?.text ?? line))[0]?.id, log).toBe(id);
    expect(startRefusal(lines, args === sentinel)).not.toBeNull();
    expect(fatalRefusal(log) !== null, log).toBe(isFinal);
  });

  test('refuses a folder of append-only files that it may not enter', async () => {
    const [cwd, [port]] = [folderWith(), await freePorts(1)];
    mkdirSync(join(cwd, name === 'redis-6.2' ? 'unused' : 'appendonlydir'), { mode: 0o555 });
    chmodSync(cwd, name === 'redis-6.2' ? 0o555 : 0o777);
    const args = [...aof, '--bind', '127.0.0.1', '--port', String(port)];
    const { stdout } = spawnSync(program, args, {
      ...asUser,
      cwd,
      encoding: 'utf8',
      timeout: 20_000,
    });
    chmodSync(cwd, 0o777);
    expect(fatalRefusal(stdout)?.reason, stdout).toBe('cannot read its data files');
  });

  test('logs no error as a healthy Sentinel', async () => {
    const [port, watched] = await freePorts(2);
    const cwd = folderWith(watching(`sentinel monitor main 127.0.0.1 ${watched} 1`));
    let text = '';
    const start = async (args, awaited) => {
      const child = spawn(program, [...args, '--bind', '127.0.0.1'], { ...asUser, cwd });
      onTestFinished(() => new Promise((resolve) => child.once('close', resolve).kill('SIGKILL')));
      text = '';
      child.stdout.on('data', (data) => {
        text += data;
      });
      await vi.waitUntil(() => awaited.test(text), { timeout: 30_000, interval: 20 });
      child.stdout.removeAllListeners('data');
    };
    await start(['--port', String(watched)], /Ready to accept/);
    await start([...sentinel, '--port', String(port)], /\+monitor .*\n/);
    expect([repeatedErrors(text), fatalRefusal(text)], text).toEqual([[], null]);
  });

  const formats = name.startsWith('valkey')
    ? [
        ['--log-format', 'json'],
        ['--log-format', 'logfmt'],
        ['--log-timestamp-format', 'iso8601'],
        ['--log-timestamp-format', 'milliseconds'],
      ]
    : [];

  test.each([[[]], ...formats.map((one) => [one])])(
    'logs no error while healthy, with %j',
    async (format) => {
      const ports = await freePorts(3);
      const logs = ports.map((port, at) => {
        const follows = at === 0 ? [] : ['--replicaof', '127.0.0.1', String(ports[0])];
        const args = ['--bind', '127.0.0.1', '--port', String(port), '--protected-mode', 'no'];
        const quick = ['--repl-diskless-sync-delay', '0'];
        const options = { ...asUser, cwd: folderWith() };
        const own = {
          text: '',
          start: () => {
            const child = spawn(
              program,
              [...args, ...aof, ...quick, ...follows, ...format],
              options,
            );
            child.stdout.on('data', (data) => {
              own.text += data;
            });
            onTestFinished(
              () => new Promise((resolve) => child.once('close', resolve).kill('SIGKILL')),
            );
          },
        };
        return own;
      });
      for (const [at, log] of logs.entries()) {
        log.start();
        const awaited = at === 0 ? /Ready to accept/ : /Finished with success/;
        await vi.waitUntil(() => awaited.test(log.text), { timeout: 30_000, interval: 20 });
      }
      for (const { text } of logs) {
        expect([syncLines(text), repeatedErrors(text), fatalRefusal(text)]).toEqual([[], [], null]);
        const last = parseLogLine(text.trimEnd().split('\n').at(-1));
        expect(last.atMs).not.toBeNaN();
      }
    },
  );
});
