import { realpath } from 'node:fs/promises';
import { isDeepStrictEqual } from 'node:util';
import { describeError } from '../../model/errors.ts';
import type { Plan } from '../../model/plan.ts';
import { emptySource, type PlanSource } from '../../plan/plan-source.ts';
import { pathKind } from '../../platform/files.ts';
import { planFrom, readPlan } from '../../source/plan-from.ts';
import { whereOf } from '../../source/target/where.ts';
import { defaultProvider } from '../input-table.ts';
import type { ActionInputs } from '../inputs.ts';
import { inBase } from './base-checkout.ts';
import { comparisonObstacle, doubtAbout } from './doubts.ts';
import { setupDigest } from './setup-digest.ts';

export interface Comparison {
  /** Null only when nothing that a run reads differs from the base. */
  readonly whyRun: string | null;
  /** The base's plan, with paths from the base's root; or why there is nothing to upgrade from. */
  readonly from: Plan | string;
}

type Inputs = Pick<ActionInputs, 'planPath' | 'source'>;

/** Compares the working folder with the base. Whatever cannot be read counts as a change. */
export async function compareWithBase(
  base: string,
  plan: Plan,
  inputs: Inputs,
  signal: AbortSignal,
): Promise<Comparison> {
  const obstacle = await comparisonObstacle(base, inputs.planPath, plan, signal);
  if (obstacle !== null) return { whyRun: obstacle, from: obstacle };
  const context = { where: await whereOf(plan, 'r0', signal), base: await realpath(base), signal };
  const unreadable = (what: string) => (error: unknown) => {
    signal.throwIfAborted();
    return `${what}: ${describeError(error)}`;
  };
  const head = await setupDigest(plan, context).then(
    (digest) => ({ digest }),
    unreadable('the set-up cannot be read'),
  );
  if (typeof head === 'string') return { whyRun: head, from: head };

  const file = await planFile(inputs.planPath, signal);
  const old = await inBase(base, async () => {
    const ownFile = await planFile(inputs.planPath, signal);
    // The pull request that adds the plan may also change a set-up that the base has.
    const oldPlan = await planOf(ownFile ?? file, inputs);
    return { file: ownFile, plan: oldPlan, digest: await setupDigest(oldPlan, context) };
  }).catch(unreadable('the base has no such set-up, or it cannot be read'));
  if (typeof old === 'string') return { whyRun: old, from: old };

  if (old.digest !== head.digest) return { whyRun: 'the set-up changes', from: old.plan };
  const whyRun = isDeepStrictEqual(old.file?.values, file?.values)
    ? await doubtAbout(base, plan)
    : `the plan ${inputs.planPath} ${old.file === null ? 'is new' : 'changes'}`;
  return { whyRun, from: 'the set-up is the same as in the base' };
}

/** The settings of the plan file in the working folder; null when it is missing. */
export async function planFile(
  path: string | null,
  signal: AbortSignal,
): Promise<PlanSource | null> {
  if (path === null) return emptySource;
  return (await pathKind(path)) === 'missing' ? null : readPlan(path, signal);
}

function planOf(file: PlanSource | null, { source }: Inputs): Promise<Plan> {
  const values = { ...file?.values, ...source.values };
  const origins = { ...file?.origins, ...source.origins };
  return planFrom(null, { values, origins }, defaultProvider);
}
