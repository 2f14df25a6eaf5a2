import { isMasterServiceName } from '../../expectations/master-service.ts';
import type { FaultTarget } from '../../model/fault.ts';
import type { SentinelMaster } from '../../model/view.ts';
import { masterNameOf } from '../../redis/master-name.ts';
import { serverName, type WorldState } from '../state.ts';
import { ownerText } from '../successor.ts';
import type { Expectation, Owner, ReportedShard, Shard } from '../topology.ts';
import {
  hostText,
  masterOf,
  type ObservedServer,
  type ReplicationSnapshot,
  replicationSnapshot,
  sourceOf,
} from './snapshot.ts';

/** The name of a shard when no Sentinel gives it one. */
const defaultShardName = 'redis';

/** A server that says that it is a master, with its name and its replicas. */
interface MasterGroup {
  readonly name: string;
  readonly master: ObservedServer;
  readonly replicas: readonly ObservedServer[];
}

/** One server that Sentinels name as master for one name, with the Sentinels that do. */
export interface ReportedMaster {
  readonly name: string;
  /** The pod's name, or the host when it leads to no live pod. */
  readonly who: string;
  readonly podUid: string | null;
  readonly by: readonly { readonly label: string; readonly entry: SentinelMaster }[];
}

/** Every master that any Sentinel names; the one that most of them name comes first. */
export function reportedMasters(snapshot: ReplicationSnapshot): readonly ReportedMaster[] {
  const found = new Map<string, ReportedMaster & { by: ReportedMaster['by'][number][] }>();
  for (const { label, reply } of snapshot.sentinels) {
    for (const entry of reply.masters) {
      const pod = snapshot.podAt(entry);
      const who = pod?.name ?? hostText(entry);
      const key = JSON.stringify([entry.name, who]);
      const reported = found.get(key) ?? {
        name: entry.name,
        who,
        podUid: pod?.uid ?? null,
        by: [],
      };
      reported.by.push({ label, entry });
      found.set(key, reported);
    }
  }
  return [...found.values()].sort((a, b) => b.by.length - a.by.length);
}

/**
 * The masters, sorted by how many Sentinels name them and then by their number of replicas. Two
 * masters with the same name are both listed; the checks decide which one is right.
 */
export function masterGroups(snapshot: ReplicationSnapshot): readonly MasterGroup[] {
  const named = reportedMasters(snapshot);
  const namedAs = ({ pod }: ObservedServer) => named.find(({ podUid }) => podUid === pod.uid);
  // A returning master keeps its role until it is demoted. Its name is that of the master under
  // which the Sentinels list it as a replica.
  const listedAs = ({ pod }: ObservedServer) =>
    named.find(({ by }) =>
      by.some(({ entry }) =>
        entry.replicas.some((replica) => snapshot.podAt(replica)?.uid === pod.uid),
      ),
    );
  const votes = (master: ObservedServer) => namedAs(master)?.by.length ?? 0;
  return snapshot.masters
    .map((master) => ({
      name: (namedAs(master) ?? listedAs(master) ?? named[0])?.name ?? defaultShardName,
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
  for (const { name, master, replicas } of masterGroups(snapshot)) {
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

/** Each master that answered, and for every other name the one that most Sentinels give. */
export function reportedShards(world: WorldState): readonly ReportedShard[] {
  const snapshot = replicationSnapshot(world, null);
  const seen = masterGroups(snapshot).map(
    ({ name, master: { pod } }): ReportedMaster => ({
      name,
      who: pod.name,
      podUid: pod.uid,
      by: [],
    }),
  );
  const all = [...seen, ...reportedMasters(snapshot)];
  return all
    .filter(({ name }, at) => at < seen.length || all.findIndex((one) => one.name === name) === at)
    .map(({ name, who, podUid, by }) => ({
      key: name,
      role: `the master of ${name}`,
      name: who,
      masterUid: podUid,
      hasFailed: by.some(({ entry }) => entry.flags.includes('o_down')),
      replicaUids: snapshot.replicas
        .filter((replica) => masterOf(snapshot, replica)?.uid === podUid)
        .map(({ pod }) => pod.uid),
    }));
}

/** Taken right before a fault, when the set-up is known to be healthy. */
export function expectationOf(world: WorldState): Expectation {
  const snapshot = replicationSnapshot(world, null);
  const owners = new Map<string, string>();
  for (const pod of snapshot.live) {
    const owner = ownerText(pod);
    if (owner !== null) owners.set(pod.name, owner);
  }
  const sentinels = [...snapshot.sentinels, ...snapshot.unresponsive]
    .map(({ label }) => label)
    .sort();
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
  const groups = masterGroups(snapshot);
  const found = [...world.roleServices].sort().flatMap((service) => {
    const addresses = world.endpoints.get(service) ?? [];
    const selected = groups.find(({ master }) => selectsOnly(addresses, master.pod.ips));
    if (selected) return [[service, selected.name] as const];
    const [only, ...others] = new Set(groups.map(({ name }) => name));
    return only !== undefined && others.length === 0 && isMasterServiceName(service)
      ? [[service, only] as const]
      : [];
  });
  return new Map(found);
}

/** Whether all addresses of a Service belong to one pod. */
export function selectsOnly(addresses: readonly string[], ips: readonly string[]): boolean {
  return addresses.length > 0 && addresses.every((address) => ips.includes(address));
}

/**
 * The masters, the one that most Sentinels name first; only those called `name` where it is given.
 */
export function ownersOf(world: WorldState, name: string | null = null): readonly Owner[] {
  const groups = masterGroups(replicationSnapshot(world, null)).filter(
    (item) => name === null || item.name === name,
  );
  return groups.map(({ master: { pod, view, server } }) => ({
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
  const groups = masterGroups(snapshot);
  const shards = shardsIn(snapshot);
  const shardOf = (item: ObservedServer) =>
    groups.find(({ master, replicas }) => master === item || replicas.includes(item))?.name ?? null;
  return snapshot.seen.map((item) => ({
    pod: item.pod.name,
    uid: item.pod.uid,
    shard: shardOf(item),
    ...(shards.length > 1
      ? { members: shards.find(({ name }) => name === shardOf(item))?.members ?? [] }
      : {}),
    nodeId: null,
    runId: item.server.runId,
    ip: item.pod.ips[0] ?? '',
    role: item.server.replication.role,
    slots: null,
  }));
}

/**
 * The name of the master that holds a key. Our own keys contain it; for others it is known only if
 * the run looked it up.
 */
export function masterNameOfKey({ homes }: WorldState, key: string): string | null {
  return masterNameOf(key) ?? homes?.get(key) ?? null;
}

/**
 * The seed addresses of a new client: every Sentinel, for each name; without Sentinels the master
 * itself.
 */
export function seedsOf(world: WorldState, key = '') {
  const snapshot = replicationSnapshot(world, null);
  const asked = [...snapshot.sentinels, ...snapshot.unresponsive];
  if (asked.length === 0) {
    return ownersOf(world, masterNameOfKey(world, key))
      .slice(0, 1)
      .map(({ pod, address }) => ({ name: pod.name, address }));
  }
  const [first] = masterGroups(snapshot);
  const sentinel =
    masterNameOfKey(world, key) ?? first?.name ?? reportedMasters(snapshot)[0]?.name ?? 'mymaster';
  return asked.map(({ pod, view }) => ({
    name: serverName(pod, view.uid),
    address: view.address,
    sentinel,
  }));
}
