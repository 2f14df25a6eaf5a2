/** The moments that tell the run's own acts, a healing or a restart, from what the application did. */

import { budgetSlackMs } from '../../expectations/outage-budget.ts';
import { traitsOf } from '../../fault/catalogue.ts';
import type { Span } from '../../model/duration.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import type { Moments } from './timeline.ts';

/** When a new master took writes while the old one was still impaired; null when none did. */
export function takenOverUs(
  fault: Pick<IndexedFault, 'name' | 'traits' | 'releaseUs'>,
  { promotedUs, firstAckUs }: Partial<Pick<Moments, 'promotedUs' | 'firstAckUs'>> = {},
): number | null {
  const { budgetsFromHealing, endsByItself } = traitsOf(fault);
  if (!budgetsFromHealing || endsByItself) return null;
  const atUs = Math.max(promotedUs ?? Infinity, firstAckUs ?? Infinity);
  return atUs < (fault.releaseUs ?? 0) ? atUs : null;
}

interface OwnRestart extends Span {
  readonly watchedFromUs: number | undefined;
}

/** Kubernetes may report a container's exit this long after its next start was seen, µs. */
const statusLagUs = 3_000_000;

/** From the run's own stop of the server until its pod was ready and Redis took writes again. */
export function ownRestart(
  { events }: Pick<RunIndex, 'events'>,
  fault: IndexedFault,
): OwnRestart | null {
  const restart = ofKind(events, 'disk-recovery').find(
    ({ faultId, wait }) => faultId === fault.id && wait === 'restart',
  );
  if (!restart) return null;
  const { fromUs, atUs: startedUs, watchedFromUs } = restart;
  const backUs = (states: readonly { atUs: number; ok: boolean }[]): number => {
    const down = states.findLastIndex(({ ok, atUs }) => !ok && atUs <= startedUs + statusLagUs);
    return down < 0 ? 0 : (states.slice(down).find(({ ok }) => ok)?.atUs ?? 0);
  };
  const since = { beginUs: fromUs, endUs: fault.endUs };
  const readiness = during(ofKind(events, 'pod'), since)
    .filter(({ pod }) => pod.uid === fault.targets[0]?.uid)
    .map(({ atUs, pod }) => ({ atUs, ok: pod.ready }));
  const writes = Map.groupBy(during(ofKind(events, 'probe'), since), ({ key }) => key);
  const toUs = Math.max(startedUs, ...[readiness, ...writes.values()].map(backUs));
  return { fromUs, toUs, watchedFromUs };
}

/** Why the end of an outage proves no recovery; null when no act of the run ended it. */
export function rescuedByHealing(
  run: Pick<RunIndex, 'events'>,
  fault: IndexedFault,
  moments: Moments | undefined,
  { fromUs, toUs }: Span,
): string | null {
  const { releaseUs } = fault;
  if (releaseUs === null || fromUs > releaseUs || toUs <= releaseUs) return null;
  if (toUs > (ownRestart(run, fault)?.fromUs ?? Infinity)) {
    return 'it recovered only after the run had restarted the server, which may have ended the outage';
  }
  const replacedUs = takenOverUs(fault, moments);
  return replacedUs !== null && fromUs <= Math.max(replacedUs, releaseUs - budgetSlackMs * 1000)
    ? 'it recovered only after the replaced master was healed, so it may have stayed on that server'
    : null;
}
