import type { DoseTraits } from './dose.ts';
import { defaultFault, type FaultName } from './fault.ts';
import type { Plan } from './plan.ts';
import { isUsersCluster } from './provider-traits.ts';
import { type AimedRole, type Aims, roleOf } from './target.ts';

/** One fault of a plan with all defaults filled in. Times are ms unless the name says otherwise. */
export type FaultStep = NonNullable<FaultPlan['steps']>[number];

/** The faults of a plan. */
export type FaultPlan = Plan['faults'];

/**
 * The steps of a plan in order. A plan without steps has a single one, made from its other fields.
 */
export function stepsOf(faults: FaultPlan): readonly [FaultStep, ...FaultStep[]] {
  const [first, ...others] = (faults.steps ?? []).map(withOwnHold);
  if (first) return [first, ...others];
  const { name, target = null, hold, awayMs, graceSeconds } = faults;
  return [
    withOwnHold({ fault: name, target, hold, awayMs, graceSeconds, pauseMs: 0, mustFail: [] }),
  ];
}

/** A stall is never held, whatever the plan says for its other faults. */
function withOwnHold(step: FaultStep): FaultStep {
  return step.fault === 'stall' ? { ...step, hold: 'none', awayMs: null } : step;
}

/** What `faults.crash` appends. The plan's hold, grace period and target are for its deletions. */
export const crashStep: FaultStep = {
  fault: 'process-kill',
  target: null,
  hold: 'auto',
  awayMs: null,
  graceSeconds: null,
  pauseMs: 0,
  mustFail: [],
};

/** Whether the plan leaves the number of faults to the topology. */
export function hasDefaultCount({ failovers, steps = [], minutes = null }: FaultPlan): boolean {
  return failovers === null && steps.length === 0 && minutes === null;
}

/** Whether the plan has `faults.crash`, and chooses no faults that override it. */
export function asksForCrash(faults: FaultPlan): boolean {
  const { crash = false, name, named } = faults;
  return crash && name === defaultFault && !named && hasDefaultCount(faults);
}

/** Whether the plan leaves its deletions to the run, which aims one at an election of Sentinels. */
export function mayAimReturn({ faults, provider, setup }: AimingPlan): boolean {
  const { name, named, hold } = faults;
  if (name !== defaultFault || named || hold !== 'auto' || !hasDefaultCount(faults)) return false;
  const mayHaveSentinels = setup.topology?.startsWith('sentinel') ?? true;
  return mayHaveSentinels && !setup.existing && !isUsersCluster(provider.name);
}

type AimingPlan = Pick<Plan, 'faults' | 'provider' | 'setup'>;

/** Whether a deletion holds its pod only so long that the server returns during the election. */
export function isAimed(step: Pick<FaultStep, 'fault' | 'return'>): boolean {
  return step.fault === defaultFault && step.return === 'during-election';
}

/** A deletion with this return. Only the earliest needs no hold, and only the latest stays away. */
export function withReturn(step: FaultStep, when: NonNullable<FaultStep['return']>): FaultStep {
  const hold = when === 'before-election' ? 'none' : 'auto';
  return { ...step, hold, awayMs: when === 'after-election' ? step.awayMs : null, return: when };
}

/** Whether a crash follows the default faults. No process can be killed on a user's cluster. */
export function appendsCrash({ faults, provider }: Pick<Plan, 'faults' | 'provider'>): boolean {
  return asksForCrash(faults) && !isUsersCluster(provider.name);
}

/** Whether a fault is the kill of `faults.crash`, be it appended, a step or a suite's row. */
export function isCrash({ crash = false }: FaultPlan, name: FaultName | undefined): boolean {
  return crash && name === crashStep.fault;
}

/** Whether `faults.crash` lets a lone server return to its last snapshot. A power loss has its own rule. */
export function hasSnapshotRule({ crash = false }: FaultPlan, { losses }: DoseTraits): boolean {
  return crash && (losses === 'sudden-death' || losses === 'power');
}

/** The faults of a plan in order, without repetitions. */
function plannedFaults(plan: Pick<Plan, 'faults' | 'provider'>): readonly FaultName[] {
  return [...stepsOf(plan.faults), ...(appendsCrash(plan) ? [crashStep] : [])].map(
    ({ fault }) => fault,
  );
}

export function testsCrash(plan: Plan): boolean {
  return plannedFaults(plan).some((name) => isCrash(plan.faults, name));
}

/** `partition, process-kill`. */
export function faultsText(plan: Pick<Plan, 'faults' | 'provider'>): string {
  return plannedFaults(plan).join(', ');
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
export function firstOfOverlap(faults: FaultPlan, number: number): number {
  let first = number;
  while (first > 1 && stepOfNumber(faults, first).overlap) first--;
  return first;
}

/** The numbers of the faults that begin while the nth one is active. */
export function overlappingNumbers(faults: FaultPlan, number: number): readonly number[] {
  const next = number + 1;
  return stepOfNumber(faults, next).overlap ? [next, ...overlappingNumbers(faults, next)] : [];
}

/** Whether two faults, by their ids, overlapped. An effect cannot then be attributed to either. */
export function areTogether(faults: FaultPlan, id: string, other: string): boolean {
  if (id === other || !faults.steps?.some(({ overlap }) => overlap)) return id === other;
  if (attemptOf(id) !== attemptOf(other)) return false;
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

/** The id under which the nth fault of a run is recorded: `f2`, and `f2.3` for its third attempt. */
export function faultId(number: number, attempt = 1): string {
  return attempt === 1 ? `f${number}` : `f${number}.${attempt}`;
}

/** The id of the planned fault that an attempt belongs to. */
export function firstAttemptOf(id: string): string {
  return id.replace(/\.\d+$/, '');
}

/** The number of an attempt, from 1. */
export function attemptOf(id: string): number {
  return Number(/\.(\d+)$/.exec(id)?.[1] ?? 1);
}

/** The step for a fault's id; null when the id is not valid. */
export function stepOfFault(faults: FaultPlan, id: string): FaultStep | null {
  const number = numberOf(id);
  return number === null ? null : stepOfNumber(faults, number);
}

/** The place in the plan of the fault with this id, from 1; null when the id is not valid. */
export function numberOf(id: string): number | null {
  const number = /^f(\d+)$/.exec(firstAttemptOf(id))?.[1];
  return number === undefined ? null : Number(number);
}

/** Groups the faults that are active together. `when: returned` starts a new group. */
export function wavesOf<T>(
  faults: readonly T[],
  stepOf: (fault: T) => FaultStep | null,
): readonly (readonly T[])[] {
  const waves: T[][] = [];
  for (const fault of faults) {
    const step = stepOf(fault);
    const wave = step?.overlap && step.when !== 'returned' ? waves.at(-1) : undefined;
    if (wave) wave.push(fault);
    else waves.push([fault]);
  }
  return waves;
}

/** The role that a step's victim will have, given what its fault aims at; null if that chooses itself. */
export function aimedRole({ target }: FaultStep, aims: Aims = 'master'): AimedRole | null {
  if (aims === 'itself') return null;
  if (aims === 'master' || aims === 'replica') return aims;
  return target === null ? 'master' : roleOf(target);
}
