/** A node's id, with its pod if a live one owns the id. */
export interface NodeName {
  readonly id: string;
  readonly pod: string | null;
}

/**
 * Violations of "every earlier pod exists, is ready and answers". `server` is a pod, or a server in
 * one.
 */
export type PresenceViolation =
  | { readonly kind: 'pods-unlisted'; readonly fromUs: number; readonly toUs: number }
  | { readonly kind: 'pod-missing'; readonly pod: string }
  | {
      readonly kind: 'pod-not-ready';
      readonly pod: string;
      readonly phase: string;
      readonly reason: string | null;
    }
  | { readonly kind: 'never-seen'; readonly server: string }
  | { readonly kind: 'not-looked-at'; readonly server: string; readonly error: string | null }
  | { readonly kind: 'unreadable'; readonly server: string; readonly error: string | null }
  | {
      readonly kind: 'unreachable';
      readonly server: string;
      readonly ready: boolean;
      readonly error: string | null;
    }
  | {
      readonly kind: 'no-answer';
      readonly server: string;
      readonly status: string;
      readonly error: string | null;
    };

/** The role that pods ascribe to a node: master of some slots, or replica of another node. */
export type ReportedRole =
  | { readonly slots: string }
  /** Null when it has no master. */
  | { readonly of: NodeName | null };

/**
 * Violations in a Redis Cluster. `right` has the addresses that lead to the node; null when no live
 * pod is that node. `slots` look like `0-5460, 7`.
 */
export type ClusterViolation =
  | { readonly kind: 'no-own-line'; readonly pod: string }
  | {
      readonly kind: 'own-address';
      readonly pod: string;
      readonly own: string;
      readonly right: readonly string[];
    }
  | {
      readonly kind: 'clients-astray' | 'peer-address';
      readonly pod: string;
      readonly node: NodeName;
      readonly address: string;
      readonly right: readonly string[] | null;
    }
  | {
      readonly kind: 'slots-claimed-twice';
      readonly pods: readonly [string, string];
      readonly slots: string;
    }
  | { readonly kind: 'slots-unclaimed'; readonly slots: string }
  | { readonly kind: 'slots-unknown'; readonly pod: string; readonly slots: string }
  | {
      readonly kind: 'slots-elsewhere';
      readonly pod: string;
      readonly slots: string;
      /** Where its CLUSTER SLOTS leads; null: nowhere. */
      readonly node: NodeName | null;
    }
  | { readonly kind: 'cluster-state'; readonly pod: string; readonly state: string | null }
  | { readonly kind: 'no-node-id'; readonly pod: string }
  | {
      readonly kind: 'other-node';
      readonly pod: string;
      readonly id: string;
      readonly was: string;
      /** The earlier name of its pod, if that was another. */
      readonly as: string | null;
    }
  | { readonly kind: 'node-twice'; readonly pods: readonly [string, string]; readonly id: string }
  | {
      readonly kind: 'node-count';
      readonly pod: string;
      readonly knows: number;
      readonly expected: number;
    }
  | {
      readonly kind: 'peer-flags';
      readonly pod: string;
      readonly node: NodeName;
      readonly flags: readonly string[];
    }
  | {
      readonly kind: 'two-roles';
      readonly pod: string;
      readonly info: string;
      readonly flags: readonly string[];
    }
  | {
      readonly kind: 'pods-disagree';
      readonly node: NodeName;
      readonly sides: readonly { readonly role: ReportedRole; readonly pods: readonly string[] }[];
    }
  | {
      readonly kind: 'unreplicated';
      readonly node: NodeName;
      readonly slots: string;
      readonly before: number;
      /** More nodes own slots than before, so too few are left to be their replicas. */
      readonly lacksNodes?: true;
    }
  | { readonly kind: 'listed-replica-only' | 'unlisted-replica'; readonly pod: string }
  | { readonly kind: 'follows-nobody'; readonly pod: string; readonly node: NodeName }
  | {
      readonly kind: 'dials-elsewhere';
      readonly pod: string;
      readonly dialled: string;
      readonly node: NodeName;
      readonly right: readonly string[];
    }
  | { readonly kind: 'no-slots-owned' }
  | { readonly kind: 'lonely-slots'; readonly pod: string; readonly slots: string };

/**
 * Violations about replicas, in cluster mode and outside. `master` is a node, or a pod or address.
 */
export type ReplicaViolation =
  | {
      readonly kind: 'too-few-replicas';
      readonly now: number;
      readonly before: number;
      readonly lacksNodes?: true;
    }
  | {
      readonly kind: 'link-down';
      readonly pod: string;
      readonly master: NodeName | string;
      readonly link: string | null;
      /** The address that it connects to matches no live pod. Left out otherwise. */
      readonly astray?: true;
    }
  | {
      readonly kind: 'follows-no-master';
      readonly pod: string;
      readonly master: NodeName | string;
    };

/**
 * Violations outside cluster mode. `name` is the Sentinels' name for a master; `who` is a pod, or
 * an address that leads to none.
 */
export type ReplicationViolation =
  | {
      readonly kind: 'sentinel-unseen';
      readonly sentinel: string | null;
      readonly there: number;
      readonly before: number;
    }
  | { readonly kind: 'no-master' }
  | {
      readonly kind: 'too-many-masters' | 'too-few-masters';
      readonly pods: readonly string[];
      readonly wanted: number;
    }
  | { readonly kind: 'lonely-master'; readonly master: string; readonly name: string }
  | { readonly kind: 'follows-itself'; readonly pod: string; readonly address: string }
  | { readonly kind: 'follows-stranger'; readonly pod: string; readonly address: string }
  | { readonly kind: 'follows-unnamed'; readonly pod: string; readonly master: string }
  | {
      readonly kind: 'sentinels-disagree';
      readonly name: string;
      readonly sides: readonly { readonly by: readonly string[]; readonly who: string }[];
    }
  | {
      readonly kind: 'named-astray' | 'named-replica';
      /** The Sentinels that say so; left out when all do. */
      readonly by?: readonly string[];
      readonly name: string;
      readonly who: string;
    }
  | { readonly kind: 'knows-no-master'; readonly sentinel: string; readonly name: string }
  | { readonly kind: 'no-sentinel-knows'; readonly name: string }
  | {
      readonly kind: 'master-flags';
      readonly sentinel: string;
      readonly name: string;
      readonly flags: readonly string[];
    }
  | {
      readonly kind: 'below-quorum';
      readonly sentinel: string;
      readonly reaches: number;
      readonly quorum: number;
    }
  | {
      readonly kind: 'same-sentinel-id';
      readonly sentinels: readonly string[];
      readonly id: string;
    }
  | { readonly kind: 'tilt'; readonly sentinel: string }
  | {
      readonly kind: 'sentinel-count';
      readonly sentinel: string;
      readonly name: string;
      readonly knows: number;
      readonly there: number;
      /** The entries that match no live Sentinel. Absent in old reports. */
      readonly astray?: readonly string[];
    }
  | {
      readonly kind: 'replica-count';
      readonly sentinel: string;
      readonly name: string;
      readonly knows: number;
      readonly there: number;
      /** The entries that match no live pod. */
      readonly astray: readonly string[];
    }
  | {
      readonly kind: 'listed-twice';
      readonly sentinel: string;
      readonly name: string;
      readonly pod: string;
      readonly addresses: readonly string[];
    }
  | {
      readonly kind: 'service-astray';
      readonly service: string;
      readonly addresses: readonly string[];
      readonly pod: string;
      readonly ips: readonly string[];
    };

/**
 * A broken invariant at one instant; topology/violation-text/ formats it. Kinds and fields are
 * stored in events, so their spelling is fixed.
 */
export type Violation =
  PresenceViolation | ClusterViolation | ReplicaViolation | ReplicationViolation;
