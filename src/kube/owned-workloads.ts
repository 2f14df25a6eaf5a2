/** The workloads that an operator has created, read through their owner references alone. Pure. */
import { asList, asMap, isMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { isPodOf } from '../model/kube/pod.ts';
import { replicasOf } from '../model/kube/workload.ts';
import { objectName } from './manifest-source.ts';
import { podState } from './pod-state.ts';
import { isCustomResource } from './scope.ts';

/** The kinds to list for `ownedWorkloads`. */
export const ownedKinds: readonly string[] = ['StatefulSet', 'Deployment', 'Pod'];

type OwnerReference = NonNullable<KubeObject['metadata']['ownerReferences']>[number];

export interface OwnedWorkload {
  /** `StatefulSet cache`, or `the pods of RedisCluster cache`. */
  readonly name: string;
  /** Null for pods that the operator creates itself. */
  readonly object: KubeObject | null;
  readonly pods: readonly KubeObject[];
}

/** The custom resource that owns an object. */
export function operatorOwner({ metadata }: KubeObject): OwnerReference | undefined {
  return metadata.ownerReferences?.find(({ apiVersion = '' }) => isCustomResource({ apiVersion }));
}

/** The workloads of the operators that own `servers`. An API group stands for its operator. */
export function ownedWorkloads(
  live: readonly KubeObject[],
  servers: readonly KubeObject[],
): readonly OwnedWorkload[] {
  const groupOfOwner = (object: KubeObject): string | undefined =>
    operatorOwner(object)?.apiVersion?.split('/')[0];
  const groups = new Set(servers.flatMap((server) => groupOfOwner(server) ?? []));
  const isOwned = (object: KubeObject): boolean => groups.has(groupOfOwner(object) ?? '');
  const pods = live.filter(
    ({ kind, status }) =>
      kind === 'Pod' && !/^(Succeeded|Failed)$/.test(String(asMap(status).phase)),
  );
  const workloads = live
    .filter((object) => object.kind !== 'Pod' && isOwned(object))
    .map((object) => ({
      name: objectName(object),
      object,
      pods: pods.filter((pod) => isPodOf(object, podState(pod))),
    }));
  const bare = pods.filter(
    (pod) => isOwned(pod) && !workloads.some((one) => one.pods.includes(pod)),
  );
  const byOwner = Map.groupBy(
    bare,
    (pod) => `${operatorOwner(pod)?.kind} ${operatorOwner(pod)?.name}`,
  );
  return [
    ...workloads,
    ...[...byOwner].map(([owner, own]) => ({
      name: `the pods of ${owner}`,
      object: null,
      pods: own,
    })),
  ].sort((a, b) => a.name.localeCompare(b.name));
}

/** The pods of a StatefulSet that lack its newest revision. With OnDelete its status does not count them. */
export function outdatedPods({ object, pods }: OwnedWorkload): readonly KubeObject[] {
  if (object?.kind !== 'StatefulSet') return [];
  const { updateRevision } = asMap(object.status);
  return pods.filter(
    ({ metadata }) => metadata.labels?.['controller-revision-hash'] !== updateRevision,
  );
}

/** Whether Kubernetes has seen the newest spec, and exactly the wanted pods are there and ready. */
export function isAtRest({ object, pods }: OwnedWorkload): boolean {
  if (!pods.map(podState).every(({ ready, terminating }) => ready && !terminating)) return false;
  if (object === null) return true;
  const { observedGeneration, updatedReplicas = 0 } = asMap(object.status);
  const replicas = replicasOf(object);
  return (
    observedGeneration === object.metadata.generation &&
    pods.length === replicas &&
    (object.kind !== 'Deployment' || updatedReplicas === replicas)
  );
}

/** Whether a workload's status shows a rollout that has begun and not ended. */
export function isRolling({ kind, spec, status }: KubeObject): boolean {
  const {
    replicas = 0,
    updatedReplicas = 0,
    currentRevision,
    updateRevision,
    conditions,
  } = asMap(status);
  const hasOldPods = Number(updatedReplicas) < Number(replicas);
  if (kind === 'Deployment') {
    return (
      hasOldPods || asList(conditions).some((one) => asMap(one).reason === 'ReplicaSetUpdated')
    );
  }
  // With OnDelete the current revision never follows.
  const follows = asMap(asMap(spec).updateStrategy).type !== 'OnDelete';
  return currentRevision !== updateRevision && (follows || hasOldPods);
}

/** What decides a workload's pods, by the path of each value. */
export function podFields({ object, pods }: OwnedWorkload): ReadonlyMap<string, string> {
  if (object !== null) {
    // An operator may steer its rollout through the strategy.
    const { updateStrategy: _, volumeClaimTemplates, ...rest } = asMap(object.spec);
    const claims = asList(volumeClaimTemplates)
      .map(asMap)
      .map(({ metadata, spec }) => ({ name: asMap(metadata).name, spec }));
    return new Map(leavesOf({ ...rest, volumeClaimTemplates: claims }, 'spec'));
  }
  // Kubernetes gives each pod its own node and token volume, and the operator its own name and claim.
  const leaves = pods.flatMap(({ metadata, spec }) =>
    leavesOf(spec, 'spec')
      .filter(([path]) => !/^spec\.(nodeName|volumes)|volumeMounts/.test(path))
      .map(([path, value]) => [path, value.replaceAll(metadata.name, 'POD')] as const),
  );
  const merged = [...Map.groupBy(leaves, ([path]) => path)].map(
    ([path, all]) => [path, [...new Set(all.map(([, value]) => value))].sort().join(' ')] as const,
  );
  return new Map([['count', String(pods.length)], ...merged]);
}

/** An item goes by its name where it has one, because an operator's order may be random. */
function leavesOf(value: unknown, path: string): readonly (readonly [string, string])[] {
  if (value === undefined || value === null) return [];
  if (isMap(value)) {
    return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, `${path}.${key}`));
  }
  if (!Array.isArray(value)) return [[path, String(value)]];
  if (!value.every(isMap)) return [[path, value.join(' ')]];
  return value.flatMap((item, index) =>
    leavesOf(item, `${path}[${item.mountPath ?? item.name ?? index}]`),
  );
}
