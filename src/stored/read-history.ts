import { existsSync, statSync } from 'node:fs';
import { buildHistory, type History } from '../checker/history.ts';
import { free } from '../model/columns.ts';
import { InfrastructureError } from '../model/errors.ts';
import { maxGeneratorIndex, type Operation, outcomes } from '../model/operation.ts';
import { chunkBytes, readChunk } from '../platform/files.ts';
import { gunzipSmall, type Piece } from '../platform/ndjson/gunzip.ts';
import { type Lines, openLines, unreadableLine } from '../platform/ndjson/reader.ts';
import { resultsOf, spareThreads } from '../platform/threads.ts';
import { minLineBytes, type ScannedChunk, scanChunk } from './history-lines.ts';
import { minThreadedBytes, startTask } from './thread-tasks.ts';

/** Roughly how much smaller gzip makes a history; used only to reserve memory. */
const usualExpansion = 10;

/**
 * Reads history.ndjson or history.ndjson.gz into columns. A run that ended before its load started
 * may have no history. `onScanned` is called when only sorting is left.
 * @throws UsageError with file and line for what is not a request
 */
export function readHistory(path: string, onScanned?: () => void): History {
  const bytes = existsSync(path) ? statSync(path).size : 0;
  const isCompressed = path.endsWith('.gz');
  const builder = buildHistory(
    Math.ceil((bytes * (isCompressed ? usualExpansion : 1)) / minLineBytes),
  );
  const lines = openLines(path, (value) => builder.add(asOperation(value)));
  const chunks = isCompressed && bytes > 0 ? expandedChunks(path, lines) : plainChunks(path, bytes);
  for (const { head, rows, rest } of chunks) {
    lines.push(head);
    const before = builder.size;
    try {
      builder.addRows(rows);
    } catch (cause) {
      lines.skip(builder.size - before);
      throw lines.errorAtNext(unreadableLine(cause), cause);
    }
    lines.skip(rows.count);
    free(rows.numbers);
    lines.push(rest);
  }
  lines.end();
  onScanned?.();
  return builder.finish();
}

function* plainChunks(path: string, bytes: number): Generator<ScannedChunk> {
  const chunks = Math.ceil(bytes / chunkBytes);
  const count = bytes < minThreadedBytes ? 0 : spareThreads();
  using threads = startTask<ScannedChunk | null>({ kind: 'scan', path, chunks }, count);
  yield* resultsOf(threads, chunks, (index) => scanChunk(readChunk(path, index)));
}

function* expandedChunks(path: string, lines: Lines): Generator<ScannedChunk> {
  for (const bytes of expandedBytes(path, lines)) yield scanChunk(bytes);
}

/**
 * The content of a gzip file in pieces, each valid until the next. zlib streams only asynchronously,
 * so a file that is large or damaged is expanded by a thread.
 */
export function* expandedBytes(path: string, lines: Lines): Generator<Uint8Array> {
  const small = gunzipSmall(path, minThreadedBytes);
  if (small !== null) {
    for (let at = 0; at < small.length; at += chunkBytes) {
      yield small.subarray(at, at + chunkBytes);
    }
    return;
  }
  using threads = startTask<Piece>({ kind: 'gunzip', path }, 1);
  for (let index = 0; ; index++) {
    let posted = threads.poll(index);
    for (; posted === null; posted = threads.poll(index)) {
      if (!threads.wait()) {
        throw new InfrastructureError(`no worker thread expanded ${path}; gunzip it and try again`);
      }
    }
    threads.took(index);
    const piece = posted.result;
    if ('problem' in piece) {
      if (piece.problem === null) return;
      throw lines.errorAtNext(piece.problem);
    }
    yield piece.bytes;
    free(piece.bytes);
  }
}

/** @throws TypeError when a line's value is not a request */
export function asOperation(value: unknown): Operation {
  const line = value as Operation;
  const isOperation =
    typeof line?.id === 'string' &&
    typeof line.key === 'string' &&
    Number.isFinite(line.intendedUs) &&
    Number.isFinite(line.startUs) &&
    Number.isFinite(line.endUs) &&
    outcomes.includes(line.outcome) &&
    (line.value === null || Number.isFinite(line.value)) &&
    hasValidGenerator(line);
  if (!isOperation) throw new TypeError('it is not a request of the history');
  return line;
}

function hasValidGenerator({ generator = 0, clockErrorUs = 0 }: Operation): boolean {
  const isIndex = Number.isInteger(generator) && generator >= 0 && generator <= maxGeneratorIndex;
  return isIndex && Number.isFinite(clockErrorUs) && clockErrorUs >= 0;
}
