import type { AddressSource } from '../apply.ts';
import { accountOfToken } from '../kubelet/account-tokens.ts';
import type { Pod } from '../store/pod-objects.ts';
import type { ObjectStore } from '../store/store.ts';
import { badRequest, methodNotAllowed, noSuchPath, unauthorized } from './api-error.ts';
import { anonymous, authorize, type User } from './authorization.ts';
import { discover } from './discovery.ts';
import { patched } from './patch.ts';
import { updatePod } from './pod-update.ts';
import { findObject, listOf } from './reading.ts';
import { type ResourceRequest, requestInfo } from './request-info.ts';
import { type ApiResource, findResource } from './resources.ts';
import { shown } from './shown-object.ts';
import { createByApi, deleteByApi, updateByApi } from './writing.ts';

interface ApiRequest {
  readonly method: string;
  readonly url: URL;
  readonly authorization: string | undefined;
  readonly contentType: string;
  /** Reads the body; called only when it is needed. */
  readonly body: () => Promise<string>;
}

type ApiAnswer =
  | { readonly kind: 'value'; readonly value: object | string; readonly created?: true }
  | { readonly kind: 'watch'; readonly resource: ApiResource };

/** Subresources of Kubernetes that embedded does not support. */
const leftOut = [
  'attach',
  'binding',
  'ephemeralcontainers',
  'eviction',
  'exec',
  'log',
  'portforward',
  'proxy',
  'resize',
  'scale',
  'token',
];

/** What the API needs of the node when it changes objects. */
export interface NodeSide {
  /** Called when a pod's labels or annotations have changed. */
  relabelled(pod: Pod): void;
  /** Ends the run, because a part of the set-up depends on a request that only a cluster serves. */
  cannotServe(what: string): void;
  readonly addresses: AddressSource;
}

/**
 * Handles one request: identifies the user, checks the rights and answers.
 * @throws ApiError with the answer when the request is refused
 */
export async function answer(
  store: ObjectStore,
  request: ApiRequest,
  node: NodeSide,
): Promise<ApiAnswer> {
  const user = authenticate(store, request.authorization);
  const info = requestInfo(request.method, request.url);
  authorize(store, user, info);
  if (!('plural' in info)) {
    if (info.verb !== 'get' && info.verb !== 'head') throw methodNotAllowed('paths are read only');
    return { kind: 'value', value: discover(store, info.path) };
  }
  const resource = findResource(store, info.group, info.version, info.plural);
  if (!resource) throw noSuchPath();
  if (info.subresource !== null && info.subresource !== 'status') {
    if (!leftOut.includes(info.subresource)) throw noSuchPath();
    if (info.subresource === 'exec') node.cannotServe(`pods/exec for ${user.name}`);
    throw methodNotAllowed(`there is no ${info.plural}/${info.subresource}`);
  }
  if (request.contentType.startsWith('application/apply-patch'))
    node.cannotServe(`a server-side apply for ${user.name}`);
  if (resource.namespaced && info.namespace === null && info.verb === 'get') throw noSuchPath();
  return answerResource(store, request, info, resource, node);
}

/** Without a token the user is anonymous; with a wrong one the request is refused. */
function authenticate(store: ObjectStore, authorization: string | undefined): User {
  if (authorization === undefined) return anonymous;
  const [, token] = /^bearer\s+(\S+)$/i.exec(authorization) ?? [];
  const account = token === undefined ? null : accountOfToken(store, token);
  if (!account) throw unauthorized();
  const { namespace, name } = account;
  return {
    name: `system:serviceaccount:${namespace}:${name}`,
    groups: [
      'system:serviceaccounts',
      `system:serviceaccounts:${namespace}`,
      'system:authenticated',
    ],
  };
}

async function answerResource(
  store: ObjectStore,
  request: ApiRequest,
  info: ResourceRequest,
  resource: ApiResource,
  node: NodeSide,
): Promise<ApiAnswer> {
  const { verb, namespace, name } = info;
  const query = request.url.searchParams;
  if (verb === 'list') return { kind: 'value', value: listOf(store, resource, namespace, query) };
  if (verb === 'watch') {
    if (resource.kind === 'Endpoints') throw methodNotAllowed('endpointslices can be watched');
    return { kind: 'watch', resource };
  }
  if (verb === 'get' && name !== null) {
    return { kind: 'value', value: shown(findObject(store, resource, namespace, name), resource) };
  }
  if (!resource.namespaced || resource.kind === 'Endpoints') {
    throw methodNotAllowed('pods change nothing that belongs to the whole cluster');
  }
  const dryRun = query.get('dryRun') === 'All';
  if (dryRun && resource.kind !== 'Pod') throw methodNotAllowed('only changes of pods can be dry');
  if (verb === 'create') {
    const created = createByApi(store, resource, parsed(await request.body()), node.addresses);
    return { kind: 'value', value: shown(created, resource), created: true };
  }
  if (name === null) throw methodNotAllowed('objects are deleted one by one');
  findObject(store, resource, namespace, name); // before the body: an object that is gone is a 404
  const text = await request.body();
  const object = findObject(store, resource, namespace, name);
  if (verb === 'delete') {
    deleteByApi(store, resource, object, text === '' ? {} : parsed(text));
    return { kind: 'value', value: shown(object, resource) };
  }
  const before = shown(object, resource);
  const body = parsed(text);
  const wanted = verb === 'update' ? body : patched(before, request.contentType, body);
  if (resource.kind !== 'Pod') {
    updateByApi(store, resource, object, wanted, info.subresource === 'status');
  } else if (info.subresource !== null) {
    throw methodNotAllowed("a pod's status is its kubelet's");
  } else if (updatePod(store, resource, object as Pod, wanted, dryRun)) {
    node.relabelled(object as Pod);
  }
  return { kind: 'value', value: shown(object, resource) };
}

function parsed(text: string): object {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === 'object' && value !== null) return value;
  } catch {
    // The error is raised below.
  }
  throw badRequest('the body of the request is no JSON object or list');
}
