import type { Expectation } from '../topology/topology.ts';
import type { TopologyContext } from './context.ts';
import { awaitHealthy, awaitSteadyPods } from './setup/start/settle.ts';
import { timingOf } from './watch/fault-timing.ts';

/**
 * Observes for as long as the structural checks need and changes nothing: no key is written and no
 * request sent. Violations are in the events, for the checker.
 */
export async function watchOnly(context: TopologyContext, expectation: Expectation): Promise<void> {
  const { stableMs } = timingOf(context);
  await Promise.all([
    awaitSteadyPods(context),
    awaitHealthy(context, expectation, stableMs, stableMs),
  ]);
}
