import type { ServerView, SlotRange } from '../../model/view.ts';
import type { ClusterViolation } from '../../model/violation.ts';
import { presenceViolations } from '../presence.ts';
import type { CheckViolation, WorldState } from '../state.ts';
import type { Expectation } from '../topology.ts';
import { givesHostNames } from './host-names.ts';
import { agreementViolations, identityViolations, peerViolations } from './membership.ts';
import { replicationViolations } from './replication.ts';
import { formatRanges, overlap, parseRanges, rangesOf, uncovered } from './slot-ranges.ts';
import {
  type ClusterSnapshot,
  clusterSnapshot,
  lineAddress,
  mayBeUnseen,
  named,
  validAddressesOf,
} from './snapshot.ts';

/**
 * Checks at one instant, over all live Redis pods, the invariants that told every broken Redis
 * Cluster from every healthy one. Node ids, pods and addresses are compared by exact equality. An
 * empty result means all green; but a single check is proven only when there is no `RDY`, `UNSEEN`
 * or `UNKNOWN` either, because only then was every pod asked.
 */
export function violations(world: WorldState, expectation: Expectation): CheckViolation[] {
  const snapshot = clusterSnapshot(world, expectation);
  return [
    ...presenceViolations(snapshot, expectation),
    ...ownAddressViolations(snapshot),
    ...clientAddressViolations(snapshot),
    ...identityViolations(snapshot, expectation),
    ...peerViolations(snapshot),
    ...agreementViolations(snapshot),
    ...coverageViolations(snapshot),
    ...replicationViolations(snapshot, expectation),
  ];
}

/**
 * SELF: every pod's own address, as the pod gives it, leads to that pod. Where clients get host
 * names, only those count (see CS), and a stale address next to them is just worth a note.
 */
function ownAddressViolations(snapshot: ClusterSnapshot): CheckViolation[] {
  return snapshot.seen.flatMap(({ pod, server, myself }) => {
    const right = snapshot.addressesOf.get(pod.name);
    const own = myself ? lineAddress(myself) : null;
    if (own !== null && (right?.has(own) || givesHostNames(server))) return [];
    const wrong: ClusterViolation =
      own === null
        ? { kind: 'no-own-line', pod: pod.name }
        : { kind: 'own-address', pod: pod.name, own, right: [...(right ?? [])] };
    return [{ check: 'ip-rewrite', code: 'SELF', pod: pod.name, wrong }];
  });
}

/** CS: what clients are told. CLUSTER SLOTS on every pod names only live (id, address) pairs. */
function clientAddressViolations(snapshot: ClusterSnapshot): CheckViolation[] {
  const found: CheckViolation[] = [];
  for (const { pod, server } of snapshot.seen) {
    const told = new Map<string, ClusterViolation>();
    for (const range of server.slots) {
      for (const node of range.nodes) {
        const owner = snapshot.ownerOf.get(node.id);
        const address = lineAddress(node);
        if (owner && snapshot.addressesOf.get(owner.name)?.has(address)) continue;
        if (!owner && mayBeUnseen(snapshot, address)) continue;
        told.set(node.id, {
          kind: 'clients-astray',
          pod: pod.name,
          node: named(snapshot, node.id),
          address,
          right: validAddressesOf(snapshot, owner),
        });
      }
    }
    for (const wrong of told.values()) {
      found.push({ check: 'ip-rewrite', code: 'CS', pod: pod.name, wrong });
    }
  }
  return found;
}

/**
 * SL: all 16384 slots are served, each by exactly one master, according to the masters and to every
 * pod.
 */
function coverageViolations(snapshot: ClusterSnapshot): CheckViolation[] {
  const found: CheckViolation[] = [];
  const add = (pod: string | null, wrong: ClusterViolation) =>
    found.push({ check: 'slots-covered', code: 'SL', pod, wrong });
  const claims = snapshot.seen
    .filter(({ myself }) => myself?.flags.includes('master'))
    .map(({ pod, myself }) => ({ pod, ranges: parseRanges(myself?.slots ?? []) }));
  for (const [index, a] of claims.entries()) {
    for (const b of claims.slice(index + 1)) {
      const both = overlap(a.ranges, b.ranges);
      if (both.length > 0) {
        const pods = [a.pod.name, b.pod.name] as const;
        const wrong = { kind: 'slots-claimed-twice', pods, slots: formatRanges(both) } as const;
        found.push({ check: 'slots-covered', code: 'SL', pod: null, wrong, contradiction: true });
      }
    }
  }
  // A pod that could not be asked may own the missing slots; then only what the others say counts.
  if (snapshot.unseen.length === 0 && snapshot.seen.length > 0) {
    const holes = uncovered(claims.flatMap(({ ranges }) => ranges));
    if (holes.length > 0) add(null, { kind: 'slots-unclaimed', slots: formatRanges(holes) });
  }
  for (const { pod, server } of snapshot.seen) {
    if (server.clusterState !== 'ok') {
      add(pod.name, { kind: 'cluster-state', pod: pod.name, state: server.clusterState });
    }
    const elsewhere = server.slots.find((range) => !isOfShard(server, range));
    if (elsewhere) {
      const [first] = elsewhere.nodes;
      const slots = formatRanges([elsewhere]);
      const node = first ? named(snapshot, first.id) : null;
      add(pod.name, { kind: 'slots-elsewhere', pod: pod.name, slots, node });
    }
    const holes = uncovered(server.slots);
    if (holes.length > 0) {
      add(pod.name, { kind: 'slots-unknown', pod: pod.name, slots: formatRanges(holes) });
    }
  }
  return found;
}

/**
 * Whether an entry of CLUSTER SLOTS names first the one master that the same server's CLUSTER NODES
 * has for these slots, and then only replicas of it.
 */
function isOfShard({ nodes }: ServerView, range: SlotRange): boolean {
  const [master, ...replicas] = range.nodes;
  const owners = nodes.filter(
    ({ slots }) => overlap(rangesOf(slots.join(' ')), [range]).length > 0,
  );
  return (
    owners.length === 1 &&
    owners[0]?.id === master?.id &&
    replicas.every(({ id }) => nodes.some((node) => node.id === id && node.masterId === master?.id))
  );
}
