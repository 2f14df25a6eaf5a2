/** Evaluates NetworkPolicies on manifests. What only a cluster knows counts as allowed. */

import { cachedByObject } from '../model/collections.ts';
import { asList, asMap, type JsonMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { expressionsOf, matchesSelector, satisfies } from '../model/kube/label-selector.ts';
import { directionsOf, selectorOf } from './egress.ts';
import { groupOf, podLabelsOf } from './object-facts.ts';
import { indexBySelector } from './pod-selectors.ts';
import type { SourceIndex } from './resolved/objects.ts';
import { podSpecOf } from './resolved/objects.ts';
import { portNumber } from './service-ports.ts';

interface Connection {
  readonly from: KubeObject;
  readonly to: KubeObject;
  /** The number or the name of a container's port. */
  readonly port: number | string;
  /** TCP when left out. */
  readonly protocol?: 'UDP';
  /** The labels of both ends' namespace, apart from its name. If absent, any label may match. */
  readonly namespaceLabels?: JsonMap;
}

/** A policy that isolates an end of the connection, unless a policy allows the connection there. */
export function blockingPolicy(index: SourceIndex, connection: Connection): KubeObject | undefined {
  return blockingAt(index, connection, 'Ingress') ?? blockingAt(index, connection, 'Egress');
}

/** A policy that isolates a workload's egress, if no rule may allow DNS, wherever the cluster runs it. */
export function blockingLookups(index: SourceIndex, workload: KubeObject): KubeObject | undefined {
  if (podSpecOf(workload).hostNetwork === true) return undefined;
  const mayBeDns = ({ ipBlock, namespaceSelector }: JsonMap) =>
    Boolean(ipBlock || namespaceSelector);
  const { policy, rules } = isolationsIn(index)(workload).Egress;
  const isAllowed = rules.some(
    ({ to, ports }) => allows(to, mayBeDns) && allows(ports, ({ protocol }) => protocol === 'UDP'),
  );
  return isAllowed ? undefined : policy;
}

/** The API server's usual ports, apart from that of its Service. */
const apiServerPorts = [6443, 8443];

/**
 * A policy that isolates a workload's egress, if no rule may allow those ports. Network plugins apply
 * policies after the Service's address and port have become the server's, which no selector matches.
 */
export function blockingApiServer(
  index: SourceIndex,
  workload: KubeObject,
): KubeObject | undefined {
  if (podSpecOf(workload).hostNetwork === true) return undefined;
  const { policy, rules } = isolationsIn(index)(workload).Egress;
  const isOfServer = (entry: JsonMap) =>
    apiServerPorts.some((port) => hasPort(entry, { from: workload, to: workload, port }));
  // Several exceptions keep a pod from the private ranges, and one only from a metadata service.
  const mayBeServer = ({ ipBlock }: JsonMap) =>
    Boolean(ipBlock) && asList(asMap(ipBlock).except).length < 2;
  const isAllowed = rules.some(
    ({ to, ports }) => allows(to, mayBeServer) && allows(ports, isOfServer),
  );
  return isAllowed ? undefined : policy;
}

/** Like `blockingPolicy`, but checks only ingress or only egress. */
export function blockingAt(
  index: SourceIndex,
  connection: Connection,
  direction: 'Ingress' | 'Egress',
): KubeObject | undefined {
  const { from, to } = connection;
  if ([from, to].some((one) => podSpecOf(one).hostNetwork === true)) return undefined;
  const [own, other] = direction === 'Ingress' ? [to, from] : [from, to];
  const isOther = ({ ipBlock, namespaceSelector }: JsonMap) =>
    Boolean(ipBlock || namespaceSelector || index.areNear(own, other)) &&
    maySelectNamespace(namespaceSelector, other) &&
    hasLabels(namespaceSelector, connection);
  const { policy, peersFor } = isolationsIn(index)(own)[direction];
  const isAllowed = peersFor(other).some(
    ({ peer, ports }) =>
      (peer === null || isOther(peer)) && allows(ports, (one) => hasPort(one, connection)),
  );
  return isAllowed ? undefined : policy;
}

/** What the policies say about each workload. All clients of a server ask about the same policies. */
const isolationsIn = cachedByObject((index: SourceIndex) => {
  const policiesFor = indexBySelector(
    index.objects.filter(
      (one) => one.kind === 'NetworkPolicy' && groupOf(one) === 'networking.k8s.io',
    ),
    selectorOf,
  );
  return cachedByObject((own: KubeObject) => {
    const policies = policiesFor(own).filter((one) => index.areNear(own, one));
    return {
      Ingress: isolation(policies, own, 'Ingress'),
      Egress: isolation(policies, own, 'Egress'),
    };
  });
});

/** The first policy that isolates a workload, and the rules of all that may select the workload. */
function isolation(all: readonly KubeObject[], own: KubeObject, direction: 'Ingress' | 'Egress') {
  const policies = all.filter((one) => directionsOf(one).includes(direction));
  const rules = policies.flatMap(({ spec }) =>
    asList(asMap(spec)[direction.toLowerCase()]).map(asMap),
  );
  const peers = rules.flatMap((rule) => {
    const listed = asList(rule[direction === 'Ingress' ? 'from' : 'to']).map(asMap);
    // A rule without peers allows all, which null stands for.
    return (listed.length > 0 ? listed : [null]).map((peer) => ({ peer, ports: rule.ports }));
  });
  return {
    policy: policies.find((one) => matchesSelector(selectorOf(one), podLabelsOf(own))),
    rules,
    peersFor: indexBySelector(peers, ({ peer }) => peer?.podSelector),
  };
}

/** An empty list of peers or ports allows all. */
function allows(list: unknown, matches: (entry: JsonMap) => boolean): boolean {
  return asList(list).length === 0 || asList(list).map(asMap).some(matches);
}

/** The API server sets this label on every namespace. Only the cluster knows the others. */
const nameLabel = 'kubernetes.io/metadata.name';

function maySelectNamespace(selector: unknown, { metadata: { namespace } }: KubeObject): boolean {
  if (!namespace) return true;
  const wanted = asMap(asMap(selector).matchLabels)[nameLabel] ?? namespace;
  return (
    wanted === namespace &&
    expressionsOf(selector).every((one) => one.key !== nameLabel || satisfies(one, namespace))
  );
}

function hasLabels(selector: unknown, { namespaceLabels }: Connection): boolean {
  const wanted = Object.entries(asMap(asMap(selector).matchLabels));
  return (
    !namespaceLabels ||
    wanted.every(([key, value]) => key === nameLabel || namespaceLabels[key] === value)
  );
}

function hasPort({ protocol, port, endPort }: JsonMap, connection: Connection): boolean {
  const numberOf = (value: unknown) => Number(portNumber(connection.to, value) ?? value);
  const wanted = numberOf(connection.port);
  if ((protocol ?? 'TCP') !== (connection.protocol ?? 'TCP')) return false;
  if (!port || Number.isNaN(wanted)) return true;
  return numberOf(port) <= wanted && wanted <= numberOf(endPort ?? port);
}
