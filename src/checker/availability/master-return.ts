/** A killed master's restart races with the election of its successor. */
import { isRaceOpen } from '../../expectations/kubelet-restart.ts';
import { traitsOf } from '../../fault/catalogue.ts';
import type { FaultRecord, FaultTarget } from '../../model/fault.ts';
import { stepOfFault } from '../../model/fault-step.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import type { Moments } from './timeline.ts';

type MasterReturn = NonNullable<FaultRecord['return']>;

/** Sentinels reconnect once a second, so they may give up a master that has been back this long, µs. */
const unnoticedUs = 1_000_000;

/** Null for another fault or victim, without automatic failover, and if the server never answered again. */
export function masterReturn(
  { events, timing, plan }: RunIndex,
  fault: IndexedFault,
  { uid, role }: FaultTarget,
  moments: Moments,
): MasterReturn | null {
  if (!traitsOf(fault).racesElection || role !== 'master' || !timing.promotion) return null;
  const runId = fault.before.views.get(uid)?.server?.runId;
  const back = during(ofKind(events, 'view'), fault).find(
    ({ view }) => view.uid === uid && view.server && view.server.runId !== runId,
  );
  if (runId === undefined || !back) return null;
  const planned = stepOfFault(plan.faults, fault.id)?.return;
  return {
    when: stageAt(back.atUs, moments),
    ...(planned && { planned }),
    afterMs: Math.round((back.atUs - fault.beginUs) / 1000),
    asMaster: back.view.server?.replication.role === 'master',
    isRaceOpen: isRaceOpen(timing.promotion, timing.spreadMs),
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
