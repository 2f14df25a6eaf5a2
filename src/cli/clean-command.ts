import { printableJson } from '../model/text/printable.ts';
import { exitCodes } from '../model/verdict/verdict.ts';
import { draftFolderPrefix } from '../patch/draft-paths.ts';
import { print, printError, shownIn, verbatim } from '../platform/outlet.ts';
import { privateFolderPrefix, removeDeadFolders } from '../platform/private-folder.ts';
import { stateDir } from '../platform/state-dir.ts';
import { claimForCleaning, findJournals, journalDir } from '../run/undo/journal.ts';
import { undoJournal } from '../run/undo/undo-journal.ts';

/**
 * `clean`: carries out the undos that the journals of dead runs still hold, newest first.
 * Idempotent: what is already gone counts as done. What cannot be undone now stays in the journal,
 * and the exit code is 3.
 */
export async function cleanCommand(
  output: { readonly json: boolean; readonly quiet: boolean },
  signal: AbortSignal,
): Promise<number> {
  const say = (text: string) => {
    if (!output.quiet && !output.json) print(`${text}\n`);
  };
  const removed = [draftFolderPrefix(), privateFolderPrefix()].flatMap(removeDeadFolders);
  for (const folder of removed) say(`removed the copied files in ${folder}`);
  let undone = 0;
  const failures: string[] = [];
  const notes: string[] = [];
  for (const found of findJournals(journalDir(stateDir()))) {
    const journal = claimForCleaning(found);
    if (journal === null) {
      const state = found.claimable
        ? `kind cluster ${found.runId} is in use`
        : `run ${found.runId} is still running`;
      say(`${state}; skipped`);
      continue;
    }
    const outcome = await undoJournal(journal, signal);
    undone += outcome.undone.length;
    for (const { kind } of outcome.undone) say(`run ${journal.runId}: undid ${kind}`);
    for (const note of outcome.notes.map((line) => `run ${journal.runId}: ${line}`)) {
      notes.push(note);
      say(note);
    }
    for (const { undo, reason } of outcome.failed) {
      failures.push(`run ${journal.runId}: ${undo.kind}: ${reason}`);
    }
  }
  for (const failure of failures) printError(failure, 'cannot undo ');
  if (undone + removed.length + failures.length === 0) say('nothing to clean');
  const result = { undone, failures, ...(notes.length > 0 && { notes }) };
  if (output.json) verbatim.stdout.write(printableJson(shownIn(result), 0));
  return failures.length > 0 ? exitCodes.error : exitCodes.pass;
}
