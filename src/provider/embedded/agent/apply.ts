import { isDeepStrictEqual } from 'node:util';
import { immutableChanges } from '../../../kube/immutable-fields.ts';
import { InfrastructureError, UsageError } from '../../../model/errors.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { admissionRefusal } from './kubelet/pod-admission.ts';
import { freeClusterIp, refuseTakenIp } from './network/cluster-ip.ts';
import { inertKinds } from './store/kind-fields.ts';
import type { AnyObject, Service } from './store/objects.ts';
import type { ObjectStore } from './store/store.ts';
import type { Meta, NewObject } from './store/stored-object.ts';
import { validateObject } from './store/validate.ts';

export interface AddressSource {
  clusterIp(): string;
  loadBalancerIp(): string;
}

/**
 * Accepts objects as server-side apply by a single manager does: spec, labels and annotations are
 * replaced; uid, status and finalizers stay.
 * @returns what was accepted without having an effect, for the report
 */
export function applyObjects(
  store: ObjectStore,
  objects: readonly KubeObject[],
  addresses: AddressSource,
): string[] {
  const ignored = new Set<string>();
  const defined = new Set(
    [...store.list('CustomResourceDefinition'), ...objects.filter(isDefinition)].map(kindDefined),
  );
  for (const object of objects) {
    for (const field of validateObject(object, defined)) ignored.add(field);
    const namespace = object.metadata.namespace;
    if (namespace !== undefined && namespace !== store.namespace && !inertKinds.has(object.kind)) {
      throw new UsageError(
        `${object.kind}/${object.metadata.name} is in namespace ${namespace}; this run works in ${store.namespace} only`,
      );
    }
  }
  // As on a cluster, objects exist before the pods that refer to them.
  const accounts = objects.filter(({ kind }) => kind === 'ServiceAccount');
  const rest = objects.filter(({ kind }) => kind !== 'ServiceAccount');
  for (const object of [...accounts, ...rest]) {
    applyOne(store, structuredClone(object) as NewObject, addresses);
  }
  return [...ignored];
}

export function isDefinition({ kind }: KubeObject): boolean {
  return kind === 'CustomResourceDefinition';
}

export function kindDefined(definition: object): string {
  const { names } = Reflect.get(definition, 'spec') as { names: { kind: string } };
  return names.kind;
}

function applyOne(store: ObjectStore, given: NewObject, addresses: AddressSource): void {
  foldStringData(given);
  delete given.status;
  const present = store.get(given.kind, given.metadata.name);
  if (!present) {
    admit(store, given);
    if (given.kind === 'Service') refuseTakenIp(store, given);
    const created = store.create({ ...given, ...initialStatus(given.kind) });
    if (created.kind === 'Service') allocate(store, created as Service, addresses);
    return;
  }
  if (present.metadata.deletionTimestamp !== undefined) {
    throw new InfrastructureError(
      `${given.kind}/${given.metadata.name} is being deleted; wait until it is gone and apply it again`,
    );
  }
  replaceObject(store, present, given);
  if (present.kind === 'Service') allocate(store, present as Service, addresses);
}

function admit(store: ObjectStore, given: NewObject): void {
  if (given.kind !== 'Pod') return;
  const refusal = admissionRefusal(store, { ...given, kind: given.kind });
  if (refusal === null) return;
  throw new InfrastructureError(
    `apply Pod ${given.metadata.name}: ${refusal}; apply its ServiceAccount with it or before it`,
  );
}

/** Replaces an object's content; its status, uid and owners stay. */
export function replaceObject(store: ObjectStore, present: AnyObject, given: NewObject): void {
  delete given.status;
  refuseImmutable(present, given);
  const before = JSON.stringify(present);
  const specBefore = JSON.stringify(Reflect.get(present, 'spec'));
  const { metadata, apiVersion, kind: _, ...content } = given;
  const service = present.kind === 'Service' ? (present as Service) : null;
  const clusterIP = service?.spec.clusterIP;
  Object.assign(present, content);
  if (service && clusterIP !== undefined) service.spec.clusterIP ||= clusterIP;
  present.apiVersion = apiVersion;
  Object.assign(present.metadata, {
    labels: metadata.labels ?? {},
    annotations: metadata.annotations ?? {},
    ...(metadata.finalizers ? { finalizers: metadata.finalizers } : {}),
  } satisfies Partial<Meta>);
  if (JSON.stringify(present) === before) return;
  if (JSON.stringify(Reflect.get(present, 'spec')) !== specBefore) present.metadata.generation++;
  store.changed(present);
}

function refuseImmutable(present: AnyObject, given: NewObject): void {
  const refusal =
    present.kind === 'Pod'
      ? podRefusal(present, given)
      : immutableChanges(present, given).find(({ isCertain }) => isCertain)?.message;
  if (refusal === undefined) return;
  throw new UsageError(
    `${present.kind}/${present.metadata.name}: ${refusal}; delete the object first`,
  );
}

/** Embedded changes no field of a pod. Those that the update leaves out were filled in here. */
function podRefusal(present: AnyObject, given: NewObject): string | undefined {
  const old = asMap(Reflect.get(present, 'spec'));
  const changed = Object.entries(asMap(given.spec)).find(
    ([field, value]) =>
      field !== 'nodeName' &&
      (value ?? '') !== '' &&
      !isDeepStrictEqual(asJson(old[field]), asJson(value)),
  );
  return changed && `spec.${changed[0]} cannot be changed after creation`;
}

/** Drops undefined fields, which the API server never sees. */
function asJson(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value ?? null));
}

const withStatus = ['StatefulSet', 'Deployment', 'ReplicaSet', 'Job', 'PodDisruptionBudget'];

function initialStatus(kind: string): { status?: object } {
  if (kind === 'Pod') return { status: { phase: 'Pending', conditions: [] } };
  if (kind === 'Service') return { status: { loadBalancer: {} } };
  if (kind === 'PersistentVolumeClaim') return { status: { phase: 'Pending' } };
  if (kind === 'CustomResourceDefinition') {
    // From now on, objects of the defined kind can be created.
    const conditions = ['NamesAccepted', 'Established'].map((type) => ({ type, status: 'True' }));
    return { status: { conditions } };
  }
  return withStatus.includes(kind) ? { status: {} } : {};
}

function allocate(store: ObjectStore, service: Service, addresses: AddressSource): void {
  const { spec, status } = service;
  const before = JSON.stringify(service);
  spec.type ??= 'ClusterIP';
  spec.clusterIP ||= freeClusterIp(store, addresses.clusterIp);
  spec.clusterIPs = [spec.clusterIP];
  if (spec.type === 'LoadBalancer') {
    status.loadBalancer.ingress ??= [{ ip: addresses.loadBalancerIp(), ipMode: 'VIP' }];
  } else {
    delete status.loadBalancer.ingress;
  }
  if (JSON.stringify(service) !== before) store.changed(service);
}

function foldStringData(object: NewObject): void {
  const text = object.stringData as Record<string, string> | undefined;
  if (object.kind !== 'Secret' || !text) return;
  const data = { ...(object.data as Record<string, string> | undefined) };
  for (const [key, value] of Object.entries(text))
    data[key] = Buffer.from(value).toString('base64');
  object.data = data;
  delete object.stringData;
}
