import type { PodState } from '../../model/kube/pod.ts';
import type { ClusterViolation, ReportedRole } from '../../model/verdict/violation.ts';
import type { CheckViolation } from '../state.ts';
import type { Expectation } from '../topology.ts';
import { roleText } from '../violation-text/cluster.ts';
import { formatRanges, rangesOf } from './slot-ranges.ts';
import {
  type ClusterSnapshot,
  lineAddress,
  mayBeUnobservedPod,
  nodeName,
  type ObservedPod,
  validAddressesOf,
} from './snapshot.ts';

const failureFlags = ['fail', 'fail?', 'handshake', 'noaddr'] as const;

/** Every pod keeps its node id and knows as many nodes as before the fault. */
export function identityViolations(
  snapshot: ClusterSnapshot,
  expectation: Expectation,
): CheckViolation[] {
  const found: CheckViolation[] = [];
  const podById = new Map<string, string>();
  for (const { pod, id, server } of snapshot.seen) {
    const before = snapshot.replaces.get(pod.name) ?? pod.name;
    const expectedId = expectation.ids.get(before);
    const as = before === pod.name ? null : before;
    if (!id) {
      found.push(identityViolation('node-id', pod.name, { kind: 'no-node-id', pod: pod.name }));
    } else if (expectedId && id !== expectedId && !wasReplaced(snapshot, pod, expectedId)) {
      const violation = { kind: 'other-node', pod: pod.name, id, was: expectedId, as } as const;
      found.push(identityViolation('node-id', pod.name, violation));
    }
    const duplicate = id ? podById.get(id) : undefined;
    if (id && duplicate) {
      const violation = { kind: 'node-twice', pods: [pod.name, duplicate], id } as const;
      found.push(identityViolation('node-id', pod.name, violation));
    }
    if (id) podById.set(id, pod.name);
    const knows = server.nodes.length;
    const expected = expectation.nodeCount;
    if (knows !== expected) {
      found.push(
        identityViolation('known-nodes', pod.name, {
          kind: 'node-count',
          pod: pod.name,
          knows,
          expected,
        }),
      );
    }
  }
  return found;
}

/**
 * Whether a lost node was fully replaced (by an operator, a sidecar or a start script): every node
 * lists the new id and none lists the old one.
 */
export function wasReplaced(
  snapshot: ClusterSnapshot,
  { name }: PodState,
  previousId: string,
): boolean {
  const currentId = snapshot.seen.find(({ pod }) => pod.name === name)?.id;
  const lists = ({ server }: ObservedPod, id: string | null | undefined) =>
    server.nodes.some((node) => node.id === id);
  return snapshot.seen.every((seen) => lists(seen, currentId) && !lists(seen, previousId));
}

/**
 * Each peer entry in CLUSTER NODES has the address of the pod that owns the id, and no failure
 * flag.
 */
export function peerViolations(snapshot: ClusterSnapshot): CheckViolation[] {
  return snapshot.seen.flatMap((seen) => [
    ...peerAddressViolations(snapshot, seen),
    ...peerFlagViolations(snapshot, seen),
  ]);
}

function peerAddressViolations(
  snapshot: ClusterSnapshot,
  { pod, server }: ObservedPod,
): CheckViolation[] {
  const found: CheckViolation[] = [];
  for (const node of server.nodes) {
    if (node.flags.includes('myself') || node.flags.includes('handshake')) continue;
    const owner = snapshot.ownerOf.get(node.id);
    const address = lineAddress(node);
    if (!owner && mayBeUnobservedPod(snapshot, address)) continue;
    if (owner && snapshot.addressesOf.get(owner.name)?.has(address)) continue;
    const validAddresses = validAddressesOf(snapshot, owner);
    const violation = {
      pod: pod.name,
      node: nodeName(snapshot, node.id),
      address,
      right: validAddresses,
    };
    found.push(
      convergenceViolation('peer-address', pod.name, { kind: 'peer-address', ...violation }),
    );
  }
  return found;
}

function peerFlagViolations(
  snapshot: ClusterSnapshot,
  { pod, server }: ObservedPod,
): CheckViolation[] {
  return server.nodes.flatMap((node) => {
    const flags = failureFlags.filter((flag) => node.flags.includes(flag));
    if (flags.length === 0) return [];
    const violation = { pod: pod.name, node: nodeName(snapshot, node.id), flags };
    return [convergenceViolation('failure-flags', pod.name, { kind: 'peer-flags', ...violation })];
  });
}

/** All pods agree on every node's role, master and slots, and INFO agrees with CLUSTER NODES. */
export function agreementViolations(snapshot: ClusterSnapshot): CheckViolation[] {
  const found: CheckViolation[] = [];
  const rolesByNode = new Map<string, Map<string, { role: ReportedRole; pods: string[] }>>();
  for (const { pod, server, myself } of snapshot.seen) {
    if (myself && !myself.flags.includes(server.replication.role)) {
      const { flags } = myself;
      const violation = { pod: pod.name, info: server.replication.role, flags };
      found.push(
        convergenceViolation('role-agreement', pod.name, { kind: 'two-roles', ...violation }),
      );
    }
    for (const node of server.nodes) {
      if (node.flags.includes('handshake')) continue;
      const role = node.flags.includes('master')
        ? { slots: formatRanges(rangesOf(node.slots.join(' '))) }
        : { of: node.masterId ? nodeName(snapshot, node.masterId) : null };
      const byRole =
        rolesByNode.get(node.id) ?? new Map<string, { role: ReportedRole; pods: string[] }>();
      const text = roleText(role);
      const side = byRole.get(text) ?? { role, pods: [] };
      side.pods.push(pod.name);
      byRole.set(text, side);
      rolesByNode.set(node.id, byRole);
    }
  }
  for (const [id, byRole] of rolesByNode) {
    if (byRole.size < 2) continue;
    const sides = [...byRole.values()];
    found.push(
      convergenceViolation('role-agreement', null, {
        kind: 'pods-disagree',
        node: nodeName(snapshot, id),
        sides,
      }),
    );
  }
  return found;
}

function identityViolation(
  code: 'node-id' | 'known-nodes',
  pod: string,
  violation: ClusterViolation,
): CheckViolation {
  return { check: 'identity-kept', code, pod, violation };
}

function convergenceViolation(
  code: 'peer-address' | 'failure-flags' | 'role-agreement',
  pod: string | null,
  violation: ClusterViolation,
): CheckViolation {
  return { check: 'topology-converged', code, pod, violation };
}
