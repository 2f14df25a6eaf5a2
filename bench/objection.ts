/**
 * `npm run bench -- objection`: the wall time until `fix --base` objects to a removed probe, relative to
 * `lint --base` of the same edit. The two take turns. Exits with 1 above the limit.
 */
import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { commitAsMain, openSample } from '../test/support/tutorial.ts';
import { ownCli } from './beside-release.ts';

const maxRatio = 2;
const rounds = 7;

using sample = openSample('shop');
commitAsMain(sample.dir);
const file = join(sample.dir, 'deploy/redis.yaml');
writeFileSync(file, readFileSync(file, 'utf8').replace('readinessProbe', 'startupProbe'));

function secondsOf(command: string, expected: string): number {
  const args = [ownCli, command, '--manifests', 'deploy', '--only-redis', '--base', 'main'];
  const startMs = performance.now();
  const { stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: sample.dir,
    timeout: 120_000,
  });
  if (!stdout.includes(expected))
    throw new Error(`${command}: unexpected result:\n${stdout}${stderr}`);
  return (performance.now() - startMs) / 1000;
}

const seconds: [number[], number[]] = [[], []];
for (let round = 0; round < rounds; round++) {
  seconds[0].push(secondsOf('fix', 'an objection is open'));
  seconds[1].push(secondsOf('lint', 'What changed'));
}
const [fix = 0, lint = 0] = seconds.map((all) => all.toSorted((a, b) => a - b)[rounds >> 1]);
console.log(
  `${fix.toFixed(2)} s, lint --base ${lint.toFixed(2)} s: ${(fix / lint).toFixed(2)} times as long`,
);
process.exitCode = fix / lint > maxRatio ? 1 : 0;
