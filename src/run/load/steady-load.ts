import { budgetSlackMs } from '../../rules/outage-budget.ts';
import { InsufficientLoad, type TopologyContext } from '../context.ts';
import { readInitialCounters, writeCanaries } from '../evidence/audit.ts';
import { timingOf } from '../fault/fault-timing.ts';
import { awaitSteadyPods } from '../setup/start/settle.ts';
import type { Page } from './find-page.ts';
import type { RunKeys } from './keys.ts';
import { awaitBaselineLoad, type RunLoad, startLoad } from './load.ts';
import { armKeyCleanup } from './own-keys.ts';
import { throwIfWritesRefused } from './refused-writes.ts';

/**
 * Writes the canaries and reads the counters' initial values; then starts the load and waits until
 * every key has enough requests and every pod is steady.
 */
export async function steadyLoad(
  context: TopologyContext,
  keys: RunKeys,
  page: Page,
): Promise<RunLoad> {
  await armKeyCleanup(context, keys);
  await context.observer.setProbes(keys.probes);
  await context.observer.setClients(keys.clients);
  await writeCanaries(context, keys);
  await readInitialCounters(context, keys);
  const { promotion } = timingOf(context);
  const budgetMs =
    context.plan.assert.outageBudgetMs ?? (promotion && promotion.highMs + budgetSlackMs);
  const load = await startLoad(context, keys, page, budgetMs);
  try {
    await awaitBaselineLoad(context, load);
    await awaitSteadyPods(context);
  } catch (error) {
    await load.drain();
    if (error instanceof InsufficientLoad) await throwIfWritesRefused(context);
    throw error;
  }
  return load;
}
