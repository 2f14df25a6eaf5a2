import { withSourceOf } from '../../../kube/manifest-source.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Exposable, Plan, ProviderPlan } from '../../../model/plan.ts';
import { isUsersCluster } from '../../../model/provider-traits.ts';

/**
 * Whether we may put a LoadBalancer in front of this. On the user's cluster it may be reachable from
 * the internet, so there they must ask for it.
 */
export function mayExpose({ name, expose = [] }: ProviderPlan, what: Exposable): boolean {
  return !isUsersCluster(name) || expose.includes(what);
}

export function isLoadBalancer({ kind, spec }: KubeObject): boolean {
  return kind === 'Service' && asMap(spec).type === 'LoadBalancer';
}

/** Whether generators send the load on the user's cluster, and nobody asked for a LoadBalancer. */
export function loadStaysInside({ load, provider }: Plan): boolean {
  return load.generators !== undefined && !mayExpose(provider, 'app');
}

/** The objects with each LoadBalancer turned into a ClusterIP Service. */
export function withoutLoadBalancers(objects: readonly KubeObject[]): readonly KubeObject[] {
  return objects.map((object) =>
    isLoadBalancer(object)
      ? withSourceOf({ ...object, spec: { ...asMap(object.spec), type: 'ClusterIP' } }, object)
      : object,
  );
}

/** Gives the LoadBalancers among our objects the plan's source ranges and annotations. */
export function withLoadBalancerSettings(
  objects: readonly KubeObject[],
  { name, sourceRanges = [], serviceAnnotations = [] }: ProviderPlan,
): readonly KubeObject[] {
  if (!isUsersCluster(name)) return objects;
  const added = Object.fromEntries(
    serviceAnnotations.map((text) => {
      const at = text.indexOf('=');
      return [text.slice(0, at), text.slice(at + 1)];
    }),
  );
  return objects.map((object) => {
    if (!isLoadBalancer(object)) return object;
    const metadata = {
      ...object.metadata,
      ...(serviceAnnotations.length > 0 && {
        annotations: { ...object.metadata.annotations, ...added },
      }),
    };
    const spec = {
      ...asMap(object.spec),
      ...(sourceRanges.length > 0 && { loadBalancerSourceRanges: sourceRanges }),
    };
    return withSourceOf({ ...object, metadata, spec }, object);
  });
}

/** The objects of a shipped topology, whose LoadBalancers become internal unless the plan asks. */
export function shippedExposure(
  objects: readonly KubeObject[],
  provider: ProviderPlan,
): { readonly objects: readonly KubeObject[]; readonly remarks: readonly string[] } {
  const names = objects.filter(isLoadBalancer).map(({ metadata }) => metadata.name);
  if (names.length === 0 || mayExpose(provider, 'redis')) {
    return { objects: withLoadBalancerSettings(objects, provider), remarks: [] };
  }
  return {
    objects: withoutLoadBalancers(objects),
    remarks: [
      `Services ${names.join(', ')} are of type ClusterIP on this cluster; --expose redis makes them LoadBalancers`,
    ],
  };
}
