import { lstatSync, mkdirSync, rmdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UsageError, WriteError } from '../model/errors.ts';

/** @throws UsageError when the file exists, or a link or a file is in the way */
export function requireAbsent(root: string, path: string): void {
  for (let part = path; part !== '.'; part = dirname(part)) {
    const found = lstatOrNull(join(root, part));
    if (found === null || (part !== path && found.isDirectory())) continue;
    throw new UsageError(
      part === path
        ? `init: ${path} exists and is never overwritten; edit it, or move it away and run init again`
        : `init: ${part} is not a folder, so ${path} cannot be written`,
    );
  }
}

function lstatOrNull(path: string) {
  try {
    return lstatSync(path);
  } catch {
    return null;
  }
}

/** Writes all of the files or none. */
export function writeNew(root: string, files: Readonly<Record<string, string>>): void {
  for (const name of Object.keys(files)) requireAbsent(root, name);
  const undo: (() => void)[] = [];
  for (const [name, text] of Object.entries(files)) {
    const path = join(root, name);
    try {
      const folders: string[] = [];
      for (let one = dirname(path); lstatOrNull(one) === null; one = dirname(one)) {
        folders.unshift(one);
      }
      for (const folder of folders) {
        mkdirSync(folder);
        undo.unshift(() => rmdirSync(folder));
      }
      // Created apart from its text, so that a full disk leaves no empty file.
      writeFileSync(path, '', { flag: 'wx' });
      undo.unshift(() => rmSync(path));
      writeFileSync(path, text);
    } catch (error) {
      for (const step of undo) step();
      throw new WriteError(name, error);
    }
  }
}
