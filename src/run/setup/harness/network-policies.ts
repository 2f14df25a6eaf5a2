import { createHash } from 'node:crypto';
import {
  directionsOf,
  dnsPorts,
  isolatesEgress,
  isPolicy,
  selectorOf,
} from '../../../kube/egress.ts';
import { withSourceOf } from '../../../kube/manifest-source.ts';
import { asList, asMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { matchesSelector } from '../../../model/kube/label-selector.ts';
import { reaperLabels } from '../../../model/reaper.ts';
import { generatorPart, partLabel, probeLabel } from '../../../source/parts/part.ts';

/** What our NetworkPolicies open. All ports are TCP. */
export interface Openings {
  /** The ports of the set-up's pods and Services. */
  readonly ports: readonly number[];
  /** Whether a server may announce a node port, whose number the cluster chooses. */
  readonly nodePorts: boolean;
  /** Whether a patch may have let our pods join a mesh. */
  readonly mayJoinMesh: boolean;
  /** The user's cluster: the reaper runs there, and an ambient mesh may enrol our pods unasked. */
  readonly isUsersCluster: boolean;
  /** The ids of the pods that run the user's commands, whose ports nobody knows. */
  readonly imageProbes: readonly string[];
}

const apiVersion = 'networking.k8s.io/v1';
const kind = 'NetworkPolicy';
const ourPods = {
  matchExpressions: [
    { key: partLabel, operator: 'In', values: ['app', 'observer', generatorPart] },
  ],
};
/** The hit-counter and client apps listen on it, behind Services with port 80. */
const appPort = 5000;
const appServicePort = 80;
/** The observer, the generators and the prober listen on it. */
const controlPort = 8080;
const nodePortRange = { protocol: 'TCP', port: 30_000, endPort: 32_767 };
/** Istio's ambient mode and Linkerd carry the traffic between pods on a port of their own. */
const ambientTunnelPort = 15_008;
const linkerdTunnelPort = 4143;
/** Istio's control plane, and Linkerd's identity, destination and policy services. */
const meshControlPorts = [15_012, 8080, 8086, 8090];
/** The Service's port, and those that API servers usually listen on behind it. */
const apiServerPorts = [443, 6443, 8443, 16_443];
/** Has the name of a policy for the load, so that it can be removed alone. */
const loadPolicyLabel = 'redis-k8s-chaos/load-policy';

/**
 * A user's NetworkPolicy with one more rule, which admits our pods on the ports that they use
 * (and another for image probes); any other object as it is. A policy of our own would isolate the same pods
 * whenever the user's is not there: before Helm creates it, and after an upgrade drops it.
 */
export function admittingOurPods(object: KubeObject, openings: Openings): KubeObject {
  if (!isolatesIngress(object)) return object;
  const spec = asMap(object.spec);
  const ingress = [...asList(spec.ingress), ...fromOurPods(openings)];
  return withSourceOf({ ...object, spec: { ...spec, ingress } }, object);
}

/** For an existing set-up, whose policies we must not change: one of ours beside each of them. */
export function doorPolicies(userObjects: readonly KubeObject[], openings: Openings): KubeObject[] {
  return userObjects.filter(isolatesIngress).map((policy, index) => ({
    apiVersion,
    kind,
    metadata: { name: `rkc-door-${index}` },
    spec: {
      podSelector: selectorOf(policy),
      policyTypes: ['Ingress'],
      ingress: fromOurPods(openings),
    },
  }));
}

/** Exempts our pods from the user's policies, on the ports that they use. */
export function ownPodsPolicies(
  userObjects: readonly KubeObject[],
  openings: Openings,
): KubeObject[] {
  if (!userObjects.some(isPolicy)) return [];
  const { ports, nodePorts, imageProbes } = openings;
  const reached = [
    ...tcp([...ports, appPort, appServicePort, ...meshPorts(openings)]),
    ...(nodePorts ? [nodePortRange] : []),
    ...dnsPorts,
  ];
  const own = {
    podSelector: ourPods,
    policyTypes: ['Ingress', 'Egress'],
    ingress: [{ ports: tcp([appPort, controlPort, ...tunnelPorts(openings)]) }],
    egress: [{ ports: reached }],
  };
  const reaper = [...tcp([...apiServerPorts, ...meshPorts(openings)]), ...dnsPorts];
  // Where nothing isolates the reaper, our policy would, and its API server may have another port.
  const needsReaper = openings.isUsersCluster && userObjects.some(isolatesReaper);
  return [
    { apiVersion, kind, metadata: { name: 'rkc-own' }, spec: own },
    ...(imageProbes.length > 0
      ? [egressPolicy('rkc-image-probes', imageProbePods(openings), {})]
      : []),
    ...(needsReaper
      ? [egressPolicy('rkc-reaper', { matchLabels: reaperLabels }, { ports: reaper })]
      : []),
  ];
}

function egressPolicy(name: string, podSelector: object, rule: object): KubeObject {
  const spec = { podSelector, policyTypes: ['Egress'], egress: [rule] };
  return { apiVersion, kind, metadata: { name }, spec };
}

function fromOurPods(openings: Openings): readonly object[] {
  const ports = tcp([...openings.ports, ...tunnelPorts(openings)]);
  const ofProbes = { from: [{ podSelector: imageProbePods(openings) }] };
  return [
    { from: [{ podSelector: ourPods }], ports },
    ...(openings.imageProbes.length > 0 ? [ofProbes] : []),
  ];
}

function imageProbePods({ imageProbes }: Openings): object {
  return { matchExpressions: [{ key: probeLabel, operator: 'In', values: imageProbes }] };
}

function tunnelPorts({ mayJoinMesh, isUsersCluster }: Openings): readonly number[] {
  if (mayJoinMesh) return [linkerdTunnelPort, ambientTunnelPort];
  return isUsersCluster ? [ambientTunnelPort] : [];
}

function meshPorts(openings: Openings): readonly number[] {
  return [...tunnelPorts(openings), ...(openings.mayJoinMesh ? meshControlPorts : [])];
}

function tcp(ports: readonly number[]): readonly object[] {
  return [...new Set(ports)].map((port) => ({ protocol: 'TCP', port }));
}

function isolatesReaper(object: KubeObject): boolean {
  return isolatesEgress(object) && matchesSelector(selectorOf(object), reaperLabels);
}

/** Whether this is one of the policies that `ownPodsPolicies` and `loadPolicies` make. */
export function isOwnPolicy(object: KubeObject): boolean {
  const { name, labels } = object.metadata;
  const isOwn = ['rkc-own', 'rkc-image-probes', 'rkc-reaper'].includes(name);
  return isPolicy(object) && (isOwn || labels?.[loadPolicyLabel] !== undefined);
}

/**
 * A policy sees the load with its address outside the cluster, so the Service's ports are opened to
 * any source. These select only those pods of the app that the user's policies isolate already,
 * because selecting another pod would close its other ports. Equal policies have equal names.
 * @param app the LoadBalancer of the user's app; null when the load need not be admitted
 */
export function loadPolicies(
  userObjects: readonly KubeObject[],
  app: KubeObject | null,
): KubeObject[] {
  if (app === null) return [];
  const lasting = userObjects.filter(isolatesIngress).filter((policy) => !isBriefHook(policy));
  const byName = lasting.map((policy): [string, KubeObject] => {
    const spec = admittingLoad(selectorOf(policy), app);
    const digest = createHash('sha256').update(JSON.stringify(spec)).digest('hex');
    const name = `rkc-load-${digest.slice(0, 10)}`;
    const metadata = { name, labels: { [loadPolicyLabel]: name } };
    return [name, { apiVersion, kind, metadata, spec }];
  });
  return [...new Map(byName).values()];
}

/** The policy with a rule that allows all ingress, so that it isolates none of its pods. */
export function allowingAll(policy: KubeObject): KubeObject {
  return { ...policy, spec: { ...asMap(policy.spec), ingress: [{}] } };
}

/** The label selector for exactly these policies of `loadPolicies`. */
export function loadPolicySelector(policies: readonly KubeObject[]): string {
  return `${loadPolicyLabel} in (${policies.map(({ metadata }) => metadata.name).join(',')})`;
}

function admittingLoad(isolated: unknown, app: KubeObject) {
  const { selector, ports } = asMap(app.spec);
  const matchExpressions = [
    ...asList(asMap(isolated).matchExpressions),
    ...Object.entries(asMap(selector)).map(([key, value]) => ({
      key,
      operator: 'In',
      values: [value],
    })),
  ];
  const targets = asList(ports)
    .map(asMap)
    .map(({ port, targetPort = port, protocol = 'TCP' }) => ({ protocol, port: targetPort }));
  return {
    podSelector: { ...asMap(isolated), matchExpressions },
    policyTypes: ['Ingress'],
    ingress: [{ ports: targets }],
  };
}

function isolatesIngress(object: KubeObject): boolean {
  return isPolicy(object) && directionsOf(object).includes('Ingress');
}

/** Helm deletes such a hook as soon as the hooks of its event have run. */
function isBriefHook(object: KubeObject): boolean {
  const deletion = valueAt(object, ['metadata', 'annotations', 'helm.sh/hook-delete-policy']);
  return typeof deletion === 'string' && deletion.includes('hook-succeeded');
}
