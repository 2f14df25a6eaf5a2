import { quantity } from '../../model/text/quantity.ts';
import type { ClusterViolation, ReportedRole } from '../../model/verdict/violation.ts';
import { addressesText, nodeText, shortId } from './names.ts';

export function clusterText(violation: ClusterViolation): string {
  switch (violation.kind) {
    case 'no-own-line':
      return `${violation.pod} has no myself entry in CLUSTER NODES`;
    case 'own-address':
      return `${violation.pod} announces ${violation.own}, but its address is ${addressesText(violation.right)}`;
    case 'clients-astray':
      return violation.right === null
        ? `${violation.pod} sends clients to node ${shortId(violation.node.id)} at ${violation.address}, which matches no live pod`
        : `${violation.pod} sends clients of ${nodeText(violation.node)} to ${violation.address}, its address is ${addressesText(violation.right)}`;
    case 'peer-address':
      return violation.right === null
        ? `${violation.pod} lists node ${shortId(violation.node.id)} at ${violation.address}, which matches no live pod`
        : `${violation.pod} has ${nodeText(violation.node)} at ${violation.address}, its address is ${addressesText(violation.right)}`;
    case 'slots-claimed-twice':
      return `${violation.pods.join(' and ')} both claim the slots ${violation.slots}`;
    case 'slots-unclaimed':
      return `no master claims the slots ${violation.slots}`;
    case 'slots-unknown':
      return `${violation.pod} has no owner for the slots ${violation.slots}`;
    case 'slots-elsewhere':
      return `${violation.pod} sends clients of the slots ${violation.slots} to ${violation.node ? nodeText(violation.node) : 'no node'}, and lists another shard for them in CLUSTER NODES`;
    case 'cluster-state':
      return `${violation.pod} reports cluster_state ${violation.state ?? '(none)'}`;
    case 'no-node-id':
      return `${violation.pod} has no node id: is cluster mode off?`;
    case 'other-node': {
      const as = violation.as === null ? '' : ` as ${violation.as}`;
      return `${violation.pod} is node ${shortId(violation.id)} now and was ${shortId(violation.was)}${as} before the fault`;
    }
    case 'node-twice':
      return `${violation.pods.join(' and ')} both report node id ${shortId(violation.id)}`;
    case 'node-count':
      return `${violation.pod} knows ${quantity(violation.knows, 'node')}, expected ${violation.expected}`;
    case 'peer-flags':
      return `${violation.pod} flags ${nodeText(violation.node)} ${violation.flags.join(', ')}`;
    case 'two-roles':
      return `${violation.pod} reports ${violation.info} in INFO and ${violation.flags.join(',')} in CLUSTER NODES`;
    case 'pods-disagree': {
      const sides = violation.sides.map(
        ({ role, pods }) => `${roleText(role)} to ${pods.join(', ')}`,
      );
      return `the pods disagree on ${nodeText(violation.node)}: ${sides.join('; ')}`;
    }
    case 'unreplicated':
      return `${nodeText(violation.node)} serves ${violation.slots} without a replica in sync (before the fault: ${violation.before})`;
    case 'listed-replica-only':
      return `${violation.pod} is a replica in CLUSTER NODES and a master in INFO`;
    case 'unlisted-replica':
      return `${violation.pod} is a replica in INFO and has no master in CLUSTER NODES`;
    case 'follows-nobody':
      return `${violation.pod} follows ${nodeText(violation.node)}, which matches no live pod`;
    case 'dials-elsewhere':
      return `${violation.pod} connects to ${violation.dialled} for its master ${nodeText(violation.node)}, whose address is ${addressesText(violation.right)}`;
    case 'no-slots-owned':
      return 'no master owns any slot';
    case 'lonely-slots':
      return `${violation.pod} serves ${violation.slots} and has no replica in sync`;
  }
}

/** `master of 0-5460`, `replica of redis-0 (1a2b3c4d)`. */
export function roleText(role: ReportedRole): string {
  if ('slots' in role) return `master of ${role.slots}`;
  return `replica of ${role.of === null ? 'no node' : nodeText(role.of)}`;
}
