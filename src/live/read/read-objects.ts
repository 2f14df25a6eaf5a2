import type { KubeConnection } from '../../kube/client/connection.ts';
import { isForbidden } from '../../kube/client/errors.ts';
import { getObject, knownResource, listResource } from '../../kube/client/read.ts';
import { asGiven } from '../../kube/existing-objects.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { ChangedSecret } from '../reading.ts';

/** Reads from the API server, with GET alone, and remembers the rights that it lacked. */
export class ObjectReader {
  /** `list nodes`, `get Secret shop/redis`. */
  readonly lacking = new Set<string>();
  /** Among the Secrets that were read. */
  readonly changedSecrets: ChangedSecret[] = [];
  readonly connection: KubeConnection;
  readonly #signal: AbortSignal;

  constructor(connection: KubeConnection, signal: AbortSignal) {
    this.connection = connection;
    this.#signal = signal;
  }

  /** @param namespace null for all */
  list(kind: string, namespace: string | null, trim = withoutApplyMetadata): Promise<KubeObject[]> {
    const resource = { ...knownResource(kind), kind };
    return listResource(this.connection, namespace, resource, null, this.#signal, trim);
  }

  /** Null where it is forbidden. */
  listIfAllowed(kind: string, namespace: string | null): Promise<KubeObject[] | null> {
    return this.list(kind, namespace).catch((error: unknown) => {
      if (!isForbidden(error)) throw error;
      return null;
    });
  }

  /** Those of the Secrets that exist and may be read. */
  async secrets(namespace: string, names: readonly string[]): Promise<KubeObject[]> {
    const found: KubeObject[] = [];
    for (const name of new Set(names)) {
      try {
        const resource = knownResource('Secret');
        const secret = await getObject(this.connection, namespace, resource, name, this.#signal);
        if (!secret) continue;
        found.push(withoutApplyMetadata(secret));
        this.changedSecrets.push(...changeOf(secret));
      } catch (error) {
        if (!isForbidden(error)) throw error;
        this.lacking.add(`get on Secret ${namespace}/${name}`);
      }
    }
    return found;
  }
}

/** The API server keeps the time of each field manager's last write. */
export function changeOf({ metadata, data }: KubeObject): ChangedSecret[] {
  const times = asList(metadata.managedFields)
    .filter((entry) => valueAt(entry, ['fieldsV1', 'f:data']))
    .map((entry) => Date.parse(String(asMap(entry).time)));
  const changedAtMs = Math.max(...times);
  if (!(changedAtMs > Date.parse(String(metadata.creationTimestamp)))) return [];
  const values = Object.values(asMap(data)).map((one) =>
    Buffer.from(String(one), 'base64').toString(),
  );
  return [{ namespace: metadata.namespace ?? '', name: metadata.name, changedAtMs, values }];
}

/** `managedFields` and kubectl's annotation repeat the object, the latter with a Secret's values. */
export function withoutApplyMetadata(object: KubeObject): KubeObject {
  const { managedFields: _, annotations, ...metadata } = object.metadata;
  const { 'kubectl.kubernetes.io/last-applied-configuration': _last, ...kept } = annotations ?? {};
  return { ...object, metadata: { ...metadata, ...(annotations && { annotations: kept }) } };
}

/** As `asGiven`, with the annotations, because one may suppress a finding. */
export function declaredIn(exported: readonly KubeObject[]): readonly KubeObject[] {
  const byUid = new Map(exported.map(({ metadata }) => [metadata.uid, metadata]));
  return asGiven(exported).map((object) => ({
    ...object,
    metadata: byUid.get(object.metadata.uid) ?? object.metadata,
  }));
}
