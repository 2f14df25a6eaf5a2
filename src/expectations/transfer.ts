import type { RunEvent } from '../model/event.ts';

/** However slowly a server advances, a deadline moves by at most this much, ms. */
const maxTransferMs = 3_600_000;

/**
 * For how long in a period some server advanced in a full sync or in loading its data, ms. That
 * time depends on the amount of data and not on the set-up's health, so deadlines do not count it.
 */
export function transferMs(events: readonly RunEvent[], fromUs: number, toUs: number): number {
  const spans = events.filter((event) => event.kind === 'transfer');
  let coveredToUs = fromUs;
  let totalUs = 0;
  for (const span of spans.sort((a, b) => a.fromUs - b.fromUs)) {
    const endUs = Math.min(span.atUs, toUs);
    totalUs += Math.max(0, endUs - Math.max(span.fromUs, coveredToUs));
    coveredToUs = Math.max(coveredToUs, endUs);
  }
  return Math.min(totalUs / 1000, maxTransferMs);
}
