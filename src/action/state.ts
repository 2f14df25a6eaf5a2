import * as core from '@actions/core';
import type { Plan } from '../model/plan.ts';
import type { Verdict } from '../model/verdict/verdict.ts';

/**
 * What `post` must know of `main`. It gets there even if `main` is killed, because the runner reads
 * the state file whenever the step has ended. Later steps can read it too, so it holds only names
 * and paths.
 */
export interface ActionState {
  readonly runId: string;
  /** The journal that the runs of a required check share. Nothing in it is kept. */
  readonly sharedId?: string;
  readonly journalDir: string;
  readonly keep: Plan['keep'];
  /** Null when `main` ended before there was a verdict. */
  readonly verdict: Verdict | null;
}

const keeps: readonly Plan['keep'][] = ['always', 'on-failure', 'never'];
const verdicts: readonly Verdict[] = ['pass', 'fail', 'inconclusive', 'error'];

/** Called before anything is created. */
export function saveRun(run: Pick<ActionState, 'runId' | 'journalDir' | 'keep'>): void {
  core.saveState('runId', run.runId);
  core.saveState('journalDir', run.journalDir);
  core.saveState('keep', run.keep);
}

export function saveSharedJournal(id: string): void {
  core.saveState('sharedId', id);
}

export function saveVerdict(verdict: Verdict): void {
  core.saveState('verdict', verdict);
}

/** Null when `main` ended before it created anything. */
export function readState(): ActionState | null {
  const runId = core.getState('runId');
  const journalDir = core.getState('journalDir');
  if (runId === '' || journalDir === '') return null;
  const keep = core.getState('keep');
  const verdict = core.getState('verdict');
  const sharedId = core.getState('sharedId');
  return {
    runId,
    ...(sharedId && { sharedId }),
    journalDir,
    keep: keeps.find((name) => name === keep) ?? 'never',
    verdict: verdicts.find((name) => name === verdict) ?? null,
  };
}
