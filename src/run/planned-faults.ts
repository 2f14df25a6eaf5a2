/** The run's list of faults in words, as far as the files decide it. */

import { mayForceElection } from '../model/default-faults.ts';
import { formatMs } from '../model/duration.ts';
import { defaultFault } from '../model/fault.ts';
import { electionStep, type FaultStep, sentinelStep } from '../model/fault-step.ts';
import { markedPart, serversIn } from '../source/parts/redis-service.ts';
import { withoutUnsupportedHolds } from '../source/target/fault-fit.ts';
import { topologyOf } from '../topology/catalogue.ts';
import { expandFaults } from '../topology/fault-list.ts';
import type { Topology } from '../topology/topology.ts';
import type { CheckedPlan } from './check-plan.ts';
import { declaredTopology } from './setup/declared-topology.ts';

/** One line for each fault. If the list depends on a topology that is still unknown, one for each of those. */
export function plannedFaultLines({ plan: given, setup: { objects } }: CheckedPlan): string[] {
  const servers = serversIn(objects);
  const { plan } = withoutUnsupportedHolds(given, servers);
  const hasLoneSentinel = objects.some((one) => markedPart(one) === 'sentinel');
  const linesFor = (topology: Topology): string[] => {
    const mayHaveOne = Boolean(plan.setup.steps) && topology === topologyOf('sentinel');
    const facts = { topology, hasSentinelPods: hasLoneSentinel || mayHaveOne };
    const { steps, repetitions, minutes } = expandFaults(plan, { ...facts, mayForget: true });
    if (repetitions === 0) return ['no fault'];
    const sure = expandFaults(plan, { ...facts, mayForget: false }).steps;
    const lines = steps.map((step) => {
      if (sure.length < steps.length && step.fault === defaultFault && step.hold === 'none')
        return `${stepText(step)}, if the master can restart without its data`;
      const isOpen = step.byDefault && step.fault === sentinelStep.fault && !hasLoneSentinel;
      return `${stepText(step)}${isOpen ? ', if a Sentinel has a pod of its own' : ''}`;
    });
    if (mayForceElection(plan) && topology.timing(topology.defaults).promotion !== null)
      lines.push(`${electionStep.fault}, if no earlier fault has needed an election`);
    if (minutes !== null) return [...lines, `repeated for ${formatMs(minutes * 60_000)}`];
    return repetitions > 1 ? [...lines, `${repetitions} times in all`] : lines;
  };
  const known = plan.setup.topology
    ? topologyOf(plan.setup.topology)
    : declaredTopology(plan, { provider: 'kind', servers, objects });
  if (known) return linesFor(known);
  const possible = (['cluster', 'sentinel', 'standalone'] as const).map(topologyOf);
  const lists = possible.map((one) => linesFor(one).join('; '));
  return new Set(lists).size === 1
    ? linesFor(topologyOf('cluster'))
    : possible.map(({ displayName }, at) => `in a ${displayName}: ${lists[at]}`);
}

function stepText({ fault, hold, overlap, return: when }: FaultStep): string {
  return [
    fault,
    ...(fault === defaultFault && hold === 'none' ? ['with its return at once'] : []),
    ...(when ? [`with its return ${when.replace('-', ' the ')}`] : []),
    ...(overlap ? ['during the previous fault'] : []),
  ].join(' ');
}
