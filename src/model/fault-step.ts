import type { DoseTraits } from './dose.ts';
import { defaultFault } from './fault.ts';
import type { Plan } from './plan.ts';
import type { TypeOf } from './schema/nodes.ts';
import type { faultList } from './schema/plan.ts';
import { type AimedRole, type Aims, roleOf } from './target.ts';

/** One fault of a plan with all defaults filled in. Times are ms unless the name says otherwise. */
export type FaultStep = NonNullable<FaultPlan['steps']>[number];

/** The faults of a plan. */
export type FaultPlan = Plan['faults'];

/** The faults of a run, all spelled out. `topology/fault-list.ts` makes it from the plan. */
export type FaultList = TypeOf<typeof faultList>;

/** The steps as a plan has them, or as a run's list does. */
type Steps = FaultPlan | FaultList;

/** The steps in order. A plan without steps has a single one, made from its other fields. */
export function stepsOf(faults: Steps): readonly [FaultStep, ...FaultStep[]] {
  const [first, ...others] = (faults.steps ?? []).map(withOwnHold);
  if (first) return [first, ...others];
  const { name, target = null, hold, awayMs, graceSeconds } = faults as FaultPlan;
  return [
    withOwnHold({ fault: name, target, hold, awayMs, graceSeconds, pauseMs: 0, mustFail: [] }),
  ];
}

/** A stall is never held, whatever the plan says for its other faults. */
function withOwnHold(step: FaultStep): FaultStep {
  return step.fault === 'stall' ? { ...step, hold: 'none', awayMs: null } : step;
}

/** A Sentinel in a pod of its own may come back ready, and monitor nothing. */
export const sentinelStep: FaultStep = {
  fault: 'sentinel-delete',
  target: null,
  hold: 'auto',
  awayMs: null,
  graceSeconds: null,
  pauseMs: 0,
  mustFail: [],
};

/** What ends the default faults. The plan's hold, grace period and target are for its deletions. */
export const crashStep: FaultStep = { ...sentinelStep, fault: 'process-kill', crash: true };

/** Follows default faults that have shown no election, because a hook handed over or the master was back. */
export const electionStep: FaultStep = {
  ...sentinelStep,
  fault: 'blackhole',
  awayMs: 5000,
  forcesElection: true,
};

/** That fault is healed this long after the promotion at the latest, ms. */
export const healAfterElectionMs = 15_000;

/** Deletes the master before a rollout, until the pod that goes first has that role. */
export const moveStep: FaultStep = { ...sentinelStep, fault: defaultFault, awayMs: 0 };

/** Whether a fault is such a deletion. It has no place in the plan, so its number is negative. */
export function isMove(id: string): boolean {
  return (numberOf(id) ?? 0) < 0;
}

/** Whether a deletion holds its pod only so long that the server returns during the election. */
export function isAimed(step: Pick<FaultStep, 'fault' | 'return'>): boolean {
  return step.fault === defaultFault && step.return === 'during-election';
}

/** A deletion with this return. Only the earliest needs no hold, and only the latest stays away. */
export function withReturn(step: FaultStep, when: NonNullable<FaultStep['return']>): FaultStep {
  const hold = when === 'before-election' ? 'none' : 'auto';
  return { ...step, hold, awayMs: when === 'after-election' ? step.awayMs : null, return: when };
}

/** Whether a step kills the server's process as a crash. */
export function killsAsCrash(step: FaultStep | null): boolean {
  return step?.crash === true && step.fault === crashStep.fault;
}

/** Whether a step lets a lone server return to its last snapshot. A power loss has its own rule. */
export function mayReturnToSnapshot(step: FaultStep | null, { losses }: DoseTraits): boolean {
  return step?.crash === true && (losses === 'sudden-death' || losses === 'power');
}

/** Whether the default faults end with their crash. Such a run ends at its first failure. */
export function endsWithCrash({ steps }: FaultList): boolean {
  return (
    steps.some((step) => step.byDefault && killsAsCrash(step)) && steps[0]?.fault === defaultFault
  );
}

/** `partition, process-kill`. The default deletions count as one. */
export function faultsText({ steps }: FaultList): string {
  return steps
    .filter((step, at) => !step.byDefault || step.fault !== steps[at - 1]?.fault)
    .map(({ fault }) => fault)
    .join(', ');
}

/** The faults of a plan that meets exactly this list, whatever its set-up. */
export function withList(faults: FaultPlan, list: FaultList): FaultPlan {
  const { crash: _, defaultCrash: __, ...rest } = faults;
  return list.repetitions === 0 ? faults : { ...rest, ...list, failovers: null };
}

/** The step for the nth fault of a run, counted from 1; the steps are taken in turn. */
export function stepOfNumber(faults: Steps, number: number): FaultStep {
  if (number < 1) return moveStep;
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

/** The least number of faults of a run. */
export function leastFaults({ steps, repetitions }: FaultList): number {
  return steps.length * repetitions;
}

/** The id of the nth fault of a run: `f2`, `f2.3` for its third attempt, and `m1` for the first move. */
export function faultId(number: number, attempt = 1): string {
  const id = number < 0 ? `m${-number}` : `f${number}`;
  return attempt === 1 ? id : `${id}.${attempt}`;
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
export function stepOfFault(faults: Steps, id: string): FaultStep | null {
  const number = numberOf(id);
  return number === null ? null : stepOfNumber(faults, number);
}

/** The place in the plan of the fault with this id, from 1; null when the id is not valid. */
export function numberOf(id: string): number | null {
  const [, kind, number] = /^([fm])(\d+)$/.exec(firstAttemptOf(id)) ?? [];
  return number === undefined ? null : Number(number) * (kind === 'm' ? -1 : 1);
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

/** Whether the plan expects a failure anywhere. */
export function wantsFailure({ assert, faults }: Plan): boolean {
  return (
    (assert.mustFail ?? []).length > 0 ||
    stepsOf(faults).some(({ mustFail }) => mustFail.length > 0)
  );
}
