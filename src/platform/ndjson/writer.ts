import { once } from 'node:events';
import { createWriteStream, existsSync, truncateSync, type WriteStream } from 'node:fs';
import { promisify } from 'node:util';
import { gzip, gzipSync } from 'node:zlib';
import { WriteError } from '../../model/errors.ts';
import { prepareFile } from '../own-files.ts';
import { appendAfterLastLine, cutTornLine } from './torn-line.ts';

/**
 * Appends JSON lines to a file. The lines of a tenth of a second are written together, because
 * passing a write to another thread costs more than creating the line. It never throws, because
 * lines come from timers and streams, where an error would end the process without healing. The
 * first failure is reported once, to `onFailure`.
 *
 * A path that ends in `.gz` gets one gzip member for each write, compressed off the main thread. So
 * the file is whole after every write, even if the process is killed.
 */
export interface NdjsonWriter {
  write(line: unknown): void;
  /**
   * Resolves when the file is closed and ends with a whole line. `last` has the most important
   * lines for readers of a truncated file. If they are missing, they are written again, because
   * there may be space by now; not in a compressed file.
   */
  close(last?: readonly unknown[]): Promise<void>;
}

const gatherMs = 100;
const gatherChars = 1 << 18;

const isCompressed = (path: string) => path.endsWith('.gz');

/** The content of a file without lines. For gzip, a file without bytes is cut off. */
export function emptyNdjson(path: string): Buffer {
  return isCompressed(path) ? gzipSync('') : Buffer.alloc(0);
}

export function openNdjson(path: string, onFailure: (error: WriteError) => void): NdjsonWriter {
  try {
    prepareFile(path);
  } catch (cause) {
    onFailure(new WriteError(path, cause));
    return { write() {}, async close() {} };
  }
  const stream: WriteStream = createWriteStream(path, { flags: 'w', highWaterMark: 1 << 18 });
  let failed = false;
  const fail = (cause: unknown) => {
    if (failed) return;
    failed = true;
    onFailure(new WriteError(path, cause));
  };
  stream.on('error', fail);
  const members = isCompressed(path) ? openMembers(stream, fail) : null;
  members?.write('');
  let gathered = '';
  let timer: NodeJS.Timeout | null = null;
  const flush = () => {
    if (timer !== null) clearTimeout(timer);
    timer = null;
    if (gathered !== '' && !failed) (members ?? stream).write(gathered);
    gathered = '';
  };
  return {
    write(line) {
      if (failed) return;
      gathered += `${JSON.stringify(line)}\n`;
      if (gathered.length >= gatherChars) flush();
      else timer ??= setTimeout(flush, gatherMs);
    },
    async close(last = []) {
      flush();
      if (members) await members.compressed();
      if (!failed) {
        const closed = once(stream, 'close');
        stream.end();
        await closed.catch(fail);
      }
      if (!failed) return;
      stream.destroy();
      if (!stream.closed) await once(stream, 'close').catch(() => {});
      try {
        if (!existsSync(path)) return;
        if (members) return truncateSync(path, members.wholeBytes());
        cutTornLine(path);
        if (last.length > 0) appendAfterLastLine(path, last);
      } catch {
        // The failure was reported already.
      }
    },
  };
}

/** Compresses one text at a time, so that the members stay in order. */
function openMembers(stream: WriteStream, fail: (cause: unknown) => void) {
  let queue = Promise.resolve();
  let wholeBytes = 0;
  const append = async (text: string) => {
    const member = await promisify(gzip)(text);
    stream.write(member, (error) => {
      if (!error) wholeBytes += member.length;
    });
  };
  return {
    write(text: string): void {
      queue = queue.then(() => append(text)).catch(fail);
    },
    compressed: () => queue,
    /** The length of the members that were written completely. */
    wholeBytes: () => wholeBytes,
  };
}
