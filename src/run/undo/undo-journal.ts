import { describeError } from '../../model/errors.ts';
import type { Undo } from '../../provider/provider.ts';
import { type FoundJournal, markUndone } from './journal.ts';
import { executeUndo } from './undo.ts';
import { FinalUndoError } from './undo-errors.ts';

interface UndoOutcome {
  /** Undos that were carried out, or whose object was already gone. */
  readonly undone: readonly Undo[];
  /** Left in place because `shouldKeep` said so; nothing will delete it later. */
  readonly kept: readonly Undo[];
  /** What the undos had to say, such as what they left in place and why. */
  readonly notes: readonly string[];
  /** Undos that failed. They are still in the journal, unless no retry can succeed. */
  readonly failed: readonly { readonly undo: Undo; readonly reason: string }[];
}

/**
 * Carries out the undos in a dead run's journal, newest first, and marks them as done. If one
 * fails, the others still get their turn, except one that would delete what its retry needs.
 * Idempotent.
 * @throws the signal's reason when aborted; what was done until then is marked
 */
export async function undoJournal(
  journal: FoundJournal,
  signal: AbortSignal,
  shouldKeep: (undo: Undo) => boolean = () => false,
  execute: typeof executeUndo = executeUndo,
): Promise<UndoOutcome> {
  const settled = new Set<string>();
  const undone: Undo[] = [];
  const kept: Undo[] = [];
  const failed: { undo: Undo; reason: string }[] = [];
  const notes: string[] = [];
  let keysAwaitRetry = false;
  try {
    for (const { id, undo } of journal.pending) {
      if (shouldKeep(undo)) {
        kept.push(undo);
        settled.add(id);
        continue;
      }
      if (keysAwaitRetry && undo.kind === 'kubeconfig-run') {
        const reason =
          "the run's other objects stay, because deleting its keys needs its Secrets; run `redis-k8s-chaos clean` again when the servers answer";
        failed.push({ undo, reason });
        continue;
      }
      try {
        await execute(undo, signal, (line) => notes.push(line));
        undone.push(undo);
        settled.add(id);
      } catch (error) {
        signal.throwIfAborted();
        failed.push({ undo, reason: describeError(error) });
        if (error instanceof FinalUndoError) settled.add(id);
        else keysAwaitRetry ||= undo.kind === 'redis-keys';
      }
    }
  } finally {
    markUndone(journal, settled);
  }
  return { undone, kept, notes, failed };
}
