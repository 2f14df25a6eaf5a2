import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { availableParallelism, cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Report } from '../src/model/report.ts';
import { baselineRelease, unpackRelease } from './release.ts';
import { compressReport, writeScaledReport } from './scaled-report.ts';

/** What one `check` took as a whole process, with all its threads. */
export interface Checked {
  readonly report: Report;
  readonly wallMs: number;
  readonly cpuMs: number;
  readonly maxRssMb: number;
}

const reportUsage = `import { writeSync } from 'node:fs';
process.on('exit', () => writeSync(3, JSON.stringify(process.resourceUsage())));`;

export function measureCheck(cli: string, reportDir: string): Checked {
  const preload = `data:text/javascript,${encodeURIComponent(reportUsage)}`;
  const startMs = performance.now();
  const { status, output } = spawnSync(
    process.execPath,
    ['--import', preload, cli, 'check', reportDir, '--json'],
    { stdio: ['ignore', 'pipe', 'inherit', 'pipe'], encoding: 'utf8', timeout: 600_000 },
  );
  const wallMs = performance.now() - startMs;
  if (status !== 0) throw new Error(`${cli} check ended with ${status}: ${output[1]}`);
  const usage = JSON.parse(output[3] ?? '') as NodeJS.ResourceUsage;
  return {
    report: JSON.parse(output[1] ?? '') as Report,
    wallMs,
    cpuMs: (usage.userCPUTime + usage.systemCPUTime) / 1000,
    maxRssMb: (usage.maxRSS * 1024) / 1e6,
  };
}

const rounds = 3;

// `npm run bench -- check [COUNT]`: dist/ beside an earlier release, in turns on the same folder.
if (import.meta.main) {
  const count = Number(process.argv[2] ?? 10_000_000);
  const cli = join(import.meta.dirname, '..', 'dist', 'cli.cjs');
  using release = unpackRelease();
  const dir = mkdtempSync(join(tmpdir(), 'rkc-bench-'));
  try {
    const [plain, compressed] = [join(dir, 'plain'), join(dir, 'compressed')];
    writeScaledReport(plain, count);
    compressReport(plain, compressed);
    const cases = [
      { name: baselineRelease, cli: release.cli, folder: plain, file: 'history.ndjson' },
      { name: 'dist/', cli, folder: plain, file: 'history.ndjson' },
      { name: 'dist/, compressed', cli, folder: compressed, file: 'history.ndjson.gz' },
    ].map((one) => ({ ...one, runs: [] as Checked[] }));
    for (let round = 0; round < rounds; round++) {
      for (const one of cases) one.runs.push(measureCheck(one.cli, one.folder));
    }
    const median = (runs: readonly Checked[], of: 'wallMs' | 'cpuMs') =>
      runs.map((run) => run[of]).sort((a, b) => a - b)[runs.length >> 1] ?? Number.NaN;
    const baseMs = median(cases[0]?.runs ?? [], 'wallMs');
    const rounded = (value: number) => Number(value.toFixed(2));
    console.log(`Node ${process.version}, ${availableParallelism()} cores of ${cpus()[0]?.model}`);
    console.log(`The median time and the highest memory of ${rounds} runs`);
    console.table(
      cases.map(({ name, folder, file, runs }) => ({
        check: name,
        requests: runs[0]?.report.operations.attempted,
        verdict: runs[0]?.report.verdict,
        'wall, s': rounded(median(runs, 'wallMs') / 1000),
        'CPU, s': rounded(median(runs, 'cpuMs') / 1000),
        'times as fast': rounded(baseMs / median(runs, 'wallMs')),
        'peak RSS, MB': Math.round(Math.max(...runs.map(({ maxRssMb }) => maxRssMb))),
        'history, MB': Math.round(statSync(join(folder, file)).size / 1e6),
      })),
    );
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
