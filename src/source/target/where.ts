import type { Capabilities } from '../../kube/client/capabilities.ts';
import { rendersCharts } from '../../kube/kustomize/tree.ts';
import { describeError, InfrastructureError, UsageError } from '../../model/errors.ts';
import { hasChart, type Plan, type ProviderName } from '../../model/plan.ts';
import { isUsersCluster, providerTraits } from '../../model/provider-traits.ts';
import type { Where } from '../source.ts';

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

/**
 * What a chart may know of the cluster that it is rendered for. A kubeconfig cluster is asked; the
 * others do not exist yet, so only their version is known.
 */
export async function chartCapabilities(
  { provider }: Plan,
  signal: AbortSignal,
): Promise<Capabilities> {
  const name = provider.name === 'auto' ? await providerOfMachine(signal) : provider.name;
  const traits = providerTraits[name];
  if (traits.isUsersCluster) return askCluster(provider, signal);
  if (traits.imitatesKubernetes) {
    const { version } = await import('../../provider/embedded/agent/kube-api/discovery.ts');
    return { kubeVersion: version.gitVersion };
  }
  const image = provider.nodeImage ?? process.env.KIND_NODE_IMAGE ?? '';
  const kubeVersion = /:(v1\.\d+\.\d+)[\w.-]*(@|$)/.exec(image)?.[1];
  return kubeVersion
    ? { kubeVersion }
    : { kubeVersion: null, unknown: 'no --node-image has the version in its tag' };
}

/** What `auto` means before the set-up is known. */
async function providerOfMachine(signal: AbortSignal): Promise<ProviderName> {
  const { probeEmbedded } = await import('../../provider/embedded/probe.ts');
  return (await probeEmbedded(signal)).ok ? 'embedded' : 'kind';
}

/** Tolerates an unreachable cluster: `plan` needs none, and a run reports it when it connects. */
async function askCluster(provider: Plan['provider'], signal: AbortSignal): Promise<Capabilities> {
  const { allowedContext } = await import('../../provider/kubeconfig/kubeconfig.ts');
  const { connectKube } = await import('../../kube/client/connection.ts');
  const { readCapabilities } = await import('../../kube/client/capabilities.ts');
  try {
    const context = await allowedContext(provider);
    const connection = await connectKube({
      kubeconfig: provider.kubeconfig,
      context,
      deploys: true,
    });
    return await readCapabilities(connection, signal).finally(() => connection.close());
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof InfrastructureError || error instanceof UsageError)) throw error;
    return { kubeVersion: null, unknown: describeError(error) };
  }
}
