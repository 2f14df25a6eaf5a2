import { randomBytes } from 'node:crypto';
import { InfrastructureError, UsageError } from '../../../../model/errors.ts';
import { canonicalJson } from '../../../../model/json-value.ts';
import type { KubeObject } from '../../../../model/kube/kube-object.ts';
import { type AddressSource, applyObjects, replaceObject } from '../apply.ts';
import { deleteObject, finishDeletion } from '../controllers/deletion.ts';
import type { AnyObject } from '../store/objects.ts';
import type { ObjectStore } from '../store/store.ts';
import type { NewObject, OwnerReference } from '../store/stored-object.ts';
import { ApiError, badRequest, conflict, detailsOf, qualified } from './api-error.ts';
import { type ApiResource, apiVersionOf } from './resources.ts';

/**
 * POST: creates an object as a user's controller does, with support for `generateName`.
 * @throws ApiError 409 for a name that is taken, 422 for an invalid object or one that cannot be
 * simulated
 */
export function createByApi(
  store: ObjectStore,
  resource: ApiResource,
  body: object,
  addresses: AddressSource,
): AnyObject {
  const given = body as KubeObject;
  const { generateName, name = generateName && `${generateName}${suffix()}` } = (given.metadata ??
    {}) as { name?: string; generateName?: string };
  if (!name) throw badRequest('the object has neither metadata.name nor metadata.generateName');
  if (store.get(resource.kind, name)) {
    const message = `${qualified(resource)} "${name}" already exists`;
    throw new ApiError(409, 'AlreadyExists', message, detailsOf(resource, name));
  }
  const type = { apiVersion: apiVersionOf(resource), kind: resource.kind };
  const object = { ...given, ...type, metadata: { ...given.metadata, name } };
  refused(resource, name, () => applyObjects(store, [object], addresses));
  const created = store.get(resource.kind, name);
  if (created) return created;
  throw new Error(`${resource.kind} ${name} was accepted and is not there`);
}

/**
 * PUT or PATCH of anything but a pod: replaces the whole object except its status or, with
 * `status`, only that.
 * @throws ApiError 409 for another version than the present one, 422 for a change that is not
 * allowed
 */
export function updateByApi(
  store: ObjectStore,
  resource: ApiResource,
  present: AnyObject,
  wanted: object,
  status: boolean,
): void {
  const { metadata, ...content } = structuredClone(wanted) as NewObject & { status?: unknown };
  const { name, resourceVersion } = present.metadata;
  const version = metadata?.resourceVersion;
  if (version && version !== resourceVersion) {
    const why =
      'the object has been modified; please apply your changes to the latest version and try again';
    throw conflict(resource, name, why);
  }
  if (status) {
    if (
      canonicalJson(Reflect.get(present, 'status') ?? null) ===
      canonicalJson(content.status ?? null)
    )
      return;
    Reflect.set(present, 'status', content.status);
    store.changed(present);
    return;
  }
  const { finalizers = [], ownerReferences = [] } = metadata ?? {};
  if (canonicalJson(ownerReferences) !== canonicalJson(present.metadata.ownerReferences)) {
    present.metadata.ownerReferences = ownerReferences as OwnerReference[];
    store.changed(present);
  }
  const type = { apiVersion: apiVersionOf(resource), kind: resource.kind };
  const given = { ...content, ...type, metadata: { ...metadata, name, finalizers } };
  refused(resource, name, () => replaceObject(store, present, given));
  finishDeletion(store, present);
}

/** DELETE of one object, with the options in the body. */
export function deleteByApi(
  store: ObjectStore,
  resource: ApiResource,
  object: AnyObject,
  options: { gracePeriodSeconds?: number | null; preconditions?: { uid?: string } },
): void {
  const { name, uid } = object.metadata;
  const wanted = options.preconditions?.uid;
  if (wanted !== undefined && wanted !== uid) {
    const why = `Precondition failed: UID in precondition: ${wanted}, UID in object meta: ${uid}`;
    throw conflict(resource, name, why);
  }
  deleteObject(store, object, options.gracePeriodSeconds ?? null);
}

/** Turns the errors for the tool into the API's own. */
function refused(resource: ApiResource, name: string, write: () => void): void {
  try {
    write();
  } catch (error) {
    if (!(error instanceof UsageError || error instanceof InfrastructureError)) throw error;
    const message = `${resource.kind} "${name}" is invalid: ${error.message}`;
    throw new ApiError(422, 'Invalid', message, { name, kind: resource.kind });
  }
}

/** Like the API server's: without vowels and without characters that look alike. */
function suffix(): string {
  const letters = 'bcdfghjklmnpqrstvwxz2456789';
  return [...randomBytes(5)].map((byte) => letters[byte % letters.length]).join('');
}
