import { withSourceOf } from '../../../kube/manifest-source.ts';
import { asList, asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Exposable, Plan, ProviderPlan } from '../../../model/plan.ts';
import { isUsersCluster } from '../../../model/provider-traits.ts';

/** The app's Service when the plan names no other. */
export const defaultAppService = 'hit-counter-lb';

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

/** Whether the Service has an address or a port outside the cluster. */
export function isExposed(object: KubeObject): boolean {
  return (
    isLoadBalancer(object) || (object.kind === 'Service' && asMap(object.spec).type === 'NodePort')
  );
}

/** The API server refuses these in a ClusterIP Service, or they have no meaning there. */
const exposingKeys = [
  ...['nodePort', 'externalTrafficPolicy', 'healthCheckNodePort', 'allocateLoadBalancerNodePorts'],
  ...['loadBalancerClass', 'loadBalancerIP', 'loadBalancerSourceRanges'],
  'service.beta.kubernetes.io/load-balancer-source-ranges',
];

function withoutExposingKeys<T>(map: Readonly<Record<string, T>>): Record<string, T> {
  return Object.fromEntries(Object.entries(map).filter(([key]) => !exposingKeys.includes(key)));
}

/** A LoadBalancer or NodePort as a ClusterIP Service; any other object as it is. */
export function asInternal(object: KubeObject): KubeObject {
  if (!isExposed(object)) return object;
  const { annotations } = object.metadata;
  const metadata = {
    ...object.metadata,
    ...(annotations && { annotations: withoutExposingKeys(annotations) }),
  };
  const given = asMap(object.spec);
  const ports = asList(given.ports).map((port) => withoutExposingKeys(asMap(port)));
  const spec = { ...withoutExposingKeys(given), type: 'ClusterIP', ports };
  return withSourceOf({ ...object, metadata, spec }, object);
}

/** The objects of a set-up, whose Services are internal unless the plan exposes them. */
export function withExposure(
  objects: readonly KubeObject[],
  { provider, load }: Plan,
): {
  readonly objects: readonly KubeObject[];
  /** The Services that became internal, except the one that takes the load. */
  readonly closed: readonly string[];
  readonly remarks: readonly string[];
} {
  const partOf = ({ metadata }: KubeObject): Exposable =>
    metadata.name === (load.service ?? defaultAppService) ? 'app' : 'redis';
  const closing = objects.filter((one) => isExposed(one) && !mayExpose(provider, partOf(one)));
  const names = (part: Exposable) =>
    closing.filter((one) => partOf(one) === part).map(({ metadata }) => metadata.name);
  return {
    objects: objects.map((one) => (closing.includes(one) ? asInternal(one) : one)),
    closed: names('redis'),
    remarks: [...new Set(closing.map(partOf))].map(
      (part) =>
        `deployed as ClusterIP on this cluster: Service ${names(part).join(', ')}; --expose ${part} keeps the written type`,
    ),
  };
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
