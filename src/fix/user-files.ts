/** The only part of `fix` that writes to the user's files. */
import { randomUUID } from 'node:crypto';
import {
  accessSync,
  chmodSync,
  chownSync,
  constants,
  lstatSync,
  mkdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { describeError } from '../model/errors.ts';
import { plainText } from '../patch/draft-files.ts';
import type { FileChange } from '../patch/ports.ts';

/** The files that are no longer as the patch found them. */
export function changedMeanwhile(root: string, changes: readonly FileChange[]): readonly string[] {
  return changes.flatMap(({ path, before }) => {
    const stats = lstatSync(join(root, path), { throwIfNoEntry: false });
    const isSame =
      before === null ? !stats : stats?.isFile() && plainText(join(root, path)) === before;
    return isSame ? [] : path;
  });
}

/**
 * Writes all files or none. Every new text and a backup are on the disk before the first rename,
 * and no signal's handler can run in between.
 * @returns why it wrote none; null when it wrote all
 */
export function writeChanges(root: string, changes: readonly FileChange[]): string | null {
  const changed = changedMeanwhile(root, changes);
  if (changed.length > 0) return `${changed.join(', ')} changed while fix ran`;
  const staged = changes.map((change) => {
    const file = join(root, change.path);
    const stem = join(dirname(file), `.rkc-${randomUUID()}`);
    return { ...change, file, next: `${stem}.new`, backup: `${stem}.old` };
  });
  const undos: (() => void)[] = [];
  let failure: string | null = null;
  try {
    for (const { file, next, backup, before, after } of staged) {
      const created = mkdirSync(dirname(file), { recursive: true });
      if (created) undos.push(() => rmSync(created, { recursive: true }));
      if (before === null) writeFileSync(next, after, { flag: 'wx' });
      else {
        accessSync(file, constants.W_OK);
        writeLike(file, backup, before);
        writeLike(file, next, after);
      }
    }
    for (const { file, next, backup, before } of staged) {
      renameSync(next, file);
      undos.push(() => (before === null ? rmSync(file) : renameSync(backup, file)));
    }
  } catch (error) {
    failure = error instanceof Error ? error.message : describeError(error);
    for (const undo of undos.toReversed()) undo();
  }
  for (const path of staged.flatMap(({ next, backup }) => [next, backup]))
    rmSync(path, { force: true });
  return failure;
}

/** A new file with the owner and the mode of `model`. */
function writeLike(model: string, path: string, text: string): void {
  const { mode, uid, gid } = statSync(model);
  writeFileSync(path, text, { flag: 'wx', mode: 0o600 });
  chownSync(path, uid, gid);
  chmodSync(path, mode);
}

/** A generator would overwrite the change. Its mark is a comment at the top of the file. */
export function generatedNotes(changes: readonly FileChange[]): readonly string[] {
  return changes.flatMap(({ path, before }) =>
    before?.split('\n', 5).some((line) => /^\s*#.*(do not edit|@generated)/i.test(line))
      ? `${path} is marked as generated, so make the same change in its source`
      : [],
  );
}
