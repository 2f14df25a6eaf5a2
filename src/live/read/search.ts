/** Finds the namespaces that may have a Redis, with few requests. */

import { asGiven, existingKinds } from '../../kube/existing-objects.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { referencesTo } from '../../source/login/secret-references.ts';
import { serversIn } from '../redises.ts';
import { declaredIn, type ObjectReader, withoutApplyMetadata } from './read-objects.ts';

/** The servers' pods among a namespace's objects, also those that a workload wants and lacks. */
export function serverObjects(
  listed: readonly KubeObject[],
  selector: string | null,
): readonly KubeObject[] {
  const pods = listed.filter(({ kind }) => kind === 'Pod');
  return serversIn(declaredIn(listed), pods, selector).map(({ object }) => object);
}

/** The pods that may be read, because clients are anywhere. `allowed` is null where all may be. */
export async function listPods(reader: ObjectReader, notes: Set<string>) {
  const all = await reader.listIfAllowed('Pod', null);
  if (all) return { pods: all, allowed: null, forbidden: [] };
  notes.add('some clients may be unnamed without the right to list pods in all namespaces');
  const found = { pods: [] as KubeObject[], allowed: [] as string[], forbidden: [] as string[] };
  for (const name of await namespaceNames(reader)) {
    // After another error the namespace is read again, and its error is reported then.
    const pods = await reader.listIfAllowed('Pod', name).catch(() => []);
    found.pods.push(...(pods ?? []));
    (pods ? found.allowed : found.forbidden).push(name);
  }
  return found;
}

async function namespaceNames(reader: ObjectReader): Promise<readonly string[]> {
  return (await reader.listIfAllowed('Namespace', null))?.map((one) => one.metadata.name) ?? [];
}

/** Lists each kind once for the whole cluster. Where that fails, any namespace may have a Redis. */
export async function searchCluster(
  reader: ObjectReader,
  pods: readonly KubeObject[],
  selector: string | null,
): Promise<readonly string[]> {
  const namespaceOf = ({ metadata }: KubeObject) => metadata.namespace ?? '';
  try {
    const kinds = existingKinds.filter((kind) => kind !== 'Pod' && kind !== 'ConfigMap');
    const listed = pods.concat(
      ...(await Promise.all(kinds.map((kind) => reader.list(kind, null)))),
    );
    const used = new Set(
      asGiven(listed).flatMap((one) =>
        referencesTo('ConfigMap', one).map(({ name }) => `${namespaceOf(one)}/${name}`),
      ),
    );
    const configMaps = await reader.list('ConfigMap', null, (one) =>
      withoutApplyMetadata(
        used.has(`${namespaceOf(one)}/${one.metadata.name}`)
          ? one
          : { ...one, data: {}, binaryData: {} },
      ),
    );
    return [...Map.groupBy(listed.concat(configMaps), namespaceOf)].flatMap(([name, objects]) =>
      serverObjects(objects, selector).length > 0 ? name : [],
    );
  } catch {
    return [
      ...new Set([...pods.map(namespaceOf), ...(await namespaceNames(reader).catch(() => []))]),
    ];
  }
}
