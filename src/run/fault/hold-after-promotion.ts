import { formatMs } from '../../model/duration.ts';
import { masteredShards } from '../../model/fault.ts';
import { holdAfterPromotionMs } from '../../rules/hold-after-promotion.ts';
import { minimumDowntimeMs } from '../../rules/outage-budget.ts';
import type { TopologyContext } from '../context.ts';
import type { Load } from '../load/recorded-load.ts';
import type { InjectedFault } from './injected.ts';

const lookEveryMs = 50;

/** What this wait needs from the stage. */
interface AwayStage extends Pick<TopologyContext, 'clock' | 'progress' | 'signal' | 'plan'> {
  readonly topology: Pick<TopologyContext['topology'], 'covers'>;
}

/**
 * Keeps the victim down for a while after the promotion, under load. A shard that takes no writes
 * while one server is missing (`min-replicas-to-write`, a quorum, no room for a successor) would
 * otherwise look healthy a moment later.
 *
 * If no visitor was served in that time, it stays longer, however short `--away` is: an app that
 * only the victim's return helps would otherwise pass as one that was slow to find the new master.
 */
export async function holdAfterPromotion(
  context: AwayStage,
  { timing, step, targets }: Pick<InjectedFault, 'timing' | 'step' | 'targets'>,
  { acknowledged }: Pick<Load, 'acknowledged'>,
): Promise<void> {
  const { clock, progress, signal, topology, plan } = context;
  const forMs = holdAfterPromotionMs(step, timing.silenceMs);
  const shards = masteredShards(targets);
  const keys = [...acknowledged.keys()].filter((key) =>
    shards.some((shard) => topology.covers(shard, key)),
  );
  const served = () => keys.reduce((sum, key) => sum + (acknowledged.get(key) ?? 0), 0);
  const before = served();
  progress.status(`kept away for ${formatMs(forMs)} more`);
  await clock.sleep(forMs, signal);
  const tellingMs = minimumDowntimeMs(timing.promotion, plan.assert.outageBudgetMs);
  if (tellingMs === null || keys.length === 0) return;
  const untilUs = clock.nowUs() + (tellingMs - forMs) * 1000;
  while (served() === before && clock.nowUs() < untilUs) {
    progress.status('kept away: the app has served nobody since the promotion');
    await clock.sleep(lookEveryMs, signal);
  }
}
