import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import { type FaultTarget, masteredShard } from '../../model/fault.ts';
import { isGraceful } from '../availability/stop-modes.ts';
import { momentsOf } from '../availability/timeline.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

/** The preStop hooks that failed when a fault told their pod to stop, with what they printed. */
export function failedHooks(run: RunIndex) {
  const { events } = run;
  // A drill freezes the server, so no hook can work.
  const faults = run.faults.filter((fault) => !traitsOf(fault).isDrill);
  return ofKind(events, 'hook-failed')
    .filter(({ faultId }) => faults.some((fault) => fault.id === faultId && isGraceful(fault)))
    .map(({ faultId, pod, container, lines }) => ({
      subject: container === null ? pod : `${pod}/${container}`,
      message: `A preStop hook failed, so its pod may have stopped without what the hook is for, such as a handover${hasSentinelWithoutHook(run, faultId, pod) ? sentinelStops : ''}`,
      evidence: [
        `during fault ${faultId}, the hook of ${pod}${container === null ? '' : `/${container}`}: ${lines.join(' | ') || "its output is not available; look in the kubelet's log on that node"}`,
      ],
    }));
}

const sentinelStops =
  '. The Sentinel in that pod has no preStop hook, so it stops as soon as this hook begins';

/** A Sentinel's view has the id `PODUID/CONTAINER`. */
function hasSentinelWithoutHook(
  { events, faults }: RunIndex,
  faultId: string,
  pod: string,
): boolean {
  const target = faults.find(({ id }) => id === faultId)?.targets.find((one) => one.pod === pod);
  const hooked = ofKind(events, 'pre-stop').flatMap(({ containers }) => containers);
  return ofKind(events, 'view').some(({ view }) => {
    const [podUid, container] = view.uid.split('/');
    return podUid === target?.uid && container !== undefined && !hooked.includes(container);
  });
}

/** The deletion is seen up to a poll late, and the kubelet counts in whole seconds. */
const graceSlackMs = 1000;

/**
 * Servers with a preStop hook that still ran when the grace period ended. Kubernetes has no Event for
 * that, and reports a pod's containers only once all have ended, so the observer's view counts.
 */
export function hooksOverGrace(run: RunIndex) {
  const hooked = new Set(ofKind(run.events, 'pre-stop').flatMap(({ containers }) => containers));
  return run.faults.filter(isGraceful).flatMap((fault) =>
    fault.targets.flatMap((target) =>
      [...hooked].flatMap((container) => {
        const text = overGraceText(run, fault, target, container);
        if (text === null) return [];
        return {
          subject: `${target.pod}/${container}`,
          message:
            'A container with a preStop hook used up its grace period, which leaves the server at most 2 s to stop before it is killed. Shorten the hook or raise terminationGracePeriodSeconds',
          evidence: [text],
        };
      }),
    ),
  );
}

function overGraceText(
  { events }: RunIndex,
  fault: IndexedFault,
  target: FaultTarget,
  container: string,
): string | null {
  const deleted = deletionWithGrace(events, fault, target);
  if (!deleted) return null;
  const { graceMs } = deleted;
  const isData = container === target.container && target.role !== 'sentinel';
  const server = isData ? target.uid : `${target.uid}/${container}`;
  const views = ofKind(events, 'view').filter(({ view }) => view.uid === server);
  const lastOk = views.findLastIndex(({ view }) => view.status === 'ok');
  const ended = lastOk < 0 ? undefined : views[lastOk + 1];
  const ranMs = ((ended?.atUs ?? 0) - deleted.atUs) / 1000;
  if (ranMs < graceMs - graceSlackMs) return null;
  return `during fault ${fault.id}, ${target.pod}/${container} ran for ${formatMs(ranMs)} after its deletion; the grace period is ${formatMs(graceMs)}`;
}

/** Null unless the pod was deleted with enough time for a hook. */
function deletionWithGrace(events: RunIndex['events'], fault: IndexedFault, target: FaultTarget) {
  const deleted = during(ofKind(events, 'pod'), fault).find(
    ({ pod }) => pod.uid === target.uid && pod.terminating,
  );
  const graceMs = (deleted?.pod.graceSeconds ?? 0) * 1000;
  return deleted && graceMs > 2 * graceSlackMs ? { atUs: deleted.atUs, graceMs } : null;
}

/** The hooks of masters that have a failover command, and neither failed nor began a failover. */
export function hooksWithoutHandover(run: RunIndex) {
  const { events, faults } = run;
  const hooks = new Set(
    ofKind(events, 'pre-stop').flatMap(({ withFailover = [] }) => withFailover),
  );
  return faults.filter(isGraceful).flatMap((fault) =>
    [...hooks].flatMap((hook) => {
      const [uid, container] = hook.split('/');
      // Another target may be the replica or the Sentinel that the hook needs.
      const [target, another] = fault.targets;
      if (!target || another || target.uid !== uid) return [];
      const hasFailed = ofKind(events, 'hook-failed').some(
        (one) => one.faultId === fault.id && (one.container ?? container) === container,
      );
      if (hasFailed || !deletionWithGrace(events, fault, target)) return [];
      const replica = replicaInSync(run, fault, target);
      if (!replica || !stoppedWithoutFailover(run, fault, target)) return [];
      return {
        message:
          "The master's preStop hook has a failover command, but no failover was seen to begin, so a planned stop interrupts writes as a crash does",
        evidence: [
          `during fault ${fault.id}, ${target.pod}/${container} ran its hook and handed nothing over, although ${replica.pod} was in sync`,
        ],
      };
    }),
  );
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
