/** `npm run bench -- judging [REPORT_DIR…]`: `check` by dist/ and by an earlier commit, in turns. */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { ownCli } from './beside-release.ts';
import { measureCheck } from './check.ts';
import { unpackRelease } from './release.ts';
import { writeScaledReport } from './scaled-report.ts';
import { reportTarget } from './target.ts';

const baseline = '107f281d';
const limit = 1.05;
const rounds = 11;
/** Passing runs with a probe, and with a stall and a repeat. */
const recordings = ['applications/timeout-below-delay-control', 'stored-runs/repeated'];

function unpackRecording(name: string, parent: string): string {
  const path = join(import.meta.dirname, '..', 'test', 'fixtures', `${name}.json.br`);
  const files = JSON.parse(brotliDecompressSync(readFileSync(path)).toString()) as Record<
    string,
    string
  >;
  const folder = join(parent, basename(name));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  return folder;
}

function defaultReports(parent: string): readonly string[] {
  const scaled = join(parent, 'million-requests');
  writeScaledReport(scaled, 1_000_000);
  return [...recordings.map((name) => unpackRecording(name, parent)), scaled];
}

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;
}

function compare(baseCli: string, folder: string): void {
  const times = Array.from({ length: rounds }, () => ({
    base: measureCheck(baseCli, folder).wallMs,
    own: measureCheck(ownCli, folder).wallMs,
  }));
  const baseMs = median(times.map(({ base }) => base));
  const ownMs = median(times.map(({ own }) => own));
  reportTarget(
    `${basename(folder)}: ${Math.round(ownMs)} ms, ${(ownMs / baseMs).toFixed(3)} times the ${Math.round(baseMs)} ms of ${baseline}`,
    `at most ${limit} times`,
    ownMs <= limit * baseMs,
  );
}

if (import.meta.main) {
  using release = unpackRelease(baseline);
  const given = process.argv.slice(2);
  const dir = mkdtempSync(join(tmpdir(), 'rkc-bench-'));
  try {
    for (const folder of given.length > 0 ? given : defaultReports(dir))
      compare(release.cli, folder);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
