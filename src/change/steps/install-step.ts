/** Puts a fresh install of the change through the plan's faults, and the base through the same. */

import { type FaultList, type FaultStep, sentinelStep, withList } from '../../model/fault-step.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { checkIds } from '../../model/verdict/checks.ts';
import { type Server, serversOf } from '../../source/server/server.ts';
import type { Source } from '../../source/source.ts';
import { stepNames, stepsOfList } from '../../trials/failures.ts';
import type { Trial } from '../../trials/trial.ts';
import { earlyUpgrade } from '../../trials/upgrade-runs.ts';
import { basePlan, runInBase } from '../base/base-run.ts';
import { whyShared } from '../compare/doubts.ts';
import type { Block } from '../context.ts';
import { type Experiment, type ExperimentContext, judgeExperiment } from './experiment.ts';
import { factsOf } from './failover-step.ts';
import { findingsWithLossAllowed } from './reviewed-report.ts';
import { planUpgrade } from './upgrade-step.ts';
import { applyWaivers, type Ruling } from './waivers.ts';

export async function installStep(context: ExperimentContext): Promise<Block | null> {
  const { change, plan, runs, state } = context;
  const { newImages } = change;
  const first = await install(context);
  state.fresh = first;
  const objection = first.failure === null && context.objectTo?.(first);
  const { faultList } = first.report;
  const stepOf = stepsOfList(faultList);
  const faults = withList(plan.faults, faultList);

  async function control(): Promise<Experiment['control']> {
    if (!change.base) return change.from.why;
    const compared = { ...context, change };
    let keepGoing = plan.faults.keepGoing ?? false;
    const ofBase: Experiment['again'] = async (head) => {
      const own = basePlan(compared);
      const purpose = 'the base, to see whether it fails too';
      const list = listForBase(faultList, compared.change.base.source, compared.change.head.source);
      const same = {
        ...own,
        faults: { ...withList(plan.faults, list), claims: own.faults.claims, keepGoing },
      };
      const trial = await runInBase(compared, { ...head, purpose }, same);
      state.factsOfBase ??= factsOf(trial);
      // A further run is for a failure that this one lacks, so no old failure may end it before that.
      keepGoing = true;
      return trial;
    };
    return (await whyShared(context)) ?? ofBase;
  }

  const { block, trial, baseFailsAt } = await judgeExperiment(
    {
      stage: 'fresh-install',
      first,
      again: (head) =>
        runs.run(
          { ...head, purpose: 'the changed files again', newImages },
          { ...plan, faults, keep: 'never' },
        ),
      control: await control(),
      controlName: 'base',
      stepsOf: ({ report }) => stepsOfList(report.faultList, faultList),
      rulingOn: (one) => rulingOnInstall(one, context),
      warningsOf: ({ report }) => report.warnings,
    },
    context,
  );
  state.fresh = trial;
  state.baseFailsAt = baseFailsAt;
  const reached = trial.report.faults.map(({ id }) => stepOf(id)?.rank ?? 0);
  const end = trial.report.verdict === 'fail' ? Math.max(0, ...reached) : Infinity;
  const unreached = stepNames(faultList).slice(Math.min(baseFailsAt, end));
  if (!block && unreached.length > 0)
    state.notTested(`nothing can block in ${unreached.join('; ')}, because a failure comes first`);
  return block ?? (objection ? { reason: objection, waysThrough: [] } : null);
}

export function rulingOnInstall(
  { report, reportDir }: Trial,
  { linted }: ExperimentContext,
): Ruling {
  // A rule's waiver is for what that rule predicts, which only the rollout can show.
  const waivers = linted?.waivers.filter(({ id }) => checkIds.some((one) => one === id)) ?? [];
  return applyWaivers(report, {
    waivers,
    untestable: [],
    withLossAllowed: () => findingsWithLossAllowed(reportDir, report),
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

async function install(context: ExperimentContext): Promise<Trial> {
  const { plan, runs, change, hasRoom } = context;
  const { from, newImages } = change;
  const head = { name: 'fresh-install', purpose: 'the changed files', isMain: true, newImages };
  if (!change.base || 'why' in from) return runs.run(head, plan);
  // The upgrade is planned now, because rendering would stall the load of the fresh install.
  const next = hasRoom ? earlyUpgrade(await planUpgrade({ ...context, change }, from)) : null;
  return runs.runAhead(head, plan, next);
}
