/**
 * Starts the changed pods among peers that are silent or gone, which no default fault does. A set-up
 * need not claim to survive that, so only what the base survives can block.
 */
import { UsageError } from '../../model/errors.ts';
import { faultId, firstAttemptOf } from '../../model/fault-step.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import { battery } from '../../model/suite.ts';
import { checkPlan } from '../../run/check-plan.ts';
import { chooseRows, type PlannedRow, withEveryClaim } from '../../run/suite/choice.ts';
import { serversIn } from '../../source/parts/redis-service.ts';
import { wouldElect } from '../../trials/failover-first.ts';
import { type StepOf, stepsOfList } from '../../trials/failures.ts';
import type { RunHead, Trial } from '../../trials/trial.ts';
import { basePlan, runInBase } from '../base/base-run.ts';
import { whyShared } from '../compare/doubts.ts';
import { changedStartInputs } from '../compare/start-inputs.ts';
import type { Block, RunningContext } from '../context.ts';
import type { ComparedFailure } from '../result.ts';
import { countedTexts } from '../standing.ts';
import {
  type Experiment,
  type ExperimentContext,
  gateExperiment,
  runExperiment,
} from './experiment.ts';
import { rulingOnInstall } from './install-step.ts';

type Context = ExperimentContext & RunningContext;

/** Each gets a deployment of its own, because one that both sides fail would hide the next. */
const hardStarts = battery.flatMap(({ id, isHardStart }) => (isHardStart ? id : []));

export async function hardStartsStep(context: Context, fresh: Trial): Promise<Block | null> {
  const { change, plan, state, runs, hasRoom } = context;
  const { base, head, renderings } = change;
  const [why, ...more] = changedStartInputs(base.source.objects, head.source.objects, renderings);
  if (why === undefined || plan.faults.assertOnly) return null;
  const rows = await rowsFor(context, fresh);
  if (rows.length === 0) return null;
  const names = rows.map(({ id }) => id).join(', ');
  const shared = await whyShared(context);
  if (shared !== null) {
    state.skipped('hard starts', `${names} need a base to compare with: ${shared}`, 'notice');
    return null;
  }
  const text = `${names}, because this changes ${why}${more.length > 0 ? ` and ${more.length} more` : ''}`;
  state.notes.push({ level: 'notice', title: 'hard starts added', text });
  runs.say(`adding ${text}`);

  const width = hasRoom ? 2 : 1;
  for (let at = 0; at < rows.length; at += width) {
    const some = rows.slice(at, at + width);
    const started = some.map(async (row) => {
      const first = await runChange(context, row, { name: row.id, isBeside: some.length > 1 });
      return [row, first] as const;
    });
    // An error in one run must not leave the other behind.
    await Promise.allSettled(started);
    for (const [row, first] of await Promise.all(started)) {
      const block = await judgeHardStart(context, row, first);
      if (block) return block;
    }
  }
  return null;
}

/** The suite's rows that apply here. One that only the provider rules out is named. */
async function rowsFor(
  { plan, state, signal }: Context,
  fresh: Trial,
): Promise<readonly PlannedRow[]> {
  const { objects } = (await checkPlan(plan, signal)).setup;
  const facts = { objects, servers: serversIn(objects), failovers: 1 };
  const on = (provider: ProviderName, own: Plan) =>
    chooseRows(
      withEveryClaim(own),
      { ...facts, provider, canFailOver: wouldElect(fresh) },
      hardStarts,
    )
      .filter(({ obstacle }) => obstacle === null)
      .map(({ plan: one, ...row }) => ({ ...row, plan: afterOldFailures(one) }));
  const rows = on(fresh.report.environment.provider, plan);
  const { reuseCluster: _, ...provider } = plan.provider;
  const elsewhere = { ...provider, name: 'kind' } as const;
  const missing = on('kind', { ...plan, provider: elsewhere }).flatMap(({ id }) =>
    rows.some((row) => row.id === id) ? [] : id,
  );
  if (missing.length > 0)
    state.skipped(missing.join(', '), 'only a new kind cluster or embedded can run that', 'notice');
  return rows;
}

/** The failover before a hard start may fail for an old defect. */
function afterOldFailures(plan: Plan): Plan {
  return { ...plan, faults: { ...plan.faults, keepGoing: true } };
}

function runChange(
  { runs, change: { newImages } }: Context,
  { id, plan }: PlannedRow,
  head: Pick<RunHead, 'name' | 'isBeside'>,
): Promise<Trial> {
  return runs.run({ ...head, purpose: `the changed files with ${id}`, newImages }, plan);
}

/** An old failure of the failover hides nothing, unless it kept the hard start from being injected. */
function stepsOfHardStart({ report: { faultList, faults } }: Trial): StepOf {
  const lastId = faultId(faultList.steps.length);
  const isReached = faults.some(({ id }) => firstAttemptOf(id) === lastId);
  return (id) => {
    const own = stepsOfList(faultList)(id ?? lastId);
    return own && { ...own, rank: Number(isReached) };
  };
}

async function judgeHardStart(
  context: Context,
  row: PlannedRow,
  first: Trial,
): Promise<Block | null> {
  const { state } = context;
  const { id } = row;
  const note = (text: string): null => {
    state.notes.push({ level: 'notice', title: id, text });
    return null;
  };
  // Only the running set-up shows that it has no target.
  if (first.failure instanceof UsageError) return note(`not run: ${first.failure.message}`);
  const control = controlOf(context, row, first);
  const experiment: Experiment = {
    stage: 'hard-start',
    first,
    again: (head) => runChange(context, row, head),
    control,
    controlName: `base-${id}`,
    stepsOf: stepsOfHardStart,
    rulingOn: (trial) => rulingOnInstall(trial, context),
    warningsOf: () => [],
  };
  const sampled = await runExperiment(experiment, context);
  if ('report' in sampled) return (await gateExperiment(experiment, sampled, context)).block;
  const { decision, samples, whyNoControl } = sampled;
  const { verdict, compared, suspects, shownBy } = decision;
  if (whyNoControl !== null) return note(`it decides nothing, because ${whyNoControl}`);
  if (verdict === 'inconclusive' && suspects.length === 0) {
    const ofBase = samples.base[0]?.trial ?? (await control({ name: `base-${id}` }).catch(unfit));
    if (ofBase?.report.verdict !== 'pass') {
      state.notTested(`${id}, which has no verdict, and which the base does not pass either`);
      return null;
    }
  }
  const isOfBoth = (one: ComparedFailure): boolean => ['old', 'unreached'].includes(one.state);
  // The fresh install has compared the failover already.
  const own = compared.filter((one) => one.step === id || one.state === 'new');
  const [ofBoth] = countedTexts(own.filter(isOfBoth));
  const news = own.filter((one) => !isOfBoth(one));
  if (verdict !== 'pass' || samples.change[shownBy]?.ruling.waived.length) {
    const shown = { ...sampled, decision: { ...decision, compared: news } };
    return (await gateExperiment(experiment, shown, context)).block;
  }
  state.failures.push(...news);
  if (ofBoth) return note(`both sides fail ${ofBoth}`);
  return note(compared.length > 0 ? 'nothing fails that the base does not' : 'passed');
}

function controlOf(context: Context, { id, plan }: PlannedRow, first: Trial): Experiment['again'] {
  return async (head) => {
    const purpose = `the base with ${id}, to see whether it fails too`;
    const same = { ...basePlan(context), faults: plan.faults };
    const trial = await runInBase(context, { ...head, purpose }, same);
    // A base without Sentinels cannot fail their checks.
    if (trial.report.environment.topology === first.report.environment.topology) return trial;
    throw new UsageError('the base has another topology');
  };
}

function unfit(error: unknown): null {
  if (error instanceof UsageError) return null;
  throw error;
}
