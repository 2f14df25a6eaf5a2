/** What a namespace holds, and which of it others would lose if the namespace were deleted. */

import type { KubeConnection } from '../../kube/client/connection.ts';
import { isNotFound, KubeApiError } from '../../kube/client/errors.ts';
import { listObjects, listResource } from '../../kube/client/read.ts';
import { findResource, resourcePath } from '../../kube/client/resource.ts';
import { runLabel } from '../../kube/labels.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { hasLabels } from '../../model/kube/label-selector.ts';
import { claimTemplateOf } from './takeover.ts';

export interface NamespaceContents {
  readonly objects: readonly KubeObject[];
  /** The resources and API groups that could not be listed. */
  readonly unlisted: readonly string[];
}

interface ApiResource {
  readonly name: string;
  readonly kind: string;
  readonly namespaced: boolean;
  readonly verbs: readonly string[];
}

/** Records that Kubernetes and controllers keep of other objects and of running processes. */
const recordKinds = /^(Event|Endpoints|Lease)$/;
const rootCertificates = /^(kube-root-ca|openshift-service-ca)\.crt$/;
/** The field managers of programs that people run. */
const userTools = /^(kubectl|oc$|helm$|k9s$|before-first-apply$)/i;

/** Lists every kind that the deletion of the namespace would delete. */
export async function listContents(
  connection: KubeConnection,
  namespace: string,
  signal: AbortSignal,
): Promise<NamespaceContents> {
  const unlisted: string[] = [];
  const orUnlisted = (name: string) => (error: unknown) => {
    if (signal.aborted || !(error instanceof InfrastructureError)) throw error;
    if (!isNotFound(error)) unlisted.push(name);
    return [];
  };
  const discover = async (path: string) =>
    asMap(
      JSON.parse(
        await connection.sendPersistently({ method: 'GET', path, what: `list ${path}` }, signal),
      ),
    );
  const listGroup = async (versions: readonly string[]) => {
    // A kind may be missing from the preferred version of its group.
    const seen = new Set<string>();
    const lists: Promise<KubeObject[]>[] = [];
    for (const apiVersion of versions) {
      const resources = await discover(`/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}`)
        .then((answer) => asList(answer.resources) as readonly ApiResource[])
        .catch(orUnlisted(apiVersion));
      for (const { name: plural, kind, namespaced, verbs } of resources) {
        const isDeleted = namespaced && verbs.includes('list') && verbs.includes('delete');
        if (!isDeleted || seen.has(plural) || isRecord({ apiVersion, kind })) continue;
        seen.add(plural);
        const resource = { apiVersion, plural, namespaced, kind };
        const list = listResource(connection, namespace, resource, null, signal).catch(
          orUnlisted(plural),
        );
        list.catch(() => {}); // awaited below
        lists.push(list);
      }
    }
    return (await Promise.all(lists)).flat();
  };
  const groups = await discover('/apis')
    .then((answer) => asList(answer.groups).map(asMap))
    .catch(orUnlisted('the API groups'));
  const versions = groups.map((group) =>
    asList(group.versions).map((version) => String(asMap(version).groupVersion)),
  );
  const objects = (await Promise.all([['v1'], ...versions].map(listGroup))).flat();
  return { objects, unlisted: unlisted.toSorted() };
}

function isRecord({ apiVersion, kind }: Pick<KubeObject, 'apiVersion' | 'kind'>): boolean {
  return recordKinds.test(kind) && /^(v1$|(events|coordination)\.k8s\.io\/)/.test(apiVersion);
}

/**
 * The objects that come neither from the run nor from Kubernetes or a controller. Pure.
 * @param earlier the contents before the run's objects were deleted, which show what came from them
 */
export function foreignObjects(
  objects: readonly KubeObject[],
  earlier: readonly KubeObject[],
  { runId, namespaceUid }: { readonly runId: string; readonly namespaceUid: string },
): readonly KubeObject[] {
  const ofRun = withDependents([...earlier, ...objects], runId);
  const operators = new Set(ofRun.flatMap(ownerSetters));
  return objects.filter((object) => {
    const { kind, metadata } = object;
    if (metadata.labels?.[runLabel] === runId || metadata.deletionTimestamp) return false;
    // Its owner is among the objects itself, or is a controller's, or is gone.
    if ((metadata.ownerReferences ?? []).length > 0) return false;
    if (kind === 'PersistentVolumeClaim') return !ofRun.some((one) => madeClaim(one, object));
    if (kind === 'ServiceAccount' && metadata.name === 'default') return false;
    if (kind === 'ConfigMap' && rootCertificates.test(metadata.name)) return false;
    if (!mayBeGenerated(object)) return true;
    if (object.type === 'kubernetes.io/service-account-token') return false;
    // A policy engine such as Kyverno records the namespace for which it generated an object.
    if (Object.values(metadata.labels ?? {}).includes(namespaceUid)) return false;
    return !managersOf(object).every((manager) => operators.has(manager));
  });
}

/**
 * Whether a controller puts this object into each namespace: most others have one of its name from
 * the same field manager. False when we may not look.
 */
export async function isInEachNamespace(
  connection: KubeConnection,
  object: KubeObject,
  signal: AbortSignal,
): Promise<boolean> {
  if (!mayBeGenerated(object)) return false;
  const { name, namespace } = object.metadata;
  try {
    const others = (await listObjects(connection, '', 'Namespace', null, signal))
      .filter(({ metadata }) => !metadata.deletionTimestamp)
      .map(({ metadata }) => metadata.name)
      .filter((one) => one !== namespace && !one.startsWith('kube-'));
    const resource = await findResource(connection, object, signal);
    const text = await connection.sendPersistently(
      {
        method: 'GET',
        path: resourcePath({ ...resource, namespaced: false }, ''),
        query: { fieldSelector: `metadata.name=${name}` },
        what: `list ${resource.plural} named ${name}`,
      },
      signal,
    );
    const managers = managersOf(object);
    const copies = (asList(asMap(JSON.parse(text)).items) as readonly KubeObject[]).filter(
      (copy) =>
        others.includes(copy.metadata.namespace ?? '') &&
        managers.every((manager) => managersOf(copy).includes(manager)),
    );
    // A single namesake is no rule.
    return copies.length >= 2 && copies.length > others.length / 2;
  } catch (error) {
    if (error instanceof KubeApiError) return false;
    throw error;
  }
}

/** Data, workloads and what a person has written to are never taken for a controller's. */
function mayBeGenerated(object: KubeObject): boolean {
  if (object.kind === 'PersistentVolumeClaim' || podTemplatePath(object) !== null) return false;
  const managers = managersOf(object);
  return managers.length > 0 && !managers.some((manager) => userTools.test(manager));
}

/** The objects with the run's label, and those whose owners lead to one. */
function withDependents(objects: readonly KubeObject[], runId: string): readonly KubeObject[] {
  const found = new Set(objects.filter(({ metadata }) => metadata.labels?.[runLabel] === runId));
  for (const owner of found) {
    for (const object of objects) {
      const owners = object.metadata.ownerReferences ?? [];
      if (owners.some(({ uid }) => uid === owner.metadata.uid)) found.add(object);
    }
  }
  return [...found];
}

/** A StatefulSet gives a claim the labels of its template and of its selector, and no owner. */
function madeClaim(workload: KubeObject, { metadata }: KubeObject): boolean {
  const template = claimTemplateOf(workload, metadata.name)?.template;
  if (template === undefined) return false;
  const { matchLabels } = asMap(asMap(workload.spec).selector);
  const labels = { ...asMap(asMap(template.metadata).labels), ...asMap(matchLabels) };
  const isOlder = String(metadata.creationTimestamp) < String(workload.metadata.creationTimestamp);
  return !isOlder && hasLabels(metadata.labels ?? {}, labels);
}

function writesTo({ metadata }: KubeObject): readonly JsonMap[] {
  return asList(metadata.managedFields)
    .map(asMap)
    .filter(({ subresource }) => subresource !== 'status');
}

function managersOf(object: KubeObject): readonly string[] {
  return writesTo(object).map(({ manager }) => String(manager));
}

/** The field managers that gave the object its owners: the controllers that made it. */
function ownerSetters(object: KubeObject): readonly string[] {
  return writesTo(object)
    .filter(({ fieldsV1 }) => 'f:ownerReferences' in asMap(asMap(fieldsV1)['f:metadata']))
    .map(({ manager }) => String(manager));
}
