/** Whether an application must recover before the run releases a fault's victims. */
import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import { traitsOf } from '../../../fault/catalogue.ts';
import { formatMs } from '../../../model/duration.ts';
import { type FaultTarget, masteredShard } from '../../../model/fault.ts';
import { stepOfFault } from '../../../model/fault-step.ts';
import { applies } from '../../expectations.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { rescuedByHealing } from '../full-disk.ts';
import type { Moments } from '../timeline.ts';

/**
 * Whether an application has to recover while the fault's victims are still held: replicas have
 * taken over from the masters, or the victims are silent and no master is among them.
 */
export function mustRecoverWhileHeld(
  { held, targets, ...fault }: Pick<IndexedFault, 'name' | 'traits' | 'held' | 'targets'>,
  arePromoted: boolean,
): boolean {
  if (!(held || traitsOf(fault).budgetsFromHealing) || !applies('probe-recovers', fault))
    return false;
  if (targets.some((target) => masteredShard(target) !== null)) return arePromoted;
  return traitsOf(fault).ends !== 'exit';
}

export interface VictimMoments {
  readonly target: FaultTarget;
  readonly moments: Moments;
}

/** An outage of an application, µs since run start. */
interface Outage {
  /** The last success before the outage. */
  readonly fromUs: number;
  readonly recoveredUs: number;
}

/**
 * Why an outage within the budget proves nothing: it lasted until the victim returned, which wakes
 * clients that a lost machine would have left waiting, or until the run restarted the server. Null
 * when it ended without that.
 */
export function rescuedByRelease(
  run: Pick<RunIndex, 'plan' | 'events' | 'faultList'>,
  { fault, victims }: { readonly fault: IndexedFault; readonly victims: readonly VictimMoments[] },
  { fromUs, recoveredUs }: Outage,
): string | null {
  const { releaseUs } = fault;
  if (releaseUs === null || recoveredUs <= releaseUs) return null;
  if (traitsOf(fault).budgetsFromHealing) {
    return rescuedByHealing(run, fault, victims[0]?.moments, { fromUs, toUs: recoveredUs });
  }
  const promotionsUs = victims
    .filter(({ target }) => masteredShard(target) !== null)
    .map(({ moments }) => moments.promotedUs ?? Number.POSITIVE_INFINITY);
  const promotedUs = Math.max(fault.injectedUs ?? fault.beginUs, ...promotionsUs);
  if (!mustRecoverWhileHeld(fault, promotedUs < releaseUs)) return null;
  // A pause that began shortly before the release is not the one that the fault caused.
  if (fromUs > Math.max(promotedUs, releaseUs - budgetSlackMs * 1000)) return null;
  const { awayMs } = stepOfFault(run.faultList, fault.id) ?? run.plan.faults;
  const pods = fault.targets.map(({ pod }) => pod).join(', ');
  const why = `it recovered only after ${pods} came back, ${formatMs((releaseUs - fromUs) / 1000)} into the outage, so that return may have ended it`;
  return awayMs === null || fault.traits?.decidesOnly ? why : `${why}; run again without --away`;
}
