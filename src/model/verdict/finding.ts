import type { finding } from '../schema/finding.ts';
import type { verdictStepIds } from '../schema/names.ts';
import type { TypeOf } from '../schema/nodes.ts';
import type { Exemption } from './exemption.ts';
import type { HostDependency } from './host-dependency.ts';
import type { Symptom } from './symptom.ts';
import type { Risk } from './warning.ts';

// biome-ignore lint/performance/noBarrelFile: the names belong to these types, which are derived from them
export { verdictStepIds } from '../schema/names.ts';
export { type CheckId, checkIds } from './checks.ts';

/**
 * Something worse than unavailability, which no claim excuses: two owners or two values for a key,
 * a duplicate, a history that does not fit one counter, or an acknowledged write lost outside its
 * window. `possible` means that it is one unless the fault took the storage too, which the evidence
 * does not tell.
 */
export type Contradiction = NonNullable<Finding['contradiction']>;

/** Something that Redis or Kubernetes said, shown beside a failure. */
export type Diagnostic = NonNullable<Finding['diagnostics']>[number];

/** Why a finding is inconclusive. */
export type Doubt = NonNullable<Finding['doubt']>;

export type VerdictStepId = (typeof verdictStepIds)[number];

/** A change that a verdict step made. An `excused` finding keeps its verdict but decides nothing. */
export type Adjustment = NonNullable<Finding['adjustments']>[number];

/**
 * The result of one check. `evidence` has short lines that a person can verify, the newest or worst
 * first.
 */
export interface Finding extends TypeOf<typeof finding> {
  /** What the check saw, as data, the worst first. Causes match on these; reports leave them out. */
  readonly symptoms?: readonly Symptom[];
  /** For the `host-stall` step: the periods that a failure depends on. Not in reports. */
  readonly dependsOnHost?: readonly HostDependency[];
  /** For the `missing-evidence` step: what the result depends on and the run lacks. Not in reports. */
  readonly missingEvidence?: string;
  /** What the check noticed on the side. Reports list these as warnings, not here. */
  readonly risks?: readonly Risk[];
  /** An open race that the required check counts as this failure. In no stored report. */
  readonly isRace?: true;
  /** What the check left out. Reports list these under `notJudged`, not here. */
  readonly exemptions?: readonly Exemption[];
}

/** Whether a stall of the host left it inconclusive. */
export function isStalled({ doubt, starved }: Finding): boolean {
  return doubt === 'stall' || starved === true;
}

export function isGuess({ cause }: Pick<Finding, 'cause'>): boolean {
  return cause?.confidence === 'guess';
}

/** Whether the finding failed, and neither a claim nor the plan expects that. */
export function isFailure({ verdict, expectedRed }: Finding): boolean {
  return verdict === 'fail' && !expectedRed;
}
