/** Puts a fresh install of the change through the plan's faults, and the base through the same. */

import { type FaultList, type FaultStep, sentinelStep, withList } from '../../model/fault-step.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { checkIds } from '../../model/verdict/checks.ts';
import type { Assumed } from '../../run/run-options.ts';
import { type Server, serversOf } from '../../source/server/server.ts';
import type { Source } from '../../source/source.ts';
import { listUpTo, stepNames, stepsOfList } from '../../trials/failures.ts';
import type { Trial } from '../../trials/trial.ts';
import { basePlan, ofBase } from '../base/base-run.ts';
import type { Block, RunningContext } from '../context.ts';
import {
  type Attempts,
  type Experiment,
  type ExperimentContext,
  expectRun,
  judgeExperiment,
  numbered,
} from './experiment.ts';
import { factsOf } from './failover-step.ts';
import { findingsWithLossAllowed } from './reviewed-report.ts';
import { applyWaivers, type Ruling } from './waivers.ts';

/**
 * @param whyNoControl why the change may reach a run of the base too
 * @param known lets the control begin beside the fresh install
 */
export async function installStep(
  context: ExperimentContext,
  whyNoControl: string | null,
  known: Assumed | null,
): Promise<Block | null> {
  const { change, plan, runs, state } = context;
  const { newImages } = change;
  const controlWith = (list: FaultList): Experiment['control'] =>
    change.base ? (whyNoControl ?? controlOf({ ...context, change }, list)) : change.from.why;
  const head = { name: 'fresh-install', purpose: 'the changed files', isMain: true, newImages };
  const first = await runs.run(head, plan).catch((error: unknown) => {
    const early = known && controlWith(known.faultList);
    if (typeof early === 'function') expectRun(runs, 'control', () => early(1));
    throw error;
  });
  state.fresh = first;
  const objection = first.failure === null && context.objectTo?.(first);
  const { faultList } = first.report;
  const stepOf = stepsOfList(faultList);
  const { block, trial, baseFailsAt } = await judgeExperiment(
    {
      stage: 'fresh-install',
      first,
      again(number, disputed) {
        const { length } = listUpTo(faultList, disputed).steps;
        const mayEnd = length < faultList.steps.length;
        const faults = {
          ...withList(plan.faults, faultList),
          ...(mayEnd && { endsAtFailureFrom: length }),
        };
        return {
          head: {
            name: numbered(head.name, number),
            purpose: 'the changed files again',
            newImages,
          },
          plan: { ...plan, faults, keep: 'never' },
          ...(mayEnd && { lastRank: disputed }),
        };
      },
      control: controlWith(faultList),
      read(one, side) {
        if (side === 'base') state.factsOfBase ??= factsOf(one);
        return one;
      },
      stepsOf: ({ report }) => stepsOfList(report.faultList, faultList),
      rulingOn: (one) => rulingOnInstall(one, context),
      warningsOf: ({ report }) => report.warnings,
    },
    context,
  );
  state.fresh = trial;
  state.baseFailsAt = baseFailsAt;
  const reached = trial.report.faults.map(({ id }) => stepOf(id)?.rank ?? 0);
  const end = trial.report.verdict !== 'pass' ? Math.max(0, ...reached) : Infinity;
  const unreached = stepNames(faultList).slice(Math.min(baseFailsAt, end));
  const ending = trial.report.verdict === 'inconclusive' ? 'an undecided check' : 'a failure';
  if (!block && unreached.length > 0)
    state.notTested(`nothing can block in ${unreached.join('; ')}, because ${ending} comes first`);
  return block ?? (objection ? { reason: objection, waysThrough: [] } : null);
}

function controlOf(context: RunningContext, faultList: FaultList): Attempts {
  const { plan, change } = context;
  return (number, disputed) => {
    const own = basePlan(context);
    const part = number > 1 ? listUpTo(faultList, disputed) : faultList;
    const list = listForBase(part, change.base.source, change.head.source);
    // A further run is for a failure that the first lacks, so no old failure may end it before that.
    const keepGoing = number > 1 || (plan.faults.keepGoing ?? false);
    const faults = { ...withList(plan.faults, list), claims: own.faults.claims, keepGoing };
    const purpose = 'the base, to see whether it fails too';
    return {
      ...ofBase(context, { name: numbered('base', number), purpose }, { ...own, faults }),
      ...(part.steps.length < faultList.steps.length && { lastRank: disputed }),
    };
  };
}

export function rulingOnInstall(trial: Trial, { linted }: ExperimentContext): Ruling {
  // A rule's waiver is for what that rule predicts, which only the rollout can show.
  const waivers = linted?.waivers.filter(({ id }) => checkIds.some((one) => one === id)) ?? [];
  return applyWaivers(trial.report, {
    waivers,
    untestable: [],
    withLossAllowed: () => findingsWithLossAllowed(trial),
  });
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
