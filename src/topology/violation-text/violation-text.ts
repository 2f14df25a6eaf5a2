import type {
  ReplicationViolation,
  ReplicaViolation,
  Violation,
} from '../../model/verdict/violation.ts';
import { clusterText } from './cluster.ts';
import { presenceText } from './presence.ts';
import { replicaText, replicationText } from './replication.ts';

/** Formats a violation for users. No code parses the text. */
export function violationText(violation: Violation): string {
  switch (violation.kind) {
    case 'pods-unlisted':
    case 'pod-missing':
    case 'pod-not-ready':
    case 'never-seen':
    case 'not-looked-at':
    case 'unreadable':
    case 'unreachable':
    case 'no-answer':
      return presenceText(violation);
    case 'too-few-replicas':
    case 'link-down':
    case 'follows-no-master':
      return replicaText(violation);
    default:
      return isReplication(violation) ? replicationText(violation) : clusterText(violation);
  }
}

type Rest = Exclude<Violation, { kind: ReplicaViolation['kind'] }>;

const replicationKinds: Readonly<Record<ReplicationViolation['kind'], true>> = {
  'sentinel-unseen': true,
  'no-master': true,
  'too-many-masters': true,
  'too-few-masters': true,
  'lonely-master': true,
  'follows-itself': true,
  'follows-stranger': true,
  'follows-unnamed': true,
  'sentinels-disagree': true,
  'named-astray': true,
  'named-replica': true,
  'knows-no-master': true,
  'no-sentinel-knows': true,
  'master-flags': true,
  'below-quorum': true,
  tilt: true,
  'sentinel-count': true,
  'replica-count': true,
  'same-sentinel-id': true,
  'listed-twice': true,
  'service-astray': true,
};

function isReplication(violation: Rest): violation is ReplicationViolation {
  return violation.kind in replicationKinds;
}
