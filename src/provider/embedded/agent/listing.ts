import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { AgentCalls } from '../protocol.ts';
import { deleteObject } from './controllers/deletion.ts';
import type { AnyObject } from './store/objects.ts';
import { parseSelector } from './store/selectors.ts';
import type { ObjectStore } from './store/store.ts';

/** Deletes every object whose labels match. */
export function removeMatching(store: ObjectStore, selector: string): void {
  const test = parseSelector(selector);
  for (const kind of store.kinds()) {
    for (const object of store.list(kind)) {
      if (test(object.metadata.labels)) deleteObject(store, object);
    }
  }
}

export function listObjects(
  store: ObjectStore,
  kind: string,
  selector: string | null,
): AnyObject[] {
  const test = selector === null ? () => true : parseSelector(selector);
  return store.list(kind).filter((object) => test(object.metadata.labels));
}

/**
 * Lists objects for the tool; null when none of the kind has changed since the version that it
 * knows.
 */
export function listSince(
  store: ObjectStore,
  { kind, selector, since }: AgentCalls['list']['request'],
): AgentCalls['list']['reply'] {
  const version = store.versionOf(kind);
  if (since === version) return null;
  const objects = listObjects(store, kind, selector) as unknown as readonly KubeObject[];
  return { version, objects };
}
