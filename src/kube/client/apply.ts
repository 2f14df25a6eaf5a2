import { ChaosError, InfrastructureError } from '../../model/errors.ts';
import { asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { definedApis } from '../defined-kinds.ts';
import { withoutRepeatedVariables } from '../repeated-variables.ts';
import type { KubeConnection } from './connection.ts';
import { isNotFound, KubeApiError, lacksAccount, objectRefusal } from './errors.ts';
import { findResource, type Resource, resourcePath } from './resource.ts';

export const fieldManager = 'redis-k8s-chaos';

/**
 * The order in which kinds are applied, so that objects exist before others refer to them. Kinds
 * that are not listed come before the workloads.
 */
const order: readonly (readonly string[])[] = [
  ['Namespace', 'CustomResourceDefinition'],
  ['PriorityClass', 'StorageClass', 'ResourceQuota', 'LimitRange', 'ServiceAccount'],
  ['ConfigMap', 'Secret', 'ClusterRole', 'Role'],
  ['ClusterRoleBinding', 'RoleBinding', 'PersistentVolume'],
  ['PersistentVolumeClaim', 'NetworkPolicy'],
  ['Service'],
  ['*'],
  ['StatefulSet', 'Deployment', 'DaemonSet', 'ReplicaSet', 'Pod'],
  ['Job', 'CronJob'],
  ['PodDisruptionBudget', 'HorizontalPodAutoscaler', 'Ingress'],
];

function rank(kind: string): number {
  const named = order.findIndex((kinds) => kinds.includes(kind));
  return named >= 0 ? named : order.findIndex((kinds) => kinds.includes('*'));
}

interface Placed {
  readonly object: KubeObject;
  /**
   * `later` when its definition is part of the same manifests; null when the object is left out.
   */
  readonly resource: Resource | 'later' | null;
}

/**
 * Only the Prometheus operator reads these (ServiceMonitor, PrometheusRule…), and no set-up depends
 * on them.
 */
const monitoring = /^monitoring\.coreos\.com\//;

/**
 * Applies all objects with server-side apply, in an order in which they exist before others refer
 * to them. First comes a dry run of all of them, so if the API refuses one, nothing was touched.
 * @returns the objects that were left out, because they are for a monitoring system that the
 * cluster does not have
 * @throws UsageError naming object and field for an invalid object; InfrastructureError otherwise
 */
export async function applyObjects(
  connection: KubeConnection,
  namespace: string,
  objects: readonly KubeObject[],
  signal: AbortSignal,
): Promise<readonly KubeObject[]> {
  const definesKinds = objects.some(({ kind }) => kind === 'CustomResourceDefinition');
  const defined = objects.flatMap(definedApis);
  const ownNamespaces = objects
    .filter(({ kind }) => kind === 'Namespace')
    .map(({ metadata }) => metadata.name);
  const ownAccounts = objects
    .filter(({ kind }) => kind === 'ServiceAccount')
    .map(({ metadata }) => metadata.name);
  const placed = await together(objects, async (object): Promise<Placed> => {
    try {
      return { object, resource: await findResource(connection, object, signal) };
    } catch (error) {
      if (error instanceof InfrastructureError) throw error;
      const isUnserved = monitoring.test(object.apiVersion) && !defined.includes(object.apiVersion);
      if (isUnserved) return { object, resource: null };
      if (definesKinds) return { object, resource: 'later' };
      throw error;
    }
  });
  await together(placed, async ({ object, resource }) => {
    if (resource === null || resource === 'later') return;
    try {
      await applyOne(connection, namespace, object, resource, true, signal);
    } catch (error) {
      const waitsForNamespace = ownNamespaces.includes(object.metadata.namespace ?? namespace);
      if (waitsForNamespace && isNotFound(error)) return;
      if (!ownAccounts.some((account) => lacksAccount(error, account))) throw error;
    }
  });
  for (const [level] of order.entries()) {
    await together(
      placed.filter(({ object }) => rank(object.kind) === level),
      async ({ object, resource }) => {
        if (resource === null) return;
        const at = resource === 'later' ? await findResource(connection, object, signal) : resource;
        await applyOne(connection, namespace, object, at, false, signal);
      },
    );
  }
  return placed.flatMap(({ object, resource }) => (resource === null ? [object] : []));
}

async function applyOne(
  connection: KubeConnection,
  namespace: string,
  object: KubeObject,
  resource: Resource,
  dry: boolean,
  signal: AbortSignal,
): Promise<void> {
  const target = object.metadata.namespace ?? namespace;
  const { managedFields: _, ...metadata } = object.metadata; // the API refuses it in an apply
  const what = `apply ${object.kind} ${metadata.name}`;
  const path = resourcePath(resource, target, metadata.name);
  const send = (body: KubeObject) =>
    connection.sendPersistently(
      {
        method: 'PATCH',
        path,
        query: {
          fieldManager,
          force: 'true',
          fieldValidation: 'Strict',
          ...(dry ? { dryRun: 'All' } : {}),
        },
        body: {
          ...withoutRepeatedVariables(body),
          metadata: resource.namespaced ? { ...metadata, namespace: target } : metadata,
        },
        contentType: 'application/apply-patch+yaml', // JSON is YAML
        what,
      },
      signal,
    );
  try {
    await send(object).catch(async (error: unknown) => {
      if (!keepsRollingUpdate(error, object)) throw error;
      const { strategy: _strategy, ...spec } = asMap(object.spec);
      if (dry) return send({ ...object, spec });
      const body = { spec: { strategy: { type: 'Recreate', rollingUpdate: null } } };
      const contentType = 'application/merge-patch+json';
      await connection.sendPersistently({ method: 'PATCH', path, body, contentType, what }, signal);
      return send(object);
    });
  } catch (error) {
    if (!(error instanceof KubeApiError)) throw error;
    const { status, reason, detail } = error;
    const subjects = [{ kind: object.kind, name: metadata.name }];
    throw (
      objectRefusal(error, object) ?? new KubeApiError(what, status, reason, detail, { subjects })
    );
  }
}

/**
 * Whether a change to the strategy Recreate was refused only for the defaults of the old strategy.
 * Plain `kubectl apply` removes them. Server-side apply does not, even for a null (seen on 1.34).
 */
function keepsRollingUpdate(error: unknown, object: KubeObject): boolean {
  return (
    object.kind === 'Deployment' &&
    valueAt(object, ['spec', 'strategy', 'rollingUpdate']) == null &&
    error instanceof KubeApiError &&
    error.detail.includes('spec.strategy.rollingUpdate: Forbidden')
  );
}

/**
 * Acts on all items at the same time and waits for all. If several fail, an error that blames the
 * user's objects wins.
 */
async function together<T, R>(items: readonly T[], act: (item: T) => Promise<R>): Promise<R[]> {
  const settled = await Promise.allSettled(items.map(act));
  const errors = settled.flatMap((one) => (one.status === 'rejected' ? [one.reason] : []));
  const usage = errors.filter(
    (error) => error instanceof ChaosError && !(error instanceof InfrastructureError),
  );
  if (errors.length > 0) throw usage[0] ?? errors[0];
  return settled.flatMap((one) => (one.status === 'fulfilled' ? [one.value] : []));
}
