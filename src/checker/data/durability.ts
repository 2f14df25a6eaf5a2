import { syncedWithinMs } from '../../expectations/durability.ts';
import { formatMs } from '../../model/duration.ts';
import type { DurabilityEvent } from '../../model/event/disk.ts';
import type { FaultRecord, FaultTarget } from '../../model/fault.ts';
import { masteredShard } from '../../model/fault.ts';
import { allowedLossText, lossAllowedBy } from '../../model/save-rules.ts';
import type { Moments } from '../availability/timeline.ts';
import { stalledMs } from '../guards/host-stalls.ts';
import type { OpIndex } from '../history.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

/** What the target said before a power loss or a lone server's crash; null for any other fault. */
export function durabilityOf(
  { events }: Pick<RunIndex, 'events'>,
  faultId: string,
  { uid }: Pick<FaultTarget, 'uid'>,
): DurabilityEvent | null {
  const all = ofKind(events, 'durability');
  return all.find((event) => event.faultId === faultId && event.uid === uid) ?? null;
}

/** Whether the server has an append-only file and did not say when it syncs it. */
export function isPromiseUnknown({ appendOnly, appendfsync }: DurabilityEvent): boolean {
  return appendOnly && appendfsync === null;
}

/** The last moment at which a server that lost its power is known to have run, µs. */
export function lastAliveUs({ beginUs, injectedUs }: IndexedFault, { lastAckUs }: Moments): number {
  return Math.max(beginUs, Math.min(lastAckUs ?? beginUs, injectedUs ?? beginUs));
}

/** From when on the settings let acknowledged writes be unsynced, µs; null when they let none. */
export function unsyncedFromUs(
  run: RunIndex,
  durability: DurabilityEvent,
  aliveUs: number,
): number | null {
  const withinMs = syncedWithinMs(durability);
  if (withinMs === null) return durability.savedUs;
  if (withinMs === 0) return null;
  const fromUs = aliveUs - withinMs * 1000;
  // A server cannot sync while its host stalls.
  return fromUs - stalledMs(run, fromUs, aliveUs) * 1000;
}

/** What a power loss may cost, as a clause. */
export function promiseText(durability: DurabilityEvent): string {
  const { appendOnly, appendfsync, save } = durability;
  if (durability.saveFailed) {
    return `only writes since the last ${appendOnly ? 'rewrite' : 'snapshot'} may be lost, but it failed`;
  }
  if (!appendOnly) {
    const lost = 'may lose everything since the last snapshot';
    if (save === null) return `appendonly no ${lost}, and the server did not tell its save rules`;
    const allowed = allowedLossText(lossAllowedBy(save));
    return `save "${save}" ${lost}${allowed && `: ${allowed}`}`;
  }
  if (appendfsync === null) return 'the server did not answer CONFIG GET appendfsync';
  const withinMs = syncedWithinMs(durability);
  const cost =
    withinMs === null
      ? 'may lose everything since the last sync'
      : withinMs === 0
        ? 'promises no loss from the disk'
        : `may lose ${formatMs(withinMs)}`;
  const suspended = durability.syncSuspended
    ? ', but no-appendfsync-on-rewrite had stopped the syncs'
    : '';
  return `appendfsync ${appendfsync} ${cost}${suspended}`;
}

/**
 * Adds to the record of a power loss what it cost and what the settings promised.
 * @param lost the acknowledged operations that were lost; null when it is not known which
 */
export function withRpo(
  run: RunIndex,
  record: FaultRecord,
  lost: readonly OpIndex[] | null,
): FaultRecord {
  const durability = durabilityOf(run, record.id, record.target);
  const shard = masteredShard(record.target);
  const at = run.faults.findIndex(({ id }) => id === record.id);
  const toUs = run.faults[at]?.injectedUs ?? null;
  if (durability === null || shard === null || toUs === null) return record;
  const earlier = run.faults[at - 1];
  const fromUs = earlier?.releasedUs ?? earlier?.injectedUs ?? 0;
  const { keys, key, startUs, endUs } = run.history;
  let [count, firstUs, lastUs] = [0, Infinity, 0];
  for (const index of lost ?? []) {
    const [sentUs, answeredUs] = [startUs[index] ?? 0, endUs[index] ?? 0];
    if (sentUs < fromUs || sentUs > toUs) continue;
    if (!run.covers(shard, keys[key[index] ?? 0] ?? '')) continue;
    [count, firstUs, lastUs] = [count + 1, Math.min(firstUs, sentUs), Math.max(lastUs, answeredUs)];
  }
  const rpo = {
    lost: lost && count,
    measuredMs: lost && Math.ceil(Math.max(0, lastUs - firstUs) / 1000),
    promisedMs: syncedWithinMs(durability),
    promise: promiseText(durability),
  };
  return { ...record, rpo };
}
