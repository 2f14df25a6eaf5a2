import type { Prediction } from '../../../model/fault.ts';
import type { Timing } from '../../../topology/topology.ts';
import type { IndexedFault } from '../../run-index.ts';
import type { VictimDowntime } from './victim-downtime.ts';

/**
 * How much of a prediction was a wait that did not take place, ms. It is that of the slowest Sentinel,
 * but a quorum of faster ones fails over without it (sentinel.c: a Sentinel votes whether or not it
 * misses the master itself). That time is no excuse for clients who stay away.
 */
export function skippedWaitMs(
  { spreadMs = 0 }: Pick<Timing, 'spreadMs'>,
  { beginUs }: Pick<IndexedFault, 'beginUs'>,
  { promotedUs, stoppedUs }: VictimDowntime,
  { lowMs }: Prediction,
): number {
  if (promotedUs === null) return 0;
  const tookMs = Math.round((promotedUs - (stoppedUs ?? beginUs)) / 1000);
  return Math.min(spreadMs, Math.max(0, lowMs - tookMs));
}
