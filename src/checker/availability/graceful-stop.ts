/** How a pod stopped that was told to: whether it used up its grace period, or missed its handover. */
import { isGraceful, traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import { type FaultTarget, masteredShard } from '../../model/fault.ts';
import { podUidOf } from '../../topology/state.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { momentsOf } from './timeline.ts';

/** The deletion is seen up to a poll late, and the kubelet counts in whole seconds. */
const graceSlackMs = 1000;
/** After a hook that outlasts the grace period, the kill comes 2 s later. Otherwise it comes at once. */
const lateKillMs = 1500;
export const killedExitCode = 137;

export interface UsedUpGrace {
  /** `POD/CONTAINER`. */
  readonly subject: string;
  readonly container: string;
  /** `signal`: no hook was running at the end, so SIGTERM had been sent. Null: not known. */
  readonly heldUpBy: 'hook' | 'signal' | null;
  readonly text: string;
}

/**
 * The servers and Sentinels of the target's pod that still answered when the grace period ended.
 * Kubernetes has no Event for that, and reports a pod's containers only once all have ended, so the
 * observer's view counts. Null unless the pod was deleted with time to stop.
 */
export function usedUpGrace(
  { events }: Pick<RunIndex, 'events'>,
  fault: IndexedFault,
  target: FaultTarget,
): readonly UsedUpGrace[] | null {
  const deleted = deletionWithGrace(events, fault, target);
  if (!deleted || traitsOf(fault).isDrill) return null;
  const views = during(ofKind(events, 'view'), fault).filter(
    ({ view }) => podUidOf(view.uid) === target.uid,
  );
  return [...Map.groupBy(views, ({ view }) => view.uid)].flatMap(([uid, own]) => {
    const container = uid.split('/')[1] ?? target.container ?? '';
    const ended = own[own.findLastIndex(({ view }) => view.status === 'ok') + 1];
    const ranMs = ((ended?.atUs ?? 0) - deleted.atUs) / 1000;
    // The kubelet stops a native sidecar only after the other containers.
    const isLast = deleted.containers.some(({ name, sidecar }) => name === container && sidecar);
    if (isLast || ranMs < deleted.graceMs - graceSlackMs) return [];
    const subject = `${target.pod}/${container}`;
    const isOnTime = ranMs < deleted.graceMs + lateKillMs;
    return {
      subject,
      container,
      heldUpBy: heldUpBy(events, fault, target, container, isOnTime),
      text: `during fault ${fault.id}, ${subject} ran for ${formatMs(ranMs)} after its deletion; the grace period is ${formatMs(deleted.graceMs)}`,
    };
  });
}

/** Whether any container of the target's pod ran to the end of the grace period. */
export function podUsedUpGrace(
  { events }: Pick<RunIndex, 'events'>,
  fault: IndexedFault,
  target: FaultTarget,
): boolean {
  const { uid } = target;
  const deleted = deletionWithGrace(events, fault, target);
  const stopped = during(events, fault).find((event) =>
    event.kind === 'pod'
      ? event.pod.uid === uid && event.pod.containers.every(({ state }) => state === 'terminated')
      : event.kind === 'pod-gone' && event.uid === uid,
  );
  if (!deleted || !stopped) return false;
  return (stopped.atUs - deleted.atUs) / 1000 >= deleted.graceMs - graceSlackMs;
}

/** The kubelet sends SIGTERM once the hook has ended or the grace period is over. */
function heldUpBy(
  events: RunIndex['events'],
  fault: IndexedFault,
  { uid }: FaultTarget,
  container: string,
  isOnTime: boolean,
): UsedUpGrace['heldUpBy'] {
  const hasHook = ofKind(events, 'pre-stop').some((one) => one.containers.includes(container));
  if (!hasHook) return 'signal';
  if (!isOnTime) return 'hook';
  const exitCode = during(ofKind(events, 'pod'), fault)
    .findLast(({ pod }) => pod.uid === uid)
    ?.pod.containers.find(({ name }) => name === container)?.exitCode;
  if (typeof exitCode === 'number') return exitCode === killedExitCode ? 'signal' : 'hook';
  return hasFailedHook(events, fault, container) ? 'signal' : null;
}

function hasFailedHook(events: RunIndex['events'], { id }: IndexedFault, container: string) {
  return ofKind(events, 'hook-failed').some(
    (one) => one.faultId === id && (one.container ?? container) === container,
  );
}

/** Null unless the pod was deleted with enough time for a hook. */
function deletionWithGrace(events: RunIndex['events'], fault: IndexedFault, target: FaultTarget) {
  if (!isGraceful(fault)) return null;
  const deleted = during(ofKind(events, 'pod'), fault).find(
    ({ pod }) => pod.uid === target.uid && pod.terminating,
  );
  const graceMs = (deleted?.pod.graceSeconds ?? 0) * 1000;
  return deleted && graceMs > 2 * graceSlackMs
    ? { atUs: deleted.atUs, graceMs, containers: deleted.pod.containers }
    : null;
}

/** The master's hook that has a failover command and began none, although a replica was in sync. */
export function missedHandover(
  run: RunIndex,
  fault: IndexedFault,
  target: FaultTarget,
): { readonly container: string; readonly replica: string; readonly hasFailed: boolean } | null {
  const { events } = run;
  // Another target may be the replica or the Sentinel that the hook needs.
  if (fault.targets.length > 1) return null;
  const container = ofKind(events, 'pre-stop')
    .flatMap(({ withFailover = [] }) => withFailover)
    .find((hook) => podUidOf(hook) === target.uid)
    ?.split('/')[1];
  if (container === undefined || !deletionWithGrace(events, fault, target)) return null;
  const replica = replicaInSync(run, fault, target);
  if (!replica || !stoppedWithoutFailover(run, fault, target)) return null;
  return { container, replica: replica.pod, hasFailed: hasFailedHook(events, fault, container) };
}

function replicaInSync({ topology }: RunIndex, { before }: IndexedFault, master: FaultTarget) {
  const shard = masteredShard(master);
  if (shard === null) return undefined;
  return topology
    .targets(before)
    .find(
      (one) =>
        one.shard === shard && before.views.get(one.uid)?.server?.replication.masterLink === 'up',
    );
}

/** Whether nothing began before the peers missed the master, or before it took writes again. */
function stoppedWithoutFailover(run: RunIndex, fault: IndexedFault, target: FaultTarget): boolean {
  const { suspectedUs, promotedUs, firstAckUs } = momentsOf(run, fault, [], target);
  const untilUs = suspectedUs ?? (promotedUs === null ? firstAckUs : null);
  if (untilUs === null || (promotedUs ?? Infinity) < untilUs) return false;
  return !during(ofKind(run.events, 'view'), fault).some(
    ({ atUs, view }) =>
      atUs < untilUs &&
      view.sentinel?.masters.some(({ flags }) => flags.includes('failover_in_progress')),
  );
}
