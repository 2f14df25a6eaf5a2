/** The journal of undos, which lets `clean` finish after a killed run. */
import { appendFileSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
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
  /** True for one that runs use in turn, so that it may get a new owner at any time. */
  readonly claimable?: boolean;
  readonly pending: readonly PendingUndo[];
}

type Line =
  | { readonly run: string; readonly owner: ProcessIdentity; readonly claim?: string }
  | { readonly released: string }
  | { readonly id: string; readonly undo: Undo }
  | { readonly done: string };

/** The folder with the journals of runs that used this state folder. */
export function journalDir(stateDir: string): string {
  return join(stateDir, 'journal');
}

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
  const append = appenderTo(path, onFailure);
  try {
    mkdirSync(dir, { recursive: true, mode: 0o700 });
    append({ run: runId, owner: identify(process.pid) });
  } catch (cause) {
    removeQuietly(path); // there is nothing to undo yet
    throw cause instanceof WriteError ? cause : new WriteError(dir, cause);
  }
  return journalOn(path, append, new Map(), 'u');
}

/**
 * Takes a journal that runs use in turn, until `close` or the end of this process. Every run appends
 * its claim, and the first claim that still stands wins, so two runs never both get it.
 * @throws WriteError
 */
export function claimJournal(
  dir: string,
  name: string,
  runId: string,
): Journal | { readonly heldBy: string } {
  const path = join(dir, `${name}.ndjson`);
  const append = appenderTo(path, () => {}, true);
  try {
    mkdirSync(dir, { recursive: true, mode: 0o700 });
  } catch (cause) {
    throw new WriteError(dir, cause);
  }
  append({ run: name, owner: identify(process.pid), claim: runId });
  const { holder, pending } = readLines(path);
  if (holder?.claim !== runId) {
    append({ released: runId });
    return { heldBy: holder ? `run ${holder.claim} (process ${holder.pid})` : 'another run' };
  }
  const journal = journalOn(path, append, pending, `${runId}-`);
  return {
    ...journal,
    close: () => (pending.size === 0 ? journal.close() : append({ released: runId })),
  };
}

/**
 * The journal as it is now, which no run can take until this process ends; null while a run has it.
 */
export function claimForCleaning(found: FoundJournal): FoundJournal | null {
  if (!found.claimable) return found.ownerAlive ? null : found;
  try {
    const claimed = claimJournal(dirname(found.path), found.runId, `clean-${process.pid}`);
    return 'heldBy' in claimed ? null : { ...found, pending: claimed.pending() };
  } catch (error) {
    if (!(error instanceof WriteError)) throw error;
    // A full disk is a reason to clean, and no run can claim the journal then either.
    const now = readJournal(found.path);
    return now.ownerAlive ? null : now;
  }
}

/** @param torn whether the file may end in a partial line */
function appenderTo(path: string, onFailure: (error: WriteError) => void, torn = false) {
  let isTorn = torn;
  return (line: Line) => {
    try {
      // The flag `as` writes each line to disk before the call returns, so that even a SIGKILL
      // cannot lose it.
      const text = `${isTorn ? '\n' : ''}${JSON.stringify(line)}\n`;
      appendFileSync(path, text, { flag: 'as', mode: 0o600 });
      isTorn = false;
    } catch (cause) {
      isTorn = true; // a partial line may exist, so the next starts with a newline
      const error = new WriteError(path, cause);
      onFailure(error);
      throw error;
    }
  };
}

function journalOn(
  path: string,
  append: (line: Line) => void,
  pending: Map<string, Undo>,
  idPrefix: string,
): Journal {
  let next = 0;
  return {
    path,
    async record(undo) {
      const id = `${idPrefix}${++next}`;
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
  const { runId, claimable, holder, pending } = readLines(path);
  return { path, runId, claimable, ownerAlive: holder !== null, pending: newestFirst(pending) };
}

function readLines(path: string) {
  const pending = new Map<string, Undo>();
  const owners = new Map<string, ProcessIdentity>();
  let runId = '';
  let claimable = false;
  for (const text of readFileSync(path, 'utf8').split('\n')) {
    const line = parseLine(text);
    if (line === null) continue;
    if ('run' in line) {
      runId = line.run;
      claimable ||= line.claim !== undefined;
      owners.set(line.claim ?? line.run, line.owner);
    } else if ('released' in line) owners.delete(line.released);
    else if ('undo' in line) pending.set(line.id, line.undo);
    else pending.delete(line.done);
  }
  const first = [...owners].find(([, owner]) => isAlive(owner));
  const holder = first ? { claim: first[0], pid: first[1].pid } : null;
  return { runId, claimable, pending, holder };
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
