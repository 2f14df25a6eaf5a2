import { rendersCharts } from '../../kube/kustomize/tree.ts';
import { hasChart, type Plan } from '../../model/plan.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import type { Where } from '../source.ts';
import { chartCapabilities } from './chart-capabilities.ts';

/**
 * Where a plan's objects go, and what already runs there if the plan is about that. Changes
 * nothing.
 * @param runs whether the caller goes on to run the plan, and so needs the rights for that
 * @throws UsageError for a cluster or namespace that must not be used like this
 */
export async function whereOf(
  plan: Plan,
  runId: string,
  signal: AbortSignal,
  { runs = false } = {},
): Promise<Where> {
  const where = await placeOf(plan, runId, runs, signal);
  const manifests = [plan.setup, ...(plan.setup.steps ?? [])].map(({ manifests }) => manifests);
  const paths = [...manifests, plan.faults.toManifests].filter(Boolean).join('\n');
  return hasChart(plan.setup) || plan.faults.toChart !== undefined || (await rendersCharts(paths))
    ? { ...where, capabilities: await chartCapabilities(plan, signal) }
    : where;
}

async function placeOf(
  plan: Plan,
  runId: string,
  runs: boolean,
  signal: AbortSignal,
): Promise<Where> {
  const { name, kubeconfig, context, allowContext, namespace, reuseCluster } = plan.provider;
  if (!isUsersCluster(name)) {
    return { namespace: reuseCluster ? `rkc-${runId}` : 'default', clusterScoped: 'allow' };
  }
  const clusterScoped = 'refuse';
  if (!plan.setup.existing) return { namespace: `rkc-${runId}`, clusterScoped };
  const { auth, sentinelAuth, tls, tlsClient } = plan.setup;
  const sources = [auth, sentinelAuth, tls, tlsClient].flatMap((source) => source ?? []);
  const { readExisting } = await import('../../provider/kubeconfig/existing.ts');
  const found = await readExisting(
    {
      kubeconfig,
      context,
      allowContext,
      namespace,
      secrets: sources.flatMap((source) => (source.kind === 'secret' ? [source.name] : [])),
      runs,
      breaks: !plan.faults.assertOnly,
      generators: plan.load.generators !== undefined,
    },
    signal,
  );
  return { namespace: found.namespace, clusterScoped, existing: found.objects };
}
