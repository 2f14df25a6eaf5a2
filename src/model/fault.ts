import type { fault } from './schema/fault.ts';
import type { faultClasses, faultNames } from './schema/names.ts';
import type { TypeOf } from './schema/nodes.ts';

// biome-ignore lint/performance/noBarrelFile: the names belong to these types, which are derived from them
export { faultClasses, faultNames } from './schema/names.ts';

/** The fault that a run injects by default. */
export const defaultFault: FaultName = 'master-delete';
/** The fault that the plan's `--to-*` set-up is for. */
export const upgradeFault = 'upgrade' satisfies FaultName;
/** Replaces the pods as an upgrade does, and changes nothing. */
export const restartFault = 'rolling-restart' satisfies FaultName;

export type FaultName = (typeof faultNames)[number];

/**
 * How much a fault takes away at once. A plan's `claims` say which of these classes the set-up must
 * survive.
 */
export type FaultClass = (typeof faultClasses)[number];

/** `auto` keeps the victim down until its replica is promoted; `none` is a plain delete. */
export type HoldMode = FaultRecord['hold'];

/**
 * How the set-up recovered. `promoted`: a replica took over. `restarted`: the same master came back
 * with its data. `wiped`: it came back without. `drifted`: other servers form the shards now.
 * `unrecovered`: it did not recover.
 */
export type RecoveryMode = FaultRecord['mode'];

export type FaultTarget = FaultRecord['target'];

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

/** Whether two faults hit the same roles, and the masters of the same shards. The pods may differ. */
export function haveSameRoles(one: readonly FaultTarget[], other: readonly FaultTarget[]): boolean {
  const rolesOf = (targets: readonly FaultTarget[]): string =>
    targets
      .map((target) => `${target.role} ${masteredShard(target)}`)
      .sort()
      .join();
  return rolesOf(one) === rolesOf(other);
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
export type FaultTimeline = FaultRecord['timeline'];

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
export type Prediction = NonNullable<FaultRecord['predictedMs']>;

/** One victim of one fault. All victims of a fault share its id, name and hold. */
export type FaultRecord = TypeOf<typeof fault>;
