/**
 * Confinement by NetworkPolicies. Policies add up, so one of ours isolates every confined pod and
 * allows nothing, and the way to the open destinations is given only to pods that no other isolates.
 */
import { createHash } from 'node:crypto';
import { BlockList, isIPv6 } from 'node:net';
import { asList, asMap, changeAt, type JsonMap, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { expressionsOf, matchesSelector, satisfies } from '../model/kube/label-selector.ts';
import { runLabel } from './labels.ts';
import { withSourceOf } from './manifest-source.ts';
import { podTemplatePath } from './pod-template.ts';

/** On the pods from the user's files. An operator may copy the run's label to its pods, but not this. */
export const confinedLabel = 'redis-k8s-chaos/confined';
/** On the policies that confine them. */
export const confiningLabel = 'redis-k8s-chaos/confining';

/** What a confined pod may reach, besides DNS. */
export interface Destinations {
  readonly runId: string;
  readonly apiServers: readonly { readonly ip: string; readonly port: number }[];
  /** The addresses of a pod, which tell whether an `ipBlock` covers the pod network. */
  readonly podIps: readonly string[];
}

const apiVersion = 'networking.k8s.io/v1';
/** OpenShift's DNS pods listen on 5353. */
export const dnsPorts = [53, 5353].flatMap((port) =>
  ['UDP', 'TCP'].map((protocol) => ({ protocol, port })),
);
/** As the pods of CoreDNS name them. */
const hasDnsName = ({ port }: JsonMap): boolean => /^dns(-tcp)?$/.test(String(port));

/** Calico and Antrea have kinds of the same name, with other fields. */
export function isPolicy(object: KubeObject): boolean {
  return object.kind === 'NetworkPolicy' && object.apiVersion === apiVersion;
}

export function selectorOf(policy: KubeObject): unknown {
  return asMap(policy.spec).podSelector ?? {};
}

/** With the API server's default for an empty list. */
export function directionsOf(object: KubeObject): readonly unknown[] {
  const { policyTypes, egress } = asMap(object.spec);
  if (asList(policyTypes).length > 0) return asList(policyTypes);
  return asList(egress).length > 0 ? ['Ingress', 'Egress'] : ['Ingress'];
}

export function isolatesEgress(object: KubeObject): boolean {
  return isPolicy(object) && directionsOf(object).includes('Egress');
}

/** The labels of an object's pods; null if it has none. */
export function podLabelsOf(object: KubeObject): JsonMap | null {
  const path = podTemplatePath(object);
  return path && asMap(valueAt(object, [...path, 'metadata', 'labels']));
}

/** An object of the user's: its pods get the label, and a policy selects only those and allows no more. */
export function confined(object: KubeObject, open: Destinations): KubeObject {
  const label = { [confinedLabel]: open.runId };
  const path = podTemplatePath(object);
  if (path !== null) {
    const labels = { ...podLabelsOf(object), ...label };
    const labelled = changeAt(object, [...path, 'metadata'], (old) => ({ ...asMap(old), labels }));
    return withSourceOf(labelled as KubeObject, object);
  }
  if (!isPolicy(object)) return object;
  const spec = {
    ...asMap(object.spec),
    podSelector: selecting(selectorOf(object), label),
    policyTypes: directionsOf(object),
    egress: asList(asMap(object.spec).egress).flatMap((rule) => narrowed(asMap(rule), open)),
  };
  return withSourceOf({ ...object, spec }, object);
}

/** The part of an egress rule that leads to DNS, the run's pods or the API server. */
export function narrowed(rule: JsonMap, { runId, apiServers, podIps }: Destinations): JsonMap[] {
  const [peers, ports] = [asList(rule.to).map(asMap), asList(rule.ports).map(asMap)];
  const hasPort = (wanted: { readonly protocol: string; readonly port: number }): boolean =>
    ports.length === 0 || ports.some((one) => coversPort(one, wanted));
  const hasAddress = (ip: string): boolean =>
    peers.length === 0 || peers.some(({ ipBlock }) => ipBlock && covers(asMap(ipBlock), ip));
  const dns = [...dnsPorts.filter(hasPort), ...ports.filter(hasDnsName)];
  const inPodNetwork = peers.length === 0 || podIps.some(hasAddress) ? [{}] : [];
  const pods = [...peers.filter(({ ipBlock }) => !ipBlock), ...inPodNetwork].map((peer) => ({
    ...peer,
    podSelector: selecting(asMap(peer).podSelector, { [runLabel]: runId }),
  }));
  return [
    ...(dns.length > 0 ? [{ ...rule, ports: dns }] : []),
    ...(pods.length > 0 ? [{ ...rule, to: pods }] : []),
    ...apiServers
      .filter(({ ip, port }) => hasAddress(ip) && hasPort({ protocol: 'TCP', port }))
      .map(({ ip, port }) => ({
        to: [{ ipBlock: { cidr: hostRange(ip) } }],
        ports: [{ protocol: 'TCP', port }],
      })),
  ];
}

/** Whether the policy lets a pod with these labels reach more than the open destinations. */
export function opensMore(policy: KubeObject, labels: JsonMap, open: Destinations): boolean {
  const isOpen = (rule: JsonMap): boolean => {
    const [peers, ports] = [asList(rule.to).map(asMap), asList(rule.ports).map(asMap)];
    const isDns = ({ port, endPort }: JsonMap): boolean =>
      !endPort && (hasDnsName({ port }) || dnsPorts.some((one) => one.port === port));
    const isApi = ({ ipBlock }: JsonMap): boolean =>
      open.apiServers.some(({ ip }) => asMap(ipBlock).cidr === hostRange(ip));
    return (ports.length > 0 && ports.every(isDns)) || (peers.length > 0 && peers.every(isApi));
  };
  const rules = isolatesEgress(policy) ? asList(asMap(policy.spec).egress).map(asMap) : [];
  return matchesSelector(selectorOf(policy), labels) && !rules.every(isOpen);
}

/**
 * Our policies beside the `others` of the namespace. Equal policies have equal names.
 * @param pods the labels of the confined pods
 */
export function confiningPolicies(
  pods: readonly JsonMap[],
  others: readonly KubeObject[],
  open: Destinations,
): KubeObject[] {
  const { runId } = open;
  const selectors = others.filter(isolatesEgress).map(selectorOf);
  const allowing = pods
    .flatMap((labels) => outsideAll(selectors, labels))
    .map((matchExpressions) => ({ matchExpressions, egress: narrowed({}, open) }));
  const byName = [{ matchExpressions: [], egress: [] }, ...allowing].map((one) => {
    const podSelector = selecting(
      { matchExpressions: one.matchExpressions },
      { [confinedLabel]: runId },
    );
    const spec = { podSelector, policyTypes: ['Egress'], egress: one.egress };
    const digest = createHash('sha256').update(JSON.stringify(spec)).digest('hex');
    const name = `rkc-confine-${digest.slice(0, 10)}`;
    const metadata = { name, labels: { [runLabel]: runId, [confiningLabel]: runId } };
    return [name, { apiVersion, kind: 'NetworkPolicy', metadata, spec }] as const;
  });
  return [...new Map(byName).values()];
}

const opposites: JsonMap = {
  In: 'NotIn',
  NotIn: 'In',
  Exists: 'DoesNotExist',
  DoesNotExist: 'Exists',
};

/**
 * Selectors that match no pod of `selectors`, and together match this pod unless it is one. A pod
 * may leave a selector later, as with a label for its role, so each way out gets one.
 */
function outsideAll(
  selectors: readonly unknown[],
  labels: JsonMap,
): readonly (readonly object[])[] {
  return selectors.reduce<readonly (readonly object[])[]>(
    (found, selector) => {
      const all = [
        ...Object.entries(asMap(asMap(selector).matchLabels)).map(([key, value]) => ({
          key,
          operator: 'In',
          values: [String(value)],
        })),
        ...expressionsOf(selector),
      ];
      const unmet = all.find((one) => !satisfies(one, labels[one.key]));
      const ways = unmet ? [unmet] : all.filter(({ key }) => key !== confinedLabel);
      return found.flatMap((terms) =>
        ways.map((one) => [...terms, { ...one, operator: opposites[one.operator] }]),
      );
    },
    [[]],
  );
}

function selecting(selector: unknown, labels: JsonMap): JsonMap {
  return { ...asMap(selector), matchLabels: { ...asMap(asMap(selector).matchLabels), ...labels } };
}

function coversPort({ protocol, port, endPort }: JsonMap, wanted: JsonMap): boolean {
  const [first, last] = [Number(port ?? 0), Number(endPort ?? port ?? 65_535)];
  const number = Number(wanted.port);
  return (protocol ?? 'TCP') === wanted.protocol && first <= number && number <= last;
}

function covers({ cidr, except }: JsonMap, ip: string): boolean {
  const family = isIPv6(ip) ? 'ipv6' : 'ipv4';
  const has = (range: unknown): boolean => {
    const [address = '', bits] = String(range).split('/');
    if (isIPv6(address) !== isIPv6(ip)) return false;
    const list = new BlockList();
    list.addSubnet(address, Number(bits), family);
    return list.check(ip, family);
  };
  return has(cidr) && !asList(except).some(has);
}

function hostRange(ip: string): string {
  return `${ip}/${isIPv6(ip) ? 128 : 32}`;
}
