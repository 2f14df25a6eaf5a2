import type { FaultTarget } from '../../model/fault.ts';
import type { SentinelMaster } from '../../model/view.ts';
import { masterNameOf } from '../../redis/master-name.ts';
import { isCalledMasters } from '../../rules/master-service.ts';
import { serverName, type WorldState } from '../state.ts';
import { ownerText } from '../successor.ts';
import type { Expectation, Owner, Shard } from '../topology.ts';
import {
  hostText,
  type ObservedServer,
  type ReplicationSnapshot,
  replicationSnapshot,
  sourceOf,
} from './snapshot.ts';

/** The name of a shard when no Sentinel gives it one. */
const unnamed = 'redis';

/** A server that says that it is a master, with its name and its replicas. */
interface Led {
  readonly name: string;
  readonly master: ObservedServer;
  readonly replicas: readonly ObservedServer[];
}

/** One server that Sentinels name as master for one name, with the Sentinels that do. */
export interface Naming {
  readonly name: string;
  /** The pod's name, or the host when it leads to no live pod. */
  readonly who: string;
  readonly leadsTo: string | null;
  readonly by: readonly { readonly called: string; readonly entry: SentinelMaster }[];
}

/** Every master that any Sentinel names; the one that most of them name comes first. */
export function namings(snapshot: ReplicationSnapshot): readonly Naming[] {
  const found = new Map<string, Naming & { by: Naming['by'][number][] }>();
  for (const { called, says } of snapshot.sentinels) {
    for (const entry of says.masters) {
      const pod = snapshot.leadsTo(entry);
      const who = pod?.name ?? hostText(entry);
      const key = JSON.stringify([entry.name, who]);
      const naming = found.get(key) ?? { name: entry.name, who, leadsTo: pod?.uid ?? null, by: [] };
      naming.by.push({ called, entry });
      found.set(key, naming);
    }
  }
  return [...found.values()].sort((a, b) => b.by.length - a.by.length);
}

/**
 * The masters, sorted by how many Sentinels name them and then by their number of replicas. Two
 * masters with the same name are both listed; the checks decide which one is right.
 */
export function leading(snapshot: ReplicationSnapshot): readonly Led[] {
  const named = namings(snapshot);
  const namedAs = ({ pod }: ObservedServer) => named.find(({ leadsTo }) => leadsTo === pod.uid);
  // A master that was away calls itself master until it is told otherwise. Its name is then found
  // by whose replica the Sentinels call it.
  const listedAs = ({ pod }: ObservedServer) =>
    named.find(({ by }) =>
      by.some(({ entry }) =>
        entry.replicas.some((replica) => snapshot.leadsTo(replica)?.uid === pod.uid),
      ),
    );
  const votes = (master: ObservedServer) => namedAs(master)?.by.length ?? 0;
  return snapshot.masters
    .map((master) => ({
      name: (namedAs(master) ?? listedAs(master) ?? named[0])?.name ?? unnamed,
      master,
      replicas: snapshot.replicas.filter(
        (replica) => sourceOf(snapshot, replica)?.uid === master.pod.uid,
      ),
    }))
    .sort((a, b) => votes(b.master) - votes(a.master) || b.replicas.length - a.replicas.length);
}

/** In sync means that its link to the master is up. */
function inSync({ server }: ObservedServer): boolean {
  return server.replication.masterLink === 'up';
}

/** One shard for each name, with the master that most Sentinels name; sorted by name. */
export function shardsOf(world: WorldState): readonly Shard[] {
  return shardsIn(replicationSnapshot(world, null));
}

function shardsIn(snapshot: ReplicationSnapshot): readonly Shard[] {
  const shards = new Map<string, Shard>();
  for (const { name, master, replicas } of leading(snapshot)) {
    if (shards.has(name)) continue;
    shards.set(name, {
      name,
      masterId: master.pod.name,
      replicas: replicas.filter(inSync).length,
      members: [master, ...replicas].map(({ pod }) => pod.name).sort(),
    });
  }
  return [...shards.values()].sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Taken right before a fault, when the set-up is known to be green. */
export function expectationOf(world: WorldState): Expectation {
  const snapshot = replicationSnapshot(world, null);
  const owners = new Map<string, string>();
  for (const pod of snapshot.live) {
    const owner = ownerText(pod);
    if (owner !== null) owners.set(pod.name, owner);
  }
  const sentinels = [...snapshot.sentinels, ...snapshot.silent].map(({ called }) => called).sort();
  return {
    ids: new Map(snapshot.seen.map(({ pod }) => [pod.name, pod.name])),
    owners,
    nodeCount: snapshot.live.length,
    shards: shardsIn(snapshot),
    ...(sentinels.length > 0 ? { sentinels } : {}),
    masterServices: masterServices(world, snapshot),
  };
}

/** Services by role that lead only to a master or are named after one, with the master's name. */
function masterServices(
  world: WorldState,
  snapshot: ReplicationSnapshot,
): ReadonlyMap<string, string> {
  const led = leading(snapshot);
  const found = [...world.roleServices].sort().flatMap((service) => {
    const addresses = world.endpoints.get(service) ?? [];
    const at = led.find(({ master }) => leadsOnlyTo(addresses, master.pod.ips));
    if (at) return [[service, at.name] as const];
    const [only, ...others] = new Set(led.map(({ name }) => name));
    return only !== undefined && others.length === 0 && isCalledMasters(service)
      ? [[service, only] as const]
      : [];
  });
  return new Map(found);
}

/** Whether all addresses of a Service belong to one pod. */
export function leadsOnlyTo(addresses: readonly string[], ips: readonly string[]): boolean {
  return addresses.length > 0 && addresses.every((address) => ips.includes(address));
}

/**
 * The masters, the one that most Sentinels name first; only those called `name` where it is given.
 */
export function ownersOf(world: WorldState, name: string | null = null): readonly Owner[] {
  const led = leading(replicationSnapshot(world, null)).filter(
    (one) => name === null || one.name === name,
  );
  return led.map(({ master: { pod, view, server } }) => ({
    pod,
    view,
    address: view.address,
    node: `${server.runId}@${view.address}`,
    id: pod.name,
  }));
}

/**
 * Every data server that answers, as a possible target in the role that it reports; by pod name.
 */
export function targetsOf(world: WorldState): readonly FaultTarget[] {
  const snapshot = replicationSnapshot(world, null);
  const led = leading(snapshot);
  const shards = shardsIn(snapshot);
  const shardOf = (one: ObservedServer) =>
    led.find(({ master, replicas }) => master === one || replicas.includes(one))?.name ?? null;
  return snapshot.seen.map((one) => ({
    pod: one.pod.name,
    uid: one.pod.uid,
    shard: shardOf(one),
    ...(shards.length > 1
      ? { members: shards.find(({ name }) => name === shardOf(one))?.members ?? [] }
      : {}),
    nodeId: null,
    runId: one.server.runId,
    ip: one.pod.ips[0] ?? '',
    role: one.server.replication.role,
    slots: null,
  }));
}

/**
 * The name of the master that holds a key. Our own keys contain it; for others it is known only if
 * somebody looked.
 */
export function homeOf({ homes }: WorldState, key: string): string | null {
  return masterNameOf(key) ?? homes?.get(key) ?? null;
}

/**
 * Whom new clients ask for the master: every Sentinel, for each name; without Sentinels the master
 * itself.
 */
export function seedsOf(world: WorldState, key = '') {
  const snapshot = replicationSnapshot(world, null);
  const asked = [...snapshot.sentinels, ...snapshot.silent];
  if (asked.length === 0) {
    return ownersOf(world, homeOf(world, key))
      .slice(0, 1)
      .map(({ pod, address }) => ({ name: pod.name, address }));
  }
  const [first] = leading(snapshot);
  const sentinel = homeOf(world, key) ?? first?.name ?? namings(snapshot)[0]?.name ?? 'mymaster';
  return asked.map(({ pod, view }) => ({
    name: serverName(pod, view.uid),
    address: view.address,
    sentinel,
  }));
}
