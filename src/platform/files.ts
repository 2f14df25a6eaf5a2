import { createHash } from 'node:crypto';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { isAbsolute, normalize } from 'node:path';

export const chunkBytes = 1 << 20;

/** The kind of thing at a path; links are followed. */
export async function pathKind(path: string): Promise<'file' | 'folder' | 'missing'> {
  try {
    return (await stat(path)).isDirectory() ? 'folder' : 'file';
  } catch (error) {
    if (isMissing(error)) return 'missing';
    throw error;
  }
}

/**
 * The content of a text file as UTF-8; null when it does not exist. Other errors are thrown
 * unchanged.
 */
export async function readTextOrNull(path: string): Promise<string | null> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if (isMissing(error)) return null;
    throw error;
  }
}

/**
 * The content of a file of any length, piece by piece. Each piece is valid only until the next one
 * is read.
 */
export function* chunksOf(path: string): Generator<Buffer> {
  const descriptor = openSync(path, 'r');
  try {
    // A whole chunk for each small file keeps the garbage collector busy. A pipe has no size.
    const chunk = Buffer.allocUnsafe(
      Math.min(chunkBytes, fstatSync(descriptor).size || chunkBytes),
    );
    for (let read = readSync(descriptor, chunk); read > 0; read = readSync(descriptor, chunk)) {
      yield chunk.subarray(0, read);
    }
  } finally {
    closeSync(descriptor);
  }
}

let lastChunk: Buffer | undefined;

/** The piece of `chunkBytes` with this index. It is valid only until the next one is read. */
export function readChunk(path: string, index: number): Buffer {
  lastChunk ??= Buffer.allocUnsafe(chunkBytes);
  const descriptor = openSync(path, 'r');
  try {
    let filled = 0;
    for (let read = -1; read !== 0 && filled < chunkBytes; filled += read) {
      const position = index * chunkBytes + filled;
      read = readSync(descriptor, lastChunk, filled, chunkBytes - filled, position);
    }
    return lastChunk.subarray(0, filled);
  } finally {
    closeSync(descriptor);
  }
}

export function sha256OfFile(path: string): string {
  const hash = createHash('sha256');
  for (const chunk of chunksOf(path)) hash.update(chunk);
  return hash.digest('hex');
}

/** The names (without paths) in a folder, sorted by code unit as kubectl does. */
export async function listFolder(path: string): Promise<readonly string[]> {
  return (await readdir(path)).sort();
}

function isMissing(error: unknown): boolean {
  const code = error instanceof Error && 'code' in error ? error.code : null;
  return code === 'ENOENT' || code === 'ENOTDIR';
}

/** Whether a path leads out of the working folder, or stands for standard input. */
export function isOutside(path: string): boolean {
  return path === '-' || isAbsolute(path) || normalize(path).split('/')[0] === '..';
}
