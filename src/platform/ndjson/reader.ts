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
  let line = 0;
  const give = (text: string) => {
    line++;
    if (text === '') return;
    try {
      take(JSON.parse(text));
    } catch (cause) {
      throw new UsageError(`this version cannot read the line: ${describeError(cause)}`, {
        position: { file: path, line, column: 1 },
        cause,
      });
    }
  };
  let rest: Buffer[] = [];
  let restBytes = 0;
  const checkLength = (bytes: number) => {
    if (bytes <= inputLimits.lineBytes) return;
    throw new UsageError(
      `the line is longer than the limit of ${mebibytes(inputLimits.lineBytes)}; no run writes such a line`,
      { position: { file: path, line: line + 1, column: 1 } },
    );
  };
  for (const chunk of chunksOf(path)) {
    let from = 0;
    for (let at = chunk.indexOf(newline); at >= 0; at = chunk.indexOf(newline, from)) {
      const last = chunk.subarray(from, at);
      checkLength(restBytes + last.length);
      give((rest.length === 0 ? last : Buffer.concat([...rest, last])).toString('utf8'));
      rest = [];
      restBytes = 0;
      from = at + 1;
    }
    restBytes += chunk.length - from;
    checkLength(restBytes);
    if (from < chunk.length) rest.push(Buffer.from(chunk.subarray(from)));
  }
  if (rest.length > 0) give(Buffer.concat(rest).toString('utf8'));
}
