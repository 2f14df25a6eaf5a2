/** Evaluates NetworkPolicies on manifests. What only a cluster knows counts as allowed. */

import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { portNumber } from '../../kube/service-ports.ts';
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { expressionsOf, matchesSelector, satisfies } from '../../model/kube/label-selector.ts';
import { groupOf, podLabelsOf } from './object-facts.ts';
import { maySelect } from './pod-selectors.ts';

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
  return isolating(
    index,
    workload,
    'Egress',
    ({ to, ports }) => allows(to, mayBeDns) && allows(ports, ({ protocol }) => protocol === 'UDP'),
  );
}

/** Like `blockingPolicy`, but checks only ingress or only egress. */
export function blockingAt(
  index: SourceIndex,
  connection: Connection,
  direction: 'Ingress' | 'Egress',
): KubeObject | undefined {
  const { from, to } = connection;
  if ([from, to].some((one) => podSpecOf(one).hostNetwork === true)) return undefined;
  const side = direction === 'Ingress' ? 'from' : 'to';
  const [own, other] = [connection[side === 'from' ? 'to' : 'from'], connection[side]];
  const isOther = ({ ipBlock, namespaceSelector, podSelector }: JsonMap) =>
    Boolean(ipBlock || namespaceSelector || index.areNear(own, other)) &&
    maySelectNamespace(namespaceSelector, other) &&
    hasLabels(namespaceSelector, connection) &&
    maySelect(podSelector ?? {}, other);
  return isolating(
    index,
    own,
    direction,
    (rule) => allows(rule[side], isOther) && allows(rule.ports, (one) => hasPort(one, connection)),
  );
}

function isolating(
  index: SourceIndex,
  own: KubeObject,
  direction: 'Ingress' | 'Egress',
  isAllowing: (rule: JsonMap) => boolean,
): KubeObject | undefined {
  const selectorOf = ({ spec }: KubeObject) => asMap(spec).podSelector ?? {};
  const policies = index
    .ofKind(own, 'NetworkPolicy')
    .filter((one) => groupOf(one) === 'networking.k8s.io' && directionsOf(one).includes(direction))
    .filter((one) => maySelect(selectorOf(one), own));
  const isAllowed = policies
    .flatMap(({ spec }) => asList(asMap(spec)[direction.toLowerCase()]).map(asMap))
    .some(isAllowing);
  return isAllowed
    ? undefined
    : policies.find((one) => matchesSelector(selectorOf(one), podLabelsOf(own)));
}

function directionsOf({ spec }: KubeObject): readonly unknown[] {
  const { policyTypes, egress } = asMap(spec);
  if (asList(policyTypes).length > 0) return asList(policyTypes);
  return asList(egress).length > 0 ? ['Ingress', 'Egress'] : ['Ingress'];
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
