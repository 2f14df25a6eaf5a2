import { execFileSync, spawn } from 'node:child_process';
import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { identityLines, isDeniedReplay, loadLines } from '../../../src/expectations/log-lines.ts';
import { refusalsIn } from '../../../src/expectations/start-refusals.ts';
import {
  checkedReplay,
  hasDefault,
  verifiedPeers,
  writableFolder,
} from '../../../src/redis/changed-defaults.ts';
import { freePorts, redisProgram } from '../support/redis-process.ts';

/** Goal: the table says rightly which defaults this machine's server has, and each in RKC_TEST_SERVERS. */
const others = process.env.RKC_TEST_SERVERS ?? '';
const programs = [
  redisProgram(),
  ...(existsSync(others) ? readdirSync(others) : [])
    .map((name) => join(others, name, 'bin', `${name.split('-')[0]}-server`))
    .filter((path) => existsSync(path)),
];
/** Root may write to any folder. */
const asUser = { argv0: 'redis-server', ...(process.getuid() === 0 && { uid: 65534, gid: 65534 }) };

function folderWith(files: Record<string, string>): string {
  const cwd = mkdtempSync(join(tmpdir(), 'rkc-defaults-'));
  onTestFinished(() => {
    chmodSync(cwd, 0o700);
    rmSync(cwd, { recursive: true });
  });
  chmodSync(cwd, 0o777);
  for (const [name, text] of Object.entries(files)) {
    writeFileSync(join(cwd, name), text);
    chmodSync(join(cwd, name), 0o666);
  }
  return cwd;
}

const commands = (...lines: string[]) =>
  lines
    .map((line) => line.split(' '))
    .map(
      (words) =>
        `*${words.length}\r\n${words.map((one) => `$${one.length}\r\n${one}\r\n`).join('')}`,
    )
    .join('');

describe.each(programs)('%s', (program) => {
  const answer = execFileSync(program, ['--version'], { ...asUser, encoding: 'utf8' });
  const family = /valkey/i.test(program) ? 'valkey' : 'redis';
  const version = { family, version: /v=(\S+)/.exec(answer)[1] } as const;

  /** Starts the program, and gives its log once that has what is awaited. */
  async function logOf(cwd: string, args: string[], awaited: RegExp): Promise<string> {
    const child = spawn(program, [...args, '--bind', '127.0.0.1'], { ...asUser, cwd });
    const closed = new Promise((resolve) => child.once('close', resolve));
    onTestFinished(async () => {
      child.kill('SIGKILL');
      await closed;
    });
    let log = '';
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (data) => {
        log += data;
      });
    await vi.waitFor(() => expect(log).toMatch(awaited), { timeout: 30_000, interval: 20 });
    return log;
  }

  test.each([
    ['user default off', hasDefault(version, checkedReplay)],
    [checkedReplay.cureLine, false],
  ])('with "%s", it drops a transaction: %s', async (line, drops) => {
    const [port] = await freePorts(1);
    const cwd = folderWith({
      'r.conf': `appendonly yes\nport ${port}\n${line}\nuser app on >word ~* +@all\n`,
      'appendonly.aof': commands('MULTI', 'SET key kept', 'EXEC'),
    });
    const log = await logOf(cwd, ['r.conf'], /Ready to accept/);
    expect(loadLines(log).some(isDeniedReplay), log).toBe(drops);
    const ask = (...words: string[]) =>
      execFileSync('redis-cli', ['-h', '127.0.0.1', '-p', `${port}`, ...words], {
        encoding: 'utf8',
        stdio: 'pipe',
      }).trim();
    expect(ask('--user', 'app', '--pass', 'word', 'get', 'key')).toBe(drops ? '' : 'kept');
    expect(ask('get', 'key')).toContain('NOAUTH');
  });

  test('a Sentinel refuses a folder that it may not write to, if the table says so', async () => {
    const [port, unused] = await freePorts(2);
    const cwd = folderWith({
      's.conf': `port ${port}\nsentinel monitor main 127.0.0.1 ${unused} 1\n`,
    });
    chmodSync(cwd, 0o555);
    const log = await logOf(cwd, ['s.conf', '--sentinel'], /Exiting|\+monitor/);
    const refusals = refusalsIn(log.split('\n')).map(({ id }) => id);
    expect(refusals, log).toEqual(hasDefault(version, writableFolder) ? ['read-only-folder'] : []);
  });

  const verifies = hasDefault(version, verifiedPeers);
  const cures = verifies ? [verifiedPeers.optOut.join(' '), 'tls-expected-peer-name kv'] : [];

  test.each([['', verifies], ...cures.map((line) => [line, false])])(
    'with "%s", a Sentinel refuses a certificate without its address: %s',
    async (line, refuses) => {
      const [master, port] = await freePorts(2);
      const tls =
        'port 0\ntls-replication yes\ntls-cert-file crt\ntls-ca-cert-file crt\ntls-key-file key\n';
      const cwd = folderWith({
        key: '',
        crt: '',
        'r.conf': `${tls}tls-port ${master}\n`,
        's.conf': `${tls}tls-port ${port}\n${line}\nsentinel monitor main 127.0.0.1 ${master} 1\n`,
      });
      const request =
        'req -x509 -newkey rsa:2048 -nodes -subj /CN=kv -addext subjectAltName=DNS:kv -keyout key -out crt';
      execFileSync('openssl', request.split(' '), { cwd, stdio: 'pipe' });
      chmodSync(join(cwd, 'key'), 0o644);
      await logOf(cwd, ['r.conf'], /Ready to accept/);
      const started = logOf(
        cwd,
        ['s.conf', '--sentinel'],
        refuses ? /identity-mismatch.*\n/ : /\+monitor/,
      );
      expect(identityLines(await started)).toHaveLength(Number(refuses));
      const cli = `-h 127.0.0.1 -p ${port} --tls --cacert crt --cert crt --key key --insecure sentinel master main`;
      // A Sentinel learns its master's run id only over a link that works.
      const knowsMaster = () =>
        /runid\n[\da-f]{40}/.test(
          execFileSync('redis-cli', cli.split(' '), { cwd, encoding: 'utf8' }),
        );
      await vi.waitFor(() => expect(knowsMaster()).toBe(!refuses), { timeout: 30_000 });
    },
  );
});
