import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import { eachOnce, parseManifests } from '../src/kube/manifest-text.ts';
import { validateManifests } from '../src/kube/validate.ts';
import { lintObjects } from '../src/lint/findings.ts';
import { lintText } from '../src/lint/text.ts';
import { plural } from '../src/report/text/plural.ts';
import { ownCli } from './beside-release.ts';
import { release130, unpackRelease } from './release.ts';
import { compare } from './target.ts';

const maxRatio = 1.05;

const setups = ['cluster', 'sentinel', 'standalone'].map((name) =>
  readFileSync(join(import.meta.dirname, `../manifests/${name}.yaml`), 'utf8'),
);
/** The names and labels of the shipped manifests, and not their programs, files or ports. */
const names =
  /(?<=(?:^ {0,2}name|^ {12}name|app|serviceName|serviceAccountName): )redis(?=[\w-]*$)/gm;

/** Files with `count` objects or just over: copies of the shipped set-ups, all in one namespace. */
export function manifestsWith(count: number): readonly string[] {
  const files: string[] = [];
  for (let objects = 0; objects < count;) {
    const text = setups[files.length % setups.length] ?? '';
    files.push(text.replaceAll(names, `redis${files.length}`));
    objects += text.match(/^kind:/gm)?.length ?? 0;
  }
  return files;
}

function cpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}

/** `lintMs` is all that the command does, parsing included. */
export function measure(count: number) {
  const files = manifestsWith(count);
  const startMs = cpuMs();
  const parsed = files.flatMap((text, index) => parseManifests(text, `${index}.yaml`));
  const parseMs = cpuMs() - startMs;
  const objects = eachOnce(parsed);
  validateManifests(objects);
  const result = lintObjects(objects);
  lintText(result);
  const lintMs = cpuMs() - startMs;
  const { servers, findings } = result;
  return {
    objects: objects.length,
    servers: servers.length,
    findings: findings.length,
    parseMs,
    lintMs,
  };
}

/** @throws Error unless lint lists servers, since a command that ends early is quick too */
function commandMs(cli: string, file: string): number {
  const startMs = performance.now();
  const args = [cli, 'lint', '--manifests', file, '--json'];
  const { stdout, stderr } = spawnSync(process.execPath, args, {
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
  });
  if (!stdout.includes('"container"')) throw new Error(`${args.join(' ')}: ${stdout}${stderr}`);
  return performance.now() - startMs;
}

function compareWithRelease(): void {
  using release = unpackRelease(release130);
  using folder = mkdtempDisposableSync(join(tmpdir(), 'rkc-bench-lint-'));
  const file = join(folder.path, 'manifests.yaml');
  for (const count of [1, 200]) {
    const files = manifestsWith(count);
    writeFileSync(file, files.join('\n---\n'));
    compare(
      `lint / lint of ${release130}, ${plural(files.length, 'set-up')}`,
      () => commandMs(ownCli, file),
      () => commandMs(release.cli, file),
      maxRatio,
    );
  }
}

// `npm run bench -- lint`: the CPU time of lint, relative to parsing alone and to a tenth of the input.
// Then the whole command, relative to 1.3.0.
if (import.meta.main) {
  measure(1000); // the compiler's warm-up belongs to neither size
  const [small, large] = [measure(1000), measure(10_000)] as const;
  console.log(`Node ${process.version}, ${cpus().length} CPUs`);
  console.table(
    [small, large].map(({ parseMs, lintMs, ...counts }) => ({
      ...counts,
      'parse, CPU ms': Math.round(parseMs),
      'lint, CPU ms': Math.round(lintMs),
      'lint / parse': Number((lintMs / parseMs).toFixed(2)),
    })),
  );
  const growth = large.lintMs / small.lintMs;
  console.log(`ten times the input takes ${growth.toFixed(1)} times as long`);
  if (small.lintMs > 2 * small.parseMs || growth > 12) process.exitCode = 1;
  compareWithRelease();
}
