/**
 * `npm run bench -- required-check [REPOSITORY PLAN]`: the wall time of the whole check of a changed
 * setting, relative to a release. With a repository that has an uncommitted change, it measures
 * `lint --base HEAD` there instead, relative to plain `lint`. Exits with 1 above the limit.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { commitAsMain, openSample } from '../test/support/tutorial.ts';
import { ownCli } from './beside-release.ts';
import { unpackRelease } from './release.ts';

const released = '5193963e';

/** @throws Error unless the command passes */
function secondsOf(cwd: string, ...args: readonly string[]): number {
  const startMs = performance.now();
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd, timeout: 900_000 });
  if (status !== 0) throw new Error(`${args.join(' ')}: exit ${status}\n${stdout}${stderr}`);
  return (performance.now() - startMs) / 1000;
}

function report(seconds: number, peer: string, peerSeconds: number, maxRatio: number): void {
  const ratio = seconds / peerSeconds;
  console.log(
    `${seconds.toFixed(1)} s, ${peer} ${peerSeconds.toFixed(1)} s: ${ratio.toFixed(2)} times as long`,
  );
  process.exitCode = ratio > maxRatio ? 1 : 0;
}

const [repository, plan] = process.argv.slice(2);
if (repository && plan) {
  const lint = (...more: string[]): number =>
    Math.min(...[1, 2, 3].map(() => secondsOf(repository, ownCli, 'lint', plan, ...more)));
  report(lint('--base', 'HEAD'), 'lint', lint(), 3);
} else {
  using release = unpackRelease(released);
  using sample = openSample('swap');
  commitAsMain(sample.dir);
  const file = join(sample.dir, 'redis.yaml');
  writeFileSync(file, readFileSync(file, 'utf8').replace('--dir', "--hz, '20', --dir"));
  const args = 'run --manifests redis.yaml --base main --provider embedded --rate 60'.split(' ');
  report(
    secondsOf(sample.dir, ownCli, ...args),
    released,
    secondsOf(sample.dir, release.cli, ...args),
    0.7,
  );
}
