import type { FaultStep } from '../model/fault-step.ts';

/**
 * How long a shard without a spare replica stays under load, ms, to show what no longer works
 * (`--away`).
 */
const defaultAwayMs = 5000;

/**
 * How long a held victim stays down after its replica was promoted, ms. It is at least the node
 * timeout, because nodes need that long to notice that another one is missing (cluster-spec).
 */
export function holdAfterPromotionMs(
  step: Pick<FaultStep, 'awayMs'>,
  nodeTimeoutMs: number,
): number {
  return step.awayMs ?? Math.max(defaultAwayMs, nodeTimeoutMs);
}
