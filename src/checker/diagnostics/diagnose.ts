import type { RunEvent } from '../../model/event.ts';
import type { Diagnosis } from '../../model/verdict/diagnosis.ts';
import type { WorldState } from '../../topology/state.ts';
import { during, type IndexedFault, ofKind, type RunIndex, worldAt } from '../run-index.ts';
import { blockedStarts, containerExits } from './pods.ts';
import { repeatedErrorsIn } from './repeated-errors.ts';
import { countedErrors, denialsAfter, failedSyncs, foreignAddresses } from './servers.ts';

const known = new WeakMap<IndexedFault | RunIndex, Diagnosis>();

/** What Redis and Kubernetes said after a fault, or with null during the start. */
export function diagnose(run: RunIndex, fault: IndexedFault | null): Diagnosis {
  const diagnosis = known.get(fault ?? run) ?? diagnosisOf(run, fault);
  known.set(fault ?? run, diagnosis);
  return diagnosis;
}

function diagnosisOf(run: RunIndex, fault: IndexedFault | null): Diagnosis {
  const world: WorldState = fault?.after ?? run.faults[0]?.before ?? worldAt(run.events, run.endUs);
  const spanEndUs = fault?.endUs ?? run.faults[0]?.beginUs ?? run.endUs;
  // The last logs may be read after the run has stopped observing.
  const endUs = spanEndUs < run.endUs ? spanEndUs : Number.POSITIVE_INFINITY;
  const events: readonly RunEvent[] = during(run.events, { beginUs: fault?.beginUs ?? 0, endUs });
  const period = { fault, world, events, isExisting: run.plan.setup.existing === true };
  const watched = new Set(ofKind(run.events, 'pod').map(({ pod }) => pod.uid));
  const excerpts = ofKind(events, 'log-excerpt');
  const ofManagers = excerpts.filter(({ about }) => about === 'manager');
  return {
    exits: containerExits(period),
    blocked: blockedStarts(period),
    syncs: failedSyncs(world, events),
    errors: fault ? countedErrors(run.events, fault) : [],
    addresses: foreignAddresses(world),
    repeats: repeatedErrorsIn(world, events, watched),
    loads: excerpts.filter(({ about }) => about === 'load'),
    // A container's first reading is the nearest to the fault.
    managers: ofManagers.filter(
      (one) =>
        one === ofManagers.find((it) => it.uid === one.uid && it.container === one.container),
    ),
    denials: fault ? denialsAfter(run.events, fault) : [],
    refusedPeers: excerpts.filter(({ about }) => about === 'identity'),
    deniesHello: ofKind(events, 'hello-denied').map(({ pod }) => pod),
  };
}
