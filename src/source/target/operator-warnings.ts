/** What would stop a run with custom resources only once its cluster exists. */
import { undefinedResources } from '../../kube/defined-kinds.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import { chooseProvider, type ProviderNeeds } from './choose-provider.ts';

/** This is no refusal, because an operator may define its kinds when it starts. */
export function undefinedKindWarnings(
  { provider, setup }: Plan,
  objects: readonly KubeObject[],
): readonly string[] {
  if (isUsersCluster(provider.name)) return [];
  const kinds = new Set(
    undefinedResources(objects).map((one) => `${one.kind} (${one.apiVersion})`),
  );
  if (kinds.size === 0) return [];
  const unless = setup.steps?.some(({ command }) => command)
    ? "unless a step's command does, "
    : '';
  return [
    `nothing in the plan is seen to define ${[...kinds].join(', ')}; ${unless}install each definition in setup.steps, or leave those objects out`,
  ];
}

/** For a run that would be on embedded, with an operator that cannot start there. */
export async function operatorImageWarnings(
  plan: Plan,
  needs: ProviderNeeds,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const { name } = plan.provider;
  if (name === 'kind' || name === 'kubeconfig') return [];
  const { operatorObstacle } = await import('./embedded-obstacle.ts');
  const obstacle = operatorObstacle(plan, needs.objects ?? []);
  if (obstacle === null) return [];
  return name === 'auto' && (await chooseProvider(plan, signal, needs)) === 'kind'
    ? []
    : [obstacle];
}
