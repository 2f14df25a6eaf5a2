import { isName } from '../host.ts';
import type { WorldState } from '../state.ts';
import { ownLine } from './owner.ts';

/** The `IP:PORT` and `NAME:PORT` announced for a pod that differ from the pod's own address. */
export function foreignAddresses(world: WorldState, uid: string): readonly string[] {
  const view = world.views.get(uid);
  const pod = world.pods.get(uid)?.pod;
  const own = view?.server ? ownLine(view.server) : null;
  if (!view || !pod || !own) return [];
  const found = new Set<string>();
  const port = Number(view.address.slice(view.address.lastIndexOf(':') + 1));
  // A node that has not met another one does not know its own address, so there is nothing to
  // connect to.
  if (own.ip !== '' && !(pod.ips.includes(own.ip) && own.port === port)) {
    found.add(`${own.ip}:${own.port}`);
  }
  for (const { server } of world.views.values()) {
    for (const node of server?.slots.flatMap(({ nodes }) => nodes) ?? []) {
      if (isName(node.ip) && node.id === own.id) found.add(`${node.ip}:${node.port}`);
    }
  }
  return [...found];
}
