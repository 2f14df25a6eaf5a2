import type { Dose, DoseTraits } from '../dose.ts';
import type { FaultName, FaultTarget, HoldMode, Prediction } from '../fault.ts';
import { type FaultStep, faultId, numberOf } from '../fault-step.ts';
import type { PodState } from '../kube/pod.ts';
import type { Draw } from '../target.ts';
import type { ConsumersEvent } from './consumers.ts';
import type { ServiceClientsEvent } from './service-clients.ts';

/** A fault, and what was asked right before and after it. */
export type AroundFaultEvent =
  | UpgradeEvent
  | FirstStepEvent
  | OldValuesEvent
  | LoginEvent
  | ServiceEvent
  | WorkloadRolloutEvent
  | RolloutProgressEvent
  | FaultEvent
  | SentinelPodsEvent
  | ElectionDueEvent
  | ElectionForcedEvent
  | MasterElsewhereEvent
  | NotInjectedEvent
  | DoseEvent
  | RepeatEvent
  | ShortenedEvent
  | SnapshotEvent
  | RefusalEvent
  | ConsumersEvent
  | ServiceClientsEvent
  | MetricsEvent;

export interface FaultEvent {
  readonly kind: 'fault';
  readonly faultId: string;
  readonly name: FaultName;
  readonly hold: HoldMode;
  /**
   * `inject` and `injected` are the beginning and end of our own action; `landed` or `missed` is
   * what the target confirmed (`detail` says how); `release` and `released` are the beginning and
   * end of the release.
   */
  readonly stage: 'inject' | 'injected' | 'landed' | 'missed' | 'release' | 'released';
  /** With `injected`: whether something is kept down until a release. Old versions left it out. */
  readonly held?: boolean;
  /** With `inject`: when the master is to come back. Old versions have it only in the plan. */
  readonly return?: NonNullable<FaultStep['return']>;
  /** With `landed` or `missed`: how long the step's `return` kept the container down. */
  readonly keptDownMs?: number;
  readonly targets: readonly FaultTarget[];
  readonly predicted: Prediction | null;
  /** With `inject`: the choices that the seed made; left out when there were none. */
  readonly draws?: readonly Draw[];
  /** With `inject`, for a fault with parameters. Old versions left out both. */
  readonly dose?: Dose;
  readonly traits?: DoseTraits;
  readonly detail: string;
}

/** Before the first fault, where Sentinels have pods of their own. */
interface SentinelPodsEvent {
  readonly kind: 'sentinel-pods';
  readonly pods: readonly string[];
}

/** Before the first default fault, where Sentinels or a cluster should elect. */
interface ElectionDueEvent {
  readonly kind: 'election-due';
}

/** After the last default fault, if none has shown an election. */
interface ElectionForcedEvent {
  readonly kind: 'election-forced';
}

/** A rollout is about to begin, and the pod that goes first is not the master. */
interface MasterElsewhereEvent {
  readonly kind: 'master-elsewhere';
  readonly faultId: string;
  readonly pod: string;
  /** Why the run has not moved the master there. */
  readonly reason: string;
}

/** A step of the plan had no target, was refused, or waited in vain for its trigger. */
interface NotInjectedEvent {
  readonly kind: 'not-injected';
  /** The fault's position in the run, from 1. */
  readonly number: number;
  readonly reason: string;
}

/** What one hold of a fault measured of its dose, right before the release. */
interface DoseEvent {
  readonly kind: 'dose';
  readonly faultId: string;
  readonly reached: boolean;
  readonly detail: string;
}

/** A fault that is undecided, or that missed its return, is about to be injected again. */
interface RepeatEvent {
  readonly kind: 'repeat';
  /** The id of the new attempt. */
  readonly faultId: string;
  /** The id of the previous attempt. */
  readonly repeats: string;
}

/** The id of the latest attempt at the nth fault. */
export function attemptId(events: readonly { readonly kind: string }[], number: number): string {
  const repeats = events.filter((event): event is RepeatEvent => event.kind === 'repeat');
  return repeats.findLast((one) => numberOf(one.faultId) === number)?.faultId ?? faultId(number);
}

/** When a rollout last made progress; recorded when the wait for it ends. Old versions recorded none. */
interface RolloutProgressEvent {
  readonly kind: 'rollout-progress';
  readonly faultId: string;
  /** µs since run start. */
  readonly lastUs: number;
  /** The run gave up waiting for more. */
  readonly stalled: boolean;
}

/** A wait ended early, because its fault was a completed handover (rules/handover.ts). */
interface ShortenedEvent {
  readonly kind: 'shortened';
  readonly faultId: string;
  /** The hold after the promotion, or the stability window. */
  readonly wait: 'hold' | 'window';
  readonly toMs: number;
}

/** The pods that an upgrade adds and removes by changing replica counts, by name. */
export interface Resize {
  readonly addedServers: readonly string[];
  /** Added pods with a Sentinel, whether or not they have a data server too. */
  readonly addedSentinels: readonly string[];
  readonly removed: readonly string[];
}

export function changesReplicaCount({ addedServers, addedSentinels, removed }: Resize): boolean {
  return addedServers.length + addedSentinels.length + removed.length > 0;
}

/**
 * The API server's answer to the new set-up of an upgrade. A second one, with a refusal, follows if
 * Helm fails after the rollout has begun.
 */
export interface UpgradeEvent {
  readonly kind: 'rollout';
  readonly faultId: string;
  /** The API server's message; null when it accepted every object. */
  readonly refusal: string | null;
  /** The refusal is about a hook or a recreated Job that failed. */
  readonly hookFailed?: true;
  /** The refusal came from `helm upgrade`. */
  readonly byHelm?: true;
  /** What differs between the two set-ups, one line each and without values. */
  readonly changes: readonly string[];
  /** The workloads that the run restarted although their pod template is the same. */
  readonly restarted: readonly string[];
  /** The `restarted` workloads were restarted in a second step. Old versions used one step. */
  readonly inTwoSteps?: true;
  /** The workloads that kept their old configuration, because they never roll by themselves. */
  readonly notRestarted?: readonly string[];
  readonly resize: Resize;
  /** The servers or the Sentinels get another password. */
  readonly newPassword: boolean;
  readonly hidden?: HiddenChanges;
  /** With this, the event is recorded at the end of the rollout. */
  readonly operator?: OperatorRollout;
}

/** What an operator did about an upgrade. */
export interface OperatorRollout {
  /**
   * `stalled`: the pods or the topology did not become whole. Otherwise they did, and outdated pods
   * remain if it is `abandoned`, or `left-to-owner` by the resource's own update strategy.
   */
  readonly end: 'ended' | 'stalled' | 'abandoned' | 'left-to-owner';
  /** As `changed StatefulSet cache` and `set maxmemory on cache-0`; empty if nothing began. */
  readonly actions: readonly string[];
  /** When the last of them was seen, µs since run start; 0 without one. */
  readonly actedUs: number;
  /** How long nothing had happened at the end. */
  readonly idleMs: number;
  /** The uids of the fault's targets that were not replaced, and so are none. */
  readonly spared: readonly string[];
  /** The pods that lack their workload's newest revision. */
  readonly outdated: readonly string[];
  /** The workloads that have not rolled out, with their unready pods. */
  readonly unready: readonly Pick<WorkloadRolloutEvent, 'workload' | 'pods'>[];
  /** The Services that went with a changed resource. Their clients' routes decide about those. */
  readonly removed: readonly string[];
  /** The open questions about changed files of servers that kept running. */
  readonly undecided: readonly string[];
  /** The operator's last error; null without one. */
  readonly error: string | null;
}

/** The changes of an upgrade that the run cannot test, because of stand-ins or replaced images. */
export interface HiddenChanges {
  /** Changes that the run cannot make, each with what would decide. */
  readonly undecided: readonly string[];
  /** The run's assumptions, which a passing result lists. */
  readonly assumed: readonly string[];
}

/** The set-up after the first step of an upgrade, which restarts only what production would. */
export interface FirstStepEvent {
  readonly kind: 'first-step';
  readonly faultId: string;
  /** The watch, which began once the pods had rolled and the files had arrived; µs since run start. */
  readonly fromUs: number;
  readonly toUs: number;
  /** The mounted files that kept their old content, as `PATH in POD`. */
  readonly lateFiles: readonly string[];
  /** The workloads without a server that either step rolls, if they were ready before. */
  readonly workloads: readonly Pick<WorkloadRolloutEvent, 'workload' | 'pods' | 'ready'>[];
  /** What was wrong with the servers at the end of the watch. A missing answer is not certain. */
  readonly violations: readonly { readonly text: string; readonly isCertain: boolean }[];
  /** The probes and workers that worked before, and were not seen to work during the watch. */
  readonly silent: readonly string[];
  /** By how much INFO errorstats rose during the watch. */
  readonly errors: readonly {
    readonly pod: string;
    readonly name: string;
    readonly count: number;
  }[];
  /** Which of the two passwords the servers rejected. */
  readonly rejections: readonly {
    readonly pod: string;
    readonly password: 'old' | 'new';
    readonly answer: string;
  }[];
}

/** What changed in a server only when the second step of an upgrade restarted it. */
interface OldValuesEvent {
  readonly kind: 'old-values';
  readonly faultId: string;
  readonly pod: string;
  /** The names of settings, and `certificate`. */
  readonly names: readonly string[];
}

/** A server's answer to the password that an upgrade introduced, after the rollout. */
export interface LoginEvent {
  readonly kind: 'login';
  readonly faultId: string;
  readonly pod: string;
  /** Null when the server gave no answer. */
  readonly accepted: boolean | null;
  readonly answer: string;
}

/**
 * What answered at a port of a Service that both set-ups of an upgrade declare. Before the upgrade,
 * ports at which no Redis answers are left out. Old versions recorded none.
 */
export interface ServiceEvent {
  readonly kind: 'service';
  readonly faultId: string;
  readonly stage: 'before' | 'after';
  readonly service: string;
  /** Null when the Service has no port left. */
  readonly port: number | null;
  /** With `after`: the port of the event that this one is compared with. */
  readonly portBefore?: number | null;
  /** Null when the observer did not answer. */
  readonly reached: boolean | null;
  /** Null when the server did not say. */
  readonly role: 'server' | 'sentinel' | null;
  readonly answer: string;
  /** A server was not ready either, so the Service may not be to blame. */
  readonly serversUnready?: true;
}

/**
 * The pods of a workload without a server, such as a proxy, that an upgrade rolls: all of them before
 * it, and the new ones after it. Old versions recorded none.
 */
export interface WorkloadRolloutEvent {
  readonly kind: 'workload-rollout';
  readonly faultId: string;
  readonly stage: 'before' | 'after';
  /** As `Deployment proxy`. */
  readonly workload: string;
  readonly pods: readonly PodState[];
  /** Whether the desired number of pods became ready and stayed ready. */
  readonly ready: boolean;
  /** A server was not ready either, so the workload may not be to blame. */
  readonly serversUnready?: true;
}

/** The files of one pod that were saved under nodes/, and what its nodes.conf says. */
export interface SnapshotEvent {
  readonly kind: 'snapshot';
  readonly stage: 'before' | 'after';
  readonly faultId: string;
  readonly pod: string;
  readonly uid: string;
  /** The address on the `myself` line of nodes.conf; null when it could not be read. */
  readonly diskMyselfIp: string | null;
  /** Every (id, ip) in nodes.conf; empty when it could not be read. */
  readonly diskNodes: readonly { readonly id: string; readonly ip: string }[];
  /** The `cluster-announce-ip` in effect; `''` when it is not set, null when unknown. */
  readonly announceIp: string | null;
  readonly nodeTimeoutMs: number | null;
  /**
   * Whether the server writes its data to disk (`appendonly yes`, or any `save` points, because
   * those also save on SIGTERM); null when unknown. Old versions left it out.
   */
  readonly persists?: boolean | null;
  /**
   * Whether the server may return from a plain delete with its identity but not all its data,
   * judging by settings and manifests; null when unknown. Absent in old versions.
   */
  readonly mayForget?: boolean | null;
  /**
   * The server's data is known to end with its pod. Recorded only for the base of a pull request.
   */
  readonly endsWithPod?: true;
  /**
   * How long after losing its replicas the server stops taking writes (`min-replicas-max-lag`), ms;
   * null when it never does. Left out when this was not asked or answered.
   */
  readonly fencedAfterMs?: number | null;
  /**
   * The server is a replica that takes writes. Left out for any other server, and by old versions.
   */
  readonly writableReplica?: true;
  readonly error: string | null;
}

/** The answer of a server that must refuse a command without credentials. */
export interface RefusalEvent {
  readonly kind: 'refusal';
  readonly pod: string;
  /** The uid of the pod. Old versions left out this field and `faultId`. */
  readonly uid?: string;
  /** Null when there is no fault. */
  readonly faultId?: string | null;
  readonly stage: 'before' | 'during' | 'after';
  /**
   * The client that asked: `plain` is one without TLS; left out, it speaks as the server does but
   * has no password.
   */
  readonly client?: 'plain';
  readonly refused: boolean;
  readonly answer: string;
}

/** What the exporter in a server's pod reports about it, asked as Prometheus does. */
export interface MetricsEvent {
  readonly kind: 'metrics';
  readonly pod: string;
  /** The uid of the pod. */
  readonly uid: string;
  readonly container: string;
  readonly faultId: string;
  readonly stage: 'before' | 'after';
  /** `redis_up`; null when the exporter did not give it. */
  readonly up: boolean | null;
  /** The role that the exporter reports for its server; null when it reports none. */
  readonly role: string | null;
  /** The role that the server itself reported; null when it gave none. Old versions did not record it. */
  readonly server?: { readonly role: string | null };
  /** How many times in a row it was asked and gave this `up`; the last answer counts. */
  readonly asked: number;
  /** The reason when `up` is null. */
  readonly error: string | null;
  /** The flag, variable or address for which embedded's stand-in gave no metrics. */
  readonly refusal?: string;
}
