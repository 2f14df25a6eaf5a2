import type { LineEvent } from '../../../model/application/event-lines/protocol.ts';
import { type LineRole, lineRoles } from '../../../model/application/event-lines/symptoms.ts';
import { firstFrom } from '../../../model/ascending.ts';
import type { Span } from '../../../model/duration.ts';
import type { RunIndex } from '../../run-index.ts';
import type { LineEvidence } from './line-evidence.ts';
import { clockErrorOf, errorBetween, type Series } from './line-index.ts';
import { jobWaiting, lockWaiting, type Waiting } from './waiting.ts';

/** The line that shows progress. A worker that starts jobs and finishes none makes no progress. */
export const progressOf: Readonly<Record<LineRole, LineEvent>> = {
  worker: 'done',
  producer: 'enqueued',
  contender: 'acquired',
};

/** One workload in one role. */
export interface Activity {
  readonly workload: number;
  readonly name: string;
  readonly role: LineRole;
  /** Set if `progress` has only some of its lines: `in web-0`, or `named billing`. */
  readonly part?: string;
  readonly progress: Series;
  /** How long it took between two lines before the first fault. */
  readonly usual: UsualPause;
  /** The same, counting only the time in which it had something to do. */
  readonly usualBusy: UsualPause;
  /** How far the time between two of its lines may be wrong, µs; null when a clock is unknown. */
  readonly errorUs: number | null;
  /** What it had to do in the pause before its line `next`, or after its last one. */
  waiting(next: number, pause: Span): Waiting;
}

interface UsualPause {
  readonly medianUs: number;
  readonly longestUs: number;
}

/** A time between two lines of progress, or after the last one. */
export interface ProgressGap extends Span {
  /** The place in `progress` of the line that ends it. */
  readonly next: number;
  /** It had not ended at `toUs`. */
  readonly isOpen: boolean;
}

/** The workloads that made progress at any time, once for each of their roles. */
export function activitiesOf(evidence: LineEvidence): readonly Activity[] {
  const { index } = evidence;
  return lineRoles.flatMap((role) =>
    index.workloads.flatMap((name, workload): Activity[] => {
      const progress = index.linesOf(workload, progressOf[role]);
      if (progress.line.length === 0) return [];
      return [activityOf(evidence, { workload, name, role, progress })];
    }),
  );
}

export function activityOf(
  evidence: LineEvidence,
  of: Pick<Activity, 'workload' | 'name' | 'role' | 'progress' | 'part'>,
): Activity {
  const { run } = evidence;
  const { workload, role, progress } = of;
  const waiting = waitingOf(evidence, role, workload, progress);
  const usual = usualPause(run, progress.atUs);
  const busyUs = (next: number, pause: Span): number =>
    pause.toUs - (waiting(next, pause).sinceUs ?? pause.toUs);
  const usualBusy = role === 'worker' ? usualPause(run, progress.atUs, busyUs) : usual;
  return { ...of, usual, usualBusy, errorUs: errorOf(evidence, workload), waiting };
}

function waitingOf(
  evidence: LineEvidence,
  role: LineRole,
  workload: number,
  progress: Series,
): Activity['waiting'] {
  if (role === 'worker') return jobWaiting(evidence, workload, progress);
  if (role === 'contender') return lockWaiting(evidence, workload, progress);
  return (_, { fromUs }) => ({ sinceUs: fromUs });
}

/** The pauses between ascending times that ended before the first fault; zero without any. */
export function usualPause(
  { faults }: Pick<RunIndex, 'faults'>,
  atUs: Float64Array,
  lengthUs = (_next: number, { fromUs, toUs }: Span): number => toUs - fromUs,
): UsualPause {
  const before = firstFrom(atUs, faults[0]?.beginUs ?? Infinity);
  const pausesUs = Float64Array.from({ length: Math.max(0, before - 1) }, (_, at) =>
    lengthUs(at + 1, { fromUs: atUs[at] ?? 0, toUs: atUs[at + 1] ?? 0 }),
  ).sort();
  return { medianUs: pausesUs[pausesUs.length >> 1] ?? 0, longestUs: pausesUs.at(-1) ?? 0 };
}

function errorOf({ index }: LineEvidence, workload: number): number | null {
  const { lines, workloadOfSource } = index;
  const own = [...lines.sources.keys()].filter((source) => workloadOfSource[source] === workload);
  if (own.some((source) => clockErrorOf(lines, source) === null)) return null;
  const ofClocks = [
    ...new Map(own.map((source) => [lines.sources[source]?.clock, source])).values(),
  ];
  return Math.max(...ofClocks.flatMap((a) => ofClocks.map((b) => errorBetween(lines, a, b) ?? 0)));
}

/**
 * The gaps that reach into a period and last longer than `leastUs`, and its longest one in
 * any case. The last one is cut off at the period's end.
 */
export function progressGaps(
  { atUs }: Series,
  span: Span,
  leastUs: number,
): readonly ProgressGap[] {
  const found: ProgressGap[] = [];
  let longestUs = -1;
  for (let next = Math.max(1, firstFrom(atUs, span.fromUs)); next <= atUs.length; next++) {
    const [fromUs = 0, endUs = Infinity] = [atUs[next - 1], atUs[next]];
    if (fromUs > span.toUs) break;
    const toUs = Math.min(endUs, span.toUs);
    if (toUs - fromUs > Math.min(longestUs, leastUs)) {
      found.push({ fromUs, toUs, next, isOpen: endUs > span.toUs });
    }
    longestUs = Math.max(longestUs, toUs - fromUs);
  }
  return found;
}
