import { UsageError } from '../../model/errors.ts';
import { stopAtFirst } from '../../model/obstacles.ts';
import { hasUpgrade, type Plan } from '../../model/plan.ts';
import { standardInput } from '../../platform/input-text.ts';
import { requireOwnCheckout } from '../../platform/own-checkout.ts';
import { requireReferences } from '../../source/login/secret-references.ts';
import { prepareSteps } from '../../source/prepare-steps.ts';
import type { Setup } from '../../source/setup.ts';
import { manifestsOf, type Where } from '../../source/source.ts';
import { withStepStandIns } from '../../source/stand-ins/stand-ins.ts';
import type { PreparedStep } from '../../source/step.ts';
import { refuseGaps } from './confinement.ts';
import { requireDrillJobs } from './drill.ts';
import { readFitted } from './fit-provider.ts';
import { prepareSetup } from './prepare.ts';
import { withNextSteps, withOneUpgrade } from './upgrade/operator-upgrade.ts';

export interface ReadSetup {
  /** With an empty list of steps if the source brings its own operator. */
  readonly plan: Plan;
  readonly setup: Setup;
  /** The plan's steps and then the set-up; null when the set-up is simply deployed. */
  readonly steps: readonly PreparedStep[] | null;
}

/**
 * Reads all that a plan deploys; touches nothing.
 * @throws UsageError for a plan or manifests that cannot be used
 */
export async function readSetup(
  plan: Plan,
  runId: string,
  given: Where,
  signal: AbortSignal,
): Promise<ReadSetup> {
  // A step's command would be refused only once the cluster is up.
  const steps = [...(plan.setup.steps ?? []), ...(plan.faults.toSteps ?? [])];
  if (steps.some(({ command }) => command)) await requireOwnCheckout('.', signal);
  const where = await withPipedManifests(plan, given, signal);
  const read = await readFitted(plan, (fitted) => readOnce(fitted, runId, where, signal), signal);
  const { attempt = stopAtFirst } = given;
  await attempt(() => refuseGaps(read, signal));
  await attempt(() => requireDrillJobs(read));
  return read;
}

async function readOnce(
  plan: Plan,
  runId: string,
  where: Where,
  signal: AbortSignal,
): Promise<ReadSetup> {
  if (plan.setup.steps) return readSteps(plan, runId, where, signal);
  try {
    return { plan, steps: null, setup: await prepareSetup(plan, runId, where, { signal }) };
  } catch (error) {
    if (!(error instanceof UsageError) || error.kind !== 'brings-operator') throw error;
    return readSteps({ ...plan, setup: { ...plan.setup, steps: [] } }, runId, where, signal);
  }
}

async function readSteps(
  plan: Plan,
  runId: string,
  where: Where,
  signal: AbortSignal,
): Promise<ReadSetup> {
  const rendered = await prepareSteps(plan, runId, where, { signal });
  where.onRendered?.(rendered.setup);
  const first = withStepStandIns(plan, runId, rendered);
  const { steps, setup } = first;
  requireReferences(plan, setup.objects, { namespace: setup.namespace, where });
  if (!hasUpgrade(plan)) return { plan, steps, setup };
  const upgradable = await withNextSteps(plan, runId, first, { where, signal });
  return { plan: withOneUpgrade(plan), steps, setup: upgradable };
}

/** A source may be read twice, and standard input only once. */
async function withPipedManifests(
  { setup: { manifests, onlyRedis, dropFields } }: Plan,
  where: Where,
  signal: AbortSignal,
): Promise<Where> {
  if (where.read || !manifests?.split('\n').includes(standardInput)) return where;
  const search = { signal, kubeVersion: where.capabilities?.kubeVersion };
  return {
    ...where,
    read: new Map([
      [manifests, await manifestsOf(manifests, search, onlyRedis, undefined, dropFields)],
    ]),
  };
}
