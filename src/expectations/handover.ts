import type { RunEvent } from '../model/event.ts';

/*
 * The usual hold and stability window are multiples of the node timeout, so that a server which gets
 * no answer from another has time to say so. After a completed handover nobody waits for the old
 * master, and the servers can be asked whether any such timer runs. If none does, only what does not
 * depend on the node timeout is left to wait for.
 */

/** Outlasts the default `min-replicas-max-lag` of 10 s, after which a master may refuse writes. */
export const holdAfterHandoverMs = 15_000;

/** Two of Sentinel's INFO periods, at which it finds and reconfigures a server that has returned. */
export const stableAfterHandoverMs = 20_000;

/** The length to which the run shortened a wait of this fault; null when it did not. */
export function shortenedToMs(
  events: readonly RunEvent[],
  faultId: string,
  wait: 'hold' | 'window',
): number | null {
  for (const event of events) {
    if (event.kind === 'shortened' && event.faultId === faultId && event.wait === wait)
      return event.toMs;
  }
  return null;
}
