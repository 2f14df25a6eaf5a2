/** The deployments in which both sides meet a list of the fresh install's faults. */

import { type FaultList, type FaultStep, sentinelStep, withList } from '../../model/fault-step.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { type Server, serversOf } from '../../source/server/server.ts';
import type { Source } from '../../source/source.ts';
import { basePlan, ofBase } from '../base/base-run.ts';
import type { Side } from '../compare/outcome.ts';
import type { RunningContext } from '../context.ts';
import { type Attempts, numbered } from './experiment.ts';

/** @throws UsageError for a base that cannot be deployed */
export function basePlanWith(context: RunningContext, list: FaultList, keepGoing: boolean): Plan {
  const { plan, change } = context;
  const own = basePlan(context);
  const faults = withList(plan.faults, listForBase(list, change.base.source, change.head.source));
  return { ...own, faults: { ...faults, claims: own.faults.claims, keepGoing } };
}

/** The runs of each side that meet only these faults. */
export function runsWith(
  context: RunningContext,
  steps: readonly FaultStep[],
  name: string,
  what: string,
): Record<Side, Attempts> {
  const { plan, change } = context;
  const list = { steps, repetitions: 1, minutes: null };
  const { newImages } = change;
  return {
    change: (number) => ({
      head: { name: numbered(name, number), purpose: `the changed files with ${what}`, newImages },
      plan: { ...plan, faults: withList(plan.faults, list), keep: 'never' },
    }),
    base: (number) =>
      ofBase(
        context,
        { name: numbered(`base-${name}`, number), purpose: `the base with ${what}` },
        basePlanWith(context, list, false),
      ),
  };
}

/** The change's list, as far as the base can meet it on equal terms. */
export function listForBase(given: FaultList, base: Source, head: Source): FaultList {
  const [old, now] = [serversOf(base.objects), serversOf(head.objects)];
  const list = withoutLoneSentinel(given, old);
  const pods = (servers: readonly Server[]): number =>
    servers.reduce((sum, { replicas }) => sum + (replicas ?? Infinity), 0);
  // A lone server may return to its snapshot. A first replica ends that allowance, and adds no loss.
  return pods(old) === 1 && pods(now) > 1
    ? { ...list, steps: list.steps.map((step) => ({ ...step, crash: false })) }
    : list;
}

/** A base whose Sentinels have no pods of their own meets the other faults. */
function withoutLoneSentinel(list: FaultList, servers: readonly Server[]): FaultList {
  const hasData = (workload: KubeObject): boolean =>
    servers.some((one) => one.workload === workload && one.kind === 'data');
  // An operator's pods are in no file.
  if (servers.length === 0 || !servers.every(({ workload }) => hasData(workload))) return list;
  const isOfSentinel = ({ fault, byDefault }: FaultStep) =>
    byDefault && fault === sentinelStep.fault;
  return { ...list, steps: list.steps.filter((step) => !isOfSentinel(step)) };
}
