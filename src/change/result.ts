import type { LintFinding, LintResult } from '../lint/result.ts';
import type { Report } from '../model/report.ts';
import type { CheckId, Finding } from '../model/verdict/finding.ts';
import type { Place, Snippet } from '../model/verdict/fix.ts';
import type { Verdict } from '../model/verdict/verdict.ts';
import type { Failure } from '../trials/failures.ts';

/** What `run --base` and `lint --base` print with `--json`. */
export interface ChangeResult {
  readonly verdict: Verdict;
  /** Whether the check fails. `fail-on` can block a change whose verdict is a pass. */
  readonly blocks: boolean;
  readonly reason: string;
  /** Null if the base did not run, or the check ended without an answer. */
  readonly comparison: Comparison | null;
  /** What the runs of either side failed. */
  readonly failures: readonly ComparedFailure[];
  /** What each side did in each step that ran. */
  readonly steps: readonly ComparedStep[];
  /** Lint's errors, and the kinds of a worse failover, that only the base has. */
  readonly curedFacts: readonly string[];
  /** Whether the rollout lost writes that a restart of the base would lose too. */
  readonly losesOldWrites: boolean;
  /** False when Redis is the same as in the base. */
  readonly changed: boolean;
  /** False when the base has no such set-up, or one that cannot be read. */
  readonly isCompared: boolean;
  /** The plan's `setup.assumes`. */
  readonly assumes?: readonly string[];
  /** The changed files that `setup.render` watches or starts, or that a run does not apply. */
  readonly watchedChanges?: readonly string[];
  readonly upgradeVerdict: Verdict | 'skipped';
  readonly differences: readonly Difference[];
  /** Null when lint could not read the set-up. */
  readonly lint: ChangeLint | null;
  readonly runs: readonly ChangeRun[];
  /** The comparison of the clients' routes, unless it passed. */
  readonly routes?: Finding;
  /** Left out unless the runs of both sides had a fault. */
  readonly failover?: FailoverComparison;
  /** The ids of the runs' warnings that the base has too. */
  readonly warningsOfBase: readonly string[];
  readonly notes: readonly Note[];
  readonly waysThrough: readonly UnblockingAdvice[];
  /** The path of index.html, if the check left a report. */
  readonly page?: string;
}

/** `not-shown`: the change had a failure that was not shown to be its own. */
export type Comparison = 'better' | 'same' | 'worse' | 'not-shown';

export interface ComparedFailure extends Failure {
  /**
   * `new` blocks. `old`: the base has it. `unreached`: the base always fails before it. `unproven`:
   * too few runs show it, or it has no control. `cured`: only the base has it, in each of its runs.
   */
  readonly state: 'new' | 'old' | 'unreached' | 'unproven' | 'cured';
  readonly message: string;
  readonly cause: string | null;
  readonly change: Tally;
  readonly base: Tally;
}

export interface ComparedStep {
  /** As in `failures`. */
  readonly step: string;
  /** What happened, in plain words. */
  readonly title: string;
  /** One entry for each run that met the step. */
  readonly base: readonly StepResult[];
  readonly change: readonly StepResult[];
}

export interface StepResult {
  readonly failed: readonly CheckId[];
  /** Whether a check stayed undecided. */
  readonly isOpen: boolean;
  readonly isHandover: boolean;
  /** Left out without a fault under load. */
  readonly impact?: NonNullable<Report['faults'][number]['impact']>;
}

interface Tally {
  readonly failed: number;
  readonly runs: number;
}

/** A field of a deployed object, or with an empty `field` the object itself. Secrets are hidden. */
export interface Difference {
  readonly field: string;
  /** Null on the side that lacks it. */
  readonly before: string | null;
  readonly after: string | null;
  readonly place: Place;
  /** It is one line of a script, or of another text that is no setting. */
  readonly isOfScript?: true;
}

export interface FailoverComparison {
  /** The write outage of one deletion of the master on each side; null without a deletion. */
  readonly baseOutageMs: number | null;
  readonly outageMs: number | null;
  /** The findings of `failover-regressed`. */
  readonly regressions: readonly (Regression & {
    readonly blocks: boolean;
    readonly isWaived: boolean;
  })[];
}

export interface Regression {
  readonly kind:
    | 'handover-gone'
    | 'grace-used-up'
    | 'hook-fails'
    | 'outage-longer'
    | 'loss-larger'
    | 'safeguard-removed'
    | 'rule-broken'
    | 'further-symptom';
  /** With `rule-broken`: the lint rule. */
  readonly rule?: string;
  readonly message: string;
  /** Whether noise cannot explain it. */
  readonly isSure: boolean;
  /** The changed line that most likely causes it. */
  readonly place?: Place;
}

export interface ChangeFinding extends LintFinding {
  readonly blocks: boolean;
  readonly isInBase: boolean;
}

export interface ChangeLint extends LintResult {
  readonly findings: readonly ChangeFinding[];
}

export interface ChangeRun {
  readonly stage: 'fresh-install' | 'upgrade' | 'hidden-step' | 'hard-start';
  readonly reportDir: string;
  /** Without what is waived or the base's fault. The stored report keeps the run's own verdict. */
  readonly report: Report;
}

export interface Note {
  readonly level: 'warning' | 'notice';
  readonly title: string;
  readonly text: string;
  readonly file?: string;
  readonly isWaiver?: true;
  /** A check failed, and fails in the base too. */
  readonly isOldDefect?: true;
  /** Whether a part of the change went untested. */
  readonly isGap?: true;
  /** The stage that was skipped. */
  readonly stage?: string;
  /** The text may quote an input with a secret, which a CI system masks in no file. */
  readonly quotesInput?: true;
}

/** How a blocked change can pass. */
export interface UnblockingAdvice {
  readonly text: string;
  readonly snippet?: Snippet;
  readonly place?: Place;
}
