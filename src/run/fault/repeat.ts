import { ofKind } from '../../checker/run-index.ts';
import { attemptId } from '../../model/event/fault.ts';
import { type FaultTarget, haveSameRoles } from '../../model/fault.ts';
import {
  attemptOf,
  faultId,
  firstOfOverlap,
  isAimed,
  killsAsCrash,
  numberOf,
  overlappingNumbers,
  stepOfFault,
} from '../../model/fault-step.ts';
import type { UndecidedFault } from '../../model/verdict/undecided-fault.ts';
import type { ListFacts } from '../../topology/fault-list.ts';
import { faultListOf } from '../../topology/fault-list.ts';
import { NoFaultTarget, type RunContext } from '../context.ts';
import { askChecker, type JudgingContext } from './judge/judge.ts';

/** The part of the run's context that repeats need. */
export interface RepeatContext extends Pick<RunContext, 'plan' | 'recorder' | 'progress'> {
  readonly setup: Pick<RunContext['setup'], 'topology'>;
  readonly topology: ListFacts['topology'];
}

/** What repeats are made of. */
export interface Repeats {
  /** The faults that another attempt may decide, by the evidence so far. */
  undecided(): Promise<readonly UndecidedFault[]>;
  /** Why no further fault may be injected now; null when the set-up is healthy. */
  obstacle(): Promise<string | null>;
  /** Whom the nth fault would hit now. */
  targets(number: number): readonly FaultTarget[];
  /** Injects the nth fault and any overlapping faults, and follows them to their end. */
  failover(number: number): Promise<void>;
}

/**
 * Repeats each undecided fault until it is decided or has had the plan's number of attempts. This
 * follows the planned faults, so that they meet the same set-up and draws with and without repeats.
 */
export async function repeatUndecided(context: RepeatContext, repeats: Repeats): Promise<void> {
  const { plan, recorder, progress } = context;
  const { attempts = 1 } = plan.faults;
  const made = new Map<number, number>();
  const firstOf = ({ number }: UndecidedFault): number => firstOfOverlap(plan.faults, number);
  const leave = (number: number, why: string): void => {
    made.set(number, attempts);
    const text = `${faultId(number)} is undecided and is not repeated: ${why}`;
    recorder.record({ kind: 'note', text });
    progress.say(text);
  };
  while (attempts > 1) {
    const undecided = await repeats.undecided();
    const open = undecided.find((one) => (made.get(firstOf(one)) ?? 1) < attempts);
    if (!open) return;
    const first = firstOf(open);
    const obstacle = await repeats.obstacle();
    if (obstacle !== null) return leave(first, obstacle);
    try {
      // The targets of an overlapping fault depend on those before it.
      if (open.number === first && !haveSameRoles(open.targets, repeats.targets(first))) {
        leave(first, 'its target now has another role');
        continue;
      }
      if (meetsBackOff(context, first, repeats)) {
        leave(first, "a second kill of its container would meet the kubelet's back-off");
        continue;
      }
      const attempt = (made.get(first) ?? 1) + 1;
      made.set(first, attempt);
      progress.say(
        `${faultId(open.number)} left ${open.checks.join(', ')} undecided: attempt ${attempt} of ${attempts}`,
      );
      for (const number of [first, ...overlappingNumbers(plan.faults, first)])
        recordRepeat(context, number);
      await repeats.failover(first);
    } catch (error) {
      if (!(error instanceof NoFaultTarget)) throw error;
      return leave(first, error.message);
    }
  }
}

function recordRepeat({ recorder }: RepeatContext, number: number): void {
  const repeats = attemptId(recorder.events, number);
  recorder.record({ kind: 'repeat', faultId: faultId(number, attemptOf(repeats) + 1), repeats });
}

/** A deletion that misses the election is tried again twice. */
const maxAims = 3;

/**
 * Tries the latest aimed deletion again while it has missed the election. This follows every fault: a
 * return that was too early has left the role with the first master, and a later deletion can show
 * that a server which seemed to wait was only slow.
 */
export async function repeatMissedReturn(
  context: JudgingContext & RepeatContext,
  repeats: Omit<Repeats, 'undecided' | 'targets'>,
): Promise<void> {
  const { recorder, progress } = context;
  const aimed = ofKind(recorder.events, 'fault').findLast((one) =>
    isAimed({ ...one, fault: one.name }),
  );
  const number = aimed ? numberOf(aimed.faultId) : null;
  while (number !== null) {
    const id = attemptId(recorder.events, number);
    if (attemptOf(id) >= maxAims || !(await askChecker(context, 'hasMissedReturn', id))) return;
    if ((await repeats.obstacle()) !== null || (await hasFailedSoFar(context))) return;
    progress.say(
      `the pod did not return during the election: try ${attemptOf(id) + 1} of ${maxAims}`,
    );
    recordRepeat(context, number);
    await repeats.failover(number);
  }
}

/** A container's second restart is 10 s later than its first, which makes it another test. */
function meetsBackOff(
  { plan, topology, recorder }: RepeatContext,
  number: number,
  repeats: Repeats,
): boolean {
  const list = faultListOf(plan, topology, recorder.events);
  const crashes = ofKind(recorder.events, 'fault').filter((one) =>
    killsAsCrash(stepOfFault(list, one.faultId)),
  );
  if (!crashes.some((one) => one.faultId === faultId(number))) return false;
  const killed = crashes.flatMap(({ targets }) => targets.map(({ uid }) => uid));
  return repeats.targets(number).some(({ uid }) => killed.includes(uid));
}

/** Judging more requests than this takes too much of the CPU that the load needs. */
const maxJudgedRequests = 500_000;

/** The undecided faults of a running load. */
export async function undecidedSoFar(
  context: JudgingContext & RepeatContext,
): Promise<readonly UndecidedFault[]> {
  if (!(await askChecker(context, 'mayBeUndecided'))) return [];
  if (context.history.size > maxJudgedRequests) {
    context.progress.say('no fault is repeated: the history is too long to judge under load');
    return [];
  }
  return askChecker(context, 'undecidedFaults');
}

/** Whether a fault has failed a check so far. */
export async function hasFailedSoFar(context: JudgingContext): Promise<boolean> {
  return context.history.size <= maxJudgedRequests && askChecker(context, 'hasFailedFault');
}
