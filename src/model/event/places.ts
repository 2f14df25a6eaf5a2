import type { ServerFacts } from '../server-facts.ts';
import type { Place } from '../verdict/fix.ts';

/** A part of a set-up that a fix can be about. */
export type Anchor =
  /** Where the servers get this directive: a line of their configuration, or an argument. */
  | `setting ${string}`
  /** The same for `sentinel NAME`. */
  | `sentinel ${string}`
  /** Every line or argument with this directive, also one that a later one overrides. */
  | `directive ${string}`
  | `${'server' | 'sentinel'}-${'config' | 'script' | 'workload'}`
  /** The container's `args`, or else its `command`, or else the container. */
  | `${'server' | 'sentinel'}-command`
  | `server-${'startup' | 'liveness' | 'readiness'}-probe`
  | `app-${'liveness' | 'readiness'}-probe`
  /** The longest delay or period among the readiness and startup probes of a server's pod. */
  | 'server-readiness-delay'
  | 'server-pre-stop-hook'
  | 'server-grace-period'
  | 'server-memory-limit'
  | 'server-replicas'
  /** The volume at the servers' data directory, if it ends with the pod. */
  | 'ephemeral-data-volume'
  /** The setting that puts nodes.conf where it ends with the pod. */
  | 'ephemeral-nodes-conf'
  | 'appendonly-off'
  | 'requirepass-without-masterauth'
  /** The command of the start script that edits nodes.conf. */
  | 'address-rewrite'
  | 'crlf-script'
  | 'exporter'
  | 'master-service'
  /** The selector of any Service, for a check that names one. */
  | 'service'
  | 'app-workload'
  /** Any workload of the user's that runs no server. */
  | 'other-workload';

export interface AnchoredPlace {
  readonly anchor: Anchor;
  /** The workload whose pods the place applies to; for a Service, its own name. */
  readonly workload: string;
  readonly place: Place;
}

/**
 * Where the parts of the set-up are in the user's files, so that a fix has its place without those
 * files. It has no setting's value. Old versions did not record it.
 */
export interface PlacesEvent {
  readonly kind: 'places';
  /** These are the places in the new set-up of an upgrade. */
  readonly upgraded?: true;
  readonly places: readonly AnchoredPlace[];
  /** What snippets are written from. Old versions did not record it. */
  readonly servers?: readonly ServerFacts[];
  /** Absent in old versions. */
  readonly declared?: DeclaredFacts;
}

export type PodFeature = `${'liveness' | 'readiness' | 'startup'}Probe` | 'postStart' | 'preStop';

/** What the manifests say that tells causes apart, or rules advice out. */
export interface DeclaredFacts {
  /** `has`: the probes and hooks of any of the workload's containers. */
  readonly workloads: readonly { readonly name: string; readonly has: readonly PodFeature[] }[];
  readonly blockedLinks: readonly BlockedLink[];
  /** From the Jobs that form the set-up to its servers. Old versions did not record it. */
  readonly blockedJobs?: readonly BlockedLink[];
  /** The names of the Jobs that form the set-up. Old versions did not record it. */
  readonly formingJobs?: readonly string[];
  /** The names of the other workloads that administer the servers; left out without any. */
  readonly managers?: readonly string[];
  /**
   * Whether a sidecar, hook, probe, CronJob or background script may change a running server. Old
   * versions did not record it.
   */
  readonly mayRepair?: boolean;
  /** A proxy for the servers, in pods of its own. Old versions did not record it. */
  readonly proxy?: {
    readonly service: string;
    readonly workload: string;
    readonly place: Place;
    readonly blockedLinks: readonly BlockedLink[];
  };
}

/** Who connects to whom: replica to master, node to node, Sentinel to server, Sentinel to Sentinel. */
export type LinkPurpose = 'replication' | 'bus' | 'monitoring' | 'election';

/** A connection that the servers may need, and that their NetworkPolicies do not allow. */
export interface BlockedLink {
  readonly purpose: LinkPurpose | 'lookup' | 'forming' | 'proxying';
  /** A policy that isolates the pods in that direction. */
  readonly policy: Place;
  readonly direction: 'Ingress' | 'Egress';
  readonly from: { readonly workload: string };
  readonly to: { readonly workload: string; readonly port: number };
}
