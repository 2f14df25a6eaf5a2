/** The only part of `fix` that writes to the user's files. */
import { randomUUID } from 'node:crypto';
import {
  accessSync,
  closeSync,
  constants,
  fsyncSync,
  ftruncateSync,
  lstatSync,
  mkdirSync,
  openSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { describeError } from '../model/errors.ts';
import { answersCause } from '../patch/build.ts';
import { plainText } from '../patch/draft-files.ts';
import type { FileChange } from '../patch/ports.ts';
import type { FixFinding, FixResult } from './result.ts';

/** An edit of a shared base changes overlays that no run tested, so `--only` must name its finding. */
export function whyBaseStays({
  changes,
  only,
}: Pick<FixResult, 'changes' | 'only'>): string | null {
  const isNamed = (finding: FixFinding): boolean =>
    (only ?? []).some((id) => id === finding.id || answersCause(finding, id));
  const unnamed = changes.filter(
    ({ untestedOverlays, findings }) => untestedOverlays && !findings.some(isNamed),
  );
  if (unnamed.length === 0) return null;
  const overlays = new Set(unnamed.flatMap(({ untestedOverlays = [] }) => untestedOverlays));
  // Without --only, the same patch takes the ids of all its changes.
  const needed = (only ? unnamed : changes).flatMap(({ findings }) => findings.map(({ id }) => id));
  const ids = new Set([...(only ?? []), ...needed]);
  return `the patch edits a base of these untested overlays: ${[...overlays].join(', ')}. To agree, give --only ${[...ids].join(',')}`;
}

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
 * Writes all files or none. A file is written in place, because a new one would lose its owner, ACL
 * and labels. Every backup is on the disk before the first write, and no signal's handler can run in
 * between.
 * @returns why it wrote none; null when it wrote all
 */
export function writeChanges(root: string, changes: readonly FileChange[]): string | null {
  const changed = changedMeanwhile(root, changes);
  if (changed.length > 0) return `${changed.join(', ')} changed while fix ran`;
  const staged = changes.map((change) => {
    const file = join(root, change.path);
    return { ...change, file, backup: join(dirname(file), `.rkc-${randomUUID()}.old`) };
  });
  // The other name may be outside the repository, and only its owner knows whether it should change.
  const linked = staged.find(({ file, before }) => before !== null && lstatSync(file).nlink > 1);
  if (linked) return `${linked.path} has another hard link, so apply the patch yourself`;
  const undos: (() => void)[] = [];
  const backups: string[] = [];
  let failure: string | null = null;
  let current = '';
  try {
    for (const { path, backup, before } of staged) {
      if (before === null) continue;
      current = `the backup of ${path}`;
      writeFileSync(backup, '', { flag: 'wx', mode: 0o600 });
      backups.push(backup);
      overwrite(backup, before);
    }
    for (const { path, file, before, after } of staged) {
      current = path;
      if (before === null) {
        const created = mkdirSync(dirname(file), { recursive: true });
        if (created) undos.push(() => rmSync(created, { recursive: true }));
        writeFileSync(file, '', { flag: 'wx' });
      } else accessSync(file, constants.W_OK);
      undos.push(() => (before === null ? rmSync(file) : overwrite(file, before)));
      overwrite(file, after);
    }
  } catch (error) {
    failure = `${current} cannot be written (${codeOf(error)})`;
    try {
      for (const undo of undos.toReversed()) undo();
    } catch {
      return `${failure}, and not all files could be restored; see ${backups.join(', ')}`;
    }
  }
  for (const backup of backups) rmSync(backup, { force: true });
  return failure;
}

/** The file is cut only after the write, so that the old text still has room on a full disk. */
function overwrite(file: string, text: string): void {
  const descriptor = openSync(file, constants.O_WRONLY | constants.O_NOFOLLOW);
  try {
    writeFileSync(descriptor, text);
    ftruncateSync(descriptor, Buffer.byteLength(text));
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

/** The message of a system error may name a backup, which the user does not know. */
function codeOf(error: unknown): string {
  return error instanceof Error && 'code' in error ? String(error.code) : describeError(error);
}

/** A generator would overwrite the change. Its mark is a comment at the top of the file. */
export function generatedNotes(changes: readonly FileChange[]): readonly string[] {
  return changes.flatMap(({ path, before }) =>
    before?.split('\n', 5).some((line) => /^\s*#.*(do not edit|@generated)/i.test(line))
      ? `${path} is marked as generated, so make the same change in its source`
      : [],
  );
}
