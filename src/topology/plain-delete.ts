import type { RunEvent } from '../model/event.ts';
import { defaultFault } from '../model/fault.ts';
import {
  appendsCrash,
  crashStep,
  type FaultStep,
  faultId,
  hasDefaultCount,
  leastFaults,
  mayAimReturn,
  stepOfNumber,
  withReturn,
} from '../model/fault-step.ts';
import type { Plan } from '../model/plan.ts';
import type { Topology } from './topology.ts';

/** Whether a plain delete may bring the server back without all of its data; by its pod's uid. */
export function losesDataOnRestart(
  events: readonly RunEvent[],
  ofFaultId: string,
  uid: string | null = null,
): boolean {
  return events.some(
    (event) =>
      event.kind === 'snapshot' &&
      event.stage === 'before' &&
      event.faultId === ofFaultId &&
      (uid === null || event.uid === uid) &&
      (event.mayForget ?? event.persists === false),
  );
}

/**
 * The number of the fault that runs without a hold in a default plan; null when there is none. A
 * master that restarts empty loses nothing while it is held down. Without a hold it may return
 * before the failover, and its replicas then copy its empty data set. With Sentinels it is one of the
 * usual deletions, and comes first unless one is aimed at the election; elsewhere it is an extra
 * fault. Plans that choose their own faults are left as they are, and so is an existing set-up,
 * whose data is real.
 */
export function plainDelete(
  plan: Plan,
  topology: Pick<Topology, 'failovers' | 'timing' | 'defaults'>,
  events: readonly RunEvent[],
): number | null {
  const { faults, setup } = plan;
  const isDefaultPlan =
    faults.name === defaultFault && faults.hold === 'auto' && hasDefaultCount(faults);
  if (setup.existing || !isDefaultPlan) return null;
  if (topology.timing(topology.defaults).promotion === null) return null;
  if (topology.failovers > 1) return mayAimReturn(plan) ? 2 : 1;
  // Versions that did not record it held every victim.
  const isRecorded = events.some((event) => event.kind === 'snapshot' && event.mayForget === true);
  return isRecorded && losesDataOnRestart(events, faultId(1)) ? 2 : null;
}

interface FaultSequence {
  /** The least number of faults of the run. */
  readonly length: number;
  /** The step of the nth fault, counted from 1. */
  stepOf(number: number): FaultStep;
}

/**
 * The faults of a run: the plan's own, and by default also the plain delete and the crash. With
 * Sentinels, a master that returns during the election may take writes that are then discarded. That
 * return comes first, because often only the initial master restarts as a master.
 */
export function faultSequence(
  plan: Plan,
  topology: Parameters<typeof plainDelete>[1],
  events: readonly RunEvent[],
): FaultSequence {
  const plain = plainDelete(plan, topology, events);
  const own = leastFaults(plan.faults, Math.max(topology.failovers, plain ?? 0));
  const crash = appendsCrash(plan) ? own + 1 : null;
  const aimed = plain !== null && topology.failovers > 1 && mayAimReturn(plan) ? 1 : null;
  return {
    length: crash ?? own,
    stepOf(number) {
      const step = number === crash ? crashStep : stepOfNumber(plan.faults, number);
      if (number === aimed) return withReturn(step, 'during-election');
      return number === plain ? { ...step, hold: 'none' } : step;
    },
  };
}
