import { describeError, UsageError } from '../../model/errors.ts';
import { inputLimits, mebibytes } from '../../model/input-limits.ts';
import { chunksOf } from '../files.ts';

const newline = 0x0a;

/**
 * Passes the value of each line to `take`, in order. A file of any length needs only the memory of
 * one line. Empty lines are skipped.
 * @throws UsageError with file and line for a line that is not JSON or is longer than the limit; or
 * what `take` throws
 */
export function readNdjson(path: string, take: (value: unknown) => void): void {
  const lines = openLines(path, take);
  for (const chunk of chunksOf(path)) lines.push(chunk);
  lines.end();
}

/** `readNdjson` for a caller that gets the file's bytes by itself. */
export interface Lines {
  /** The next bytes, which may begin and end anywhere in a line. */
  push(bytes: Uint8Array): void;
  /** Counts whole lines that the caller has read in another way. */
  skip(count: number): void;
  /** An error at the first line that is not read yet. */
  errorAtNext(message: string, cause?: unknown): UsageError;
  end(): void;
}

export function unreadableLine(cause: unknown): string {
  return `this version cannot read the line: ${describeError(cause)}`;
}

export function openLines(path: string, take: (value: unknown) => void): Lines {
  let done = 0;
  let rest: Buffer[] = [];
  let restBytes = 0;
  const errorAtNext = (message: string, cause?: unknown) =>
    new UsageError(message, { position: { file: path, line: done + 1, column: 1 }, cause });
  const give = (text: string) => {
    try {
      if (text !== '') take(JSON.parse(text));
    } catch (cause) {
      throw errorAtNext(unreadableLine(cause), cause);
    }
    done++;
  };
  const checkLength = (bytes: number) => {
    if (bytes <= inputLimits.lineBytes) return;
    throw errorAtNext(
      `the line is longer than the limit of ${mebibytes(inputLimits.lineBytes)}; no run writes such a line`,
    );
  };
  return {
    push(bytes) {
      const chunk = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
      let from = 0;
      for (let at = chunk.indexOf(newline); at >= 0; at = chunk.indexOf(newline, from)) {
        checkLength(restBytes + at - from);
        if (rest.length === 0) give(chunk.toString('utf8', from, at));
        else {
          give(Buffer.concat([...rest, chunk.subarray(from, at)]).toString('utf8'));
          rest = [];
          restBytes = 0;
        }
        from = at + 1;
      }
      restBytes += chunk.length - from;
      checkLength(restBytes);
      if (from < chunk.length) rest.push(Buffer.from(chunk.subarray(from)));
    },
    skip(count) {
      done += count;
    },
    errorAtNext,
    end() {
      if (rest.length > 0) give(Buffer.concat(rest).toString('utf8'));
    },
  };
}
