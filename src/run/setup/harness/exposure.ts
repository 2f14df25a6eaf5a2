import { withSourceOf } from '../../../kube/manifest-source.ts';
import { ownAddressesOf } from '../../../kube/own-addresses.ts';
import { podTemplatePath } from '../../../kube/pod-template.ts';
import { asList, asMap, changeAt, type JsonMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import {
  defaultAppService,
  type Exposable,
  type Plan,
  type ProviderPlan,
} from '../../../model/plan.ts';
import { isUsersCluster } from '../../../model/provider-traits.ts';
import type { Remark } from '../../../model/remark.ts';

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

/** Every kind of these groups claims a host name or an address. */
const hostGroups =
  /^(gateway\.networking\.(x-)?k8s\.io|route\.openshift\.io|externaldns\.k8s\.io)\//;
const externalDns = /^external-dns\.(alpha\.)?kubernetes\.io\//;

/** What is left of an object without its outside names and addresses, and what it loses. */
function withoutHosts(object: KubeObject): { kept: KubeObject[]; lost: string[] } {
  const name = `${object.kind} ${object.metadata.name}`;
  if (object.kind === 'Ingress' || hostGroups.test(object.apiVersion))
    return { kept: [], lost: [name] };
  const addresses = object.kind === 'Service' ? ownAddressesOf(object) : [];
  const lost = new Set<string>();
  const drop = (
    from: JsonMap,
    path: readonly string[],
    claims: (key: string, value: unknown) => boolean,
  ) => {
    const entries = Object.entries(asMap(valueAt(from, path)));
    const going = entries.filter((entry) => claims(...entry));
    for (const [key] of going) lost.add(`${key} of ${name}`);
    const rest = Object.fromEntries(entries.filter((entry) => !going.includes(entry)));
    return going.length === 0 ? from : changeAt(from, path, () => rest);
  };
  const isClaim = (key: string, value: unknown): boolean =>
    externalDns.test(key) || addresses.some((address) => String(value).includes(address));
  const isAddress = (key: string, value: unknown): boolean =>
    object.kind === 'Service' &&
    /^(externalIPs|loadBalancerIP)$/.test(key) &&
    `${value ?? ''}` !== '';
  const rest = [[], podTemplatePath(object) ?? []].reduce(
    (from, path) => drop(from, [...path, 'metadata', 'annotations'], isClaim),
    drop(object, ['spec'], isAddress),
  );
  return {
    kept: [lost.size > 0 ? withSourceOf(rest as KubeObject, object) : object],
    lost: [...lost],
  };
}

/** The objects of a set-up, which take no outside name, address or port unless the plan exposes them. */
export function withExposure(
  objects: readonly KubeObject[],
  { provider, load }: Plan,
): {
  readonly objects: readonly KubeObject[];
  /** The Services that became internal, except the one that takes the load. */
  readonly closed: readonly string[];
  readonly remarks: readonly Remark[];
} {
  const partOf = ({ metadata }: KubeObject): Exposable =>
    metadata.name === (load.service ?? defaultAppService) ? 'app' : 'redis';
  const closing = objects.filter((one) => isExposed(one) && !mayExpose(provider, partOf(one)));
  const names = (part: Exposable) =>
    closing.filter((one) => partOf(one) === part).map(({ metadata }) => metadata.name);
  const parts = objects
    .map((one) => (closing.includes(one) ? asInternal(one) : one))
    .map((one) => (mayExpose(provider, 'hosts') ? { kept: [one], lost: [] } : withoutHosts(one)));
  const lost = parts.flatMap((one) => one.lost).join(', ');
  const text = `left out on this cluster, so as to claim no outside name or address: ${lost}; --expose hosts deploys that too`;
  return {
    objects: parts.flatMap((one) => one.kept),
    closed: names('redis'),
    remarks: [
      ...[...new Set(closing.map(partOf))].map(
        (part) =>
          `deployed as ClusterIP on this cluster: Service ${names(part).join(', ')}; --expose ${part} keeps the written type`,
      ),
      ...(lost === '' ? [] : [{ kind: 'selection' as const, text }]),
    ],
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
