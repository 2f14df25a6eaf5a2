import type { ClusterViolation, ReportedRole } from '../../model/violation.ts';
import { addressesText, nodeText, shortId } from './names.ts';

export function clusterText(wrong: ClusterViolation): string {
  switch (wrong.kind) {
    case 'no-own-line':
      return `${wrong.pod} has no line about itself in CLUSTER NODES`;
    case 'own-address':
      return `${wrong.pod} says its own address is ${wrong.own}, it is ${addressesText(wrong.right)}`;
    case 'clients-astray':
      return wrong.right === null
        ? `${wrong.pod} sends clients to node ${shortId(wrong.node.id)} at ${wrong.address}, which no live pod is`
        : `${wrong.pod} sends clients of ${nodeText(wrong.node)} to ${wrong.address}, its address is ${addressesText(wrong.right)}`;
    case 'peer-address':
      return wrong.right === null
        ? `${wrong.pod} lists node ${shortId(wrong.node.id)} at ${wrong.address}, which no live pod is`
        : `${wrong.pod} has ${nodeText(wrong.node)} at ${wrong.address}, its address is ${addressesText(wrong.right)}`;
    case 'slots-claimed-twice':
      return `${wrong.pods.join(' and ')} both claim the slots ${wrong.slots}`;
    case 'slots-unclaimed':
      return `no master claims the slots ${wrong.slots}`;
    case 'slots-unknown':
      return `${wrong.pod} knows no owner of the slots ${wrong.slots}`;
    case 'slots-elsewhere':
      return `${wrong.pod} sends clients of the slots ${wrong.slots} to ${wrong.node ? nodeText(wrong.node) : 'nobody'}, and lists another shard for them in CLUSTER NODES`;
    case 'cluster-state':
      return `${wrong.pod} says cluster_state ${wrong.state ?? '(none)'}`;
    case 'no-node-id':
      return `${wrong.pod} has no node id: is cluster mode off?`;
    case 'other-node': {
      const as = wrong.as === null ? '' : ` as ${wrong.as}`;
      return `${wrong.pod} is node ${shortId(wrong.id)} now and was ${shortId(wrong.was)}${as} before the fault`;
    }
    case 'node-twice':
      return `${wrong.pods.join(' and ')} both say that they are node ${shortId(wrong.id)}`;
    case 'node-count':
      return `${wrong.pod} knows ${wrong.knows} nodes, expected ${wrong.expected}`;
    case 'peer-flags':
      return `${wrong.pod} flags ${nodeText(wrong.node)} ${wrong.flags.join(', ')}`;
    case 'two-roles':
      return `${wrong.pod} says ${wrong.info} in INFO and ${wrong.flags.join(',')} in CLUSTER NODES`;
    case 'pods-disagree': {
      const sides = wrong.sides.map(({ role, pods }) => `${roleText(role)} to ${pods.join(', ')}`);
      return `the pods disagree on ${nodeText(wrong.node)}: ${sides.join('; ')}`;
    }
    case 'unreplicated':
      return `${nodeText(wrong.node)} serves ${wrong.slots} without a replica in sync (before the fault: ${wrong.before})`;
    case 'listed-replica-only':
      return `${wrong.pod} is a replica in CLUSTER NODES and a master in INFO`;
    case 'unlisted-replica':
      return `${wrong.pod} is a replica in INFO and has no master in CLUSTER NODES`;
    case 'follows-nobody':
      return `${wrong.pod} follows ${nodeText(wrong.node)}, which no live pod is`;
    case 'dials-elsewhere':
      return `${wrong.pod} dials ${wrong.dialled} for its master ${nodeText(wrong.node)}, whose address is ${addressesText(wrong.right)}`;
    case 'no-slots-owned':
      return 'no master owns any slot';
    case 'lonely-slots':
      return `${wrong.pod} serves ${wrong.slots} and has no replica in sync`;
  }
}

/** `master of 0-5460`, `replica of redis-0 (1a2b3c4d)`. */
export function roleText(role: ReportedRole): string {
  if ('slots' in role) return `master of ${role.slots}`;
  return `replica of ${role.of === null ? 'nobody' : nodeText(role.of)}`;
}
