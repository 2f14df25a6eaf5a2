import { UsageError } from '../../model/errors.ts';
import { checkPlan } from '../../run/check-plan.ts';
import {
  addedNodesText,
  mayAddNodes,
  nodesForSides,
  onKindWith,
} from '../../source/scheduling/unschedulable.ts';
import { chooseProvider } from '../../source/target/choose-provider.ts';
import type { Change } from '../change.ts';
import type { RunningContext } from '../context.ts';

/** Runs are compared, so on kind each side gets the nodes that the larger one needs. */
export async function withSameNodes<Context extends Omit<RunningContext<Change>, 'runs'>>(
  context: Context,
  say: (text: string) => void,
): Promise<Context> {
  const { plan, change, signal } = context;
  if (change.base === null || !mayAddNodes(plan)) return context;
  const count = nodesForSides([change.base.source.objects, change.head.source.objects]);
  if (count === null) return context;
  const fitted = onKindWith(plan, count);
  try {
    const { setup } = await checkPlan(fitted, signal);
    if ((await chooseProvider(plan, signal, setup)) !== 'kind') return context;
  } catch (error) {
    // The fresh install reports what is wrong with its own plan.
    if (error instanceof UsageError) return context;
    throw error;
  }
  say(`for both sides of the change, ${addedNodesText(count)}`);
  return { ...context, plan: fitted };
}
