import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import { noLease } from '../../../model/application/event-lines/event-lines.ts';
import { ascendingOrder, firstFrom } from '../../../model/ascending.ts';
import { inOrder } from '../../../model/columns.ts';
import type { Span } from '../../../model/duration.ts';
import { reachableUs } from '../../availability/outage/readiness-delay.ts';
import { spanAround } from './jobs.ts';
import type { LineEvidence } from './line-evidence.ts';
import { type Series, workloadOfLine } from './line-index.ts';

/** What a workload had to do while it made no progress. */
export interface Waiting {
  /** From when on a job waited for it or its lock was free, µs since run start; null: never. */
  readonly sinceUs: number | null;
  /** The `enqueued` line of the job that waited first. */
  readonly job?: number;
  /** The job never finished, so the only evidence of its wait is a missing event line. */
  readonly isUndone?: true;
  /** Another workload does jobs of the same producer, and an undone job may be meant for that one. */
  readonly isShared?: true;
  /** The index of the lock hold that blocked this workload until `sinceUs`. */
  readonly hold?: number;
  /** Why the event lines do not show whether the workload could have made progress. */
  readonly unknown?: string;
}

type WaitingOf = (next: number, pause: Span) => Waiting;

/**
 * A job waits for a worker if the worker did it later, or if nobody did and the worker does that
 * producer's jobs. A job that a newer one has overtaken does not count: it may be lost or delayed on
 * purpose, and the worker idle.
 */
export function jobWaiting(evidence: LineEvidence, worker: number, done: Series): WaitingOf {
  const { index, jobs } = evidence;
  const { atUs, id } = index.lines;
  const enqueuedOf = (line: number): number => jobs.enqueuedLine[id[line] ?? 0] ?? -1;
  const own = done.line.filter((line) => enqueuedOf(line) !== -1).map(enqueuedOf);
  if (own.length === 0) {
    const unknown = 'no pod printed enqueued for its jobs, so it may have had nothing to do';
    return (_, { fromUs }) => ({ sinceUs: fromUs, unknown });
  }
  const newestUs = new Float64Array(done.line.length);
  for (const [at, line] of done.line.entries()) {
    newestUs[at] = Math.max(newestUs[at - 1] ?? -Infinity, atUs[enqueuedOf(line)] ?? -Infinity);
  }
  const ownUs = Float64Array.from(own, (line) => atUs[line] ?? 0);
  const order = ascendingOrder(ownUs);
  const sortedUs = inOrder(ownUs, order, own.length);
  const undone = firstUndone(evidence, worker, newestUs.at(-1) ?? 0);
  return (next, { fromUs, toUs }) => {
    const place = firstFrom(sortedUs, newestUs[next - 1] ?? -Infinity, true);
    const job = own[order?.[place] ?? place];
    const first = job === undefined ? undone : { job };
    const enqueuedUs = atUs[first?.job ?? -1] ?? Infinity;
    return enqueuedUs < toUs
      ? { ...first, sinceUs: Math.max(fromUs, enqueuedUs) }
      : { sinceUs: null };
  };
}

/**
 * The oldest undone job that is newer than all that the worker did. It counts only if one of those
 * jobs is beyond the reach of the faults before it, since otherwise all may be gone.
 */
function firstUndone(
  { index, jobs, windows, perFault, outages }: LineEvidence,
  worker: number,
  newestUs: number,
): Pick<Waiting, 'job' | 'isUndone' | 'isShared'> | null {
  const { atUs, id } = index.lines;
  const isKept = (line: number): boolean => {
    const us = atUs[line] ?? 0;
    const last = perFault.findLastIndex(({ fault }) => fault.beginUs <= us);
    return us > (outages[last]?.writableUs ?? Infinity) && !spanAround(windows, us, 0);
  };
  const found = jobs.workersOf.flatMap((workers, producer) => {
    if (!workers.has(worker)) return [];
    const enqueued = index.linesOf(producer, 'enqueued');
    const undone = enqueued.line
      .subarray(firstFrom(enqueued.atUs, newestUs, true))
      .filter((line) => jobs.timesDone[id[line] ?? 0] === 0);
    const [job] = undone;
    if (job === undefined || !undone.some(isKept)) return [];
    return [{ job, isUndone: true as const, ...(workers.size > 1 && { isShared: true as const }) }];
  });
  return found.sort((a, b) => (atUs[a.job] ?? 0) - (atUs[b.job] ?? 0))[0] ?? null;
}

/** A release that is sent this long before a fault may not have reached a replica, µs. */
const unreplicatedUs = 1_000_000;

/**
 * A contender can get a lock once its holder has released it or the lease has ended. A release that
 * is sent while Redis is away may not arrive, and the lock then stays for its whole lease. A hold of
 * the contender's own workload excuses it only by its lease: keeping a lock is no progress.
 */
export function lockWaiting(evidence: LineEvidence, contender: number, grants: Series): WaitingOf {
  const { run, index, holds, perFault, outages } = evidence;
  const { id, leaseMs } = index.lines;
  const away = perFault.map(({ fault }, at) => ({
    fromUs: fault.beginUs - unreplicatedUs,
    toUs: reachableUs(run, outages[at]?.writableUs ?? fault.endUs),
  }));
  const mayOutlast = (hold: number): boolean => {
    const toUs = holds.toUs[hold] ?? 0;
    return toUs === holds.leaseEndUs[hold] || spanAround(away, toUs, 0) !== undefined;
  };
  const isUsed = new Uint8Array(index.lines.idCount);
  let longestLeaseUs = 0;
  for (const line of grants.line) {
    isUsed[id[line] ?? 0] = 1;
    const ms = leaseMs[line] ?? noLease;
    if (ms !== noLease) longestLeaseUs = Math.max(longestLeaseUs, ms * 1000);
  }
  // The latest time up to which any hold so far may block, so that a search backwards can stop.
  const reachUs = new Float64Array(holds.size);
  for (let hold = 0; hold < holds.size; hold++) {
    const endUs = (mayOutlast(hold) ? holds.leaseEndUs : holds.toUs)[hold] ?? 0;
    reachUs[hold] = Math.max(reachUs[hold - 1] ?? 0, endUs);
  }
  return (next, { fromUs, toUs }) => {
    // The grant that ends a pause shows which lock it waited for, and that this was free by then.
    const lock = (grants.atUs[next] ?? Infinity) <= toUs ? id[grants.line[next] ?? 0] : undefined;
    const limitUs = lock === undefined ? Infinity : toUs + unreplicatedUs;
    let waiting: Waiting & { readonly sinceUs: number } = { sinceUs: fromUs };
    for (let hold = firstFrom(holds.fromUs, toUs) - 1; hold >= 0; hold--) {
      if ((reachUs[hold] ?? 0) <= waiting.sinceUs) break;
      const line = holds.line[hold] ?? 0;
      if (lock === undefined ? !isUsed[id[line] ?? 0] : id[line] !== lock) continue;
      const leaseEndUs = holds.leaseEndUs[hold] ?? 0;
      const heldUs = workloadOfLine(index, line) === contender ? 0 : (holds.toUs[hold] ?? 0);
      const freeUs = mayOutlast(hold) && leaseEndUs <= limitUs ? leaseEndUs : heldUs;
      if (freeUs > waiting.sinceUs && freeUs <= limitUs) waiting = { sinceUs: freeUs, hold };
    }
    if (waiting.sinceUs >= toUs) return { ...waiting, sinceUs: null };
    // A grant whose answer the fault cut off has no line, and blocks the lock all the same.
    const isUnseen = perFault.some(({ fault, victims }) => {
      const stoppedUs = victims[0]?.moments.stoppedUs ?? fault.injectedUs ?? fault.beginUs;
      const earliestUs = fault.beginUs - unreplicatedUs + longestLeaseUs;
      return (
        fromUs <= stoppedUs &&
        limitUs >= earliestUs &&
        toUs <= stoppedUs + longestLeaseUs + budgetSlackMs * 1000
      );
    });
    const unknown =
      'a grant whose answer the fault cut off may have blocked the lock for its lease';
    return isUnseen ? { ...waiting, unknown } : waiting;
  };
}
