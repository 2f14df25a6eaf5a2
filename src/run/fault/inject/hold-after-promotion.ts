import { holdAfterPromotionMs } from '../../../expectations/hold-after-promotion.ts';
import { minimumDowntimeMs } from '../../../expectations/outage-budget.ts';
import { formatMs } from '../../../model/duration.ts';
import { masteredShards } from '../../../model/fault.ts';
import { healAfterElectionMs } from '../../../model/fault-step.ts';
import type { TopologyContext } from '../../context.ts';
import type { InjectedFault } from '../../injected-fault.ts';
import type { Load } from '../../load/recorded-load.ts';

const pollIntervalMs = 50;

/** The part of the run's context that this wait needs. */
interface HoldContext extends Pick<TopologyContext, 'clock' | 'progress' | 'signal' | 'plan'> {
  readonly topology: Pick<TopologyContext['topology'], 'covers'>;
}

/**
 * Keeps the victim down under load for a while after the promotion. A shard that rejects writes
 * while one server is missing (`min-replicas-to-write`, a quorum, no capacity for a replacement)
 * would otherwise look healthy a moment later. If no request succeeds in that time, the hold is
 * extended beyond `--away`: an app that recovers only when the victim returns would otherwise pass
 * as one that was slow to find the new master.
 * @param heldMs how much of that time has passed already
 */
export async function holdAfterPromotion(
  context: HoldContext,
  { timing, step, targets }: Pick<InjectedFault, 'timing' | 'step' | 'targets'>,
  { acknowledged, ofClients }: Pick<Load, 'acknowledged' | 'ofClients'>,
  heldMs = 0,
): Promise<void> {
  const { clock, progress, signal, topology, plan } = context;
  const forMs = holdAfterPromotionMs(step, timing.silenceMs);
  const shards = masteredShards(targets);
  // For the app and each client library: whether a request to these shards has succeeded since.
  const served = [acknowledged, ...(ofClients?.() ?? [])].flatMap((counts) => {
    const keys = [...counts.keys()].filter((key) =>
      shards.some((shard) => topology.covers(shard, key)),
    );
    const total = () => keys.reduce((sum, key) => sum + (counts.get(key) ?? 0), 0);
    const before = total();
    return keys.length === 0 ? [] : [() => total() > before];
  });
  const leftMs = Math.max(0, forMs - heldMs);
  progress.status(`holding the target down for ${formatMs(leftMs)} more`);
  await clock.sleep(leftMs, signal);
  const minDowntimeMs = step.forcesElection
    ? healAfterElectionMs
    : minimumDowntimeMs(timing.promotion, plan.assert.outageBudgetMs);
  if (minDowntimeMs === null) return;
  const untilUs = clock.nowUs() + (minDowntimeMs - forMs) * 1000;
  while (!served.every((isServed) => isServed()) && clock.nowUs() < untilUs) {
    progress.status('extending the hold: no request has succeeded since the promotion');
    await clock.sleep(pollIntervalMs, signal);
  }
}
