/** A killed or deleted master's return races with the election of its successor. */
import { isRaceOpen } from '../../expectations/kubelet-restart.ts';
import { traitsOf } from '../../fault/catalogue.ts';
import { defaultFault, type FaultRecord, type FaultTarget } from '../../model/fault.ts';
import { isAimed, stepOfFault } from '../../model/fault-step.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { secondMasters } from './second-masters.ts';
import { isHandoverOf, type Moments } from './timeline.ts';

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
  const { events, timing, plan } = run;
  const isDeletion = fault.name === defaultFault;
  // A Redis Cluster's master takes no writes until its peers have answered.
  const isRaced = isDeletion
    ? fault.return !== undefined || fault.before.sentinels.size > 0
    : traitsOf(fault).racesElection;
  if (!isRaced || target.role !== 'master' || !timing.promotion) return null;
  const runId = fault.before.views.get(target.uid)?.server?.runId;
  const back = during(ofKind(events, 'view'), fault).find(
    ({ view }) => view.pod === target.pod && view.server && view.server.runId !== runId,
  );
  if (runId === undefined || !back) return null;
  const planned = fault.return ?? stepOfFault(plan.faults, fault.id)?.return;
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
  const aim = isHandoverOf(run, fault, target)
    ? 'handover'
    : aimOf(run, fault, moments, { ...returned, uid: back.view.uid });
  return { ...returned, aim };
}

function aimOf(
  { events }: RunIndex,
  fault: IndexedFault,
  { promotedUs, switchedUs }: Moments,
  { when, asMaster, uid }: MasterReturn & { readonly uid: string },
): NonNullable<MasterReturn['aim']> {
  // An aborted election discards no write, whatever the server did meanwhile.
  if (promotedUs === null || when === 'before-election') return 'missed';
  if (when === 'during-election') return 'hit';
  const started = during(ofKind(events, 'pod'), fault).find(
    ({ pod }) => pod.uid === uid && pod.containers.some(({ state }) => state !== 'waiting'),
  );
  if (!asMaster && started && started.atUs <= (switchedUs ?? promotedUs)) return 'waited';
  return fault.keptDownMs ? 'missed' : 'too-slow';
}

/** An election lasts until clients are sent to the new master. */
function stageAt(atUs: number, moments: Moments): MasterReturn['when'] {
  const { failedUs, promotedUs, switchedUs } = moments;
  if (promotedUs === null)
    return failedUs !== null && failedUs <= atUs ? 'during-election' : 'before-election';
  if (atUs > (switchedUs ?? promotedUs)) return 'after-election';
  return atUs >= (failedUs ?? promotedUs) - unnoticedUs ? 'during-election' : 'before-election';
}
