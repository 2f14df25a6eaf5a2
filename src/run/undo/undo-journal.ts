import { describeError } from '../../model/errors.ts';
import type { Undo } from '../../provider/provider.ts';
import { type FoundJournal, markUndone } from './journal.ts';
import { executeUndo } from './undo.ts';

interface UndoOutcome {
  /** Undos that were carried out, or whose object was already gone. */
  readonly undone: readonly Undo[];
  /** Left in place because `shouldKeep` said so; nothing will delete it later. */
  readonly kept: readonly Undo[];
  /** Undos that failed and are still in the journal. */
  readonly failed: readonly { readonly undo: Undo; readonly reason: string }[];
}

/**
 * Carries out the undos in a dead run's journal, newest first, and marks them as done. If one
 * fails, the others still get their turn. Idempotent.
 * @throws the signal's reason when aborted; what was done until then is marked
 */
export async function undoJournal(
  journal: FoundJournal,
  signal: AbortSignal,
  shouldKeep: (undo: Undo) => boolean = () => false,
): Promise<UndoOutcome> {
  const settled = new Set<string>();
  const undone: Undo[] = [];
  const kept: Undo[] = [];
  const failed: { undo: Undo; reason: string }[] = [];
  try {
    for (const { id, undo } of journal.pending) {
      if (shouldKeep(undo)) {
        kept.push(undo);
        settled.add(id);
        continue;
      }
      try {
        await executeUndo(undo, signal);
        undone.push(undo);
        settled.add(id);
      } catch (error) {
        signal.throwIfAborted();
        failed.push({ undo, reason: describeError(error) });
      }
    }
  } finally {
    markUndone(journal, settled);
  }
  return { undone, kept, failed };
}
