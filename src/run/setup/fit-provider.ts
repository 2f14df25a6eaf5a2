/** Suits the plan to the provider that will run its set-up. */

import { UsageError } from '../../model/errors.ts';
import type { Plan } from '../../model/plan.ts';
import { serversIn } from '../../source/parts/redis-service.ts';
import {
  addedNodesText,
  maxNodes,
  mayAddNodes,
  nodesForSides,
  onKindWith,
} from '../../source/scheduling/unschedulable.ts';
import type { Setup } from '../../source/setup.ts';
import { replaceableMakers } from '../../source/stand-ins/stand-ins.ts';
import { chooseProvider } from '../../source/target/choose-provider.ts';
import { objectsAfter } from '../../source/upgrade/rollout.ts';

/**
 * Gives kind the nodes that the pods need, and tells the stand-ins when `auto` means embedded. Only
 * the set-up shows either, so it is read a second time where its stand-ins would differ.
 */
export async function readFitted<Read extends { readonly plan: Plan; readonly setup: Setup }>(
  plan: Plan,
  read: (plan: Plan) => Promise<Read>,
  signal: AbortSignal,
): Promise<Read> {
  let refusal: UsageError | undefined;
  const first = await read(plan).catch((error: unknown) => {
    if (!(error instanceof UsageError && error.kind === 'too-few-nodes' && mayAddNodes(plan)))
      throw error;
    refusal = error;
    return read(onKindWith(plan, { nodes: maxNodes }));
  });
  const { setup } = first;
  const sides = sidesOf(setup);
  const count = mayAddNodes(plan) ? nodesForSides(sides) : null;
  if (count && (await chooseProvider(plan, signal, setup)) === 'kind') {
    const grown = setup.nodeLabels
      ? await read(onKindWith(plan, count))
      : { ...first, plan: onKindWith(first.plan, count) };
    const remarks = [...grown.setup.remarks, { kind: 'selection', text: addedNodesText(count) }];
    return { ...grown, setup: { ...grown.setup, remarks } };
  }
  if (refusal) throw refusal;
  const lacksMaker =
    plan.provider.name === 'auto' &&
    plan.setup.onlyRedis &&
    sides.some((objects) => replaceableMakers(plan.setup, objects, serversIn(objects)).length > 0);
  if (!lacksMaker || (await chooseProvider(plan, signal, setup)) !== 'embedded') return first;
  return read({ ...plan, provider: { ...plan.provider, name: 'embedded' } });
}

function sidesOf({ objects, upgrade }: Setup): readonly Setup['objects'][] {
  if (upgrade === undefined) return [objects];
  return [objects, upgrade.byOperator?.next.objects ?? objectsAfter(objects, upgrade)];
}
