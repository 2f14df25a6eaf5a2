/** A killed or deleted master's return races with the election of its successor. */
import { isRaceOpen } from '../../expectations/kubelet-restart.ts';
import { traitsOf } from '../../fault/catalogue.ts';
import {
  defaultFault,
  type FaultRecord,
  type FaultTarget,
  restartFault,
  upgradeFault,
} from '../../model/fault.ts';
import { isAimed, stepOfFault } from '../../model/fault-step.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { secondMasters } from './second-masters.ts';
import { isHandoverOf, type Moments, momentsOf } from './timeline.ts';

type MasterReturn = NonNullable<FaultRecord['return']>;

/** Sentinels reconnect once a second, so they may give up a master that has been back this long, µs. */
const unnoticedUs = 1_000_000;

/** Null for another fault or victim, without automatic failover, and if the server never answered again. */
export function masterReturn(
  run: RunIndex,
  fault: IndexedFault,
  target: FaultTarget,
  moments: Moments,
): MasterReturn | null {
  const { events, timing, faultList } = run;
  const isDeletion = fault.name === defaultFault;
  // A Redis Cluster's master takes no writes until its peers have answered.
  const isRaced = isDeletion
    ? fault.return !== undefined || fault.before.sentinels.size > 0
    : traitsOf(fault).racesElection;
  if (!isRaced || target.role !== 'master' || !timing.promotion) return null;
  const back = firstAnswer(events, fault, target);
  if (!back) return null;
  const planned = fault.return ?? stepOfFault(faultList, fault.id)?.return;
  const asMaster = back.view.server?.replication.role === 'master';
  const returned = {
    when: stageAt(back.atUs, moments),
    ...(planned && { planned }),
    afterMs: Math.round((back.atUs - fault.beginUs) / 1000),
    asMaster,
    isRaceOpen: isDeletion
      ? asMaster && secondMasters(run, fault).some(({ pod }) => pod === target.pod)
      : isRaceOpen(timing.promotion, timing.spreadMs),
  };
  if (!isAimed({ ...fault, fault: fault.name })) return returned;
  const aim = isHandoverOf(run, fault, target) ? 'handover' : aimOf(run, fault, moments, returned);
  return { ...returned, aim };
}

/**
 * Whether the target came back as a second master, or in a rollout as a master that the Sentinels
 * went on to replace. Their election may have failed, but that is chance.
 */
export function wasRaceSeen(
  run: RunIndex,
  fault: IndexedFault,
  target: FaultTarget,
  { failedUs }: Moments,
): boolean {
  if (secondMasters(run, fault).some(({ pod }) => pod === target.pod)) return true;
  if (fault.name !== upgradeFault && fault.name !== restartFault) return false;
  if (target.role !== 'master' || fault.before.sentinels.size === 0 || failedUs === null)
    return false;
  const back = firstAnswer(run.events, fault, target);
  return back?.view.server?.replication.role === 'master' && back.atUs < failedUs;
}

function firstAnswer(events: RunIndex['events'], fault: IndexedFault, { uid, pod }: FaultTarget) {
  const runId = fault.before.views.get(uid)?.server?.runId;
  return during(ofKind(events, 'view'), fault).find(
    ({ view }) =>
      runId !== undefined && view.pod === pod && view.server && view.server.runId !== runId,
  );
}

/** Two starts of one pod differ by this much without any wait, µs. */
const startJitterUs = 500_000;

/** A late answer is no proof of a wait: the start may be slow, or sleep for a fixed time. */
function aimOf(
  run: RunIndex,
  fault: IndexedFault,
  { promotedUs, switchedUs }: Moments,
  { when, asMaster }: MasterReturn,
): NonNullable<MasterReturn['aim']> {
  // An aborted election discards no write, whatever the server did meanwhile.
  if (promotedUs === null || when === 'before-election') return 'missed';
  if (when === 'during-election') return 'hit';
  const late = fault.keptDownMs ? 'missed' : 'too-slow';
  const own = startOf(run, fault);
  if (asMaster || !own) return late;
  const others = run.faults.flatMap((one) =>
    one.name === defaultFault && !isAimed({ ...one, fault: one.name })
      ? (startOf(run, one) ?? [])
      : [],
  );
  const unhinderedUs = others.filter(({ metElection }) => !metElection).map(({ tookUs }) => tookUs);
  const usualUs = Math.max(0, ...unhinderedUs);
  const isOnTime = Math.max(own.createdUs + usualUs, own.runningUs) <= (switchedUs ?? promotedUs);
  if (isOnTime && own.tookUs - usualUs >= startJitterUs) return 'waited';
  // If a pod that came even earlier answered only after the election, no release could meet it.
  const isOutwaited = others.some(({ metElection, leadUs }) => metElection && leadUs > own.leadUs);
  return late === 'missed' && isOutwaited ? 'waited' : late;
}

/** How the pod started that replaced a deleted master; null if its server never answered. */
function startOf(run: RunIndex, fault: IndexedFault) {
  const [target] = fault.targets;
  const back = target && firstAnswer(run.events, fault, target);
  const states = during(ofKind(run.events, 'pod'), fault).filter(
    ({ pod }) => pod.uid === back?.view.uid,
  );
  if (!back || !states[0]) return null;
  const createdUs = states[0].atUs;
  const { promotedUs, switchedUs } = momentsOf(run, fault, [], target);
  const endUs = switchedUs ?? promotedUs;
  const running = states.find(({ pod }) => pod.containers.some(({ state }) => state !== 'waiting'));
  return {
    createdUs,
    runningUs: running?.atUs ?? back.atUs,
    tookUs: back.atUs - createdUs,
    /** How long before the election's end the pod was created. */
    leadUs: (endUs ?? 0) - createdUs,
    /** An election ended during the start, so the server may have waited for it. */
    metElection: endUs !== null && createdUs < endUs && endUs < back.atUs,
  };
}

/** An election lasts until clients are sent to the new master. */
function stageAt(atUs: number, moments: Moments): MasterReturn['when'] {
  const { failedUs, promotedUs, switchedUs } = moments;
  if (promotedUs === null)
    return failedUs !== null && failedUs <= atUs ? 'during-election' : 'before-election';
  if (atUs > (switchedUs ?? promotedUs)) return 'after-election';
  return atUs >= (failedUs ?? promotedUs) - unnoticedUs ? 'during-election' : 'before-election';
}
