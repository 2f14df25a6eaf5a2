import type { KubeConnection } from '../../kube/client/connection.ts';
import { deleteObject } from '../../kube/client/delete.ts';
import { listResource } from '../../kube/client/read.ts';
import type { Resource } from '../../kube/client/resource.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import { waitFor } from '../../platform/wait.ts';

interface Found {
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
 * waits until it is gone. Only for a cluster that is ours as a whole. The namespace itself stays,
 * because `default` cannot be deleted and manifests name it.
 * @throws InfrastructureError naming what is left, or what keeps data on a node
 */
export async function emptyCluster(
  connection: KubeConnection,
  namespace: string,
  before: Inventory,
  signal: AbortSignal,
): Promise<void> {
  const what = 'the previous deployment to be gone';
  await waitFor({ what, timeoutMs: emptyTimeoutMs, everyMs: 500, signal }, async () => {
    const left = (await listEverything(connection, namespace, signal)).filter(
      ({ object }) => !before.has(object.metadata.uid) && !isHarmless(object),
    );
    if (left.length === 0) return { done: true, value: null };
    const lasting = left.find(({ object }) => keepsDataOnNode(object))?.object;
    if (lasting) {
      throw new InfrastructureError(
        `${lasting.kind} ${lasting.metadata.name} keeps data on a node`,
      );
    }
    for (const { resource, object } of left) {
      const { name, uid = '' } = object.metadata;
      // Not 0, with which a pod's object would be gone before its processes are.
      const graceSeconds = object.kind === 'Pod' ? 1 : null;
      await deleteObject(connection, namespace, resource, { name, uid }, graceSeconds, signal);
    }
    const names = left.map(({ object }) => `${object.kind} ${object.metadata.name}`);
    return { done: false, seen: names.slice(0, 5).join(', ') };
  });
}

/**
 * Kubernetes restores the ConfigMap in every namespace. A provisioned volume is never bound again,
 * and its provisioner may take minutes to delete it after a node was lost.
 */
export function isHarmless({ kind, metadata }: KubeObject): boolean {
  if (kind === 'ConfigMap') return metadata.name === 'kube-root-ca.crt';
  return (
    kind === 'PersistentVolume' && 'pv.kubernetes.io/provisioned-by' in asMap(metadata.annotations)
  );
}

/** Whether the next deployment would find its files: a static volume, or a pod with a hostPath. */
export function keepsDataOnNode(object: KubeObject): boolean {
  if (object.kind === 'PersistentVolume') return !isHarmless(object);
  return asList(asMap(object.spec).volumes).some((volume) => 'hostPath' in asMap(volume));
}

async function listEverything(
  connection: KubeConnection,
  namespace: string,
  signal: AbortSignal,
): Promise<readonly Found[]> {
  const get = async <T>(path: string) =>
    JSON.parse(
      await connection.sendPersistently({ method: 'GET', path, what: `list ${path}` }, signal),
    ) as T;
  const { groups } = await get<{ groups: { preferredVersion: { groupVersion: string } }[] }>(
    '/apis',
  );
  const found: Found[] = [];
  for (const apiVersion of ['v1', ...groups.map((one) => one.preferredVersion.groupVersion)]) {
    if (apiVersion.startsWith('events.k8s.io/')) continue; // the same objects as in v1
    const { resources } = await get<{
      resources: { name: string; kind: string; namespaced: boolean; verbs: string[] }[];
    }>(`/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}`);
    for (const { name: plural, kind, namespaced, verbs } of resources) {
      if (!verbs.includes('list') || !verbs.includes('delete')) continue;
      if (ignoredKinds.includes(kind)) continue;
      const resource = { apiVersion, plural, namespaced, kind };
      const objects = await listResource(connection, namespace, resource, null, signal);
      found.push(...objects.map((object) => ({ resource, object })));
    }
  }
  return found;
}
