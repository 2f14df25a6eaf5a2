/** Goes through the run's faults, and waits for the recovery after each. */
import { loadCheckerFor } from '../../checker/loads/catalogue.ts';
import { traitsOf } from '../../fault/catalogue.ts';
import { randomOfFault } from '../../fault/draw.ts';
import { formatMs } from '../../model/duration.ts';
import {
  endsWithCrash,
  type FaultList,
  leastFaults,
  overlappingNumbers,
  stepOfNumber,
  wantsFailure,
} from '../../model/fault-step.ts';
import { faultListOf } from '../../topology/fault-list.ts';
import { NoFaultTarget, type TopologyContext } from '../context.ts';
import { askChecker, type JudgingContext } from './judge/judge.ts';
import { leaveOutRemaining } from './leave-out.ts';

/** The part of the run's context that a campaign needs. */
export interface CampaignContext
  extends JudgingContext,
    Pick<TopologyContext, 'clock' | 'progress'> {
  readonly topology: Pick<TopologyContext['topology'], 'failovers' | 'defaults' | 'timing'>;
  readonly setup: Pick<TopologyContext['setup'], 'topology'> & {
    readonly app: Pick<TopologyContext['setup']['app'], 'own'>;
  };
}

/** What a campaign is made of. */
interface Campaign {
  /** Injects the nth fault, counted from 1, with those that overlap it, and follows them to their end. */
  failover(number: number): Promise<void>;
  /** Describes a consistency violation that was already seen; null when there is none. */
  contradiction(): string | null;
  /** Whether a fault has failed a check so far. */
  hasFailed?(): Promise<boolean>;
  /** Called after each fault; `violation` says why no more may follow. */
  afterFault?(violation: () => Promise<string | null>): Promise<void>;
  /** Called after the last fault of the list, to which it may add one. */
  extend?(): Promise<void>;
  /** Called when all faults of the plan were injected; `violation` says why no more may follow. */
  afterPlanned?(violation: () => Promise<string | null>): Promise<void>;
}

/**
 * Injects the plan's faults one after the other: as many as it asks for, or until its time is over.
 * The campaign ends at the first contradiction, unless the plan says to go on, and when no target
 * is left. The default faults with a crash, and the upgrade from a base, end at any failure. What was seen
 * until then is judged.
 */
export async function campaign(
  context: CampaignContext,
  { failover, contradiction, hasFailed, afterFault, extend, afterPlanned }: Campaign,
): Promise<void> {
  const { plan, clock, topology, recorder } = context;
  const { faults } = plan;
  const startUs = clock.nowUs();
  const list = () => faultListOf(plan, topology, recorder.events);
  const minFaults = () => leastFaults(list());
  const untilUs = startUs + (list().minutes ?? 0) * 60e6;
  const hasCrash = endsWithCrash(list());
  const nextNumber = (number: number) => number + 1 + overlappingNumbers(faults, number).length;
  const keepsGoing = faults.keepGoing || (hasCrash && wantsFailure(plan));
  const ofRepeat = wantsFailure(plan) ? Infinity : (faults.endsAtFailureFrom ?? Infinity);
  const mayEndFrom = (hasCrash || faults.fromBase) && !keepsGoing ? 1 : ofRepeat;
  const endingViolation = async (): Promise<string | null> => {
    const violation = keepsGoing || mayLoseWrites(context, list()) ? null : contradiction();
    return violation === null || (await askChecker(context, 'stallReplacedMaster'))
      ? null
      : violation;
  };
  for (
    let number = 1;
    number <= minFaults() || clock.nowUs() < untilUs;
    number = nextNumber(number)
  ) {
    if (await leaveOutRemaining(context, number - 1, list())) return;
    const violation = number > 1 ? await endingViolation() : null;
    if (violation !== null) return end(context, `no more faults after ${number - 1}: ${violation}`);
    if (number > mayEndFrom && (await hasFailed?.()))
      return end(context, `no more faults after ${number - 1}: a check has failed`);
    await pause(context, number);
    try {
      await failover(number);
      await afterFault?.(endingViolation);
      if (number === minFaults()) await extend?.();
    } catch (error) {
      if (!(error instanceof NoFaultTarget)) throw error;
      // A group has recorded its own step.
      if (error.done === 0 && number <= minFaults()) {
        recorder.record({ kind: 'not-injected', number, reason: error.message });
      }
      return end(context, `no more faults after ${number - 1 + error.done}: ${error.message}`);
    }
  }
  await afterPlanned?.(endingViolation);
}

function end({ recorder, progress }: CampaignContext, text: string): void {
  recorder.record({ kind: 'note', text });
  progress.say(text);
}

/** Whether a planned fault may lose acknowledged writes, so that a counter may repeat a value. */
function mayLoseWrites({ plan, setup, recorder }: CampaignContext, list: FaultList): boolean {
  // The default crash comes last, so it explains no repeated value before it.
  const earlier = endsWithCrash(list) ? list.steps.slice(0, -1) : list.steps;
  return (
    plan.assert.loss === 'any' ||
    plan.assert.restoreLossMs !== undefined ||
    !loadCheckerFor(setup.app, plan).keepsLedger ||
    earlier.some(({ fault }) => traitsOf({ name: fault }).losses !== 'none') ||
    recorder.events.some(
      (event) =>
        event.kind === 'fault' && (event.traits?.joint || traitsOf(event).losses !== 'none'),
    )
  );
}

/**
 * Waits as long as the step asks, and from the second fault on also for a time that the seed
 * decides, so that faults do not always meet the same phase of Redis's timers.
 */
export async function pause(
  {
    plan,
    clock,
    signal,
    progress,
  }: Pick<CampaignContext, 'plan' | 'clock' | 'signal' | 'progress'>,
  number: number,
): Promise<void> {
  const pauseMs = stepOfNumber(plan.faults, number).pauseMs + jitterMs(plan, number);
  if (pauseMs === 0) return;
  progress.status(`${formatMs(pauseMs)} until fault f${number}`);
  await clock.sleep(pauseMs, signal);
}

/** The pause that the seed adds before the nth fault, in whole ms. */
export function jitterMs({ seed, faults }: CampaignContext['plan'], number: number): number {
  return number === 1
    ? 0
    : Math.round(randomOfFault(seed, -number).next() * (faults.jitterMs ?? 0));
}
