import { rendersCharts } from '../kube/kustomize/tree.ts';
import { hasChart, type Plan } from '../model/plan.ts';
import { providerTraits } from '../model/provider-traits.ts';
import type { PlanSource } from '../plan/plan-source.ts';
import type { Where } from '../source/source.ts';
import { chartCapabilities } from '../source/target/where.ts';

/**
 * What a run on this provider would tell its charts about Kubernetes. Lint asks no cluster, so the
 * version of the user's own stays unknown.
 */
export async function capabilitiesFor(
  plan: Plan,
  { provider: named, nodeImage }: PlanSource['values'],
  defaultProvider: 'auto' | 'kind',
  signal: AbortSignal,
): Promise<Pick<Where, 'capabilities'>> {
  const { setup } = plan;
  const paths = [setup, ...(setup.steps ?? [])].flatMap(({ manifests }) => manifests ?? []);
  if (!hasChart(setup) && !(await rendersCharts(paths.join('\n')))) return {};
  const name = named ?? defaultProvider;
  if (name !== 'auto' && providerTraits[name].isUsersCluster) return {};
  const provider = { ...plan.provider, name, nodeImage: nodeImage ?? null };
  return { capabilities: await chartCapabilities({ ...plan, provider }, signal) };
}
