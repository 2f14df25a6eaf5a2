/** What was read from a cluster. Its objects and logins hold secrets, so it is never stored. */

import type { KubeObject } from '../model/kube/kube-object.ts';
import type { PodState } from '../model/kube/pod.ts';
import type { NodeView } from '../model/view.ts';
import type { WorldState } from '../topology/state.ts';
import type { ServerAnswers } from './read/read-profile.ts';

export interface LiveCluster {
  readonly context: string;
  /** Whether a pod's service account was used, whose context no kubeconfig has. */
  readonly isInCluster: boolean;
  /** The namespaces that have a Redis. */
  readonly namespaces: readonly LiveNamespace[];
  /** The namespaces that could not be read. */
  readonly unread: readonly { readonly namespace: string; readonly reason: string }[];
  /** What else could not be read, with the right that would allow it. */
  readonly notes: readonly string[];
}

export interface LiveNamespace {
  readonly name: string;
  /** As the API server lists them, with the pods, and the Secrets that the Redis pods name. */
  readonly exported: readonly KubeObject[];
  /** The same without their status, and without those that others of them created. */
  readonly objects: readonly KubeObject[];
  readonly redises: readonly LiveRedis[];
}

/** The servers and Sentinels that belong together. */
export interface LiveRedis {
  readonly namespace: string;
  /** Among the namespace's `objects`; those of data servers come first. */
  readonly workloads: readonly KubeObject[];
  /** Null when its pods have no label of their own. */
  readonly selector: string | null;
  /** The operator's resource that owns a workload. */
  readonly owner: Readonly<Partial<Record<'apiVersion' | 'kind' | 'name', string>>> | null;
  readonly servers: readonly LiveServer[];
  readonly world: WorldState;
  readonly services: readonly LiveService[];
  /** The names of the namespace's Services and host aliases; null if a pod has a search list of its own. */
  readonly shortNames: readonly string[] | null;
  /** The ready addresses of each Service that should lead to the master alone. */
  readonly masterServices: ReadonlyMap<string, readonly string[]>;
  readonly brokenServices: readonly BrokenService[];
  /** Of all masters together; null when one may be unread. */
  readonly dataBytes: number | null;
  /** The zones of its pods' nodes; empty when unknown. */
  readonly zones: readonly string[];
  readonly clients: readonly LiveClient[];
}

export interface LiveService {
  readonly name: string;
  /** The data servers' pods that it selects. */
  readonly pods: readonly string[];
  /** Those of `pods` that have the name POD.SERVICE, because the Service is their subdomain. */
  readonly namedPods: readonly string[];
  readonly ports: readonly number[];
  readonly leadsToData: boolean;
  /** Whether it may lead each connection of one client to another pod. */
  readonly isBalanced: boolean;
}

/** A Service with the port of the servers or Sentinels that reaches none of them. */
export interface BrokenService {
  readonly text: string;
  /** False if nobody may use the Service, or if a sidecar may answer. */
  readonly isSure: boolean;
}

/** A workload that has connections to a Redis. */
export interface LiveClient {
  /** Null for the addresses of no known pod, which are counted together. */
  readonly workload: Workload | null;
  readonly connections: number;
  /** The pods of the servers and Sentinels that it is connected to. */
  readonly connectedTo: readonly string[];
}

export interface Workload {
  readonly namespace: string;
  readonly kind: string;
  readonly name: string;
}

export interface LiveServer extends Asked {
  readonly kind: 'data' | 'sentinel';
  readonly pod: PodState;
  readonly workload: KubeObject;
  readonly container: string;
  /** Of its container; null without one. */
  readonly memoryLimitBytes: number | null;
  /** The name of a Secret with its password that changed after a Sentinel logged in. */
  readonly changedSecret?: string;
  /** The `min-replicas-to-write` of the manifests, where INFO shows a fence and CONFIG GET was not read. */
  readonly declaredFence?: number;
}

/** A Secret that was written again after its creation. */
export interface ChangedSecret {
  readonly namespace: string;
  readonly name: string;
  readonly changedAtMs: number;
  readonly values: readonly string[];
}

export const stillLoading = 'it is loading its data';

/** What asking one server gave. A server that does not run has only a view. */
export interface Asked {
  readonly view: NodeView;
  /** Why a running server could not be read. */
  readonly unread?: string;
  /** Beside `unread`, when the server itself answered that it takes no client: `it has reached maxclients`. */
  readonly turnsAway?: string;
  /** Connections by IP address, or why they were not listed. */
  readonly connections?: Readonly<Record<string, number>> | string;
  readonly state?: DataState;
  /** Of a Sentinel: whether the others may ask for its vote; null when it does not say. */
  readonly givesVote?: boolean | null;
  /** Of a Sentinel that lists its clients: the start of the id of each Sentinel among them. */
  readonly linkedIds?: readonly string[];
}

export interface DataState {
  readonly profile: ServerAnswers;
  /** The settings in force that the server tells, by CONFIG name. None is a password. */
  readonly settings: Readonly<Record<string, string>>;
  /** The fields of INFO at the two readings, and the time between them. */
  readonly first: ReadonlyMap<string, string>;
  readonly second: ReadonlyMap<string, string>;
  readonly elapsedMs: number;
  /** How often each command has run since the server's start, by its name in INFO commandstats. */
  readonly calls: ReadonlyMap<string, number>;
  /** The clients that wait in a command which never waits by itself, at the two readings. */
  readonly heldClients: readonly [number, number];
  /** Whether a Sentinel is among its clients. */
  readonly isWatched: boolean;
  /** When the first of those logged in, if the server has since run a command that can change a password. */
  readonly watchedSinceMs?: number;
  /** Those of the commands that a Sentinel promotes with that it lacks or denies; null when it does not say. */
  readonly lacksCommands: readonly string[] | null;
  /** Those of `lacksCommands` that its ACL provably denies to every Sentinel that is logged in. */
  readonly deniesCommands: readonly string[];
  /** Its login at a master, with the password's SHA-256 or null for none; null when unknown. */
  readonly sends: { readonly user: string; readonly digest: string | null } | null;
  /** The SHA-256 of each user's passwords, or `any`. A user that is left out is unknown. */
  readonly accepts: ReadonlyMap<string, readonly string[] | 'any'>;
  /** Whether the default user lacks a password, so that protected mode would apply; null when unknown. */
  readonly hasNoPassword: boolean | null;
}
