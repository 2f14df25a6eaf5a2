import type { Prediction } from '../model/fault.ts';

/**
 * The default of `cluster-node-timeout` (redis.conf), for when neither the plan nor a pod sets it.
 */
export const defaultNodeTimeoutMs = 15_000;

/**
 * When a replica takes over from a master that stays down, ms after the container's exit: [node
 * timeout + 1 s, 1.5 x node timeout + 2.5 s]. A ping may start half a node timeout after the last
 * pong and then waits for a whole one; a majority must report the failure; and the election waits
 * 500-1000 ms (cluster-spec, cluster_legacy.c; measured at 2, 5 and 15 s). Without that wait
 * (`electsAtOnce`) the lower end is the node timeout.
 */
export function predictPromotion(nodeTimeoutMs: number, electsAtOnce = false): Prediction {
  const lowMs = nodeTimeoutMs + (electsAtOnce ? 0 : 1000);
  return { lowMs, highMs: Math.round(1.5 * nodeTimeoutMs) + 2500 };
}

/**
 * Whether a replica of this version (ServerView's) may start its election with little or no delay,
 * as from Valkey 9 on (valkey-io/valkey, pull requests 2227 and 2449).
 */
export function hasShortElectionDelay(version: string): boolean {
  return Number(/^valkey (\d+)\./.exec(version)?.[1]) >= 9;
}

/**
 * The minimum delay that a failed election adds, ms: `auth_retry_time`, max(4 x node timeout, 4 s).
 */
export function failedElectionMs(nodeTimeoutMs: number): number {
  return Math.max(4 * nodeTimeoutMs, 4000);
}

/**
 * How long a pod must have been down, ms from its container's exit, before the set-up is to blame
 * when nothing was promoted: the upper end of the prediction plus one failed election. A hold lasts
 * at least this long.
 */
export function leastHoldMs(nodeTimeoutMs: number): number {
  return predictPromotion(nodeTimeoutMs).highMs + failedElectionMs(nodeTimeoutMs);
}

/**
 * How long after the release (or after a plain delete) the set-up may take to recover, ms. The
 * slowest healthy run measured took 11 s. It allows for a promotion at the second election.
 */
export function recoveryDeadlineMs(nodeTimeoutMs: number): number {
  return Math.max(60_000, leastHoldMs(nodeTimeoutMs));
}

/**
 * How long it must then stay healthy without a break, ms. A single poll could catch a lucky moment.
 */
export function stableMs(nodeTimeoutMs: number): number {
  return 2 * nodeTimeoutMs;
}
