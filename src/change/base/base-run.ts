/** Runs of the base's own set-up. */
import { resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../model/errors.ts';
import type { Plan } from '../../model/plan.ts';
import { withGuardsOf } from '../../plan/resolve.ts';
import type { RunningContext } from '../context.ts';
import { inBase } from './base-checkout.ts';

/**
 * Calls `run` in the base's folder with the base's plan, which gets the head's seed and cluster.
 * @throws UsageError for a base that needs more than the head's plan allows
 */
export function withBasePlan<Result>(
  { base, plan, change }: Omit<RunningContext, 'runs'>,
  run: (plan: Plan) => Promise<Result>,
): Promise<Result> {
  const own = change.base.plan;
  const { kubeconfig, podPatch } = plan.provider;
  const provider = {
    ...plan.provider,
    kubeconfig: kubeconfig && resolve(kubeconfig),
    ...(podPatch && { podPatch: resolve(podPatch) }),
  };
  const shared = { seed: plan.seed, keep: 'never' } as const;
  return inBase(base, async () => {
    // The user has agreed to the head's cluster and commands, and not to those of an older plan.
    const hasOwnCommand = own.setup.steps?.some(
      ({ command }) =>
        command && !plan.setup.steps?.some((one) => isDeepStrictEqual(one.command, command)),
    );
    if (hasOwnCommand) throw new UsageError('its plan has a command that this plan lacks');
    if (own.setup.existing) throw new UsageError('its plan is about an existing set-up');
    const { namespace } = provider.name === 'kubeconfig' ? provider : own.provider;
    return run(withGuardsOf({ ...own, ...shared, provider: { ...provider, namespace } }, plan));
  });
}
