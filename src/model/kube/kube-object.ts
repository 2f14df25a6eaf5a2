/**
 * A Kubernetes object as YAML describes it. Every provider takes and returns objects in the shapes
 * of the Kubernetes API.
 */
export interface KubeObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly uid?: string;
    readonly labels?: Readonly<Record<string, string>>;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly finalizers?: readonly string[];
    readonly deletionTimestamp?: string;
    readonly ownerReferences?: readonly {
      apiVersion?: string;
      kind: string;
      name: string;
      uid: string;
      controller?: boolean;
    }[];
    readonly [field: string]: unknown;
  };
  readonly [field: string]: unknown;
}

/** Orders names in the same way in every locale. */
export function compareNames(a: string, b: string): number {
  return Number(a > b) - Number(a < b);
}

/** The objects by name, so that a choice of the first one does not depend on the order of files. */
export function sortedByName(objects: readonly KubeObject[]): KubeObject[] {
  const keyOf = ({ kind, metadata }: KubeObject): string =>
    `${metadata.name} ${kind} ${metadata.namespace ?? ''}`;
  return objects.toSorted((a, b) => compareNames(keyOf(a), keyOf(b)));
}
