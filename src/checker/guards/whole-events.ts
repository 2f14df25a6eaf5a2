import { momentText } from '../../model/duration.ts';
import type { RunEvent } from '../../model/event.ts';

/** Whether the version that wrote the events numbered them, so that a missing one is noticed. */
export function isNumbered(events: readonly RunEvent[]): boolean {
  return events.some(({ seq }) => seq !== undefined);
}

/** Events that are recorded as they happen, on a single clock, so their times must ascend. */
const beats: ReadonlySet<RunEvent['kind']> = new Set([
  'phase',
  'host',
  'generator',
  'listed',
  'looks',
]);
/** How far views of different moments may be apart, which is more than any clock's error, µs. */
const mostBackUs = 1_000_000;

/**
 * Why the events cannot be complete: their numbers have gaps, the end is missing, or time goes
 * back. A missing line may have contradicted a pass. Null when nothing is wrong, and for
 * evidence of versions that did not number them.
 */
export function missingEvents(events: readonly RunEvent[]): string | null {
  const numbered = events.filter(({ seq }) => seq !== undefined);
  if (numbered.length === 0) return null;
  numbered.sort((a, b) => (a.seq ?? 0) - (b.seq ?? 0));
  let last = { seq: 0, atUs: 0 };
  let missing = 0;
  let sinceUs: number | null = null;
  for (const { seq = 0, atUs } of numbered) {
    const hole = Math.max(0, seq - last.seq - 1);
    if (hole > 0) sinceUs ??= last.atUs;
    missing += hole;
    last = { seq, atUs };
  }
  if (sinceUs !== null) {
    return `${missing} of ${last.seq} recorded events are missing, the first of them after ${momentText(sinceUs)}, so what they said is not known`;
  }
  const closed = numbered.some(
    (event) => event.kind === 'phase' && event.name === 'report' && event.edge === 'begin',
  );
  if (!closed) {
    return `the recorded events end at ${momentText(last.atUs)}, before the run did, so what happened then is not known`;
  }
  return backwards(numbered);
}

function backwards(inOrder: readonly RunEvent[]): string | null {
  const latest = new Map<RunEvent['kind'], number>();
  for (const event of inOrder) {
    const { kind, atUs } = event;
    // The samples of generator pods are recorded when they arrive.
    if (!beats.has(kind) || 'generator' in event) continue;
    const beforeUs = latest.get(kind) ?? atUs;
    if (beforeUs - atUs > mostBackUs) {
      return `according to the record it was ${momentText(atUs)} after it had been ${momentText(beforeUs)}: a clock was set, so the order of events is not known`;
    }
    latest.set(kind, atUs);
  }
  return null;
}
