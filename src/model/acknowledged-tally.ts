import type { Operation } from './operation.ts';

/** The numbers of acknowledged requests, by the bucket of time in which they started. */
export type AcknowledgedCounts = ReadonlyMap<number, number>;

/** Counts acknowledged requests by their start, while the history is still being written. */
interface AcknowledgedTally {
  add(operation: Pick<Operation, 'outcome' | 'startUs'>): void;
  readonly counts: AcknowledgedCounts;
}

const bucketUs = 100_000;

export function tallyAcknowledged(): AcknowledgedTally {
  const counts = new Map<number, number>();
  return {
    add({ outcome, startUs }) {
      if (outcome !== 'ok') return;
      const bucket = Math.floor(startUs / bucketUs);
      counts.set(bucket, (counts.get(bucket) ?? 0) + 1);
    },
    counts,
  };
}

/** Never more than the checker will count: it leaves out the bucket that `fromUs` cuts. */
export function acknowledgedSince(counts: AcknowledgedCounts, fromUs: number): number {
  let sum = 0;
  for (const [bucket, count] of counts) if (bucket * bucketUs >= fromUs) sum += count;
  return sum;
}
