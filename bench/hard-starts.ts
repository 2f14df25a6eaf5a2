/**
 * `npm run bench -- hard-starts`: the wall time of the required check of an edited start script on the
 * hardened Sentinel, relative to that of a changed memory limit. Exits with 1 above the limit.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ownCli } from './beside-release.ts';

const maxRatio = 2;
const shipped = readFileSync(
  join(import.meta.dirname, '../manifests/sentinel-hardened.yaml'),
  'utf8',
);

/** @throws Error unless the check passes */
function secondsOf(from: string, to: string): number {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'rkc-bench-'));
  for (const [side, text] of Object.entries({
    base: shipped,
    change: shipped.replaceAll(from, to),
  })) {
    mkdirSync(join(folder.path, side));
    writeFileSync(join(folder.path, side, 'redis.yaml'), text);
  }
  const args =
    'run --manifests redis.yaml --only-redis --base ../base --provider embedded --rate 60';
  const startMs = performance.now();
  const { status, stdout, stderr } = spawnSync(process.execPath, [ownCli, ...args.split(' ')], {
    cwd: join(folder.path, 'change'),
    timeout: 1_800_000,
  });
  if (status !== 0) throw new Error(`${to}: exit ${status}\n${stdout}${stderr}`);
  return (performance.now() - startMs) / 1000;
}

const memory = secondsOf('memory: 512Mi', 'memory: 640Mi');
const script = secondsOf('say "watching', 'say "monitoring');
console.log(
  `${script.toFixed(0)} s, a memory limit ${memory.toFixed(0)} s: ${(script / memory).toFixed(2)} times as long`,
);
process.exitCode = script / memory > maxRatio ? 1 : 0;
