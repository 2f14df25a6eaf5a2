import { traitsOf } from '../../fault/catalogue.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

/**
 * When a victim that we kept silent answered as another process, which ended the fault before its
 * release; µs since run start. Null for faults that a restart does not end.
 */
export function restartedAtUs(
  events: RunIndex['events'],
  fault: Pick<IndexedFault, 'name' | 'beginUs' | 'releaseUs' | 'endUs' | 'before'>,
  { uid }: Pick<FaultTarget, 'uid'>,
): number | null {
  const before = fault.before.views.get(uid)?.server?.runId;
  if (before === undefined || !traitsOf(fault.name).endsWithRestart) return null;
  const silent = { beginUs: fault.beginUs, endUs: fault.releaseUs ?? fault.endUs };
  const again = during(ofKind(events, 'view'), silent).find(
    ({ view }) => view.uid === uid && view.server !== null && view.server.runId !== before,
  );
  return again?.atUs ?? null;
}
