/** Gives each step of the plan that an old failure hides a deployment of its own. */

import { failuresIn, gapsIn, stepName, stepNames, stepsOfList } from '../../trials/failures.ts';
import { firstAnswer } from '../../trials/planner.ts';
import { hasStarted, type Trial } from '../../trials/trial.ts';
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

export async function hiddenStepsStep(
  context: ExperimentContext,
  fresh: Trial,
  hasControl: boolean,
): Promise<Block | null> {
  const { state, change } = context;
  const hidden = hiddenSteps(fresh, state.baseFailsAt);
  if (hidden.length === 0) return null;
  const { steps, minutes } = fresh.report.faultList;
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
