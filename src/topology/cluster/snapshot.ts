import type { PodState } from '../../model/pod.ts';
import type { ClusterNode, NodeView, ServerView } from '../../model/view.ts';
import type { NodeName } from '../../model/violation.ts';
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
  readonly asked: string;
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
  readonly standsFor: ReadonlyMap<string, string>;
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
      server: { ...view.server, nodes: listed(view.server.nodes) },
      id: view.server.myId,
      myself: view.server.nodes.find((node) => node.flags.includes('myself')) ?? null,
      asked: view.address,
    });
  }
  const ownerOf = new Map<string, PodState>();
  const idOf = new Map(seen.map(({ pod, id }) => [pod.uid, id]));
  const standsFor: ReadonlyMap<string, string> =
    expectation === null
      ? new Map()
      : predecessors(live, ({ uid }) => idOf.get(uid) ?? null, expectation);
  for (const { pod } of unseen) {
    const id = expectation?.ids.get(standsFor.get(pod.name) ?? '');
    if (id) ownerOf.set(id, pod);
  }
  for (const { id, pod } of seen) if (id) ownerOf.set(id, pod);
  const addressesOf = addresses(world, live, seen);
  return { live, seen, unseen, ownerOf, standsFor, addressesOf };
}

/**
 * The nodes that a server lists, without those that it is told to meet and knows already: until such a
 * node has answered, Redis lists it a second time. A sidecar that introduces everybody to everybody
 * again and again does that.
 */
export function listed(nodes: readonly ClusterNode[]): readonly ClusterNode[] {
  const isNew = ({ flags }: ClusterNode) => flags.includes('handshake');
  if (!nodes.some(isNew)) return nodes;
  const known = new Set(nodes.filter((node) => !isNew(node)).map(lineAddress));
  return nodes.filter((node) => !isNew(node) || !known.has(lineAddress(node)));
}

/**
 * Whether an address may lead to a pod that cannot be asked now. What others say of a node there is
 * then neither right nor wrong.
 */
export function mayBeUnseen(snapshot: ClusterSnapshot, address: string): boolean {
  return snapshot.unseen.some(({ pod }) => snapshot.addressesOf.get(pod.name)?.has(address));
}

function addresses(
  world: WorldState,
  live: readonly PodState[],
  seen: readonly ObservedPod[],
): ReadonlyMap<string, ReadonlySet<string>> {
  const ports = new Set(seen.map(({ asked }) => portOf(asked)));
  const result = new Map<string, ReadonlySet<string>>();
  for (const pod of live) {
    const own = seen.find((candidate) => candidate.pod.uid === pod.uid);
    // A pod that was never asked is assumed to listen on the same port as the others.
    const asked = own?.asked ?? world.views.get(pod.uid)?.address;
    const itsPorts = asked === undefined ? [...ports] : [portOf(asked)];
    const set = new Set(pod.ips.flatMap((ip) => itsPorts.map((port) => `${ip}:${port}`)));
    for (const { announced, answeredId } of world.announced.get(pod.uid) ?? []) {
      // The id of a pod that cannot be asked is unknown, but it cannot be the id of another pod.
      const isIts = own ? answeredId === own.id : !seen.some(({ id }) => id === answeredId);
      if (answeredId !== null && isIts) set.add(announced);
    }
    result.set(pod.name, set);
  }
  return result;
}

function portOf(address: string): string {
  return address.slice(address.lastIndexOf(':') + 1);
}

/** A node's id with the live pod that owns it. */
export function named(snapshot: ClusterSnapshot, id: string): NodeName {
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
