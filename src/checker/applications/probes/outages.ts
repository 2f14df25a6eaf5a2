import { isFailure, type ProbeTry } from '../../../model/application/probes/events.ts';
import { lengthMs, type Span } from '../../../model/duration.ts';
import { type Baseline, isOk, wasTried } from './tries.ts';

/** The time between two successes of a probe. Tries show only bounds of the outage in it. */
export interface ProbeOutage {
  /** The lower bound: the longest period in which every try failed or hung. */
  readonly proven: Span | null;
  /** The upper bound: from the start of the success before to the end of the one after. */
  readonly possible: Span;
  /** The same, without the time that those two successes usually take. */
  readonly between: Span;
  readonly failures: readonly ProbeTry[];
  /** The last try that we could not make. */
  readonly untried: ProbeTry | null;
  /** False when no success followed, so that there is no upper bound. */
  readonly recovered: boolean;
}

/** The pace of a probe's tries. */
export interface Pace extends Pick<Baseline, 'usualUs' | 'slowestUs'> {
  readonly everyUs: number;
  /** After a try, a pod may wait this long for its next turn. */
  readonly turnUs: number;
}

/** A try that starts this much later than it was due leaves a gap, µs. */
const lateUs = 1_000_000;
/** A success that takes this much longer than any before the fault has waited for something, µs. */
const hungUs = 1_000_000;

export function longest<T>(items: readonly T[], spanOf: (item: T) => Span | null): T | undefined {
  return items.reduce<T | undefined>(
    (most, one) =>
      most === undefined || lengthMs(spanOf(one)) > lengthMs(spanOf(most)) ? one : most,
    undefined,
  );
}

/** Whether a try succeeded only after a wait. */
export function hasHung(one: ProbeTry, { slowestUs }: Pick<Pace, 'slowestUs'>): boolean {
  return isOk(one) && one.endUs - one.startUs > slowestUs + hungUs;
}

/** One entry for each success after the first, and one for the time from the last to `untilUs`. */
export function outagesOf(
  [first, ...tries]: readonly [success: ProbeTry, ...ProbeTry[]],
  untilUs: number,
  pace: Pace,
): readonly ProbeOutage[] {
  const outages: ProbeOutage[] = [];
  let before = first;
  let unserved: ProbeTry[] = [];
  const close = (after: ProbeTry | null): void => {
    const endUs = after?.endUs ?? Math.max(untilUs, (unserved.at(-1) ?? before).endUs);
    const waited = after && hasHung(after, pace) ? [after] : [];
    // A try in another pod may outlast the success that ends the outage.
    const within = unserved.map((one) => ({ ...one, endUs: Math.min(one.endUs, endUs) }));
    outages.push({
      proven: provenSpan([...within, ...waited], pace),
      possible: { fromUs: before.startUs, toUs: endUs },
      between: {
        fromUs: before.endUs,
        toUs: after ? Math.max(after.startUs, endUs - pace.usualUs) : endUs,
      },
      failures: unserved.filter(isFailure),
      untried: unserved.findLast((one) => !wasTried(one)) ?? null,
      recovered: after !== null,
    });
  };
  for (const one of tries) {
    if (isOk(one)) {
      close(one);
      [before, unserved] = [one, []];
    } else {
      unserved.push(one);
    }
  }
  close(null);
  return outages;
}

/** An untried stretch or a gap ends a series, because the probe may have worked in it. */
function provenSpan(tries: readonly ProbeTry[], pace: Pace): Span | null {
  const spans: Span[] = [];
  let series: { readonly first: ProbeTry; readonly last: ProbeTry } | null = null;
  for (const one of tries) {
    if (!wasTried(one)) {
      series = null;
      continue;
    }
    const first: ProbeTry = series && follows(series.last, one, pace) ? series.first : one;
    series = { first, last: one };
    // A try fails at some moment of its usual duration; whatever it takes beyond that, it hung.
    const fromUs = Math.min(first.endUs, first.startUs + pace.slowestUs);
    const toUs = Math.max(one.startUs, one.endUs - pace.slowestUs);
    spans.push({ fromUs, toUs: Math.max(fromUs, toUs) });
    if (one.endUs - one.startUs > pace.slowestUs) {
      spans.push({ fromUs: one.startUs + pace.slowestUs, toUs: one.endUs });
    }
  }
  return longest(spans, (span) => span) ?? null;
}

function follows(previous: ProbeTry, next: ProbeTry, { everyUs, turnUs }: Pace): boolean {
  return next.startUs <= Math.max(previous.endUs + turnUs, previous.startUs + everyUs) + lateUs;
}
