import { closeSync, fstatSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';

const chunkBytes = 64 * 1024;
const newline = 0x0a;

/** Removes an incomplete last line, which a full disk may have left. */
export function cutTornLine(path: string): void {
  const descriptor = openSync(path, 'r+');
  try {
    const { size } = fstatSync(descriptor);
    const whole = afterLastNewline(descriptor, size);
    if (whole < size) ftruncateSync(descriptor, whole);
  } finally {
    closeSync(descriptor);
  }
}

/**
 * Appends JSON lines to a file that ends with a whole line: all of them, or none when there is no
 * space.
 * @throws the file system's error when there is none
 */
export function appendAfterLastLine(path: string, lines: readonly unknown[]): void {
  const text = Buffer.from(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
  const descriptor = openSync(path, 'r+');
  try {
    const { size } = fstatSync(descriptor);
    try {
      for (let written = 0; written < text.length;) {
        written += writeSync(descriptor, text, written, text.length - written, size + written);
      }
    } catch (error) {
      ftruncateSync(descriptor, size);
      throw error;
    }
  } finally {
    closeSync(descriptor);
  }
}

/** The number of bytes up to and including the last line end; 0 when there is none. */
function afterLastNewline(descriptor: number, size: number): number {
  const chunk = Buffer.allocUnsafe(chunkBytes);
  for (let end = size; end > 0;) {
    const from = Math.max(0, end - chunkBytes);
    const read = readSync(descriptor, chunk, 0, end - from, from);
    const at = chunk.subarray(0, read).lastIndexOf(newline);
    if (at >= 0) return from + at + 1;
    end = from;
  }
  return 0;
}
