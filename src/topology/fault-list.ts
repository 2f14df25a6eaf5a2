/** Expands a plan into the list of its faults. No other code asks how they were chosen. */
import {
  asksForCrash,
  hasDefaultCount,
  mayAimReturn,
  mayDeleteSentinel,
} from '../model/default-faults.ts';
import type { RunEvent } from '../model/event.ts';
import { defaultFault } from '../model/fault.ts';
import {
  crashStep,
  electionStep,
  type FaultList,
  type FaultStep,
  faultId,
  sentinelStep,
  stepsOf,
  withReturn,
} from '../model/fault-step.ts';
import type { Plan } from '../model/plan.ts';
import { isUsersCluster } from '../model/provider-traits.ts';
import type { Topology } from './topology.ts';

/** What the list depends on besides the plan. */
export interface ListFacts {
  readonly topology: Pick<Topology, 'failovers' | 'timing' | 'defaults'>;
  /** Whether the first deletion's master may restart without all of its data. */
  readonly mayForget: boolean;
  /** Left out by versions that deleted no Sentinel by default. */
  readonly hasSentinelPods?: boolean;
  /** Whether the other default faults have ended without an election. */
  readonly forcesElection?: boolean;
}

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

export function listFacts(topology: ListFacts['topology'], events: readonly RunEvent[]): ListFacts {
  // Versions that did not record it held every victim.
  const isRecorded = events.some((event) => event.kind === 'snapshot' && event.mayForget === true);
  return {
    topology,
    mayForget: isRecorded && losesDataOnRestart(events, faultId(1)),
    hasSentinelPods: events.some(({ kind }) => kind === 'sentinel-pods'),
    forcesElection: events.some(({ kind }) => kind === 'election-forced'),
  };
}

/** The list of a run. From the first fault on, it can only gain the forced election. */
export function faultListOf(
  plan: Plan,
  topology: ListFacts['topology'],
  events: readonly RunEvent[],
): FaultList {
  const injected = events.flatMap((event) =>
    event.kind === 'fault' && event.stage === 'inject' ? { ...event, id: event.faultId } : [],
  );
  return asInjected(expandFaults(plan, listFacts(topology, events)), injected);
}

export function expandFaults(plan: Plan, facts: ListFacts): FaultList {
  const { faults, provider } = plan;
  const { failovers, repetitions = 1, minutes = null } = faults;
  // Only a written `crash: true` reaches the faults that the user chose.
  const written = stepsOf(faults).map((step) =>
    faults.crash && step.fault !== defaultFault ? { ...step, crash: true } : step,
  );
  if (faults.name === 'none') return { steps: written, repetitions: 0, minutes };
  if (minutes !== null) return { steps: written, repetitions: 1, minutes };
  if (faults.steps?.length) return { steps: written, repetitions, minutes };
  if (!hasDefaultCount(faults)) return { steps: written, repetitions: failovers ?? 1, minutes };
  // No process can be killed on a user's cluster.
  const crash = asksForCrash(faults) && !isUsersCluster(provider.name) ? [crashStep] : [];
  const sentinel = facts.hasSentinelPods && mayDeleteSentinel(plan) ? [sentinelStep] : [];
  const round = written.flatMap((step) => defaultRound(step, plan, facts));
  const steps = [...round, ...sentinel, ...crash, ...(facts.forcesElection ? [electionStep] : [])];
  return { steps: steps.map((step) => ({ ...step, byDefault: true })), repetitions: 1, minutes };
}

/**
 * A fault as often as the topology needs it. A master that restarts empty loses nothing while it is
 * held down. Without a hold it may return before the failover, and its replicas then copy its empty
 * data set. With Sentinels, one of the usual deletions is such a plain one; elsewhere it is an extra
 * fault. An existing set-up gets none, because its data is real.
 *
 * With Sentinels, a master that returns during the election may take writes that are then discarded.
 * That return comes first, because often only the initial master restarts as a master.
 */
function defaultRound(
  step: FaultStep,
  plan: Plan,
  { topology, mayForget }: ListFacts,
): readonly FaultStep[] {
  const usual = Array.from({ length: topology.failovers }, () => step);
  const isHeld = step.fault === defaultFault && step.hold === 'auto';
  const promotes = topology.timing(topology.defaults).promotion !== null;
  if (!isHeld || !promotes || plan.setup.existing) return usual;
  const plain = { ...step, hold: 'none' } as const;
  if (topology.failovers === 1) return mayForget ? [step, plain] : usual;
  const first = mayAimReturn(plan) ? [withReturn(step, 'during-election'), plain] : [plain];
  return [...first, ...usual.slice(first.length)];
}

type Injected = Pick<FaultStep, 'hold' | 'return'> & { readonly id: string };

/** A default deletion has the hold and the return that it got, since not every pod can be held. */
export function asInjected(list: FaultList, injected: readonly Injected[]): FaultList {
  const steps = list.steps.map((step, at) => {
    const done = injected.find(({ id }) => id === faultId(at + 1));
    if (!done || !step.byDefault || step.fault !== defaultFault) return step;
    const { return: _, ...rest } = step;
    return { ...rest, hold: done.hold, ...(done.return && { return: done.return }) };
  });
  return { ...list, steps };
}
