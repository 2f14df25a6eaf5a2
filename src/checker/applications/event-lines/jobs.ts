import type { Span } from '../../../model/duration.ts';
import { eventCodes, type LineIndex, workloadOfLine } from './line-index.ts';

/** What became of each job. The columns are indexed by the number of its ID. */
export interface Jobs {
  /** Its first `enqueued` line; -1 without one. */
  readonly enqueuedLine: Int32Array;
  /** Its last `started` line; -1 without one. */
  readonly startedLine: Int32Array;
  readonly timesEnqueued: Uint32Array;
  readonly timesDone: Uint32Array;
  /**
   * For each producing workload: the workloads that did its jobs, each with the time at which the
   * newest of those jobs was acknowledged.
   */
  readonly workersOf: readonly ReadonlyMap<number, number>[];
}

export function jobsOf(index: LineIndex): Jobs {
  const { size, event, id, atUs, idCount } = index.lines;
  const enqueuedLine = new Int32Array(idCount).fill(-1);
  const startedLine = new Int32Array(idCount).fill(-1);
  const timesEnqueued = new Uint32Array(idCount);
  const timesDone = new Uint32Array(idCount);
  for (let line = 0; line < size; line++) {
    const job = id[line] ?? 0;
    const us = atUs[line] ?? 0;
    if (event[line] === eventCodes.enqueued) {
      const first = enqueuedLine[job] ?? -1;
      if (first === -1 || us < (atUs[first] ?? 0)) enqueuedLine[job] = line;
      timesEnqueued[job] = (timesEnqueued[job] ?? 0) + 1;
    } else if (event[line] === eventCodes.started) {
      const last = startedLine[job] ?? -1;
      if (last === -1 || us > (atUs[last] ?? 0)) startedLine[job] = line;
    } else if (event[line] === eventCodes.done) {
      timesDone[job] = (timesDone[job] ?? 0) + 1;
    }
  }
  const workersOf = index.workloads.map(() => new Map<number, number>());
  for (const worker of index.workloads.keys()) {
    for (const line of index.linesOf(worker, 'done').line) {
      const enqueued = enqueuedLine[id[line] ?? 0] ?? -1;
      if (enqueued === -1) continue;
      const workers = workersOf[workloadOfLine(index, enqueued)];
      workers?.set(worker, Math.max(workers.get(worker) ?? -Infinity, atUs[enqueued] ?? 0));
    }
  }
  return { enqueuedLine, startedLine, timesEnqueued, timesDone, workersOf };
}

/** The longest time from a job's last `started` line to its `done` line. */
export function longestJobUs({ lines }: LineIndex, { startedLine }: Jobs): number {
  return lines.atUs.reduce((longestUs, us, line) => {
    if (lines.event[line] !== eventCodes.done) return longestUs;
    return Math.max(longestUs, us - (lines.atUs[startedLine[lines.id[line] ?? 0] ?? -1] ?? us));
  }, 0);
}

/** The first of the periods that has this moment, allowing for a clock error. */
export function spanAround<T extends Span>(
  spans: readonly T[],
  atUs: number,
  errorUs: number,
): T | undefined {
  return spans.find(({ fromUs, toUs }) => atUs >= fromUs - errorUs && atUs <= toUs + errorUs);
}
