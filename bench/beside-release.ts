/** The same run with this checkout's bundle and with the last release. */
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Report } from '../src/model/report.ts';
import { startTool } from '../test/support/run-tool.ts';

export const lastRelease = '107f281d';
export const ownCli = join(import.meta.dirname, '..', 'dist', 'cli.cjs');

const runTimeoutMs = 15 * 60_000;

export interface TimedRun extends Disposable {
  /** The verdict, or how the run ended without one. */
  readonly outcome: string;
  readonly reasons: readonly string[];
  readonly seconds: number;
  /** Disposing removes it. */
  readonly reportDir: string;
}

/**
 * Runs `cli run` to its end. The releases have no default crash, so this checkout runs without it
 * too, unless the flags have `--crash`.
 */
export async function timedRun(
  cli: string,
  flags: readonly string[],
  provider = 'embedded',
): Promise<TimedRun> {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-bench-'));
  const reportDir = join(dir, 'report');
  const env = { ...process.env, XDG_STATE_HOME: join(dir, 'state') };
  const dropsCrash = cli === ownCli && !flags.some((flag) => flag.startsWith('--crash'));
  const startMs = performance.now();
  const { child, result } = startTool({ program: cli, dir, env, withDefaultClient: true }, [
    ...['run', '--provider', provider, '--report-dir', reportDir],
    ...(dropsCrash ? ['--crash=false'] : []),
    ...flags,
  ]);
  const limit = setTimeout(() => child.kill('SIGTERM'), runTimeoutMs);
  const { exitCode, stderr } = await result.finally(() => clearTimeout(limit));
  const seconds = (performance.now() - startMs) / 1000;
  const path = join(reportDir, 'report.json');
  const report = existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as Report) : null;
  return {
    outcome: report?.verdict ?? `exit ${exitCode}`,
    reasons: report?.reasons ?? [stderr.trim().split('\n').at(-1) ?? ''],
    seconds,
    reportDir,
    [Symbol.dispose]: () => rmSync(dir, { recursive: true, force: true }),
  };
}
