/**
 * The evidence of one run of each known-bad set-up and control, so that unit tests can judge it again.
 * A recording is a brotli-compressed JSON object: path in the report folder → text.
 */

import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { Evidence } from '../../src/checker/run-index.ts';
import { judgeStored } from '../../src/cli/check-command.ts';
import type { Report } from '../../src/model/report.ts';
import { writeMarker } from '../../src/platform/own-files.ts';
import { digestEvidence } from '../../src/stored/evidence-files.ts';
import { readEvidence } from '../../src/stored/stored-evidence.ts';
import type { ControlName } from './entries.ts';

type Files = Readonly<Record<string, string>>;

const root = join(import.meta.dirname, '..', '..');
export const recordingsFolder = join(root, 'test', 'fixtures', 'known-bad');

/** The name of a control's run and recording. A known-bad set-up goes by that of its entry. */
export function controlRunName(name: ControlName): string {
  return `control-${name.toLowerCase().replaceAll(/\W+/g, '-')}`;
}

/**
 * Stores report.json and the files that it has digests of. Paths into the checkout and the run's
 * own folder become relative, and the digests are computed again for that.
 */
export function record(name: string, reportDir: string, checkout = root): void {
  const read = (file: string) =>
    readFileSync(join(reportDir, file), 'utf8')
      .replaceAll(`${dirname(reportDir)}/`, '')
      .replaceAll(`${checkout}/`, '');
  const report = JSON.parse(read('report.json')) as Report;
  const paths = (report.evidence ?? [])
    .map(({ file }) => file)
    .filter((file) => !file.includes('#'));
  const files = Object.fromEntries(paths.map((file) => [file, read(file)]));
  const evidence = inFolder(files, (dir) => digestEvidence(dir, report));
  const text = JSON.stringify({ ...files, 'report.json': JSON.stringify({ ...report, evidence }) });
  const params = { [constants.BROTLI_PARAM_QUALITY]: 10, [constants.BROTLI_PARAM_LGWIN]: 24 };
  mkdirSync(recordingsFolder, { recursive: true });
  writeFileSync(pathOf(name), brotliCompressSync(text, { params }));
}

/** The report as the run wrote it, and as today's checker judges the same evidence. */
export function replay(name: string): { readonly recorded: Report; readonly judged: Report } {
  const { files, recorded } = unpack(name);
  return { recorded, judged: inFolder(files, judgeStored) };
}

/** For tests that change a recorded run before they judge it. */
export function recordedEvidence(name: string): Evidence {
  const { files, recorded } = unpack(name);
  return inFolder(files, (dir) => readEvidence(dir, recorded));
}

function unpack(name: string): { readonly files: Files; readonly recorded: Report } {
  if (!existsSync(pathOf(name))) {
    throw new Error(`${name} has no recording: npm run test:known-bad -- --record --only ENTRY`);
  }
  const files = JSON.parse(brotliDecompressSync(readFileSync(pathOf(name))).toString()) as Files;
  const recorded = JSON.parse(files['report.json'] ?? '') as Report;
  return { files, recorded };
}

function pathOf(name: string): string {
  return join(recordingsFolder, `${name}.json.br`);
}

function inFolder<T>(files: Files, use: (dir: string) => T): T {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-recording-'));
  try {
    // Only the tool's own files get a digest.
    writeMarker(dir, '', Object.keys(files));
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(dir, file)), { recursive: true });
      writeFileSync(join(dir, file), text);
    }
    return use(dir);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
