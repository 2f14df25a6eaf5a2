import type { PodState } from '../../model/pod.ts';
import type { ClusterViolation, ReportedRole } from '../../model/violation.ts';
import type { CheckViolation } from '../state.ts';
import type { Expectation } from '../topology.ts';
import { roleText } from '../violation-text/cluster.ts';
import { formatRanges, rangesOf } from './slot-ranges.ts';
import {
  type ClusterSnapshot,
  lineAddress,
  mayBeUnseen,
  named,
  type ObservedPod,
  validAddressesOf,
} from './snapshot.ts';

const badFlags = ['fail', 'fail?', 'handshake', 'noaddr'] as const;

/** ID and KN: every pod has the node id that it had, and knows as many nodes as there were. */
export function identityViolations(
  snapshot: ClusterSnapshot,
  expectation: Expectation,
): CheckViolation[] {
  const found: CheckViolation[] = [];
  const holders = new Map<string, string>();
  for (const { pod, id, server } of snapshot.seen) {
    const before = snapshot.standsFor.get(pod.name) ?? pod.name;
    const wanted = expectation.ids.get(before);
    const as = before === pod.name ? null : before;
    if (!id) {
      found.push(identity('ID', pod.name, { kind: 'no-node-id', pod: pod.name }));
    } else if (wanted && id !== wanted && !replaced(snapshot, pod, wanted)) {
      const wrong = { kind: 'other-node', pod: pod.name, id, was: wanted, as } as const;
      found.push(identity('ID', pod.name, wrong));
    }
    const holder = id ? holders.get(id) : undefined;
    if (id && holder) {
      const wrong = { kind: 'node-twice', pods: [pod.name, holder], id } as const;
      found.push(identity('ID', pod.name, wrong));
    }
    if (id) holders.set(id, pod.name);
    const knows = server.nodes.length;
    const expected = expectation.nodeCount;
    if (knows !== expected) {
      found.push(identity('KN', pod.name, { kind: 'node-count', pod: pod.name, knows, expected }));
    }
  }
  return found;
}

/**
 * Whether a lost node was rightly replaced with a new one, by an operator, a sidecar or the pod's own
 * script: all others know the new one, and nobody needs the old id once no node remembers it.
 */
export function replaced(snapshot: ClusterSnapshot, { name }: PodState, was: string): boolean {
  const now = snapshot.seen.find(({ pod }) => pod.name === name)?.id;
  const lists = ({ server }: ObservedPod, id: string | null | undefined) =>
    server.nodes.some((node) => node.id === id);
  return snapshot.seen.every((seen) => lists(seen, now) && !lists(seen, was));
}

/**
 * PEER and FL: each line about another node has the address of the pod that owns the id, and no
 * failure flag.
 */
export function peerViolations(snapshot: ClusterSnapshot): CheckViolation[] {
  return snapshot.seen.flatMap((seen) => [
    ...wrongAddresses(snapshot, seen),
    ...wrongFlags(snapshot, seen),
  ]);
}

function wrongAddresses(snapshot: ClusterSnapshot, { pod, server }: ObservedPod): CheckViolation[] {
  const found: CheckViolation[] = [];
  for (const node of server.nodes) {
    if (node.flags.includes('myself') || node.flags.includes('handshake')) continue;
    const owner = snapshot.ownerOf.get(node.id);
    const address = lineAddress(node);
    if (!owner && mayBeUnseen(snapshot, address)) continue;
    if (owner && snapshot.addressesOf.get(owner.name)?.has(address)) continue;
    const right = validAddressesOf(snapshot, owner);
    const wrong = { pod: pod.name, node: named(snapshot, node.id), address, right };
    found.push(converged('PEER', pod.name, { kind: 'peer-address', ...wrong }));
  }
  return found;
}

function wrongFlags(snapshot: ClusterSnapshot, { pod, server }: ObservedPod): CheckViolation[] {
  return server.nodes.flatMap((node) => {
    const bad = badFlags.filter((flag) => node.flags.includes(flag));
    if (bad.length === 0) return [];
    const wrong = { pod: pod.name, node: named(snapshot, node.id), flags: bad };
    return [converged('FL', pod.name, { kind: 'peer-flags', ...wrong })];
  });
}

/**
 * AGR: all pods agree on every node's role, master and slots, and INFO agrees with CLUSTER NODES.
 */
export function agreementViolations(snapshot: ClusterSnapshot): CheckViolation[] {
  const found: CheckViolation[] = [];
  const opinions = new Map<string, Map<string, { role: ReportedRole; pods: string[] }>>();
  for (const { pod, server, myself } of snapshot.seen) {
    if (myself && !myself.flags.includes(server.replication.role)) {
      const { flags } = myself;
      const wrong = { pod: pod.name, info: server.replication.role, flags };
      found.push(converged('AGR', pod.name, { kind: 'two-roles', ...wrong }));
    }
    for (const node of server.nodes) {
      if (node.flags.includes('handshake')) continue;
      const role = node.flags.includes('master')
        ? { slots: formatRanges(rangesOf(node.slots.join(' '))) }
        : { of: node.masterId ? named(snapshot, node.masterId) : null };
      const byRole =
        opinions.get(node.id) ?? new Map<string, { role: ReportedRole; pods: string[] }>();
      const text = roleText(role);
      const side = byRole.get(text) ?? { role, pods: [] };
      side.pods.push(pod.name);
      byRole.set(text, side);
      opinions.set(node.id, byRole);
    }
  }
  for (const [id, byRole] of opinions) {
    if (byRole.size < 2) continue;
    const sides = [...byRole.values()];
    found.push(converged('AGR', null, { kind: 'pods-disagree', node: named(snapshot, id), sides }));
  }
  return found;
}

function identity(code: 'ID' | 'KN', pod: string, wrong: ClusterViolation): CheckViolation {
  return { check: 'identity-kept', code, pod, wrong };
}

function converged(
  code: 'PEER' | 'FL' | 'AGR',
  pod: string | null,
  wrong: ClusterViolation,
): CheckViolation {
  return { check: 'topology-converged', code, pod, wrong };
}
