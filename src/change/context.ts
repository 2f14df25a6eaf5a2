/** What the stages of the check share. */

import type { FailoverFacts } from '../checker/failover-facts.ts';
import type { Plan } from '../model/plan.ts';
import type { Spread } from '../model/suite-part.ts';
import type { Finding } from '../model/verdict/finding.ts';
import type { Verdict } from '../model/verdict/verdict.ts';
import type { FailOn } from '../model/verdict/warning.ts';
import type { PlanSource } from '../plan/plan-source.ts';
import type { Planning } from '../trials/planner.ts';
import type { Trial } from '../trials/trial.ts';
import type { Observation } from './before-after.ts';
import type { Change, ComparedChange } from './change.ts';
import type {
  ChangeRun,
  ComparedFailure,
  FailoverComparison,
  Note,
  UnblockingAdvice,
} from './result.ts';

export interface ChangeRequest {
  /** The folder that has the base's files. */
  readonly base: string;
  readonly planPath: string | null;
  /** The flags or inputs, which apply to both sides. */
  readonly source: PlanSource;
  readonly defaultProvider: 'auto' | 'kind';
  readonly failOn: FailOn;
  readonly failOnInconclusive: boolean;
  /** How many runs may go side by side; by default, what the machine carries. */
  readonly jobs?: number | null;
  /** Only for one of several jobs of a pipeline. */
  readonly spread?: Spread | null;
  /** What the command's entry lets the plan of each side start, beyond what the flags allow. */
  readonly permit?: (plan: Plan) => Plan;
  /** Only for the Action: the lines of each input that shapes the plan. */
  readonly workflowInputs?: Readonly<Record<string, readonly string[]>>;
  /** Why the caller blocks the change although its fresh install may have passed. */
  readonly objectTo?: (fresh: Trial) => string | null;
}

/** Why a stage ends the check with a failure. */
export interface Block {
  readonly reason: string;
  readonly waysThrough: readonly UnblockingAdvice[];
  /** Whether the change was shown to be worse than its base. */
  readonly isBlamed?: boolean;
}

/** What the stages have found so far. Each judgement of the finished runs fills a copy of its own. */
export class ChangeState {
  verdict: Verdict = 'pass';
  upgradeVerdict: Verdict | 'skipped' = 'skipped';
  fresh?: Trial;
  routes?: Finding;
  /** From the first run that injected a fault into the base. */
  factsOfBase: FailoverFacts | null = null;
  failover?: FailoverComparison;
  /** The repeats have neither confirmed nor contradicted a regression. */
  hasOpenRegression = false;
  /** The rank of the step that no run of the base got past. */
  baseFailsAt = Infinity;
  losesOldWrites = false;
  readonly failures: ComparedFailure[] = [];
  readonly runs: ChangeRun[] = [];
  /** These two also have what runs showed that no verdict needed, so no verdict may read them. */
  readonly observations: Observation[] = [];
  readonly cures: ComparedFailure[] = [];
  readonly notes: Note[] = [];
  readonly curedFacts = new Set<string>();
  readonly warningsOfBase = new Set<string>();

  /** The rules and causes that the change's fresh install has shown, which it therefore has not cured. */
  get seenInChange(): ReadonlySet<string> {
    const { warnings = [], checks = [] } = this.fresh?.report ?? {};
    return new Set(
      [...warnings, ...checks.flatMap(({ cause }) => cause ?? [])].map(({ id }) => id),
    );
  }

  copy(): ChangeState {
    const { failures, runs, observations, cures, notes, curedFacts, warningsOfBase } = this;
    return Object.assign(new ChangeState(), this, {
      failures: [...failures],
      runs: [...runs],
      observations: [...observations],
      cures: [...cures],
      notes: [...notes],
      curedFacts: new Set(curedFacts),
      warningsOfBase: new Set(warningsOfBase),
    });
  }

  /** A later pass does not undo an inconclusive result that was tolerated. */
  judged(verdict: Verdict): void {
    if (verdict !== 'pass') this.verdict = verdict;
  }

  /** `text` has no secret, because the comment shows it. */
  warn(title: string, text: string, more: Pick<Note, 'file' | 'isGap' | 'isWaiver'> = {}): void {
    this.notes.push({ level: 'warning', title, text, ...more });
  }

  notTested(text: string): void {
    this.warn('not tested', text, { isGap: true });
  }

  /** It is only a notice if the stage had nothing to test. */
  skipped(stage: string, text: string, level: Note['level'] = 'warning'): void {
    const note = { level, title: `${stage} skipped`, text, stage, quotesInput: true } as const;
    this.notes.push(level === 'warning' ? { ...note, isGap: true } : note);
  }
}

export interface ChangeContext extends ChangeRequest {
  readonly plan: Plan;
  readonly state: ChangeState;
  readonly signal: AbortSignal;
}

export interface RunningContext<C extends Change = ComparedChange> extends ChangeContext {
  readonly change: C;
  readonly runs: Planning;
}
