/** Runs of the base's own set-up. */
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../model/errors.ts';
import type { Plan } from '../../model/plan.ts';
import { withGuardsOf } from '../../plan/resolve.ts';
import type { Deployment } from '../../trials/planner.ts';
import type { RunHead } from '../../trials/trial.ts';
import type { RunningContext } from '../context.ts';
import { inBase } from './base-checkout.ts';

type Context = Omit<RunningContext, 'runs'>;

/**
 * The base's plan with the head's seed and cluster.
 * @throws UsageError for a base that needs more than the head's plan allows
 */
export function basePlan({ plan, change }: Context): Plan {
  const own = change.base.plan;
  // The user has agreed to the head's cluster and commands, and not to those of an older plan.
  const hasOwnCommand = own.setup.steps?.some(
    ({ command }) =>
      command && !plan.setup.steps?.some((one) => isDeepStrictEqual(one.command, command)),
  );
  if (hasOwnCommand) throw new UsageError('its plan has a command that this plan lacks');
  if (own.setup.existing) throw new UsageError('its plan is about an existing set-up');
  const { name, kubeconfig, podPatch } = plan.provider;
  const provider = {
    ...plan.provider,
    namespace: (name === 'kubeconfig' ? plan : own).provider.namespace,
    kubeconfig: kubeconfig && resolve(kubeconfig),
    ...(podPatch && { podPatch: resolve(podPatch) }),
  };
  return withGuardsOf({ ...own, seed: plan.seed, keep: 'never', provider }, plan);
}

/** Calls `run` in the base's folder with the base's plan. */
export async function withBasePlan<Result>(
  context: Context,
  run: (plan: Plan) => Promise<Result>,
): Promise<Result> {
  const plan = basePlan(context);
  return inBase(context.base, () => run(plan));
}

/** A deployment whose relative paths lead to the base's files. */
export function ofBase({ base }: Pick<Context, 'base'>, head: RunHead, plan: Plan): Deployment {
  return { head: { ...head, cwd: resolve(base) }, plan };
}
