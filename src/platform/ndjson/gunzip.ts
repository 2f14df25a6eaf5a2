import { createReadStream, readFileSync, statSync } from 'node:fs';
import { createGunzip, gunzipSync } from 'node:zlib';
import { describeError } from '../../model/errors.ts';
import { inputLimits } from '../../model/input-limits.ts';

/** The next bytes of a gzip file's content, or its end: `problem` is null when the file was whole. */
export type Piece =
  { readonly bytes: Uint8Array<ArrayBuffer> } | { readonly problem: string | null };

const pieceBytes = 1 << 20;

/**
 * The content of a whole gzip file that expands to at most `maxBytes`; null for any other file, of
 * which `gunzipPieces` tells more.
 */
export function gunzipSmall(path: string, maxBytes: number): Buffer | null {
  if (statSync(path).size > maxBytes) return null;
  const packed = readFileSync(path);
  try {
    // Node's types lack the result of `info`.
    const { buffer, engine } = gunzipSync(packed, {
      maxOutputLength: maxBytes,
      info: true,
    }) as unknown as { buffer: Buffer; engine: { bytesWritten: number } };
    return engine.bytesWritten === packed.length ? buffer : null;
  } catch {
    return null;
  }
}

/** The content of a gzip file of any length, up to its end or to the first problem. */
export async function* gunzipPieces(path: string): AsyncGenerator<Piece> {
  const gunzip = createGunzip({ chunkSize: pieceBytes });
  const file = createReadStream(path, { highWaterMark: pieceBytes });
  file.on('error', (error) => gunzip.destroy(error)).pipe(gunzip);
  const damaged = (why: string) => `the compressed file is cut off or damaged from here on: ${why}`;
  try {
    const { size } = statSync(path);
    // A history's memory grows with its lines, so a small file must not hold billions of them.
    let leftBytes = inputLimits.lineBytes + size * inputLimits.expansion;
    for await (const bytes of gunzip as AsyncIterable<Buffer>) {
      leftBytes -= bytes.length;
      if (leftBytes < 0) {
        yield {
          problem: `the file expands to more than ${inputLimits.expansion} times its size; no run writes such a file`,
        };
        return;
      }
      yield { bytes: new Uint8Array(bytes) };
    }
    // zlib takes a zero byte after a member for padding, and ignores all that follows.
    yield { problem: gunzip.bytesWritten < size ? damaged('bytes follow its end') : null };
  } catch (error) {
    yield { problem: damaged(describeError(error)) };
  } finally {
    file.destroy();
  }
}
