/** What the servers' lists show of a client after the last fault. The run waits by it, and the checker judges by it. */
import {
  connectedPods,
  loggedInPods,
  type ServerConnections,
} from '../../model/application/connections.ts';
import type { RunEvent } from '../../model/event.ts';

type Servers = readonly ServerConnections[];
type Count = typeof loggedInPods;

interface Client {
  readonly name: string;
  readonly pods: readonly unknown[];
}

/** A single list may fall between two connections of a healthy client. */
const lastLists = 3;

/** Whether a list since the last recovery shows it logged in at the masters, as widely as before. */
export function wasBackAtMasters(events: readonly RunEvent[], client: Client): boolean {
  const before = masters(listBefore(events, client));
  return listsSinceRecovery(events).some((list) =>
    isBack(client, before, masters(list), loggedInPods),
  );
}

/**
 * Whether it was connected before a fault, and the last lists show that it no longer is. Any
 * connection counts here, because a list cannot confirm every login.
 */
export function hasLostConnections(events: readonly RunEvent[], client: Client): boolean {
  const before = listBefore(events, client);
  const lists = listsSinceRecovery(events)
    .filter((list) => masters(list).length > 0 && masters(list).every(({ failure }) => !failure))
    .slice(-lastLists);
  if (before.length === 0 || lists.length === 0) return false;
  // Any server will do for a client that used only replicas.
  const usedMaster = podsAt(client, masters(before)) > 0;
  return !lists.some((list) => isBack(client, masters(before), usedMaster ? masters(list) : list));
}

/** The sum over all masters shows one stuck pod among several, and one lost shard of a cluster. */
function isBack(
  client: Client,
  before: Servers,
  now: Servers,
  count: Count = connectedPods,
): boolean {
  const wanted = Math.min(podsAt(client, before), client.pods.length * now.length);
  return podsAt(client, now, count) >= Math.max(1, wanted);
}

function podsAt({ name, pods }: Client, servers: Servers, count: Count = connectedPods): number {
  return servers.reduce((sum, one) => sum + Math.min(pods.length, count(one, name)), 0);
}

function masters(servers: Servers): Servers {
  return servers.filter(({ role }) => role === 'master');
}

/**
 * The earliest connection list that includes the client, so that damage from one fault does not
 * become the next fault's baseline.
 */
function listBefore(events: readonly RunEvent[], client: Client): Servers {
  const lists = events
    .filter((event) => event.kind === 'connections-before')
    .map(({ servers }) => servers.filter(({ role }) => role !== 'sentinel'));
  return lists.find((list) => podsAt(client, list) > 0) ?? [];
}

function listsSinceRecovery(events: readonly RunEvent[]): readonly Servers[] {
  return events
    .slice(events.findLastIndex((event) => event.kind === 'fault' && event.stage === 'inject') + 1)
    .filter((event) => event.kind === 'connections-recovered')
    .map(({ servers }) => servers);
}
