import type { ServerView } from '../../model/view.ts';
import { type ClusterSnapshot, lineAddress } from './snapshot.ts';

/** A DNS name: neither an IP address, nor a placeholder, nor Redis's `?`. */
const hostName = /^(?=.*[a-z])[a-z0-9]([a-z0-9._-]*[a-z0-9])?$/i;

/**
 * Whether this server sends its clients to host names, that is, every node in its CLUSTER SLOTS has
 * one (`cluster-preferred-endpoint-type hostname`). Redis then puts the announced name in place of
 * the address, in CLUSTER SLOTS and in MOVED (cluster.c, getPreferredEndpoint). Whether the names
 * lead anywhere is checked elsewhere.
 */
export function announcesHostNames(server: ServerView): boolean {
  const nodes = server.slots.flatMap((range) => range.nodes);
  return nodes.length > 0 && nodes.every(({ ip }) => hostName.test(ip));
}

/**
 * For pods whose clients get host names: own addresses in CLUSTER NODES that reach no pod, or
 * another pod. Only clients that read CLUSTER NODES see them.
 */
export function staleAddressesWithHostNames(snapshot: ClusterSnapshot): readonly string[] {
  return snapshot.seen.flatMap(({ pod, server, myself }) => {
    if (!myself || !announcesHostNames(server)) return [];
    const own = lineAddress(myself);
    return snapshot.addressesOf.get(pod.name)?.has(own)
      ? []
      : [`${pod.name} lists itself at ${own} in CLUSTER NODES`];
  });
}
