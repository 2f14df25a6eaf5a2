import { objectName } from '../../kube/manifest-source.ts';
import { isBatch } from '../../kube/object-facts.ts';
import { backendsOf, selectedExactlyBy } from '../../kube/pod-selectors.ts';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { isEncrypted, isWorkload } from '../../kube/resolved/objects.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { textsIn, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import {
  calledServices,
  governingObjects,
  isServiceFor,
  namedObjects,
  needsDriver,
  podReferences,
  requiredNeighbours,
  selectingObjects,
  selectorOf,
  unattachedObjects,
} from './related-objects.ts';
import { type Core, isUnfilled, makersOf, supportingWorkloads } from './supporting-workloads.ts';

export interface ClosureOptions {
  /** `KIND/NAME` of each object to keep with all that it needs, as an app is. */
  readonly include?: readonly string[] | undefined;
  /** `KIND/NAME` of each object to leave out, with what only it needs. */
  readonly exclude?: readonly string[] | undefined;
  /** `KIND/NAME` of further objects that belong to Redis. */
  readonly keep?: readonly string[];
  /** Whether the run evicts pods, so that every pod which a budget counts matters. */
  readonly evicts?: boolean;
  /** Whether a controller for this custom resource, class or volume may run where the set-up is deployed. */
  readonly isServed?: (resource: KubeObject) => boolean;
}

/** Whether `KIND/NAME` means this object; the kind's case does not matter, as for kubectl. */
export function isCalled({ kind, metadata }: KubeObject, reference: string): boolean {
  const [wanted = '', name] = reference.split('/');
  return metadata.name === name && kind.toLowerCase() === wanted.toLowerCase();
}

/** The servers, the included objects, and everything that one of them needs in turn. */
export function closureOf(
  index: SourceIndex,
  all: readonly KubeObject[],
  core: Core,
  { include = [], exclude = [], keep = [], evicts = false, isServed = () => false }: ClosureOptions,
): { readonly kept: ReadonlySet<KubeObject>; readonly remarks: readonly string[] } {
  const selecting = selectingObjects(index);
  const own = new Set(
    core.servers.length > 0 ? [...core.servers, ...supportingWorkloads(index, core)] : [],
  );
  const kept = new Set<KubeObject>();
  const apps = new Set<KubeObject>();
  const remarks = new Set<string>();
  const queue: KubeObject[] = [];
  const isNew = (object: KubeObject): boolean =>
    !kept.has(object) && !exclude.some((one) => isCalled(object, one));
  const add = (objects: Iterable<KubeObject>): void => {
    for (const object of objects) {
      if (!isNew(object)) continue;
      queue.push(object);
      kept.add(object);
    }
  };
  const addApps = (objects: readonly KubeObject[], why?: string): void => {
    for (const object of objects.filter(isNew)) {
      apps.add(object);
      if (why) remarks.add(`a test of Redis alone keeps ${objectName(object)}, because ${why}`);
    }
    add(objects);
  };
  const called = (references: readonly string[]): readonly KubeObject[] =>
    references.flatMap((reference) => {
      const found = all.filter((object) => isCalled(object, reference));
      const near = found.filter((one) => core.servers.some((server) => index.areNear(server, one)));
      return near.length > 0 ? near : found;
    });
  const addSuppliers = (user: KubeObject): void => {
    const references = isWorkload(user)
      ? podReferences(user)
      : textsIn(user.spec).map((name) => ({ kind: 'Secret', name }));
    for (const reference of references.filter((one) => isUnfilled(index, user, one))) {
      if (isWorkload(user)) add(makersOf(index, user, reference));
      add(index.around(user).filter((one) => suppliesSecret(one, reference.name) && isServed(one)));
    }
    const classes = textsIn(valueAt(user, ['spec']));
    add(
      index
        .ofKind(user, 'SecretProviderClass')
        .filter((one) => classes.includes(one.metadata.name) && isServed(one)),
    );
  };
  const addAround = (workload: KubeObject): void => {
    add(governingObjects(index, workload));
    addApps(
      requiredNeighbours(index, workload),
      `${objectName(workload)} requires its pods beside it`,
    );
    for (const service of calledServices(index, workload, apps.has(workload))) {
      add([service]);
      addApps(
        backendsOf(index, service),
        `${objectName(workload)} connects to its ${objectName(service)}`,
      );
    }
    for (const object of selecting.get(workload) ?? []) {
      if (object.kind === 'Service') {
        if (isServiceFor(index, object, workload, own.has(workload) ? core.ports : []))
          add([object]);
      } else if (!isCustomResource(object) || isServed(object)) add([object]);
      else if (own.has(workload)) {
        remarks.add(
          `a test of Redis alone leaves out ${objectName(object)} because nothing installs its controller; it may apply to Redis's pods, and its effect is not tested`,
        );
      }
    }
  };
  add(own);
  add(called(keep).filter((one) => !isEncrypted(one)));
  for (const server of core.servers) add(unattachedObjects(index, server, core.ports));
  addApps(called(include));
  for (const object of queue) {
    add(namedObjects(index, object).filter((one) => !needsDriver(index, one) || isServed(one)));
    if (isWorkload(object) || isCustomResource(object)) addSuppliers(object);
    if (isWorkload(object) || own.has(object)) addAround(object);
    if (object.kind === 'Service') {
      const why = `${objectName(object)} sends traffic to its pods too`;
      addApps(backendsOf(index, object), apps.has(object) ? undefined : why);
    }
    if (object.kind === 'PodDisruptionBudget' && evicts) {
      const counted = selectedExactlyBy(index, object, selectorOf(object));
      addApps(
        counted.filter((one) => !isBatch(one)),
        `${objectName(object)} counts its pods too`,
      );
    }
  }
  return { kept, remarks: [...remarks] };
}

/** Whether a controller makes the Secret of this name from the resource. */
export function suppliesSecret(resource: KubeObject, secret: string): boolean {
  if (!isCustomResource(resource) || !/Secret$|^Certificate$|^OnePasswordItem$/.test(resource.kind))
    return false;
  const paths = [
    ['target', 'name'],
    ['secretName'],
    ['destination', 'name'],
    ['template', 'metadata', 'name'],
  ];
  const name = paths.map((path) => valueAt(resource.spec, path)).find((one) => one !== undefined);
  return (name ?? resource.metadata.name) === secret;
}
