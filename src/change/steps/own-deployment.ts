/** Judges a step that has a deployment of its own. Only what the base survives there can block. */

import { UsageError } from '../../model/errors.ts';
import { faultId, firstAttemptOf } from '../../model/fault-step.ts';
import { type StepOf, stepsOfList } from '../../trials/failures.ts';
import type { Trial } from '../../trials/trial.ts';
import type { Side } from '../compare/outcome.ts';
import type { Block, RunningContext } from '../context.ts';
import type { ComparedFailure } from '../result.ts';
import { countedTexts } from '../standing.ts';
import {
  type Attempts,
  type Experiment,
  type ExperimentContext,
  expectRun,
  gateExperiment,
  noteUntested,
  runExperiment,
} from './experiment.ts';
import { rulingOnInstall } from './install-step.ts';

interface OwnDeployment extends Readonly<Record<Side, Attempts>> {
  /** A set-up claims to survive a hidden step, and need not survive a hard start. */
  readonly stage: 'hard-start' | 'hidden-step';
  readonly step: string;
}

/** An old failure of the failover hides nothing, unless it kept the last fault from being injected. */
function stepsOfOwnDeployment({ report: { faultList, faults } }: Trial): StepOf {
  const lastId = faultId(faultList.steps.length);
  const isReached = faults.some(({ id }) => firstAttemptOf(id) === lastId);
  return (id) => {
    const own = stepsOfList(faultList)(id ?? lastId);
    return own && { ...own, rank: Number(isReached) };
  };
}

export async function judgeOwnDeployment(
  context: ExperimentContext & RunningContext,
  { stage, step: id, change: again, base: control }: OwnDeployment,
): Promise<Block | null> {
  const { state, runs } = context;
  const isClaimed = stage === 'hidden-step';
  const note = (text: string): null => {
    state.notes.push({ level: 'notice', title: id, text });
    return null;
  };
  const untested = (text: string): null => {
    if (!isClaimed) return note(text);
    state.skipped(id, text);
    return null;
  };
  const first = await runs.run(again(1).head, again(1).plan).catch((error: unknown) => {
    expectRun(runs, 'control', () => control(1));
    throw error;
  });
  // Only the running set-up shows that it has no target.
  if (first.failure instanceof UsageError) return untested(`not run: ${first.failure.message}`);
  const experiment: Experiment = {
    stage,
    first,
    onlyStep: stepsOfOwnDeployment(first)()?.step ?? id,
    again,
    control,
    read(trial, side) {
      // A base without Sentinels cannot fail their checks.
      const isSame = trial.report.environment.topology === first.report.environment.topology;
      if (isSame || side === 'change') return trial;
      throw new UsageError('the base has another topology');
    },
    stepsOf: stepsOfOwnDeployment,
    rulingOn: (trial) => rulingOnInstall(trial, context),
    warningsOf: () => [],
  };
  const sampled = await runExperiment(experiment, context);
  if ('report' in sampled) return (await gateExperiment(experiment, sampled, context)).block;
  const { decision, samples, whyNoControl } = sampled;
  const { verdict, compared, suspects, shownBy } = decision;
  if (whyNoControl !== null) return untested(`it decides nothing, because ${whyNoControl}`);
  if (verdict === 'inconclusive' && suspects.length === 0) {
    const runBase = async () => {
      const { head, plan } = control(1);
      return experiment.read(await runs.run(head, plan), 'base');
    };
    if ((await runBase().catch(unfit))?.report.verdict !== 'pass') {
      state.notTested(`${id}, which has no verdict, and which the base does not pass either`);
      return null;
    }
  }
  const isOfBoth = (one: ComparedFailure): boolean => ['old', 'unreached'].includes(one.state);
  // The fresh install has compared the failover already.
  const own = compared.filter((one) => one.step === id || one.state === 'new');
  const [ofBoth] = countedTexts(own.filter(isOfBoth));
  const news = own.filter((one) => isClaimed || !isOfBoth(one));
  const { waived = [], accepted = [] } = samples.change[shownBy]?.ruling ?? {};
  if (verdict !== 'pass' || waived.length + accepted.length > 0) {
    const shown = { ...sampled, decision: { ...decision, compared: news } };
    return (await gateExperiment(experiment, shown, context)).block;
  }
  state.failures.push(...news);
  noteUntested(sampled, context);
  if (ofBoth) return note(`both sides fail ${ofBoth}`);
  return note(
    compared.length + decision.untested.length > 0
      ? 'nothing fails that the base does not'
      : 'passed',
  );
}

function unfit(error: unknown): null {
  if (error instanceof UsageError) return null;
  throw error;
}
