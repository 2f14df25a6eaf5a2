import type { Severity } from '../lint/result.ts';
import type { Diagnostic } from '../model/verdict/finding.ts';
import type { Fix, Place } from '../model/verdict/fix.ts';
import type { Verdict } from '../model/verdict/verdict.ts';

/** A lint finding, the cause of a failed check, or a run's warning. */
export interface FixFinding {
  readonly source: 'lint' | 'cause' | 'warning';
  readonly id: string;
  readonly message: string;
}

/** `unconfirmed`: a server did not tell it. `different`: a server has another value. */
export interface ChangedSetting {
  readonly name: string;
  readonly state: 'confirmed' | 'unconfirmed' | 'different';
  /** What the servers said. */
  readonly evidence: string;
}

export interface FixChange {
  readonly title: string;
  readonly workload: string;
  /**
   * The change fixes a failed check or a lint error, or such a fix needs it. False for hardening.
   */
  readonly isCure: boolean;
  /** The findings that led to the change. */
  readonly findings: readonly FixFinding[];
  readonly places: readonly Place[];
  /** Other effects on the servers' pods, and the other pods that the change restarts. */
  readonly sideEffects: readonly string[];
  /** Only for an edit of a shared base: the other overlays that it reaches, which no run tested. */
  readonly untestedOverlays?: readonly string[];
  /** What had the finding without the patch, and does not have it with the patch. */
  readonly provedBy: 'run' | 'lint' | 'nothing';
  /** Empty without a run. */
  readonly settings: readonly ChangedSetting[];
}

/** Why the patch cannot simply be rolled out. The steps of all entries, in order, are one procedure. */
export interface FixMigration {
  readonly reason: string;
  readonly steps: readonly string[];
}

export interface FixProcedure {
  /** The path of migration.md. */
  readonly path: string;
  readonly summary: string;
  /** False if no tested procedure fits; the steps then only take a backup. */
  readonly isTested: boolean;
}

/** The part of the patch that answers the failed checks and lint's errors. */
export interface FixCure {
  readonly path: string;
  readonly files: readonly string[];
  readonly diff: string;
  /** The cure was run and verified without any hardening. */
  readonly isVerified: boolean;
  readonly needsMigration: boolean;
  /** The pods, storage and memory that it adds, one line each. */
  readonly costs: readonly string[];
}

export interface LeftFinding extends FixFinding {
  readonly severity: Severity;
  /** The owner's question, or why there is no change. */
  readonly whyLeft?: string;
  /** For a cause: the containers that exited, with their decisive log lines. */
  readonly exits?: readonly Diagnostic[];
  /** Line numbers refer to the patched files. */
  readonly fix?: Fix;
}

/** The run of an earlier command, which was not made again. The later runs have its seed. */
export interface TakenOver {
  readonly id: string;
  readonly startedAt: string;
  readonly seed: number;
}

export interface FixRun {
  /** `before`, `round-1` to `round-3`, `upgrade`, or the name of a control run. */
  readonly name: string;
  readonly reportDir: string;
  readonly verdict: Verdict;
  /** Worded as in the run's result. The run's report has the numbers. */
  readonly rto: string;
  readonly rpo: string;
  readonly takenOver?: TakenOver;
}

export interface FixPatch {
  readonly path: string;
  /** The folder in which to run `git apply`. */
  readonly root: string;
  /** From that root. */
  readonly files: readonly string[];
  readonly diff: string;
  /** With migrations, this holds for a fresh install only. */
  readonly isVerified: boolean;
  /** The patch was seen to break something that works without it. */
  readonly isHarmful: boolean;
  /** Only for a refuted patch: the checks that it was made for, and that fail with it too. */
  readonly refutedBy?: readonly string[];
  readonly isWritten: boolean;
  /** Why `--write` changed no file. */
  readonly whyNotWritten?: string;
}

/** The hardened set-up under the user's names, which a run has verified. It cures no file of theirs. */
export interface FixReplacement {
  readonly path: string;
  /** The path of replacement-migration.md. */
  readonly migration: string;
  /** The report of that run. */
  readonly reportDir: string;
  /** What would lose data in the move. */
  readonly cautions: readonly string[];
  /** The objects to remove from the user's files, each as its kind and name. */
  readonly replaces: readonly string[];
  /** What the old set-up had, and the file lacks. */
  readonly dropped: readonly string[];
  /** The routes that did not work with the file. */
  readonly clients: readonly string[];
  readonly notes: readonly string[];
}

/** What `fix --json` prints. */
export interface FixResult {
  /** The verdict on the patched set-up, which decides the exit code. */
  readonly verdict: Verdict;
  /** Why the patch is not verified, or why a run did not decide. */
  readonly reasons: readonly string[];
  /** The plan's `setup.assumes`. */
  readonly assumes?: readonly string[];
  readonly patch: FixPatch | null;
  readonly cure: FixCure | null;
  /** What the owner should answer before reading the patch. */
  readonly questions: readonly string[];
  /** What `--only` named; null without that flag. */
  readonly only: readonly string[] | null;
  readonly migrations: readonly FixMigration[];
  readonly procedure: FixProcedure | null;
  readonly changes: readonly FixChange[];
  /** Errors and failures first. */
  readonly left: readonly LeftFinding[];
  readonly runs: readonly FixRun[];
  /** Only where no cure was found. */
  readonly replacement?: FixReplacement;
  readonly notes: readonly string[];
  /** The path of index.html, which `--lint-only` does not write. */
  readonly page?: string;
}
