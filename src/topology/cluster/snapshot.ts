import type { PodState } from '../../model/kube/pod.ts';
import type { NodeName } from '../../model/verdict/violation.ts';
import type { ClusterNode, NodeView, ServerView } from '../../model/view.ts';
import { livePods, type WorldState } from '../state.ts';
import { predecessors } from '../successor.ts';
import type { Expectation } from '../topology.ts';

/** A live pod together with what its server said. */
export interface ObservedPod {
  readonly pod: PodState;
  readonly server: ServerView;
  readonly id: string | null;
  /** The server's `myself` line; null when CLUSTER NODES has none. */
  readonly myself: ClusterNode | null;
  /** The `IP:PORT` at which the observer asked it. */
  readonly polledAddress: string;
}

/** All live pods, split by whether the observer has an answer from them. */
export interface ClusterSnapshot {
  readonly live: readonly PodState[];
  readonly seen: readonly ObservedPod[];
  readonly unseen: readonly { readonly pod: PodState; readonly view: NodeView | null }[];
  /**
   * The live pod that owns a node id: the pod whose server says so, or, for a pod that cannot be
   * asked, the one that had the id before the fault.
   */
  readonly ownerOf: ReadonlyMap<string, PodState>;
  /** For each live pod, the name of the earlier pod that it replaces. */
  readonly replaces: ReadonlyMap<string, string>;
  /** Every `IP:PORT` that really leads to a pod, by pod name. */
  readonly addressesOf: ReadonlyMap<string, ReadonlySet<string>>;
}

/** Combines pods, views and announced addresses at one instant. */
export function clusterSnapshot(
  world: WorldState,
  expectation: Expectation | null,
): ClusterSnapshot {
  const live = livePods(world);
  const seen: ObservedPod[] = [];
  const unseen: { pod: PodState; view: NodeView | null }[] = [];
  for (const pod of live) {
    const view = world.views.get(pod.uid) ?? null;
    if (view?.status !== 'ok' || !view.server) {
      unseen.push({ pod, view });
      continue;
    }
    seen.push({
      pod,
      server: { ...view.server, nodes: withoutDuplicateHandshakes(view.server.nodes) },
      id: view.server.myId,
      myself: view.server.nodes.find((node) => node.flags.includes('myself')) ?? null,
      polledAddress: view.address,
    });
  }
  const ownerOf = new Map<string, PodState>();
  const idOf = new Map(seen.map(({ pod, id }) => [pod.uid, id]));
  const replaces: ReadonlyMap<string, string> =
    expectation === null
      ? new Map()
      : predecessors(live, ({ uid }) => idOf.get(uid) ?? null, expectation);
  for (const { pod } of unseen) {
    const id = expectation?.ids.get(replaces.get(pod.name) ?? '');
    if (id) ownerOf.set(id, pod);
  }
  for (const { id, pod } of seen) if (id) ownerOf.set(id, pod);
  const addressesOf = addresses(world, live, seen);
  return { live, seen, unseen, ownerOf, replaces, addressesOf };
}

/**
 * Drops handshake entries for known nodes: after CLUSTER MEET, Redis lists a known node twice until
 * it answers. Some sidecars repeat CLUSTER MEET continuously.
 */
export function withoutDuplicateHandshakes(nodes: readonly ClusterNode[]): readonly ClusterNode[] {
  const inHandshake = ({ flags }: ClusterNode) => flags.includes('handshake');
  if (!nodes.some(inHandshake)) return nodes;
  const known = new Set(nodes.filter((node) => !inHandshake(node)).map(lineAddress));
  return nodes.filter((node) => !inHandshake(node) || !known.has(lineAddress(node)));
}

/**
 * Whether an address may belong to a pod that does not answer now. Other nodes' entries for it
 * cannot be judged.
 */
export function mayBeUnobservedPod(snapshot: ClusterSnapshot, address: string): boolean {
  return snapshot.unseen.some(({ pod }) => snapshot.addressesOf.get(pod.name)?.has(address));
}

function addresses(
  world: WorldState,
  live: readonly PodState[],
  seen: readonly ObservedPod[],
): ReadonlyMap<string, ReadonlySet<string>> {
  const ports = new Set(seen.map(({ polledAddress }) => portOf(polledAddress)));
  const result = new Map<string, ReadonlySet<string>>();
  for (const pod of live) {
    const own = seen.find((candidate) => candidate.pod.uid === pod.uid);
    // A pod that was never asked is assumed to listen on the same port as the others.
    const polledAddress = own?.polledAddress ?? world.views.get(pod.uid)?.address;
    const podPorts = polledAddress === undefined ? [...ports] : [portOf(polledAddress)];
    const set = new Set(pod.ips.flatMap((ip) => podPorts.map((port) => `${ip}:${port}`)));
    for (const { announced, answeredId } of world.announced.get(pod.uid) ?? []) {
      // The id of a pod that cannot be asked is unknown, but it cannot be the id of another pod.
      const reachesPod = own ? answeredId === own.id : !seen.some(({ id }) => id === answeredId);
      if (answeredId !== null && reachesPod) set.add(announced);
    }
    result.set(pod.name, set);
  }
  return result;
}

function portOf(address: string): string {
  return address.slice(address.lastIndexOf(':') + 1);
}

/** A node's id with the live pod that owns it. */
export function nodeName(snapshot: ClusterSnapshot, id: string): NodeName {
  return { id, pod: snapshot.ownerOf.get(id)?.name ?? null };
}

/** The addresses that really lead to a pod; null when there is no pod. */
export function validAddressesOf(
  snapshot: ClusterSnapshot,
  pod: PodState | undefined,
): readonly string[] | null {
  return pod === undefined ? null : [...(snapshot.addressesOf.get(pod.name) ?? [])];
}

/** `IP:PORT` of a CLUSTER NODES line or a CLUSTER SLOTS entry. */
export function lineAddress(node: { readonly ip: string; readonly port: number }): string {
  return `${node.ip}:${node.port}`;
}
