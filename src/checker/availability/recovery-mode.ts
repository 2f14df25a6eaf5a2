import type { FaultTarget, RecoveryMode } from '../../model/fault.ts';
import { masteredShard } from '../../model/fault.ts';
import type { WorldState } from '../../topology/state.ts';
import { ownerText, successorOf } from '../../topology/successor.ts';
import type { Shard } from '../../topology/topology.ts';
import type { DataEffects } from '../load-analysis.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import type { Recovery } from '../structure/convergence.ts';
import type { Moments } from './timeline.ts';

/**
 * How the set-up came out of one fault, seen at one of its victims. `wiped` outranks `promoted`,
 * because promoting an empty replica loses data too. `drifted` outranks both good outcomes, because
 * it lasts.
 */
export function modeOf(
  run: RunIndex,
  fault: IndexedFault,
  {
    target,
    moments,
    recovery,
  }: {
    readonly target: FaultTarget;
    readonly moments: Moments;
    readonly recovery: Recovery;
  },
  effects: Pick<DataEffects, 'wasWiped'>,
  tookCanaries: boolean,
): RecoveryMode {
  // A Deployment's next Sentinel has another name.
  const isRenamed =
    target.role === 'sentinel' &&
    fault.before.pods.get(target.uid)?.pod.owner?.kind === 'ReplicaSet' &&
    !fault.after.pods.has(target.uid);
  if (target.role === 'proxy' || isRenamed)
    return readyAsBefore(fault, target) ? 'restarted' : 'unrecovered';
  const { topology } = run;
  const shard = masteredShard(target);
  const names = [target.pod, successorOf(topology, fault.after, target, fault.expectation)?.name];
  const after = target.role === 'sentinel' ? fault.after.sentinels : fault.after.views;
  const answers = [...after.values()].some(
    ({ pod, status }) => names.includes(pod) && status === 'ok',
  );
  // A server that served nothing has recovered as soon as it is back.
  if (shard === null && !answers) return 'unrecovered';
  // Writes may work again for a second and then stop, for example when every pod has only stale
  // peers.
  const silentAtTheEnd = [...fault.after.probes.values()].some(
    ({ key, slot, ok }) => !ok && shard !== null && topology.covers(shard, key, slot),
  );
  const outageLasts = silentAtTheEnd || (moments.lastAckUs !== null && moments.firstAckUs === null);
  const served = shard === null || topology.served(fault.after, shard);
  if (outageLasts || !served) return 'unrecovered';
  const lostAll = tookCanaries || (shard !== null && effects.wasWiped(fault, shard));
  if (lostAll && !keptDataSet(run, fault, shard)) return 'wiped';
  // A split, or a shard without its replica, is not just another arrangement: it is broken, and
  // another check fails.
  const whole = recovery.parts.at(-1)?.violations.length === 0;
  if (whole && isDrifted(fault, topology.shards(fault.after))) return 'drifted';
  return moments.promotedUs === null && !isReplaced(run, fault, target) ? 'restarted' : 'promoted';
}

/** A snapshot from before the load lacks its writes and canaries, and still has older keys. */
function keptDataSet({ events }: RunIndex, fault: IndexedFault, shard: string | null): boolean {
  return ofKind(events, 'data-verified').some(
    (one) =>
      one.faultId === fault.id &&
      one.shard === shard &&
      one.master &&
      one.error === null &&
      one.missing < one.keys,
  );
}

/**
 * Whether a replica is the master now although nothing that we know promotes one: a controller of
 * the user's own did. It keeps no predicted time, so it has no moment either.
 */
function isReplaced(
  { topology, timing }: RunIndex,
  { before, after, targets }: IndexedFault,
  target: FaultTarget,
): boolean {
  if (timing.promotion !== null) return false;
  return [...after.views.values()].some(
    (view) =>
      topology.claim(view, target) !== null &&
      before.pods.has(view.uid) &&
      !targets.some(({ uid }) => uid === view.uid),
  );
}

/** Whether the controller has as many ready pods as before. */
function readyAsBefore({ before, after }: IndexedFault, { uid }: FaultTarget): boolean {
  const victim = before.pods.get(uid)?.pod;
  const owner = victim ? ownerText(victim) : null;
  const ready = ({ pods }: WorldState) =>
    [...pods.values()].filter(
      ({ pod }) => pod.ready && !pod.terminating && ownerText(pod) === owner,
    ).length;
  return ready(after) >= ready(before);
}

/** The same nodes form other shards, because a replica moved to another master. */
function isDrifted(fault: IndexedFault, shards: readonly Shard[]): boolean {
  const before = fault.expectation.shards.map(({ members }) => members.join());
  const now = shards.map(({ members }) => members.join());
  const ids = (groups: readonly { members: readonly string[] }[]) =>
    groups
      .flatMap(({ members }) => members)
      .sort()
      .join();
  const sameNodes = ids(fault.expectation.shards) === ids(shards);
  return sameNodes && [...before].sort().join('|') !== [...now].sort().join('|');
}
