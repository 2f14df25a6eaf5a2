import { fieldManager } from '../../kube/client/apply.ts';
import type { KubeConnection } from '../../kube/client/connection.ts';
import { deleteObject } from '../../kube/client/delete.ts';
import { isNotFound } from '../../kube/client/errors.ts';
import { applyNodeLabels } from '../../kube/client/node-labels.ts';
import { knownResource, listObjects, listResource } from '../../kube/client/read.ts';
import { type Resource, resourcePath } from '../../kube/client/resource.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { waitFor } from '../../platform/wait.ts';

interface ListedObject {
  readonly resource: Resource;
  readonly object: KubeObject;
}

/** The uids of what a cluster had before anything was deployed. */
export type Inventory = ReadonlySet<string | undefined>;

const emptyTimeoutMs = 90_000;

/** Records of the control plane itself, which come and go without a set-up. */
const ignoredKinds = ['Node', 'CSINode', 'CertificateSigningRequest', 'IPAddress'];

export async function takeInventory(
  connection: KubeConnection,
  namespace: string,
  signal: AbortSignal,
): Promise<Inventory> {
  const found = await listEverything(connection, namespace, signal);
  return new Set(found.map(({ object }) => object.metadata.uid));
}

/**
 * Deletes what the namespace and the cluster have gained since the inventory, of whatever kind, and
 * waits until it is gone; the nodes lose our labels. Only for a cluster that is ours as a whole. The namespace itself stays,
 * because `default` cannot be deleted and manifests name it.
 * @param nextNamespace is given after `deleteNewNamespaces`, when the next run has its own. Other
 * namespaces then need only have lost their pods, because Kubernetes takes ten seconds more. That run
 * has other manifests, so it must not find an object of the inventory overwritten.
 * @throws InfrastructureError naming what is left, what was changed, or what keeps data on a node
 */
export async function emptyCluster(
  connection: KubeConnection,
  namespace: string,
  before: Inventory,
  signal: AbortSignal,
  nextNamespace?: string,
): Promise<void> {
  const isDrained = async ({ kind, metadata: { name, deletionTimestamp } }: KubeObject) =>
    kind === 'Namespace' &&
    deletionTimestamp !== undefined &&
    name !== (nextNamespace ?? name) &&
    (await listObjects(connection, name, 'Pod', null, signal)).length === 0;
  await removeNodeLabels(connection, signal);
  const what = 'the previous deployment to be gone';
  await waitFor({ what, timeoutMs: emptyTimeoutMs, everyMs: 500, signal }, async () => {
    const left: ListedObject[] = [];
    for (const found of await listEverything(connection, namespace, signal)) {
      const { object } = found;
      if (!before.has(object.metadata.uid)) {
        if (!isHarmless(object) && !(await isDrained(object))) left.push(found);
      } else if (nextNamespace !== undefined && wasApplied(object)) {
        throw new InfrastructureError(`${object.kind} ${object.metadata.name} was changed`);
      }
    }
    if (left.length === 0) return { done: true, value: null };
    refuseDataOnNode(left.map(({ object }) => object));
    for (const { resource, object } of left) {
      const { name, uid = '' } = object.metadata;
      // Not 0, with which a pod's object would be gone before its processes are.
      const graceSeconds = object.kind === 'Pod' ? 1 : null;
      await deleteObject(connection, namespace, resource, { name, uid }, graceSeconds, signal);
      if (object.kind === 'CustomResourceDefinition')
        await dropFinalizers(connection, object, signal);
    }
    const names = left.map(({ object }) => `${object.kind} ${object.metadata.name}`);
    return { done: false, seen: names.slice(0, 5).join(', ') };
  });
}

/** A run's labels would let the next one schedule pods that a new cluster has no node for. */
async function removeNodeLabels(connection: KubeConnection, signal: AbortSignal): Promise<void> {
  const nodes = await listObjects(connection, '', 'Node', null, signal);
  for (const { metadata } of nodes.filter(wasApplied)) {
    await applyNodeLabels(connection, metadata.name, {}, signal);
  }
}

/**
 * Starts to delete the namespaces that the cluster has gained, and waits for nothing. Their pods and
 * Services go at once, because they hold processors and ports that the next run needs.
 * @throws InfrastructureError, after deleting them, when a pod keeps data on a node
 */
export async function deleteNewNamespaces(
  connection: KubeConnection,
  before: Inventory,
  signal: AbortSignal,
): Promise<void> {
  const pods: KubeObject[] = [];
  for (const { metadata } of await listObjects(connection, '', 'Namespace', null, signal)) {
    const { name, uid = '', deletionTimestamp } = metadata;
    if (before.has(uid) || deletionTimestamp !== undefined) continue;
    pods.push(...(await listObjects(connection, name, 'Pod', null, signal)));
    // First, so that no controller can replace the pods.
    await deleteObject(connection, '', knownResource('Namespace'), { name, uid }, null, signal);
    for (const kind of ['Pod', 'Service']) {
      const path = resourcePath(knownResource(kind), name);
      const what = `delete the ${kind}s in namespace ${name}`;
      const query = { gracePeriodSeconds: '1' };
      await connection.sendPersistently({ method: 'DELETE', path, query, what }, signal);
    }
  }
  refuseDataOnNode(pods);
}

/** Those of Kubernetes and of kind's storage, whose contents no inventory covers. */
export function isSystemNamespace(name: string): boolean {
  return /^(kube-(system|public|node-lease)|local-path-storage)$/.test(name);
}

/** The operator that would remove the finalizers of its resources is deleted with them. */
async function dropFinalizers(
  connection: KubeConnection,
  definition: KubeObject,
  signal: AbortSignal,
): Promise<void> {
  const { group, names, versions } = asMap(definition.spec);
  const version = asList(versions).find((one) => asMap(one).served === true);
  const type = { apiVersion: `${group}/${asMap(version).name}`, plural: `${asMap(names).plural}` };
  const everywhere = { ...type, namespaced: false, kind: `${asMap(names).kind}` };
  try {
    for (const { metadata } of await listResource(connection, '', everywhere, null, signal)) {
      const { name, namespace = '', finalizers = [] } = metadata;
      if (finalizers.length === 0) continue;
      await connection.sendPersistently(
        {
          method: 'PATCH',
          path: resourcePath({ ...type, namespaced: namespace !== '' }, namespace, name),
          body: { metadata: { finalizers: null } },
          contentType: 'application/merge-patch+json',
          what: `remove the finalizers of ${everywhere.kind} ${name}`,
        },
        signal,
      );
    }
  } catch (error) {
    if (!isNotFound(error)) throw error; // the next pass sees what is left
  }
}

/** Whether a run's manifests have overwritten the object. */
export function wasApplied({ metadata }: KubeObject): boolean {
  return asList(metadata.managedFields)
    .map(asMap)
    .some(({ manager, operation }) => manager === fieldManager && operation === 'Apply');
}

function refuseDataOnNode(objects: readonly KubeObject[]): void {
  const lasting = objects.find(keepsDataOnNode);
  if (lasting === undefined) return;
  throw new InfrastructureError(`${lasting.kind} ${lasting.metadata.name} keeps data on a node`);
}

/**
 * Kubernetes restores the ConfigMap in every namespace. A provisioned volume is never bound again,
 * and its provisioner may take minutes to delete it after a node was lost. Nodes have their events
 * in `default`.
 */
export function isHarmless({ kind, metadata, involvedObject }: KubeObject): boolean {
  if (kind === 'Event') return asMap(involvedObject).kind === 'Node';
  if (kind === 'ConfigMap') return metadata.name === 'kube-root-ca.crt';
  return (
    kind === 'PersistentVolume' && 'pv.kubernetes.io/provisioned-by' in asMap(metadata.annotations)
  );
}

/** Whether the next deployment would find its files: a static volume, or pods with a hostPath. */
export function keepsDataOnNode(object: KubeObject): boolean {
  if (object.kind === 'PersistentVolume') return !isHarmless(object);
  const volumes = valueAt(object, [...(podTemplatePath(object) ?? []), 'spec', 'volumes']);
  return asList(volumes).some((volume) => 'hostPath' in asMap(volume));
}

/** A custom resource's API disappears some time after its definition was deleted. */
function orGone<T>(nothing: T): (error: unknown) => T {
  return (error) => {
    if (isNotFound(error)) return nothing;
    throw error;
  };
}

async function listEverything(
  connection: KubeConnection,
  namespace: string,
  signal: AbortSignal,
): Promise<readonly ListedObject[]> {
  const get = async <T>(path: string) =>
    JSON.parse(
      await connection.sendPersistently({ method: 'GET', path, what: `list ${path}` }, signal),
    ) as T;
  const { groups } = await get<{ groups: { preferredVersion: { groupVersion: string } }[] }>(
    '/apis',
  );
  const found: ListedObject[] = [];
  for (const apiVersion of ['v1', ...groups.map((one) => one.preferredVersion.groupVersion)]) {
    if (apiVersion.startsWith('events.k8s.io/')) continue; // the same objects as in v1
    const { resources } = await get<{
      resources: { name: string; kind: string; namespaced: boolean; verbs: string[] }[];
    }>(`/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}`).catch(orGone({ resources: [] }));
    for (const { name: plural, kind, namespaced, verbs } of resources) {
      if (!verbs.includes('list') || !verbs.includes('delete')) continue;
      if (ignoredKinds.includes(kind)) continue;
      const resource = { apiVersion, plural, namespaced, kind };
      const objects = await listResource(connection, namespace, resource, null, signal).catch(
        orGone([]),
      );
      found.push(...objects.map((object) => ({ resource, object })));
    }
  }
  return found;
}
