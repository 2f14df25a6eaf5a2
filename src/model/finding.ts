import type { HostDependency } from './host-dependency.ts';
import type { Symptom } from './symptom.ts';
import type { CheckVerdict } from './verdict.ts';
import type { Risk } from './warning.ts';

/** The checks of docs/design/contract.md, in the order of the report. */
export const checkIds = [
  'topology-formed',
  'fault-landed',
  'load-sufficient',
  'promotion',
  'ip-rewrite',
  'identity-kept',
  'topology-converged',
  'slots-covered',
  'replication-restored',
  'one-owner',
  'counter-continuity',
  'no-duplicates',
  'linearizable',
  'outage-within-budget',
  'data-kept',
  'auth-enforced',
  'single-master',
  'sentinels-agree',
  'no-ghosts',
  'endpoint-follows-master',
  'metrics',
  'expected-failure',
] as const;

export type CheckId = (typeof checkIds)[number];

/**
 * Something worse than unavailability, which no claim excuses: two owners or two values for a key,
 * a duplicate, a history that does not fit one counter, or an acknowledged write lost outside its
 * window. `possible` means that it is one unless the fault took the storage too, which the evidence
 * does not tell.
 */
export type Contradiction = 'sure' | 'possible';

/** The steps that may change what a check returned, in the order in which they apply. */
export const verdictStepIds = [
  'host-stall',
  'missing-evidence',
  'claims',
  'earlier-damage',
  'expected-failure',
] as const;

export type VerdictStepId = (typeof verdictStepIds)[number];

/** A change that a verdict step made. An `excused` finding keeps its verdict but decides nothing. */
export interface Adjustment {
  readonly step: VerdictStepId;
  readonly from: CheckVerdict | 'excused';
  readonly to: CheckVerdict | 'excused';
}

/**
 * The result of one check. `evidence` has short lines that a person can verify, the newest or worst
 * first.
 */
export interface Finding {
  readonly id: CheckId;
  readonly verdict: CheckVerdict;
  readonly expected: string;
  readonly observed: string;
  readonly evidence: readonly string[];
  /** The fault that it is about; left out for checks of the whole run. */
  readonly faultId?: string;
  /**
   * What the check saw, as data, the worst first. The known cause (`why`) is found from these.
   * Reports do not contain them.
   */
  readonly symptoms?: readonly Symptom[];
  /** For a failure: its known cause, in a sentence that a newcomer understands. */
  readonly why?: string;
  /** Something worth knowing although the check passed. It becomes one of the report's reasons. */
  readonly note?: string;
  /** For the `host-stall` step: the periods that a failure depends on. Not in reports. */
  readonly dependsOnHost?: readonly HostDependency[];
  /** For the `missing-evidence` step: what the result depends on and the run lacks. Not in reports. */
  readonly missingEvidence?: string;
  /** What the check noticed on the side. Reports list these as warnings, not here. */
  readonly risks?: readonly Risk[];
  /** The verdict steps that changed what the check returned, in order. */
  readonly adjustments?: readonly Adjustment[];
  /** Set when a failure is worse than unavailability. */
  readonly contradiction?: Contradiction;
  /**
   * Set when the check is undecided because the set-up did not answer, which is unavailability too.
   * If nobody asked, it is not set.
   */
  readonly unanswered?: boolean;
  /** Set when the check is undecided because this machine stood still. */
  readonly starved?: boolean;
  /**
   * A failure that the plan does not claim to survive. It is reported but does not decide the
   * verdict.
   */
  readonly expectedRed?: boolean;
  /** A failure that the plan expects, or (with `expectedRed`) one that came with it. */
  readonly asPlanned?: boolean;
}
