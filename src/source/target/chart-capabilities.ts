import type { Capabilities } from '../../kube/client/capabilities.ts';
import { describeError, InfrastructureError, UsageError } from '../../model/errors.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import { providerTraits } from '../../model/provider-traits.ts';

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
