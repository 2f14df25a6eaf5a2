import { formatMs, momentText, type Span } from '../../model/duration.ts';
import { phaseUs } from '../phases.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { clockSteps } from './clock-steps.ts';
import { spansWithin } from './gaps.ts';

export const maxBlindMs = 2000;

/**
 * Only for the time in which polling was required: from this fault to the end of its window, and not
 * during the drain. The checks that compare with the baseline need a poll right before the fault.
 * @param recoveredUs when the set-up had recovered for good; null when it was not seen to
 */
export function observerGuards(
  run: RunIndex,
  fault: IndexedFault,
  recoveredUs: number | null = null,
): string[] {
  const beginUs = phaseUs(run.events, 'load-before', 'begin') ?? run.load?.fromUs ?? 0;
  const fromUs = run.faults.indexOf(fault) <= 0 ? beginUs : fault.beginUs;
  const toUs = Math.min(fault.endUs, phaseUs(run.events, 'drain', 'begin') ?? run.endUs);
  const isLater = (gap: Span) =>
    recoveredUs !== null && recoveredUs < gap.fromUs && isAfterWindow(run, fault, gap);
  const gaps = blindTimes(run, fault.beginUs, toUs).filter((gap) => !isLater(gap));
  const blind = gaps.map(
    (gap) =>
      `the observer was silent for ${formatMs((gap.toUs - gap.fromUs) / 1000)} from ${(gap.fromUs / 1e6).toFixed(1)} s on, so what the servers said then is not known`,
  );
  const steps = clockSteps(run)
    .filter((step) => step.errorUs > maxBlindMs * 1000 && step.toUs > fromUs && step.fromUs < toUs)
    .map(
      (step) =>
        `the observer's clock and ours moved apart by ${formatMs(step.errorUs / 1000)} before ${momentText(step.toUs)}, so the times of the servers' answers are not known`,
    );
  return [...blind, ...steps];
}

/** The silences that began after a fault's window, and ended before the next fault or the run. */
export function silencesAfterWindows(run: RunIndex): readonly Span[] {
  return silences(run).filter((gap) => run.faults.some((fault) => isAfterWindow(run, fault, gap)));
}

function isAfterWindow({ events }: RunIndex, fault: IndexedFault, gap: Span): boolean {
  const last = during(ofKind(events, 'phase'), fault).findLast(({ name }) => name === 'window');
  return last?.edge === 'end' && last.atUs <= gap.fromUs && gap.toUs < fault.endUs;
}

/**
 * The times in which the observer was silent, and those for which nothing proves that it polled,
 * because an observer that never comes back reports nothing.
 */
function blindTimes(run: RunIndex, fromUs: number, toUs: number): readonly Span[] {
  const isLong = (span: Span) => span.toUs - span.fromUs > maxBlindMs * 1000;
  const silent = spansWithin(silences(run), fromUs, toUs).filter(isLong);
  const unproven = spansWithin(run.gaps?.observer ?? [], fromUs, toUs).filter(
    (span) => isLong(span) && spansWithin(silent, span.fromUs, span.toUs).length === 0,
  );
  return [...silent, ...unproven].sort((a, b) => a.fromUs - b.fromUs);
}

/**
 * The times from which nothing came. When only our connection to the observer stalled, it kept
 * what it saw and reported it later: a poll within a silence ends it.
 */
export function silences({ events }: Pick<RunIndex, 'events'>): readonly Span[] {
  const silent = ofKind(events, 'blind');
  if (silent.length === 0) return [];
  const polls = ofKind(events, 'looks')
    .filter((event) => event.looks.length > 0)
    .map(({ atUs, looks }) => atUs - Math.min(...looks.map(({ agoUs }) => agoUs)))
    .sort((a, b) => a - b);
  return silent.flatMap(({ fromUs, toUs }) => {
    const within = polls.filter((us) => us > fromUs && us < toUs);
    return [fromUs, ...within].map((us, index) => ({ fromUs: us, toUs: within[index] ?? toUs }));
  });
}
