import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Report } from '../../src/model/report.ts';
import type { Concurrency } from '../support/machine/admission.ts';
import { starvation, withMoreRoom } from '../support/machine/run-for-verdict.ts';
import { takeRunSlot } from '../support/machine/run-slot.ts';
import { readReport } from '../support/run-tool.ts';

/**
 * Goal: what a new user does, as the README says it: clone, `npm start`, read the report.
 * Method: a clone of the commit under test, the machine's own Node, no Docker on PATH.
 */
const root = join(import.meta.dirname, '..', '..');
const isRoot = process.getuid?.() === 0;
const nobody = 65_534;

/** Without what this test's own Node brought: a new user has the machine's. */
function machinePath(): string {
  const entries = (process.env.PATH ?? '').split(':');
  return entries.filter((entry) => !entry.includes('node_modules')).join(':');
}

describe('a fresh clone', () => {
  let dir: string;
  let clone: string;
  beforeAll(() => {
    dir = mkdtempSync(join(tmpdir(), 'rkc-clone-'));
    clone = join(dir, 'clone');
    const cloned = spawnSync('git', ['-c', 'safe.directory=*', 'clone', '-q', root, clone]);
    expect(cloned.status, String(cloned.stderr)).toBe(0);
    chmodSync(dir, 0o755);
  });
  afterAll(() => rmSync(dir, { recursive: true, force: true }));

  interface Started {
    readonly exitCode: number | null;
    readonly output: string;
  }

  /** As the README says it; what a busy machine left inconclusive again, with more room. */
  async function npmStart(
    home: string,
    asUser: readonly string[],
    flags: readonly string[] = [],
  ): Promise<Started> {
    mkdirSync(home, { recursive: true });
    if (asUser.length > 0) spawnSync('chown', ['-R', `${nobody}:${nobody}`, dir]);
    const first = await start(home, asUser, flags, 'many');
    if (first.exitCode !== 2) return first;
    const starved = starvation(readReport(join(clone, 'report')).events);
    if (starved === null) return first;
    const roomy = withMoreRoom(flags);
    console.log(
      `undecided on a busy machine (${starved}); again, with more room: npm start -- ${roomy.join(' ')}`,
    );
    return start(home, asUser, roomy, 'few');
  }

  async function start(
    home: string,
    asUser: readonly string[],
    flags: readonly string[],
    concurrency: Concurrency,
  ): Promise<Started> {
    using _slot = await takeRunSlot(concurrency);
    const rest = flags.length > 0 ? ['--', ...flags] : [];
    const [command = 'npm', ...args] = [...asUser, 'npm', 'start', ...rest];
    const child = spawn(command, args, {
      cwd: clone,
      env: { PATH: machinePath(), HOME: home, LANG: 'C.UTF-8', DOCKER_HOST: 'tcp://127.0.0.1:1' },
      timeout: 420_000,
      // A session of its own, as every run has: in that of the tests, installing took five minutes.
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe'],
    });
    let output = '';
    for (const stream of [child.stdout, child.stderr]) {
      stream.setEncoding('utf8').on('data', (text: string) => {
        output += text;
      });
    }
    const [exitCode] = (await once(child, 'close')) as [number | null];
    return { exitCode, output };
  }

  function expectPromoted(report: Report): void {
    expect(report.verdict).toBe('pass');
    expect(report.environment.provider).toBe('embedded');
    const [fault] = report.faults;
    expect(fault?.mode).toBe('promoted');
    expect(fault?.newIp).not.toBe(fault?.oldIp);
    expect(report.operations.lost).toBe(0);
  }

  test.runIf(isRoot)('npm start as root: passes and leaves a report', async () => {
    const { exitCode, output } = await npmStart(join(dir, 'root-home'), []);
    expect(exitCode, output).toBe(0);
    expectPromoted(readReport(join(clone, 'report')).report);
  });

  test.runIf(isRoot)('what is missing: exit 3, as a plain user, naming the packages', () => {
    // a mount namespace of its own, in which the system's programs for links and rules are gone
    const script = `mount -t tmpfs tmpfs /usr/sbin && exec setpriv --reuid=${nobody} --regid=${nobody} --clear-groups npm start`;
    const env = { PATH: machinePath(), HOME: join(dir, 'user-home') };
    const args = ['--mount', 'sh', '-c', script];
    const result = spawnSync('unshare', args, { cwd: clone, env, encoding: 'utf8' });
    expect(result.status, result.stderr).toBe(3);
    expect(result.stderr).toMatch(/nftables/);
  });

  test('npm start as a plain user: the same', async () => {
    const asUser = isRoot
      ? ['setpriv', `--reuid=${nobody}`, `--regid=${nobody}`, '--clear-groups']
      : [];
    // The defaults are run once: by root where there is one.
    const short = isRoot ? ['--node-timeout', '2s', '--away', '1s', '--rate', '40'] : [];
    const { exitCode, output } = await npmStart(join(dir, 'user-home'), asUser, short);
    expect(exitCode, output).toBe(0);
    expectPromoted(readReport(join(clone, 'report')).report);
  });
});
