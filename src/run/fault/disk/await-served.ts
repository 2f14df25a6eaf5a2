import {
  applicationBudgetMs,
  applicationGraceMs,
  longestApplicationWaitMs,
} from '../../../expectations/application-budget.ts';
import { servedAgainMs } from '../../../expectations/outage-budget.ts';
import type { Applications } from '../../applications/side-by-side.ts';
import type { RunContext } from '../../context.ts';
import type { InjectedFault } from '../../injected-fault.ts';
import type { Load } from '../../load/recorded-load.ts';
import { stallExtension } from '../../watch/stall-aware-wait.ts';
import { untilNonePending } from '../recovery/await-applications.ts';

interface Served {
  readonly load: Pick<Load, 'acknowledged' | 'ofClients'>;
  readonly applications: Pick<Applications, 'pending'>;
}

/**
 * Waits until the app, the client libraries, the probes and the workers work again, or have used up
 * a budget that starts now. Freeing the disk or restarting the server would cure one that is stuck.
 */
export function awaitServed(
  context: Pick<RunContext, 'plan' | 'recorder' | 'clock' | 'signal' | 'progress'>,
  { id: faultId, injectedUs, timing }: Pick<InjectedFault, 'id' | 'injectedUs' | 'timing'>,
  { load, applications }: Served,
  sinceUs: number,
): Promise<void> {
  const { plan, recorder } = context;
  const sources = { plannedMs: plan.assert.outageBudgetMs, promotion: timing.promotion };
  const budgetMs = Math.max(servedAgainMs, applicationBudgetMs(sources) ?? 0);
  const timeoutMs = longestApplicationWaitMs(budgetMs, plan.probes);
  const moreMs = stallExtension(context, timeoutMs);
  const elapsedMs = () => (recorder.nowUs() - injectedUs) / 1000;
  const startMs = elapsedMs();
  const keys = [load.acknowledged, ...(load.ofClients?.() ?? [])].flatMap((counts) =>
    [...counts].map(([key, before]) => ({ key, isServed: () => counts.get(key) !== before })),
  );
  const pending = (): readonly string[] => {
    const graceMs = startMs + applicationGraceMs + moreMs();
    const unserved = elapsedMs() < graceMs + budgetMs && keys.find((one) => !one.isServed());
    return [
      ...applications.pending({ faultId, injectedUs, sinceUs, budgetMs, graceMs }),
      ...(unserved ? [`a write of ${unserved.key}`] : []),
    ];
  };
  return untilNonePending(context, pending, { status: 'waiting for', timeoutMs, moreMs });
}
