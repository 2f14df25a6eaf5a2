import { objectName } from '../../kube/manifest-source.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type ClusterProvider, inNamespace } from '../../provider/in-namespace.ts';
import type { Provider } from '../../provider/provider.ts';
import { markedPart } from '../../source/parts/redis-service.ts';
import { requestCeilings, withLoweredRequests } from '../../source/scheduling/lower-requests.ts';
import type { Setup } from '../../source/setup.ts';
import type { PreparedStep } from '../../source/step.ts';

/**
 * Makes our own real cluster lower the requests that it has no room for. The ceilings are fixed for
 * the whole run, so a fault that applies a workload again does not roll its pods by accident.
 */
export async function fittingRequests(
  provider: Provider,
  { setup, steps }: { readonly setup: Setup; readonly steps: readonly PreparedStep[] | null },
  say: (line: string) => void,
  signal: AbortSignal,
): Promise<Provider> {
  const { isUsersCluster, imitatesKubernetes } = provider.traits;
  if (isUsersCluster || imitatesKubernetes || setup.shipped) return provider;
  const byName = (objects: readonly KubeObject[]): KubeObject[] => [
    ...new Map(objects.map((one) => [objectName(one), one])).values(),
  ];
  const first = byName([...(steps ?? []).flatMap(({ objects }) => objects), ...setup.objects]);
  const sides = [first, byName([...first, ...(setup.upgrade?.objects ?? [])])];
  const ceilings = requestCeilings(sides, await provider.list('Node', null, signal));
  // The observer keeps its share of the processor, because its polls are the evidence.
  const fitRequests = (object: KubeObject): KubeObject =>
    markedPart(object) === 'observer' ? object : withLoweredRequests(object, ceilings);
  const names = byName(sides.flat().filter((one) => fitRequests(one) !== one)).map(objectName);
  if (names.length === 0) return provider;
  const most = Object.entries(ceilings)
    .map((entry) => entry.join(' '))
    .join(' and ');
  const line = `The requests of ${names.join(', ')} are lowered to at most ${most} for each container, to fit on this machine; limits stay`;
  say(`stand-in: ${line}`);
  const fitting = (plain: Provider): Provider | ClusterProvider => ({
    ...plain,
    fitRequests,
    apply: (objects, ...rest) => plain.apply(objects.map(fitRequests), ...rest),
    environment: () => ({ ...plain.environment(), loweredRequests: line }),
    // A step in another namespace takes its room from the same nodes.
    ...('inNamespace' in plain && {
      inNamespace: (name: string) => fitting(inNamespace(plain, name) ?? plain),
    }),
  });
  return fitting(provider);
}
