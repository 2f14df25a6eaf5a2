import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { WriteError } from '../../model/errors.ts';
import { identify, isAlive, type ProcessIdentity } from '../../platform/process-identity.ts';
import type { Undo, UndoLog } from '../../provider/provider.ts';

/**
 * The journal of one run: an NDJSON file of undos. Each is on disk before the action that it
 * undoes. The file is removed when every undo is done; what a killed run left behind is carried out
 * by `clean` and by `post`.
 */
export interface Journal extends UndoLog {
  readonly path: string;
  /** The undos that are still to be done, the newest first. */
  pending(): readonly PendingUndo[];
  /** Removes the file when nothing is left to undo. */
  close(): void;
}

interface PendingUndo {
  readonly id: string;
  readonly undo: Undo;
}

/** A journal that was found on disk, and whether the run that owns it still lives. */
export interface FoundJournal {
  readonly path: string;
  readonly runId: string;
  readonly ownerAlive: boolean;
  readonly pending: readonly PendingUndo[];
}

type Line =
  | { readonly run: string; readonly owner: ProcessIdentity }
  | { readonly id: string; readonly undo: Undo }
  | { readonly done: string };

/**
 * Reports a failed write to `onFailure`. Recording an undo then also throws, so that the action
 * itself does not happen. Marking one as done does not throw, because repeating an undo does no
 * harm.
 * @throws WriteError when the folder or the first line cannot be written
 */
export function openJournal(
  dir: string,
  runId: string,
  onFailure: (error: WriteError) => void = () => {},
): Journal {
  const path = join(dir, `${runId}.ndjson`);
  const pending = new Map<string, Undo>();
  let next = 0;
  let torn = false;
  const append = (line: Line) => {
    try {
      // The flag `as` writes each line to disk before the call returns, so that even a SIGKILL
      // cannot lose it.
      const text = `${torn ? '\n' : ''}${JSON.stringify(line)}\n`;
      appendFileSync(path, text, { flag: 'as', mode: 0o600 });
      torn = false;
    } catch (cause) {
      torn = true; // a partial line may exist, so the next starts with a newline
      const error = new WriteError(path, cause);
      onFailure(error);
      throw error;
    }
  };
  try {
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    append({ run: runId, owner: identify(process.pid) });
  } catch (cause) {
    removeQuietly(path); // there is nothing to undo yet
    throw cause instanceof WriteError ? cause : new WriteError(dir, cause);
  }
  return {
    path,
    async record(undo) {
      const id = `u${++next}`;
      append({ id, undo });
      pending.set(id, undo);
      return id;
    },
    async done(id) {
      if (!pending.delete(id)) return;
      try {
        append({ done: id });
      } catch {
        // The failure was reported already; the file is removed with its last undo.
      }
    },
    pending: () => newestFirst(pending),
    close() {
      if (pending.size === 0) rmSync(path, { force: true });
    },
  };
}

function removeQuietly(path: string): void {
  try {
    rmSync(path, { force: true });
  } catch {
    // The folder does not exist.
  }
}

/**
 * Every journal in the folder. A last line that is incomplete, because the machine stopped, is
 * ignored.
 */
export function findJournals(dir: string): readonly FoundJournal[] {
  let names: string[];
  try {
    names = readdirSync(dir);
  } catch {
    return [];
  }
  return names
    .filter((name) => name.endsWith('.ndjson'))
    .sort()
    .map((name) => readJournal(join(dir, name)));
}

export function readJournal(path: string): FoundJournal {
  const pending = new Map<string, Undo>();
  let runId = '';
  let owner: ProcessIdentity | null = null;
  for (const text of readFileSync(path, 'utf8').split('\n')) {
    const line = parseLine(text);
    if (line === null) continue;
    if ('run' in line) {
      runId = line.run;
      owner = line.owner;
    } else if ('undo' in line) pending.set(line.id, line.undo);
    else pending.delete(line.done);
  }
  return {
    path,
    runId,
    ownerAlive: owner !== null && isAlive(owner),
    pending: newestFirst(pending),
  };
}

/** Marks undos in another run's journal as done; removes the file with the last one. */
export function markUndone(journal: FoundJournal, ids: ReadonlySet<string>): void {
  if (journal.pending.every((entry) => ids.has(entry.id))) {
    rmSync(journal.path, { force: true });
    return;
  }
  for (const id of ids)
    appendFileSync(journal.path, `${JSON.stringify({ done: id })}\n`, { flag: 'as' });
}

function newestFirst(pending: ReadonlyMap<string, Undo>): readonly PendingUndo[] {
  return [...pending].map(([id, undo]) => ({ id, undo })).reverse();
}

function parseLine(text: string): Line | null {
  try {
    return text === '' ? null : (JSON.parse(text) as Line);
  } catch {
    return null;
  }
}
