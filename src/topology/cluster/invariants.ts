/** What must be true of a healthy Redis Cluster at any instant. */
import type { ClusterViolation } from '../../model/verdict/violation.ts';
import type { ServerView, SlotRange } from '../../model/view.ts';
import { presenceViolations } from '../presence.ts';
import type { CheckViolation, WorldState } from '../state.ts';
import type { Expectation } from '../topology.ts';
import { announcesHostNames } from './host-names.ts';
import { agreementViolations, identityViolations, peerViolations } from './membership.ts';
import { replicationViolations } from './replication.ts';
import { formatRanges, overlap, parseRanges, rangesOf, uncovered } from './slot-ranges.ts';
import {
  type ClusterSnapshot,
  clusterSnapshot,
  lineAddress,
  mayBeUnobservedPod,
  nodeName,
  validAddressesOf,
} from './snapshot.ts';

/**
 * Checks the Redis Cluster invariants at one instant, over all live pods. Node ids, pods and
 * addresses must match exactly. An empty result means healthy. A single check is proven only when
 * every pod answered: no `pod-down`, `no-answer` or `unobserved` violation.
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
 * Every pod's `myself` address reaches that pod. Where clients get host names, only the names
 * count, and a stale IP beside them is just a note.
 */
function ownAddressViolations(snapshot: ClusterSnapshot): CheckViolation[] {
  return snapshot.seen.flatMap(({ pod, server, myself }) => {
    const validAddresses = snapshot.addressesOf.get(pod.name);
    const own = myself ? lineAddress(myself) : null;
    if (own !== null && (validAddresses?.has(own) || announcesHostNames(server))) return [];
    const violation: ClusterViolation =
      own === null
        ? { kind: 'no-own-line', pod: pod.name }
        : { kind: 'own-address', pod: pod.name, own, right: [...(validAddresses ?? [])] };
    return [{ check: 'ip-rewrite', code: 'own-address', pod: pod.name, violation }];
  });
}

/** CLUSTER SLOTS, which clients route by, lists only live (id, address) pairs on every pod. */
function clientAddressViolations(snapshot: ClusterSnapshot): CheckViolation[] {
  const found: CheckViolation[] = [];
  for (const { pod, server } of snapshot.seen) {
    const byNodeId = new Map<string, ClusterViolation>();
    for (const range of server.slots) {
      for (const node of range.nodes) {
        const owner = snapshot.ownerOf.get(node.id);
        const address = lineAddress(node);
        if (owner && snapshot.addressesOf.get(owner.name)?.has(address)) continue;
        if (!owner && mayBeUnobservedPod(snapshot, address)) continue;
        byNodeId.set(node.id, {
          kind: 'clients-astray',
          pod: pod.name,
          node: nodeName(snapshot, node.id),
          address,
          right: validAddressesOf(snapshot, owner),
        });
      }
    }
    for (const violation of byNodeId.values()) {
      found.push({
        check: 'ip-rewrite',
        code: 'client-address',
        pod: pod.name,
        violation,
      });
    }
  }
  return found;
}

/**
 * All 16384 slots are served, each by exactly one master, according to the masters and to every
 * pod.
 */
function coverageViolations(snapshot: ClusterSnapshot): CheckViolation[] {
  const found: CheckViolation[] = [];
  const add = (pod: string | null, violation: ClusterViolation) =>
    found.push({ check: 'slots-covered', code: 'slot-coverage', pod, violation });
  const claims = snapshot.seen
    .filter(({ myself }) => myself?.flags.includes('master'))
    .map(({ pod, myself }) => ({ pod, ranges: parseRanges(myself?.slots ?? []) }));
  for (const [index, a] of claims.entries()) {
    for (const b of claims.slice(index + 1)) {
      const shared = overlap(a.ranges, b.ranges);
      if (shared.length > 0) {
        const pods = [a.pod.name, b.pod.name] as const;
        const violation = {
          kind: 'slots-claimed-twice',
          pods,
          slots: formatRanges(shared),
        } as const;
        found.push({
          check: 'slots-covered',
          code: 'slot-coverage',
          pod: null,
          violation,
          contradiction: true,
        });
      }
    }
  }
  // A pod that could not be asked may own the missing slots; then only what the others say counts.
  if (snapshot.unseen.length === 0 && snapshot.seen.length > 0) {
    const gaps = uncovered(claims.flatMap(({ ranges }) => ranges));
    if (gaps.length > 0) add(null, { kind: 'slots-unclaimed', slots: formatRanges(gaps) });
  }
  for (const { pod, server } of snapshot.seen) {
    if (server.clusterState !== 'ok') {
      add(pod.name, { kind: 'cluster-state', pod: pod.name, state: server.clusterState });
    }
    const misrouted = server.slots.find((range) => !matchesClusterNodes(server, range));
    if (misrouted) {
      const [first] = misrouted.nodes;
      const slots = formatRanges([misrouted]);
      const node = first ? nodeName(snapshot, first.id) : null;
      add(pod.name, { kind: 'slots-elsewhere', pod: pod.name, slots, node });
    }
    const gaps = uncovered(server.slots);
    if (gaps.length > 0) {
      add(pod.name, { kind: 'slots-unknown', pod: pod.name, slots: formatRanges(gaps) });
    }
  }
  return found;
}

/**
 * Whether an entry of CLUSTER SLOTS names first the one master that the same server's CLUSTER NODES
 * has for these slots, and then only replicas of it.
 */
function matchesClusterNodes({ nodes }: ServerView, range: SlotRange): boolean {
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
