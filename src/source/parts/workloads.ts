/** Tells the workloads apart: the servers under test, those of another set-up, and operators. */

import { declaredPodCount } from '../../kube/declared-pods.ts';
import { objectName, positionOf } from '../../kube/manifest-source.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { UsageError } from '../../model/errors.ts';
import type { PodEvent } from '../../model/event/kube.ts';
import { asList, asMap } from '../../model/json-value.ts';
import { type KubeObject, sortedByName } from '../../model/kube/kube-object.ts';
import { hasLabels } from '../../model/kube/label-selector.ts';
import { isOperatorOwned, type PodState, workloadOf } from '../../model/kube/pod.ts';
import type { Plan } from '../../model/plan.ts';
import { isConfiguredWith } from '../routes/hosts.ts';
import { runsServer } from '../server/signs.ts';
import {
  type DeclaredServer,
  declaredSentinel,
  declaredServer,
  declaredServerIn,
  isPresumedServer,
  scriptedClient,
  serverContainers,
  servicePortsOf,
} from './declared-servers.ts';
import { parseSelector, partOf, type ServerChoice } from './part.ts';
import { markedPart, maySelect } from './redis-service.ts';

/** The workloads under test, from the manifests. */
export interface ServerWorkloads {
  /** The plan's selector for their pods, or how to recognise them without one. */
  readonly selector: ServerChoice;
  /** Workloads that run data servers. */
  readonly redis: readonly KubeObject[];
  /** Those of `redis` that neither the plan nor the manifests show to be servers. */
  readonly presumed: readonly KubeObject[];
  /** Workloads that run a Sentinel of this set-up. */
  readonly sentinels: readonly KubeObject[];
  /** Client ports by `WORKLOAD/CONTAINER`, and by container name alone. */
  readonly redisPorts: Map<string, number>;
  readonly sentinelPorts: Map<string, number>;
  /** The part that a workload belongs to; null when it is none that we know. */
  partIn(object: KubeObject): PodEvent['part'] | null;
}

/** The server's container and port from the plan; detected when null or omitted. */
type ServerOverrides = Pick<Plan['setup'], 'container' | 'port'>;

/**
 * Finds the workloads that run servers. `operators` are left out, because an operator may mount the
 * scripts that it gives to its servers.
 * @throws UsageError for an invalid selector
 */
export function serverWorkloads(
  objects: readonly KubeObject[],
  labels: string | null,
  operators: readonly KubeObject[] = [],
  named: ServerOverrides = {},
): ServerWorkloads {
  const selector = labels === null ? choiceOf(objects) : parseSelector(labels);
  const redisIn = (object: KubeObject) =>
    operators.includes(object) ? null : redisServerOf(objects, object, selector, named);
  const redis = sortedByName(objects.filter((object) => redisIn(object) !== null));
  const sentinelIn = (object: KubeObject) =>
    podOf(object) === null || operators.includes(object) ? null : declaredSentinel(objects, object);
  const everySentinel = sortedByName(objects.filter((object) => sentinelIn(object) !== null));
  const sentinels = chosenSentinels(
    everySentinel,
    selector,
    (one) => declaredServer(objects, one, false) !== null || servesNeighbours(objects, one, redis),
  );
  const redisPorts = portsOf(redis, redisIn);
  const sentinelPorts = portsOf(sentinels, sentinelIn);
  // Charts often call every container after themselves: that name alone shows no Sentinel.
  for (const name of redisPorts.keys()) if (!name.includes('/')) sentinelPorts.delete(name);
  for (const { name } of redis.filter((one) => !sentinels.includes(one)).flatMap(containersIn))
    sentinelPorts.delete(name);
  const isChosen = labels !== null || Boolean(named.container);
  return {
    selector,
    redis,
    presumed: isChosen ? [] : redis.filter((one) => isPresumedServer(objects, one)),
    sentinels,
    redisPorts,
    sentinelPorts,
    partIn(object) {
      if (redis.includes(object)) return 'redis';
      if (podOf(object) !== null && scriptedClient(objects, object)) return 'other';
      if (!everySentinel.includes(object)) return null;
      return sentinels.includes(object) ? 'sentinel' : 'other';
    },
  };
}

function redisServerOf(
  objects: readonly KubeObject[],
  object: KubeObject,
  selector: ServerChoice,
  { container = null, port = null }: ServerOverrides,
): DeclaredServer | null {
  const found =
    container === null
      ? foundServer(objects, object, selector)
      : namedServer(objects, object, selector, container);
  return found === null || port === null ? found : { name: found.name, port };
}

/** The container of that name, in the selected pods or else in any. */
function namedServer(
  objects: readonly KubeObject[],
  object: KubeObject,
  selector: ServerChoice,
  container: string,
): DeclaredServer | null {
  const pod = podOf(object);
  const selected = selector !== null && selector !== 'named';
  if (pod === null || (selected && partOf(pod, selector) !== 'redis')) return null;
  return declaredServerIn(objects, object, container);
}

function foundServer(
  objects: readonly KubeObject[],
  object: KubeObject,
  selector: ServerChoice,
): DeclaredServer | null {
  const pod = podOf(object);
  if (pod === null) return null;
  const selected = selector !== null && selector !== 'named';
  if (!selected && scriptedClient(objects, object)) return null;
  const isRedis =
    partOf(pod, selector, servicePortsOf(objects, object)) === 'redis' ||
    (!selected && serverContainers(objects, object, 'data').size > 0);
  if (!isRedis) return null;
  // A selector may match the Sentinels' pods too.
  const isDeclared = declaredServer(objects, object, false) !== null;
  return isDeclared || declaredSentinel(objects, object) === null
    ? declaredServer(objects, object, selected)
    : null;
}

/**
 * If any workload shows by image or command that it runs a server, one that only declares the port
 * is no server.
 */
function choiceOf(objects: readonly KubeObject[]): ServerChoice {
  const isNamed = objects.some(
    (object) => podOf(object) !== null && serverContainers(objects, object, 'data').size > 0,
  );
  return isNamed ? 'named' : null;
}

function portsOf(
  objects: readonly KubeObject[],
  find: (object: KubeObject) => { readonly name: string; readonly port: number } | null,
): Map<string, number> {
  return new Map(
    objects.flatMap((object) => {
      const found = find(object);
      if (!found) return [];
      const { name, port } = found;
      return [[`${object.metadata.name}/${name}`, port] as const, [name, port] as const];
    }),
  );
}

/**
 * Where labels select the servers, Sentinels with the same labels belong to them, and other
 * Sentinels in the namespace belong to another set-up. If no Sentinel has these labels, all count
 * but those that watch, or share their pod with, a server that was not selected.
 */
function chosenSentinels(
  all: readonly KubeObject[],
  selector: ServerChoice,
  isOfOthers: (sentinel: KubeObject) => boolean,
): readonly KubeObject[] {
  if (selector === null || selector === 'named') return all;
  const chosen = all.filter((object) => {
    const labels = podOf(object)?.metadata?.labels ?? {};
    return hasLabels(labels, Object.fromEntries(selector));
  });
  return chosen.length > 0 ? chosen : all.filter((object) => !isOfOthers(object));
}

function podOf(object: KubeObject): KubeObject | null {
  if (!['StatefulSet', 'Deployment', 'ReplicaSet', 'Pod', 'DaemonSet'].includes(object.kind)) {
    return null;
  }
  return object.kind === 'Pod' ? object : (object.spec as { template: KubeObject }).template;
}

/** @throws UsageError when every server is scaled to zero */
export function requireServerPods(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
): void {
  const [first] = servers;
  if (first === undefined || declaredPodCount(objects, servers) !== 0) return;
  const position = positionOf(first, ['spec', 'replicas']);
  throw new UsageError(
    `there is no Redis pod: ${objectName(first)} asks for none (replicas: 0); set replicas to the number to test`,
    { kind: 'no-server-pods', ...(position && { position }) },
  );
}

/** The right to create these resources is the right to create Redis pods. */
const podResources: ReadonlySet<string> = new Set(['pods', 'statefulsets', 'deployments', '*']);

/**
 * The Deployments that may be operators: the user's own, next to the servers, with an account that
 * may create pods or workloads. Nothing else in a set-up needs that right. With `named`, the
 * Deployment of that name.
 */
export function operatorsIn(
  objects: readonly KubeObject[],
  named: string | null = null,
): readonly KubeObject[] {
  return objects.filter((object) => {
    if (object.kind !== 'Deployment' || markedPart(object) !== null) return false;
    if (named !== null) return object.metadata.name === named;
    const template = asMap(asMap(object.spec).template);
    if (runsServer(template as unknown as KubeObject)) return false;
    const pod = asMap(template.spec);
    const account = pod.serviceAccountName ?? pod.serviceAccount ?? 'default';
    return rolesOf(objects, String(account)).some(mayCreatePods);
  });
}

/**
 * The custom resource that controls a pod, directly or through its workload, as `KIND/NAME`; null
 * when no operator owns the pod.
 */
export function owningResource(objects: readonly KubeObject[], pod: PodState): string | null {
  const kind = pod.owner?.kind;
  const workload = objects.find(
    (object) =>
      object.metadata.name === workloadOf(pod) &&
      (object.kind === kind || (object.kind === 'Deployment' && kind === 'ReplicaSet')),
  );
  const above = workload?.metadata.ownerReferences?.find(({ controller }) => controller);
  const owner = [pod.owner, above].find(isOperatorOwned);
  return owner ? `${owner.kind}/${owner.name}` : null;
}

function rolesOf(objects: readonly KubeObject[], account: string): readonly KubeObject[] {
  return objects
    .filter(({ kind }) => kind === 'RoleBinding' || kind === 'ClusterRoleBinding')
    .filter(({ subjects }) =>
      asList(subjects)
        .map(asMap)
        .some(({ kind, name }) => kind === 'ServiceAccount' && name === account),
    )
    .flatMap(({ roleRef }) => {
      const { kind, name } = asMap(roleRef);
      return objects.filter((object) => object.kind === kind && object.metadata.name === name);
    });
}

function mayCreatePods({ rules }: KubeObject): boolean {
  return asList(rules)
    .map(asMap)
    .some(
      ({ verbs, resources }) =>
        asList(verbs).some((verb) => verb === 'create' || verb === '*') &&
        asList(resources).some((resource) => podResources.has(String(resource))),
    );
}

/** The workloads with a data server that are not among `servers`. */
export function neighboursOf(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
): KubeObject[] {
  return objects.filter(
    (object) =>
      podTemplatePath(object) !== null &&
      !servers.includes(object) &&
      serverContainers(objects, object, 'data').size > 0,
  );
}

/**
 * Whether a proxy or a Sentinel belongs to another set-up: it is configured with the host name of
 * other data servers, and with none of `servers`.
 */
export function servesNeighbours(
  objects: readonly KubeObject[],
  workload: KubeObject,
  servers: readonly KubeObject[],
): boolean {
  return (
    namesServers(objects, workload, neighboursOf(objects, [...servers, workload])) &&
    !namesServers(objects, workload, servers)
  );
}

/** Whether a workload is configured with a host name of one of these servers. */
export function namesServers(
  objects: readonly KubeObject[],
  workload: KubeObject,
  servers: readonly KubeObject[],
): boolean {
  return isConfiguredWith(
    objects,
    workload,
    servers.flatMap((server) => hostNamesOf(objects, server)),
  );
}

export function hostNamesOf(objects: readonly KubeObject[], server: KubeObject): readonly string[] {
  const services = objects.filter((service) => maySelect(objects, service, server));
  return [server, ...services].map(({ metadata }) => metadata.name);
}
