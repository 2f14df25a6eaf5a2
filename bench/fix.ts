/**
 * `npm run bench -- fix CHART [HELM FLAGS]`: `fix --lint-only` on a chart with findings, relative to one
 * `helm template`, and `lint` without findings, relative to the last release. Exits with 1 above a limit.
 */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { lastRelease, ownCli } from './beside-release.ts';
import { unpackRelease } from './release.ts';

const [maxFixRatio, maxLintRatio] = [40, 1.1];
const turns = 5;

const [given, ...flags] = process.argv.slice(2);
if (given === undefined) {
  console.error('bench: name the folder or the archive of a chart');
  process.exit(64);
}

using folder = mkdtempDisposableSync(join(tmpdir(), 'rkc-bench-fix-'));
using release = unpackRelease(lastRelease);

/** @throws Error unless the output has `expected`, since a command that ends early is quick too */
function wallMs([program = '', ...args]: readonly string[], expected: string): number {
  const startMs = performance.now();
  const { stdout, stderr } = spawnSync(program, args, {
    cwd: folder.path,
    encoding: 'utf8',
    timeout: 600_000,
    maxBuffer: 2 ** 28,
  });
  if (!stdout?.includes(expected))
    throw new Error(`${args.join(' ')}: no ${expected} in\n${stdout}${stderr}`);
  return performance.now() - startMs;
}

/** The two take turns, and each counts with its best time. */
function compare(title: string, own: () => number, other: () => number, maxRatio: number): void {
  const pairs = Array.from({ length: turns }, () => [own(), other()] as const);
  const best = (side: 0 | 1) => Math.round(Math.min(...pairs.map((pair) => pair[side])));
  const ratio = best(0) / best(1);
  console.log(
    `${title}: ${best(0)} ms / ${best(1)} ms = ${ratio.toFixed(2)} (at most ${maxRatio})`,
  );
  if (ratio > maxRatio) process.exitCode = 1;
}

const chart = `./${basename(given)}`;
cpSync(given, join(folder.path, chart), { recursive: true });
writeFileSync(join(folder.path, 'own-values.yaml'), '');
const values = ['--values', 'own-values.yaml', ...flags];
compare(
  'fix --lint-only / helm template',
  () =>
    wallMs(
      [process.execPath, ownCli, 'fix', '--lint-only', '--json', '--chart', chart, ...values],
      'diff --git',
    ),
  () => wallMs(['helm', 'template', chart, ...values], 'kind:'),
  maxFixRatio,
);

const healthy = join(import.meta.dirname, '../manifests/standalone.yaml');
const lintWith = (cli: string) => () =>
  wallMs([process.execPath, cli, 'lint', '--manifests', healthy, '--json'], '"findings": []');
compare(`lint / lint of ${lastRelease}`, lintWith(ownCli), lintWith(release.cli), maxLintRatio);
