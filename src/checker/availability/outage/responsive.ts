import { maxLagMs } from '../../../expectations/host-stall.ts';
import type { Span } from '../../../model/duration.ts';
import { isAcknowledged } from '../../history.ts';
import { isOwnApp, ofKind, type RunIndex } from '../../run-index.ts';

/** A shorter series of answers may be a burst between two stalls, µs. */
const minSpanUs = 1_000_000;
/** The load's own errors for a request without an answer, even if a library uses the same word. */
const unanswered: readonly string[] = ['timeout', 'connect-timeout'];

/**
 * The periods in which a busy host explains no outage of a client: every key of the reference client
 * was acknowledged without a gap, and the client's own process kept answering. That includes a
 * Sentinel's TILT, which delays a failover but not its answers to clients.
 */
export function responsiveSpans(reference: RunIndex, client: RunIndex): readonly Span[] {
  // A user's app has one key, which says nothing about the other shards.
  if (!isOwnApp(reference) || reference.keys.length === 0) return [];
  const served = reference.keys.map((key) =>
    unbroken(reference.acknowledgedUs(key), maxGapUs(reference)),
  );
  return served
    .reduce(overlaps, unbroken(answersUs(client), maxGapUs(client)))
    .filter(({ fromUs, toUs }) => toUs - fromUs >= minSpanUs);
}

/** The time between two requests of a key, and the lag that is not yet a stall. */
function maxGapUs({ keys, plan }: RunIndex): number {
  return (1e6 * keys.length) / plan.load.rate + maxLagMs * 1000;
}

/** When the client's process answered a request, even with an error, or a health probe; ascending. */
function answersUs({ history, events }: RunIndex): Float64Array {
  const own = new Set(ofKind(events, 'client-error').map(({ error }) => error));
  const times = ofKind(events, 'client-alive').map(({ atUs }) => atUs);
  for (let index = 0; index < history.size; index++) {
    const error = history.errors[history.error[index] ?? 0] ?? '';
    if (isAcknowledged(history, index) || (own.has(error) && !unanswered.includes(error))) {
      times.push(history.endUs[index] ?? 0);
    }
  }
  return Float64Array.from(times).sort();
}

/** The periods in which ascending times are at most `gapUs` apart. */
function unbroken(times: Iterable<number>, gapUs: number): readonly Span[] {
  const spans: { fromUs: number; toUs: number }[] = [];
  for (const us of times) {
    const last = spans.at(-1);
    if (last && us - last.toUs <= gapUs) last.toUs = us;
    else spans.push({ fromUs: us, toUs: us });
  }
  return spans.filter(({ fromUs, toUs }) => toUs - fromUs >= minSpanUs);
}

function overlaps(some: readonly Span[], others: readonly Span[]): readonly Span[] {
  return some.flatMap((one) =>
    others
      .map(({ fromUs, toUs }) => ({
        fromUs: Math.max(one.fromUs, fromUs),
        toUs: Math.min(one.toUs, toUs),
      }))
      .filter(({ fromUs, toUs }) => toUs > fromUs),
  );
}
