/** Gives a base's files in Git LFS their content from the clone, without a filter or a download. */
import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { lstat, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';

/** The limit of the pointer format. */
const maxPointerBytes = 1024;

/** A file stays a pointer where the head has one too, so that an unchanged file is equal on both sides. */
export async function fillLfsFiles(
  paths: readonly string[],
  folders: { readonly base: string; readonly head: string; readonly store: string },
): Promise<void> {
  for (const path of paths) {
    const file = join(folders.base, path);
    const id = await objectIdIn(file);
    if (id === null || (await objectIdIn(join(folders.head, path))) !== null) continue;
    const content = join(folders.store, id.slice(0, 2), id.slice(2, 4), id);
    // copyFile would replace the file's mode.
    if (existsSync(content)) await pipeline(createReadStream(content), createWriteStream(file));
  }
}

/** Null for anything but a pointer. */
async function objectIdIn(file: string): Promise<string | null> {
  const stats = await lstat(file).catch(() => null);
  if (!stats?.isFile() || stats.size > maxPointerBytes) return null;
  const pointer = /^version \S+\r?\noid sha256:([\da-f]{64})\r?\nsize \d+\s*$/;
  return pointer.exec(await readFile(file, 'utf8'))?.[1] ?? null;
}
