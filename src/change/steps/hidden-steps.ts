/** Gives each step of the plan that a failure hides a deployment of its own. */

import { dueListFacts } from '../../checker/failover-facts.ts';
import { indexEvidence } from '../../checker/index-evidence.ts';
import { hasDefaultCount, mayForceElection } from '../../model/default-faults.ts';
import type { FaultStep } from '../../model/fault-step.ts';
import type { Plan } from '../../model/plan.ts';
import { readEvidence } from '../../stored/stored-evidence.ts';
import { expandFaults } from '../../topology/fault-list.ts';
import { failuresIn, gapsIn, stepName, stepNames, stepsOfList } from '../../trials/failures.ts';
import { firstAnswer } from '../../trials/planner.ts';
import { hasStarted, oncePerRun, type Trial } from '../../trials/trial.ts';
import type { Block, RunningContext } from '../context.ts';
import { type ExperimentContext, tentative } from './experiment.ts';
import { runsWith } from './listed-runs.ts';
import { judgeOwnDeployment } from './own-deployment.ts';

/** The steps that the change has not passed, and in which the runs so far cannot blame it. */
function hiddenSteps({ report }: Trial, baseFailsAt: number): readonly string[] {
  if (report.verdict === 'pass') return [];
  const stepOf = stepsOfList(report.faultList);
  const reached = Math.max(0, ...report.faults.map(({ id }) => stepOf(id)?.rank ?? 0));
  const open = [...failuresIn(report), ...gapsIn(report, stepOf)].map(({ step }) => step);
  return stepNames(report.faultList).filter(
    (name, at) => at >= reached || (at >= baseFailsAt && open.includes(name)),
  );
}

const listFactsOf = oncePerRun(({ report, reportDir }) =>
  dueListFacts(indexEvidence(readEvidence(reportDir, report))),
);

/** A run adds some default faults as it goes, so a failure keeps them out of its list and of its repeats. */
function stepsNeverAdded(fresh: Trial, plan: Plan, baseFailsAt: number): readonly FaultStep[] {
  const { report } = fresh;
  const isRepeat = !hasDefaultCount(report.plan.faults);
  // Behind an old failure, each check of that set-up would need one more deployment.
  const mayLack = report.verdict === 'pass' ? isRepeat : baseFailsAt === Infinity;
  if (!mayLack || !hasDefaultCount(plan.faults) || report.faults.length === 0) return [];
  const facts = listFactsOf(fresh);
  const least = expandFaults(plan, { topology: facts.topology, mayForget: false });
  const met = [least, report.faultList].flatMap(stepNames);
  const forcesElection = facts.forcesElection === true && mayForceElection(plan);
  const { steps } = expandFaults(plan, { ...facts, forcesElection });
  return steps.filter((step) => !met.includes(stepName(step)));
}

export async function hiddenStepsStep(
  context: ExperimentContext,
  fresh: Trial,
  hasControl: boolean,
): Promise<Block | null> {
  const { state, change } = context;
  const added = stepsNeverAdded(fresh, context.plan, state.baseFailsAt);
  const hidden = [...hiddenSteps(fresh, state.baseFailsAt), ...added.map(stepName)];
  if (hidden.length === 0) return null;
  const { faultList } = fresh.report;
  const [steps, { minutes }] = [[...faultList.steps, ...added], faultList];
  const bothStart = hasStarted(fresh) && state.baseFailsAt > 0;
  // Faults that overlap, or fill a time, are one test.
  const isApart = minutes === null && !steps.some(({ overlap }) => overlap);
  if (!change.base || !hasControl || !bothStart || !isApart || fresh.report.faults.length === 0) {
    const ending = fresh.report.verdict === 'inconclusive' ? 'an undecided check' : 'a failure';
    state.notTested(`${hidden.join('; ')}, because ${ending} comes first`);
    return null;
  }
  const judges = hidden.map((step) => (own: ExperimentContext & RunningContext) => {
    const at = steps.findIndex((one) => stepName(one) === step);
    const runs = runsWith(own, steps.slice(at, at + 1), `only-f${at + 1}`, `only ${step}`);
    return judgeOwnDeployment(own, { stage: 'hidden-step', step, ...runs });
  });
  return firstAnswer(judges, { ...context, change }, tentative);
}
