/**
 * Starts the changed pods among peers that are silent or gone, which no default fault does. A set-up
 * need not claim to survive that, so only what the base survives can block.
 */
import { UsageError } from '../../model/errors.ts';
import { faultId, firstAttemptOf } from '../../model/fault-step.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import { battery } from '../../model/suite.ts';
import type { Assumed } from '../../run/run-options.ts';
import { chooseRows, type PlannedRow, withEveryClaim } from '../../run/suite/choice.ts';
import { serversIn } from '../../source/parts/redis-service.ts';
import { type StepOf, stepsOfList } from '../../trials/failures.ts';
import { firstAnswer } from '../../trials/planner.ts';
import type { Trial } from '../../trials/trial.ts';
import { basePlan, ofBase } from '../base/base-run.ts';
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
  numbered,
  runExperiment,
  tentative,
} from './experiment.ts';
import { rulingOnInstall } from './install-step.ts';

type Context = ExperimentContext & RunningContext;

/** Each gets a deployment of its own, because one that both sides fail would hide the next. */
const hardStarts = battery.flatMap(({ id, isHardStart }) => (isHardStart ? id : []));

/** What the hard starts need beside the runs. */
export interface HardStarts {
  /** What changes in how the pods start. */
  readonly changes: readonly string[];
  /** The objects that a run deploys. */
  objects(): Promise<readonly KubeObject[]>;
  /** Why the change may reach a run of the base too; null if the base is a control. */
  readonly whyNoControl: string | null;
}

type Fresh = Pick<Assumed, 'provider' | 'elects'>;

export async function hardStartsStep(
  context: Context,
  { changes: [why, ...more], objects, whyNoControl }: HardStarts,
  fresh: Fresh,
): Promise<Block | null> {
  const { state, runs } = context;
  const rows = rowsFor(context, await objects(), fresh);
  if (rows.length === 0) return null;
  const names = rows.map(({ id }) => id).join(', ');
  if (whyNoControl !== null) {
    state.skipped('hard starts', `${names} need a base to compare with: ${whyNoControl}`, 'notice');
    return null;
  }
  const text = `${names}, because this changes ${why}${more.length > 0 ? ` and ${more.length} more` : ''}`;
  state.notes.push({ level: 'notice', title: 'hard starts added', text });
  runs.say(`adding ${text}`);
  const steps = rows.map((row) => (own: Context) => judgeHardStart(own, row));
  return firstAnswer(steps, context, tentative);
}

/** The suite's rows that apply here. One that only the provider rules out is named. */
function rowsFor(
  { plan, state }: Context,
  objects: readonly KubeObject[],
  fresh: Fresh,
): readonly PlannedRow[] {
  const facts = { objects, servers: serversIn(objects), failovers: 1 };
  const on = (provider: ProviderName, own: Plan) =>
    chooseRows(withEveryClaim(own), { ...facts, provider, canFailOver: fresh.elects }, hardStarts)
      .filter(({ obstacle }) => obstacle === null)
      .map(({ plan: one, ...row }) => ({ ...row, plan: afterOldFailures(one) }));
  const rows = on(fresh.provider, plan);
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

/** An old failure of the failover hides nothing, unless it kept the hard start from being injected. */
function stepsOfHardStart({ report: { faultList, faults } }: Trial): StepOf {
  const lastId = faultId(faultList.steps.length);
  const isReached = faults.some(({ id }) => firstAttemptOf(id) === lastId);
  return (id) => {
    const own = stepsOfList(faultList)(id ?? lastId);
    return own && { ...own, rank: Number(isReached) };
  };
}

async function judgeHardStart(context: Context, row: PlannedRow): Promise<Block | null> {
  const { state, runs, change } = context;
  const { id } = row;
  const note = (text: string): null => {
    state.notes.push({ level: 'notice', title: id, text });
    return null;
  };
  const purpose = `the changed files with ${id}`;
  const again: Attempts = (number) => ({
    head: { name: numbered(id, number), purpose, newImages: change.newImages },
    plan: row.plan,
  });
  const control = controlOf(context, row);
  const first = await runs.run(again(1).head, row.plan).catch((error: unknown) => {
    expectRun(runs, 'control', () => control(1));
    throw error;
  });
  // Only the running set-up shows that it has no target.
  if (first.failure instanceof UsageError) return note(`not run: ${first.failure.message}`);
  const experiment: Experiment = {
    stage: 'hard-start',
    first,
    again,
    control,
    read(trial, side) {
      // A base without Sentinels cannot fail their checks.
      const isSame = trial.report.environment.topology === first.report.environment.topology;
      if (isSame || side === 'change') return trial;
      throw new UsageError('the base has another topology');
    },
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
  const news = own.filter((one) => !isOfBoth(one));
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

function controlOf(context: Context, { id, plan }: PlannedRow): Attempts {
  return (number) => {
    const purpose = `the base with ${id}, to see whether it fails too`;
    const same = { ...basePlan(context), faults: plan.faults };
    return ofBase(context, { name: numbered(`base-${id}`, number), purpose }, same);
  };
}

function unfit(error: unknown): null {
  if (error instanceof UsageError) return null;
  throw error;
}
