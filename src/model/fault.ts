import type { Draw } from './target.ts';
import type { CheckVerdict } from './verdict.ts';

export const faultNames = [
  'master-delete',
  'replica-delete',
  'proxy-delete',
  'shard-delete',
  'all-delete',
  'pod-zero',
  'two-masters',
  'delete-with-claim',
  'rolling-restart',
  'image-upgrade',
  'process-kill',
  'process-pause',
  'partition',
  'partition-reset',
  'bus-partition',
  'node-stop',
  'node-drain',
  'loss',
  'dns',
  'maxmemory',
  'reshard',
  'scale',
  'operator-away',
  'noop',
  'none',
] as const;

/** The fault that a run injects by default. */
export const defaultFault: FaultName = 'master-delete';

export type FaultName = (typeof faultNames)[number];

/**
 * How much a fault takes away at once. A plan's `claims` say which of these classes the set-up must
 * survive.
 */
export type FaultClass = 'one-pod' | 'majority' | 'shard' | 'all';
export const faultClasses: readonly FaultClass[] = ['one-pod', 'majority', 'shard', 'all'];

/** `auto` keeps the victim down until its replica is promoted; `none` is a plain delete. */
export type HoldMode = 'auto' | 'none';

/**
 * How the set-up recovered. `promoted`: a replica took over. `restarted`: the same master came back
 * with its data. `wiped`: it came back without. `drifted`: other servers form the shards now.
 * `unrecovered`: it did not recover.
 */
export type RecoveryMode = 'promoted' | 'restarted' | 'wiped' | 'drifted' | 'unrecovered';

export interface FaultTarget {
  readonly pod: string;
  readonly uid: string;
  /** The container that runs the server. Old versions left out this field, `server` and `shard`. */
  readonly container?: string;
  /** The server's id: `POD_UID/CONTAINER`. */
  readonly server?: string;
  /** The name of the shard that the server belongs to; null when it belongs to none. */
  readonly shard?: string | null;
  /**
   * The pods of that shard, when the servers do not say to which shard they belong: several masters
   * under one set of Sentinels.
   */
  readonly members?: readonly string[];
  /** CLUSTER MYID; null outside cluster mode. */
  readonly nodeId: string | null;
  /** The process's run_id when the target was chosen; left out in cluster mode. */
  readonly runId?: string;
  readonly ip: string;
  /**
   * The role that the server reports; `sentinel` for a Sentinel, which may share its pod with a
   * server. A `proxy` is no server but stands in front of them.
   */
  readonly role: 'master' | 'slave' | 'sentinel' | 'proxy';
  /** Slot ranges as CLUSTER NODES prints them, e.g. `["0-5460"]`; null outside cluster mode. */
  readonly slots: readonly string[] | null;
}

/** The shard whose master the target was; null for a replica or a master without slots. */
export function masteredShard({ role, shard, slots }: FaultTarget): string | null {
  if (role !== 'master') return null;
  if (shard !== undefined) return shard;
  return slots === null || slots.length === 0 ? null : slots.join(' ');
}

/** The shards whose masters are among the targets. */
export function masteredShards(targets: readonly FaultTarget[]): readonly string[] {
  return targets.flatMap((target) => masteredShard(target) ?? []);
}

/** The target's role in the set-up, for people: `master of 0-5460`, `replica`. */
export function targetRoleText(target: FaultTarget): string {
  if (target.role === 'proxy') return 'proxy';
  if (target.role === 'sentinel') return 'Sentinel';
  return target.role === 'master' ? `master of ${masteredShard(target) ?? 'nothing'}` : 'replica';
}

/**
 * The id with which a target acknowledges writes: its node id, or its run_id outside cluster mode.
 */
export function acknowledgesAs({ nodeId, runId }: FaultTarget): string | null {
  return nodeId ?? runId ?? null;
}

/** The moments of one victim, ms since run start; null for a moment that did not happen. */
export interface FaultTimeline {
  readonly injectedMs: number | null;
  /** The observer's last successful write (INCR) to the victim's slots before the outage. */
  readonly lastAckMs: number | null;
  /** When the container exited. Predictions count from here. */
  readonly stoppedMs: number | null;
  /** When another server first flagged it `fail?` (PFAIL). */
  readonly suspectedMs: number | null;
  /** When another server first flagged it `fail`. */
  readonly failedMs: number | null;
  /** When the replica said that it is master and owns the slots. */
  readonly promotedMs: number | null;
  /** When a majority of the Sentinels named the new master (+switch-master). */
  readonly switchedMs: number | null;
  /**
   * The observer's first successful write to the victim's slots after the outage; it never retries
   * one.
   */
  readonly firstAckMs: number | null;
  /** The first successful request through the LoadBalancer after the outage. */
  readonly firstOkMs: number | null;
  /** When the EndpointSlice no longer listed the victim. */
  readonly endpointMs: number | null;
  readonly podReadyMs: number | null;
  /** When as many replicas were in sync as before the fault. */
  readonly redundantMs: number | null;
}

/**
 * When the others stopped hearing from a victim: its exit, or the injection when there is no exit
 * (a pause, a partition) or it was not observed. Predictions count from here.
 */
export function silentFromMs({
  stoppedMs,
  injectedMs,
}: Pick<FaultTimeline, 'stoppedMs' | 'injectedMs'>): number | null {
  return stoppedMs ?? injectedMs;
}

/** When the promotion is expected, ms counted from `silentFromMs`. */
export interface Prediction {
  readonly lowMs: number;
  readonly highMs: number;
}

/** One victim of one fault. All victims of a fault share its id, name and hold. */
export interface FaultRecord {
  readonly id: string;
  readonly name: FaultName;
  readonly hold: HoldMode;
  readonly target: FaultTarget;
  readonly mode: RecoveryMode;
  readonly timeline: FaultTimeline;
  readonly predictedMs: Prediction | null;
  readonly oldIp: string | null;
  readonly newIp: string | null;
  /** The worst finding about this fault, without expected failures. Old versions left it out. */
  readonly verdict?: CheckVerdict;
  /** The choices that the seed made; left out when there were none. */
  readonly draws?: readonly Draw[];
}
