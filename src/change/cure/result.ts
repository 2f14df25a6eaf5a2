import type { TakenOver } from '../../fix/result.ts';
import type { Place } from '../../model/verdict/fix.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import type { Difference } from '../result.ts';

/** What `fix --base` prints with `--json`, and writes to cure.json. */
export interface CureResult {
  /** `cured-on-install`: a fresh install passes, but the rollout is untested or needs steps. */
  readonly answer: 'cured' | 'cured-on-install' | 'not-cured' | 'not-shown';
  /** Decides the exit code. */
  readonly verdict: Verdict;
  readonly reason: string;
  /** The plan's `setup.assumes`. */
  readonly assumes?: readonly string[];
  readonly objections: readonly (CureObjection & { readonly isAccepted: boolean })[];
  readonly failures: readonly CureFailure[];
  /** Of the fresh install with the edits; null without that run. */
  readonly faults: { readonly passed: number; readonly injected: number } | null;
  readonly differences: readonly Difference[];
  readonly runs: readonly CureRun[];
  readonly notes: readonly string[];
  /** The notes that warn of something. */
  readonly warnings: readonly string[];
  /** The path of the brief of the run that decided against the edits. */
  readonly brief: string | null;
  /** The path of index.html, if the answer left a report. */
  readonly page?: string;
}

/** Something that the edits take away or break, which only a person can accept. */
export interface CureObjection {
  /** `KIND:SUBJECT` */
  readonly name: string;
  readonly message: string;
  readonly place?: Place;
}

/** A failed check of either side. */
export interface CureFailure {
  readonly check: string;
  /** Null when the cause is unknown. */
  readonly cause: string | null;
  /** Only where the cause is a guess: what would decide. */
  readonly toDecide?: string;
  readonly message: string;
  /** `old` fails on both sides. `unchecked` failed in the base, and has not passed since. */
  readonly state: 'old' | 'new' | 'gone' | 'unchecked';
}

export interface CureRun {
  /** `before`, `after`, `upgrade`, or the name of a control run. */
  readonly name: string;
  readonly reportDir: string;
  readonly verdict: Verdict;
  /** An earlier command made this run. */
  readonly isReused?: true;
  readonly takenOver?: TakenOver;
}
