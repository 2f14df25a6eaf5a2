/**
 * Starts the changed pods among peers that are silent or gone, which no default fault does. A set-up
 * need not claim to survive that, so only what the base survives can block.
 */
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import { battery } from '../../model/suite.ts';
import type { Assumed } from '../../run/run-options.ts';
import { serversIn } from '../../source/parts/redis-service.ts';
import { firstAnswer } from '../../trials/planner.ts';
import { chooseRows, type PlannedRow, withEveryClaim } from '../../trials/suite/choice.ts';
import { basePlan, ofBase } from '../base/base-run.ts';
import type { Block, RunningContext } from '../context.ts';
import { type Attempts, type ExperimentContext, numbered, tentative } from './experiment.ts';
import { judgeOwnDeployment } from './own-deployment.ts';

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

function judgeHardStart(context: Context, { id, plan }: PlannedRow): Promise<Block | null> {
  const { newImages } = context.change;
  const change: Attempts = (number) => ({
    head: { name: numbered(id, number), purpose: `the changed files with ${id}`, newImages },
    plan,
  });
  const base: Attempts = (number) => {
    const purpose = `the base with ${id}, to see whether it fails too`;
    const same = { ...basePlan(context), faults: plan.faults };
    return ofBase(context, { name: numbered(`base-${id}`, number), purpose }, same);
  };
  return judgeOwnDeployment(context, { stage: 'hard-start', step: id, change, base });
}
