import { crlfWarnings } from '../kube/crlf-scripts.ts';
import { unsupportedRemarks } from '../kube/server/unsupported.ts';
import type { Plan } from '../model/plan.ts';
import { checkOneSetup } from './find/declared-setups.ts';
import { requireReferences } from './setup/login/secret-references.ts';
import { whereOf } from './setup/open-provider.ts';
import { prepareSetup } from './setup/prepare.ts';
import { checkScheduling } from './setup/scheduling/unschedulable.ts';
import { serversIn } from './setup/servers/redis-service.ts';
import type { Setup } from './setup/setup.ts';
import { withStepStandIns } from './setup/stand-ins/steps.ts';
import { type PreparedStep, prepareSteps } from './setup/steps/prepare-steps.ts';

export interface CheckedPlan {
  readonly setup: Setup;
  /** Null when the plan has no steps. */
  readonly steps: readonly PreparedStep[] | null;
  /** What a run may hit; one line each. */
  readonly warnings: readonly string[];
}

/**
 * Reads a plan's set-up as a run would, and checks all that can be checked before one. Touches
 * nothing.
 * @throws UsageError for what a run would refuse
 */
export async function checkPlan(plan: Plan, signal: AbortSignal): Promise<CheckedPlan> {
  const where = await whereOf(plan, 'r0', signal);
  const { setup, steps } = plan.setup.steps
    ? withStepStandIns(plan, 'r0', await prepareSteps(plan, 'r0', where, { signal }))
    : { steps: null, setup: await prepareSetup(plan, 'r0', where, { signal }) };
  if (steps !== null) requireReferences(plan, setup.objects, { namespace: setup.namespace, where });
  const warnings = [...crlfWarnings(setup.objects), ...(await checkStart(plan, setup, signal))];
  return { setup, steps, warnings };
}

/**
 * Looks in the manifests for what a run would otherwise find only on its cluster.
 * @returns warnings, where they do not decide
 * @throws UsageError for several set-ups, and for pods that no node takes
 */
export async function checkStart(
  plan: Plan,
  setup: Setup,
  signal: AbortSignal,
): Promise<readonly string[]> {
  return [
    ...unsupportedRemarks(setup.objects, serversIn(setup.objects)),
    ...checkOneSetup(plan, setup),
    ...(await checkScheduling(plan, setup, signal)),
  ];
}
