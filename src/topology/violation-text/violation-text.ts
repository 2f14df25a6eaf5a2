import type { ReplicationViolation, ReplicaViolation, Violation } from '../../model/violation.ts';
import { clusterText } from './cluster.ts';
import { presenceText } from './presence.ts';
import { replicaText, replicationText } from './replication.ts';

/** Describes in words what is wrong. The text is only for people; no code reads it. */
export function violationText(wrong: Violation): string {
  switch (wrong.kind) {
    case 'pods-unlisted':
    case 'pod-missing':
    case 'pod-not-ready':
    case 'never-seen':
    case 'not-looked-at':
    case 'unreadable':
    case 'unreachable':
    case 'no-answer':
      return presenceText(wrong);
    case 'too-few-replicas':
    case 'link-down':
    case 'follows-no-master':
      return replicaText(wrong);
    default:
      return isReplication(wrong) ? replicationText(wrong) : clusterText(wrong);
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

function isReplication(wrong: Rest): wrong is ReplicationViolation {
  return wrong.kind in replicationKinds;
}
