import {
  closeSync,
  mkdtempSync,
  openSync,
  rmSync,
  statSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { availableParallelism, cpus, tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LineEvent } from '../src/model/application/event-lines/protocol.ts';
import { eventLinesFile, type LineRecord } from '../src/model/application/event-lines/records.ts';
import { prepareFile } from '../src/platform/own-files.ts';
import { digestEvidence } from '../src/stored/evidence-files.ts';
import { readStoredReport } from '../src/stored/stored-reports.ts';
import { type Checked, measureCheck } from './check.ts';
import { writeScaledReport } from './scaled-report.ts';

const rounds = 3;
const sizes = [100_000, 1_000_000] as const;
const requests = 4000;
const maxRssMb = 300;
/** Ten times the lines may take ten times as long, and a fifth more for noise. */
const maxRatio = 12;

const unixStartMs = 1_798_000_000_000;
/** The lines fill the scripted run, except while its Redis takes no writes. Times in ms. */
const run = { fromMs: 6000, downMs: 20_100, backMs: 27_700, toMs: 100_000 };
const workloads = ['web', 'worker', 'locker'] as const;
const podsEach = 4;
/** Three lines of a job, and two of a lock. */
const linesInStep = 5;
const locks = 1000;

function* records(count: number): Generator<LineRecord> {
  yield { kind: 'clock', clock: 0, offsetUs: -unixStartMs * 1000, errorUs: 1000, withinUs: 1000 };
  for (const name of workloads) {
    for (let pod = 0; pod < podsEach; pod++) {
      const place = { workload: `Deployment/${name}`, pod: `${name}-${pod}`, container: 'app' };
      yield { kind: 'source', ...place, restarts: 0, name: '1', clock: 0 };
    }
  }
  const printed = new Uint32Array(workloads.length * podsEach);
  const steps = count / linesInStep;
  const outageMs = run.backMs - run.downMs;
  for (let step = 0; step < steps; step++) {
    const upMs = run.fromMs + Math.floor((step / steps) * (run.toMs - run.fromMs - outageMs));
    const timeMs = unixStartMs + upMs + (upMs < run.downMs ? 0 : outageMs);
    const line = (workload: number, event: LineEvent, id: string, laterMs: number) => {
      const source = workload * podsEach + ((step + Math.floor(step / locks)) % podsEach);
      printed[source] = (printed[source] ?? 0) + 1;
      return { source, n: printed[source], timeMs: timeMs + laterMs, event, id };
    };
    const job = `00000000-0000-4000-8000-${String(step).padStart(12, '0')}`;
    const lock = `lock-${step % locks}`;
    yield line(0, 'enqueued', job, 0);
    yield line(1, 'started', job, 1);
    yield line(1, 'done', job, 2);
    yield { ...line(2, 'acquired', lock, 0), leaseMs: 2000 };
    yield line(2, 'released', lock, 1);
  }
  const end = { cutOffUs: (run.toMs + 1) * 1000, readUs: (run.toMs + 10) * 1000 };
  yield { kind: 'end', lines: count, end };
}

/** Writes the report folder of a healthy run with this many event lines. Returns their file. */
function writeReportWithLines(dir: string, count: number): string {
  writeScaledReport(dir, requests);
  const path = join(dir, eventLinesFile({}));
  prepareFile(path);
  const file = openSync(path, 'w');
  const batch: string[] = [];
  for (const record of records(count)) {
    batch.push(`${JSON.stringify(record)}\n`);
    if (batch.length === 10_000 || record.kind === 'end') writeSync(file, batch.splice(0).join(''));
  }
  closeSync(file);
  const report = readStoredReport(dir);
  const evidence = digestEvidence(dir, report);
  writeFileSync(join(dir, 'report.json'), JSON.stringify({ ...report, evidence }));
  return path;
}

function medianMs(runs: readonly Checked[], of: 'wallMs' | 'cpuMs'): number {
  return runs.map((one) => one[of]).sort((a, b) => a - b)[runs.length >> 1] ?? Number.NaN;
}

// `npm run bench -- lines [CLI]`: `check` on stored runs with few and with many event lines, in turns.
const cli = process.argv[2] ?? join(import.meta.dirname, '..', 'dist', 'cli.cjs');
const dir = mkdtempSync(join(tmpdir(), 'rkc-bench-'));
try {
  const cases = sizes.map((count) => {
    const folder = join(dir, String(count));
    return { count, folder, file: writeReportWithLines(folder, count), runs: [] as Checked[] };
  });
  for (let round = 0; round < rounds; round++) {
    for (const { count, folder, runs } of cases) {
      const checked = measureCheck(cli, folder);
      const { jobs, locks: seen } = checked.report.eventLines ?? {};
      if (jobs?.done !== count / linesInStep || seen?.grants !== count / linesInStep) {
        throw new Error(`${cli} did not judge all ${count} event lines`);
      }
      runs.push(checked);
    }
  }
  const rows = cases.map(({ count, file, runs }) => ({
    lines: count,
    verdict: runs[0]?.report.verdict,
    'wall, ms': Math.round(medianMs(runs, 'wallMs')),
    'CPU, ms': Math.round(medianMs(runs, 'cpuMs')),
    'peak RSS, MB': Math.round(Math.max(...runs.map((one) => one.maxRssMb))),
    'file, MB': Math.round(statSync(file).size / 1e6),
  }));
  console.log(`Node ${process.version}, ${availableParallelism()} cores of ${cpus()[0]?.model}`);
  console.log(`The median time and the highest memory of ${rounds} runs`);
  console.table(rows);
  const [few = 0, many = 0] = rows.map((row) => row['CPU, ms']);
  const peakMb = Math.max(...rows.map((row) => row['peak RSS, MB']));
  console.log(
    `Ten times the lines took ${(many / few).toFixed(1)} times the CPU time (at most ${maxRatio})`,
  );
  console.log(`The peak was ${peakMb} MB (at most ${maxRssMb})`);
  if (many / few > maxRatio || peakMb > maxRssMb) process.exitCode = 1;
} finally {
  rmSync(dir, { recursive: true, force: true });
}
