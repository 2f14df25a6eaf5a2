import { findFault } from '../../fault/catalogue.ts';
import { mappedOwnImage } from '../../kube/images.ts';
import { UsageError } from '../../model/errors.ts';
import { stepsOf } from '../../model/fault-step.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import { isConfinedByPolicy } from '../../model/provider-traits.ts';
import { withStandInNotices } from '../../provider/embedded/stand-in-notices.ts';
import type { Provider } from '../../provider/provider.ts';
import type { ProviderContext } from '../run-options.ts';
import { admissionOptions, isOwnObject } from './harness/admission-options.ts';
import { explainingFallback } from './no-provider.ts';

/** Opens the provider. The large Kubernetes client is loaded only where it is needed. */
export async function openProvider(
  name: ProviderName,
  plan: Plan,
  run: { readonly runId: string; readonly stateDir: string; readonly say: (line: string) => void },
  context: ProviderContext,
): Promise<Provider> {
  const { runId } = run;
  switch (name) {
    case 'embedded': {
      const { openEmbedded } = await import('../../provider/embedded/provider.ts');
      const { nodes, zones, notReadyAfterMs, evictAfterMs } = plan.provider;
      const provider = await openEmbedded({
        nodes,
        zones,
        nodeLoss: { notReadyAfterMs, evictAfterMs },
        ...context,
      });
      return withStandInNotices(provider, plan.setup.images, run.say);
    }
    case 'kind': {
      const options = {
        clusterName: `rkc-${runId}`,
        runId,
        nodes: plan.provider.nodes,
        zones: plan.provider.zones,
        nodeImage: plan.provider.nodeImage ?? process.env.KIND_NODE_IMAGE ?? null,
        kindVersion: plan.provider.kindVersion,
        loadImages: [...plan.provider.loadImages, ...(context.clientImages ?? [])],
        stateDir: run.stateDir,
        say: run.say,
        ...context,
      };
      const { reuseCluster } = plan.provider;
      if (reuseCluster === undefined) {
        const { openKind } = await import('../../provider/kind/kind.ts');
        return explainingFallback(openKind(options), plan.provider.name, context.signal);
      }
      const { openReusedCluster } = await import('./reused-cluster.ts');
      const runsCommands = plan.setup.steps?.some(({ command }) => command !== undefined) ?? false;
      const opening = openReusedCluster(reuseCluster, { ...options, runsCommands });
      return explainingFallback(opening, plan.provider.name, context.signal);
    }
    case 'kubeconfig': {
      const { openKubeconfig } = await import('../../provider/kubeconfig/kubeconfig.ts');
      const { kubeconfig, context: kubeContext, allowContext } = plan.provider;
      return openKubeconfig({
        kubeconfig,
        context: kubeContext,
        allowContext,
        runId,
        say: run.say,
        podImage: mappedOwnImage(plan.setup.images),
        admission: await admissionOptions(plan),
        ...(isConfinedByPolicy(plan) && { confinesAllBut: isOwnObject }),
        generators: plan.load.generators !== undefined,
        holds: stepsOf(plan.faults).some(({ fault, hold }) =>
          findFault(fault).needs(hold).includes('hold'),
        ),
        ...context,
      });
    }
    default:
      throw new UsageError(`provider ${String(name)} is not known`);
  }
}
