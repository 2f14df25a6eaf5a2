import type { FaultClass, FaultName, HoldMode } from './fault.ts';
import type { CheckId } from './finding.ts';
import type { TargetSpec } from './target.ts';

/** One fault of a plan with all defaults filled in. Times are ms unless the name says otherwise. */
export interface FaultStep {
  readonly fault: FaultName;
  /** Null leaves the choice to the fault. */
  readonly target: TargetSpec | null;
  readonly hold: HoldMode;
  /** Null means the default (`holdAfterPromotionMs`). */
  readonly awayMs: number | null;
  /** Null uses the pod's own terminationGracePeriodSeconds. */
  readonly graceSeconds: number | null;
  /** The pause before the fault, to which the seed may add. */
  readonly pauseMs: number;
  /** Checks that are expected to fail after it. */
  readonly mustFail: readonly CheckId[];
  /** Whether it begins while the step before it is active. Left out: no. */
  readonly overlap?: boolean;
}

/** The faults of a plan. */
export interface FaultPlan {
  readonly name: FaultName;
  readonly hold: HoldMode;
  /**
   * How long a held victim stays down after its replica was promoted, ms; null means the default
   * (`holdAfterPromotionMs`).
   */
  readonly awayMs: number | null;
  /** Null uses the pod's own terminationGracePeriodSeconds. */
  readonly graceSeconds: number | null;
  /** How many failovers, one after the other; null means as many as the topology needs. */
  readonly failovers: number | null;
  /**
   * The target; null leaves the choice to the fault. Old versions left out this field and all that
   * follow, up to `keepGoing`.
   */
  readonly target?: TargetSpec | null;
  /** Several faults, taken in turn; when empty, the one above. */
  readonly steps?: readonly FaultStep[];
  /** How often all steps are repeated. */
  readonly repetitions?: number;
  /**
   * Faults go on until this much time has passed since the load was steady, min; null when their
   * number is given.
   */
  readonly minutes?: number | null;
  /** From the second fault on, the seed adds a pause of up to this length, ms. */
  readonly jitterMs?: number;
  /** The images to which an upgrade rolls the servers. */
  readonly toImages?: readonly { readonly from: string; readonly to: string }[];
  /**
   * The Deployment of the operator that a fault scales down; null, or left out by old versions,
   * when the run should find it.
   */
  readonly operator?: string | null;
  /** Whether the run goes on with more faults after a contradiction. */
  readonly keepGoing?: boolean;
  readonly assertOnly: boolean;
  readonly claims: readonly FaultClass[];
}

/**
 * The steps of a plan in order. A plan without steps has a single one, made from its other fields.
 */
export function stepsOf(faults: FaultPlan): readonly [FaultStep, ...FaultStep[]] {
  const [first, ...others] = faults.steps ?? [];
  if (first) return [first, ...others];
  const { name, target = null, hold, awayMs, graceSeconds } = faults;
  return [{ fault: name, target, hold, awayMs, graceSeconds, pauseMs: 0, mustFail: [] }];
}

/** The faults of a plan in order: `partition, process-kill`. */
export function faultsText(faults: FaultPlan): string {
  return stepsOf(faults)
    .map(({ fault }) => fault)
    .join(', ');
}

/** The step for the nth fault of a run, counted from 1; the steps are taken in turn. */
export function stepOfNumber(faults: FaultPlan, number: number): FaultStep {
  const steps = stepsOf(faults);
  return steps[(number - 1) % steps.length] ?? steps[0];
}

/**
 * The number of the first of the faults that overlap the nth one: itself, unless it overlaps the
 * one before.
 */
function firstOfOverlap(faults: FaultPlan, number: number): number {
  let first = number;
  while (first > 1 && stepOfNumber(faults, first).overlap) first--;
  return first;
}

/** The numbers of the faults that begin while the nth one is active. */
export function overlapping(faults: FaultPlan, number: number): readonly number[] {
  const next = number + 1;
  return stepOfNumber(faults, next).overlap ? [next, ...overlapping(faults, next)] : [];
}

/** Whether two faults, by their ids, overlapped. An effect cannot then be attributed to either. */
export function areTogether(faults: FaultPlan, id: string, other: string): boolean {
  if (id === other || !faults.steps?.some(({ overlap }) => overlap)) return id === other;
  const [one, two] = [numberOf(id), numberOf(other)];
  return (
    one !== null && two !== null && firstOfOverlap(faults, one) === firstOfOverlap(faults, two)
  );
}

/** The minimum number of faults that a plan asks for. */
export function leastFaults(faults: FaultPlan, topologyNeeds: number): number {
  const { steps = [], repetitions = 1, minutes = null, failovers, name } = faults;
  if (name === 'none') return 0;
  if (minutes !== null) return steps.length || 1;
  return steps.length > 0 ? steps.length * repetitions : (failovers ?? topologyNeeds);
}

/** The id under which the nth fault of a run is recorded. */
export function faultId(number: number): string {
  return `f${number}`;
}

/** The step for a fault's id; null when the id is not valid. */
export function stepOfFault(faults: FaultPlan, id: string): FaultStep | null {
  const number = numberOf(id);
  return number === null ? null : stepOfNumber(faults, number);
}

function numberOf(id: string): number | null {
  const number = /^f(\d+)$/.exec(id)?.[1];
  return number === undefined ? null : Number(number);
}
