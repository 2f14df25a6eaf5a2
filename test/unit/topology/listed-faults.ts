import type { RunEvent } from '../../../src/model/event.ts';
import { type FaultList, leastFaults, stepOfNumber } from '../../../src/model/fault-step.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { clusterTopology } from '../../../src/topology/cluster/cluster.ts';
import { faultListOf } from '../../../src/topology/fault-list.ts';

export function listOf(plan: Plan, topology = clusterTopology, events: RunEvent[] = []): FaultList {
  return faultListOf(plan, topology, events);
}

/** Every fault of a run, in order. */
export function listedFaults(...given: Parameters<typeof listOf>) {
  const list = listOf(...given);
  return Array.from({ length: leastFaults(list) }, (_, at) => stepOfNumber(list, at + 1));
}
