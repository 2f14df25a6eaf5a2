import { InfrastructureError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { KubeConnection } from './connection.ts';
import { isGone } from './errors.ts';
import { knownResources, type Resource, resourcePath } from './resource.ts';

/** The number of items in a page. `metadata.continue` leads to the rest. */
const pageSize = 500;

/** @throws InfrastructureError for a kind that is not in the table */
export function knownResource(kind: string): Resource {
  const resource = Object.hasOwn(knownResources, kind) ? knownResources[kind] : undefined;
  if (resource) return resource;
  throw new InfrastructureError(
    `cannot list ${kind}: known kinds are ${Object.keys(knownResources).join(', ')}`,
  );
}

/** Lists all objects of a kind in the namespace, or in the cluster for kinds such as Node. */
export async function listObjects(
  connection: KubeConnection,
  namespace: string,
  kind: string,
  selector: string | null,
  signal: AbortSignal,
): Promise<KubeObject[]> {
  const resource = Object.hasOwn(knownResources, kind)
    ? knownResource(kind)
    : await definedResource(connection, kind, signal);
  return listResource(connection, namespace, { ...resource, kind }, selector, signal);
}

/**
 * Like `listObjects`, for a kind whose place in the API is known. A null namespace means all.
 * @param trim applied page by page, so that a long list is never in memory whole
 */
export async function listResource(
  connection: KubeConnection,
  namespace: string | null,
  resource: Resource & { readonly kind: string },
  selector: string | null,
  signal: AbortSignal,
  trim: (object: KubeObject) => KubeObject = (object) => object,
): Promise<KubeObject[]> {
  const { kind } = resource;
  const namespaced = resource.namespaced && namespace !== null;
  const items: KubeObject[] = [];
  let page: string | undefined;
  do {
    const text = await connection.sendPersistently(
      {
        method: 'GET',
        path: resourcePath({ ...resource, namespaced }, namespace ?? ''),
        query: {
          limit: String(pageSize),
          ...(selector ? { labelSelector: selector } : {}),
          ...(page ? { continue: page } : {}),
        },
        what: `list ${kind}s${namespaced ? ` in namespace ${namespace}` : ''}`,
      },
      signal,
    );
    const list = JSON.parse(text) as {
      metadata?: { continue?: string };
      items?: KubeObject[];
    };
    // The items of a list lack their type.
    for (const item of list.items ?? []) {
      items.push(trim({ ...item, apiVersion: resource.apiVersion, kind }));
    }
    page = list.metadata?.continue;
  } while (page);
  return items;
}

/**
 * Finds the resource of a custom kind from its definition.
 * @throws InfrastructureError when there is none
 */
async function definedResource(
  connection: KubeConnection,
  kind: string,
  signal: AbortSignal,
): Promise<Resource> {
  const definitions = await listObjects(connection, '', 'CustomResourceDefinition', null, signal);
  for (const { spec } of definitions) {
    const { group, scope, names, versions } = spec as {
      readonly group: string;
      readonly scope: string;
      readonly names: { readonly kind: string; readonly plural: string };
      readonly versions: readonly { readonly name: string; readonly served: boolean }[];
    };
    const served = versions.find((version) => version.served);
    if (names.kind !== kind || !served) continue;
    const namespaced = scope === 'Namespaced';
    return { apiVersion: `${group}/${served.name}`, plural: names.plural, namespaced };
  }
  return knownResource(kind);
}

/** Reads one object; null when there is none with that name. */
export async function getObject(
  connection: KubeConnection,
  namespace: string,
  resource: Resource,
  name: string,
  signal: AbortSignal,
): Promise<KubeObject | null> {
  try {
    const text = await connection.sendPersistently(
      {
        method: 'GET',
        path: resourcePath(resource, namespace, name),
        what: `get ${resource.plural} ${name}`,
      },
      signal,
    );
    return JSON.parse(text) as KubeObject;
  } catch (error) {
    if (isGone(error, name)) return null;
    throw error;
  }
}

/** The API server's version: `v1.34.4`. */
export async function serverVersion(
  connection: KubeConnection,
  signal: AbortSignal,
): Promise<string> {
  const text = await connection.sendPersistently(
    { method: 'GET', path: '/version', what: 'ask the API server for its version' },
    signal,
  );
  const { gitVersion } = JSON.parse(text) as { gitVersion?: string };
  return gitVersion ?? 'unknown';
}
