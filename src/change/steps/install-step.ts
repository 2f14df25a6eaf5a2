/** Puts a fresh install of the change through the plan's faults, and the base through the same. */

import { type FaultList, withList } from '../../model/fault-step.ts';
import { checkIds } from '../../model/verdict/checks.ts';
import type { Assumed } from '../../run/run-options.ts';
import { listUpTo, stepsOfList } from '../../trials/failures.ts';
import type { Trial } from '../../trials/trial.ts';
import { ofBase } from '../base/base-run.ts';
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
import { basePlanWith } from './listed-runs.ts';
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
  const early = known && controlWith(known.faultList);
  const first = await runs.run(head, plan).catch((error: unknown) => {
    if (typeof early === 'function') expectRun(runs, 'control', () => early(1));
    throw error;
  });
  state.fresh = first;
  const objection = first.failure === null && context.objectTo?.(first);
  const { faultList } = first.report;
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
      earlyControl: early,
      learn(one, side) {
        if (side === 'base') state.factsOfBase ??= factsOf(one);
      },
      read: (one) => one,
      stepsOf: ({ report }) => stepsOfList(report.faultList, faultList),
      rulingOn: (one) => rulingOnInstall(one, context),
      warningsOf: ({ report }) => report.warnings,
    },
    context,
  );
  state.fresh = trial;
  state.baseFailsAt = baseFailsAt;
  return block ?? (objection ? { reason: objection, waysThrough: [] } : null);
}

function controlOf(context: RunningContext, faultList: FaultList): Attempts {
  return (number, disputed) => {
    const part = number > 1 ? listUpTo(faultList, disputed) : faultList;
    // A further run is for a failure that the first lacks, so no old failure may end it before that.
    const keepGoing = number > 1 || (context.plan.faults.keepGoing ?? false);
    const purpose = 'the base, to see whether it fails too';
    return {
      ...ofBase(
        context,
        { name: numbered('base', number), purpose },
        basePlanWith(context, part, keepGoing),
      ),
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
