import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { recordingsFolder } from '../../../../scripts/known-bad/recordings.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Report } from '../../../../src/model/report.ts';
import { readHistory } from '../../../../src/stored/read-history.ts';
import { withFaultList } from '../../../../src/stored/stored-fault-list.ts';

function filesOf(name: string): Readonly<Record<string, string>> {
  const packed = readFileSync(join(recordingsFolder, `${name}.json.br`));
  return JSON.parse(brotliDecompressSync(packed).toString());
}

/** The requests of a known-bad recording. */
export function recordedHistory(name: string): ReturnType<typeof readHistory> {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-history-'));
  try {
    const path = join(dir, 'history.ndjson');
    writeFileSync(path, filesOf(name)['history.ndjson'] ?? '');
    return readHistory(path);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}

/** The report of a known-bad recording, and its events up to the end of its last fault. */
export function recordedFault(name: string): {
  readonly report: Report;
  readonly events: readonly RunEvent[];
} {
  const files = filesOf(name);
  const lines = (files['events.ndjson'] ?? '').trimEnd().split('\n');
  const events = lines.map((line) => JSON.parse(line) as RunEvent);
  const drainAt = events.findIndex((event) => event.kind === 'phase' && event.name === 'drain');
  const report = withFaultList(JSON.parse(files['report.json'] ?? '') as Report);
  return { report, events: events.slice(0, drainAt) };
}
