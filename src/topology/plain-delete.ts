import type { RunEvent } from '../model/event.ts';
import { defaultFault } from '../model/fault.ts';
import { faultId, leastFaults } from '../model/fault-step.ts';
import type { Plan } from '../model/plan.ts';
import type { Topology } from './topology.ts';

/** Whether a plain delete may bring the server back without all of its data; by its pod's uid. */
export function losesDataOnRestart(
  events: readonly RunEvent[],
  inFault: string,
  uid: string | null = null,
): boolean {
  return events.some(
    (event) =>
      event.kind === 'snapshot' &&
      event.stage === 'before' &&
      event.faultId === inFault &&
      (uid === null || event.uid === uid) &&
      (event.mayForget ?? event.persists === false),
  );
}

/**
 * The number of the fault that is a plain delete although a hold is the default; null when there is
 * none. As long as a master without its data is kept down nothing is lost. Deleted plainly it may be
 * back before a replica takes over, and then its replicas copy what it has. Behind Sentinels often
 * only the master that the set-up began with starts as one, so it is the first fault that shows it.
 * Elsewhere it is one more. Who says what is broken, or how often, decides alone. A set-up that was
 * there before the run is spared: its data is somebody's.
 */
export function plainDelete(
  { faults, setup }: Pick<Plan, 'faults'> & { readonly setup: Pick<Plan['setup'], 'existing'> },
  topology: Pick<Topology, 'failovers' | 'timing' | 'defaults'>,
  events: readonly RunEvent[],
): number | null {
  const { name, hold, failovers, steps = [], minutes = null } = faults;
  if (setup.existing) return null;
  const isUsual =
    name === defaultFault && hold === 'auto' && failovers === null && minutes === null;
  if (!isUsual || steps.length > 0) return null;
  if (topology.timing(topology.defaults).promotion === null) return null;
  // Versions that did not record it held every victim.
  const isKnown = events.some((event) => event.kind === 'snapshot' && event.mayForget === true);
  if (!isKnown || !losesDataOnRestart(events, faultId(1))) return null;
  return topology.failovers > 1 ? 1 : 2;
}

/** The least number of faults of a run, with the plain delete that may be one more. */
export function wantedFaults(
  plan: Parameters<typeof plainDelete>[0],
  topology: Parameters<typeof plainDelete>[1],
  events: readonly RunEvent[],
): number {
  const plain = plainDelete(plan, topology, events) ?? 0;
  return leastFaults(plan.faults, Math.max(topology.failovers, plain));
}
