import { systemClock } from '../platform/clock.ts';
import { type PollResult, waitFor } from '../platform/wait.ts';
import type { Undo } from '../provider/provider.ts';
import { type FoundJournal, findJournals } from '../run/undo/journal.ts';
import { undoJournal } from '../run/undo/undo-journal.ts';
import { type ActionState, readState } from './state.ts';
import { logAnnotation, logText } from './step-log.ts';

/** `main` has ended when the runner starts `post`, but a killed one may still be shutting down. */
const ownerTimeoutMs = 15_000;

/**
 * What `keep` may leave in place: never a hold, and nothing of the embedded provider, which ends
 * with the run.
 */
const keepable: ReadonlySet<string> = new Set([
  'kind-cluster',
  'node-disks',
  'kubeconfig-run',
  'helm-release',
]);

/**
 * The Action's post step: carries out the undos that are still in this run's journal. Usually there
 * are none, because `main` cleans up after itself; after a kill there may be many. What is already
 * gone is no failure.
 */
export async function postStep(signal: AbortSignal): Promise<'success' | 'failure'> {
  const state = readState();
  if (state === null) return nothing('main made nothing');
  const outcomes = [await undoRun(state, signal)];
  if (state.sharedId)
    outcomes.push(await undoRun({ ...state, runId: state.sharedId, keep: 'never' }, signal));
  return outcomes.includes('failure') ? 'failure' : 'success';
}

async function undoRun(state: ActionState, signal: AbortSignal): Promise<'success' | 'failure'> {
  if (findRun(state) === null) return nothing(`run ${state.runId} cleaned up after itself`);
  const journal = await ownerGone(state, signal);
  if (journal === null) return nothing(`run ${state.runId} cleaned up after itself`);

  const keeps = isKept(state);
  const outcome = await undoJournal(journal, signal, (undo) => keeps && keepable.has(undo.kind));
  for (const undo of outcome.undone) logText(`undid ${nameOf(undo)}`);
  for (const note of outcome.notes) logText(note);
  for (const undo of outcome.kept) logText(`kept, as asked: ${nameOf(undo)}`);
  for (const { undo, reason } of outcome.failed) {
    logAnnotation('error', `cannot undo ${nameOf(undo)}: ${reason}`, {
      title: `redis-k8s-chaos: left behind by run ${state.runId}`,
    });
  }
  return outcome.failed.length > 0 ? 'failure' : 'success';
}

/** `on-failure` depends on the verdict. A run that was killed has none, so it is cleaned up. */
export function isKept({ keep, verdict }: Pick<ActionState, 'keep' | 'verdict'>): boolean {
  if (keep === 'always') return true;
  return keep === 'on-failure' && verdict !== null && verdict !== 'pass';
}

function findRun({ journalDir, runId }: ActionState): FoundJournal | null {
  return findJournals(journalDir).find((journal) => journal.runId === runId) ?? null;
}

/** The journal, once its owner no longer writes to it; null when the owner removed it. */
function ownerGone(state: ActionState, signal: AbortSignal): Promise<FoundJournal | null> {
  return waitFor(
    {
      what: `the main step of run ${state.runId} to end`,
      timeoutMs: ownerTimeoutMs,
      everyMs: 100,
      signal,
      clock: systemClock,
    },
    (): PollResult<FoundJournal | null> => {
      const journal = findRun(state);
      return journal?.ownerAlive
        ? { done: false, seen: 'it is still running' }
        : { done: true, value: journal };
    },
  );
}

function nothing(why: string): 'success' {
  logText(`nothing to undo: ${why}`);
  return 'success';
}

/** Only kind and name, because an undo may hold more than a log should show. */
function nameOf(undo: Undo): string {
  const name = undo.name ?? undo.pod ?? undo.namespace;
  return typeof name === 'string' ? `${undo.kind} ${name}` : undo.kind;
}
