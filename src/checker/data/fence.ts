import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

/**
 * How long one of these pods' servers goes on taking writes without a replica, as set before the
 * fault, ms. Null: for ever. Undefined: the setting was not read.
 */
export function fencedAfterMs(
  { events }: Pick<RunIndex, 'events'>,
  fault: Pick<IndexedFault, 'id'>,
  uids: readonly string[],
): number | null | undefined {
  return ofKind(events, 'snapshot').find(
    ({ faultId, stage, uid }) => faultId === fault.id && stage === 'before' && uids.includes(uid),
  )?.fencedAfterMs;
}
