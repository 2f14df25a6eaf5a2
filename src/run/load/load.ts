import { loadNeeds } from '../../checker/guards/load.ts';
import { DeadlineError } from '../../model/errors.ts';
import { isTooSlow, throwIfTooSlow } from '../../workload/page-pattern.ts';
import { InsufficientLoad, type RunContext } from '../context.ts';
import { announceOutages, startPulse } from '../watch/pulse.ts';
import { waitExcludingStalls } from '../watch/stall-aware-wait.ts';
import type { Page } from './find-page.ts';
import type { RunKeys } from './keys.ts';
import { type Load, startRecordedLoad } from './recorded-load.ts';
import { watchRepeatedValues } from './repeated-values.ts';

/** The load of a run, watched for contradictions while it goes on. */
export interface RunLoad extends Load {
  /** A contradiction that was already seen, for people; null when there is none. */
  contradiction(): string | null;
}

/**
 * Starts the plan's load through the LoadBalancer and writes its history into the report folder.
 */
export async function startLoad(
  context: RunContext,
  keys: RunKeys,
  page: Page,
  outageBudgetMs: number | null = null,
): Promise<RunLoad> {
  const { plan, recorder } = context;
  const { path, pattern, headers } = page;
  const repeated = watchRepeatedValues();
  const pulse = startPulse(context.progress, () => recorder.world);
  const announceOutage = announceOutages(context.progress, outageBudgetMs);
  const load = await startRecordedLoad({
    origin: page.origin,
    load: plan.load,
    app: { own: context.setup.app.own, pattern, path, headers },
    keys: keys.load,
    idPrefix: `${context.runId.slice(-5)}:`,
    historyPath: `${context.folder.path}/history.ndjson`,
    onWriteFailure: context.onWriteFailure,
    nowUs: recorder.nowUs,
    onOperation: (operation) => {
      context.history.add(operation);
      const known = repeated.first;
      repeated.add(operation);
      // Only the checker can tell whether the fault was allowed to lose these writes.
      if (known === null && repeated.first !== null) {
        context.progress.say(`counter-continuity is at risk: ${repeated.first}`, 'open');
      }
      pulse.add(operation);
      announceOutage(operation);
    },
    onSample: (sample) => recorder.record({ kind: 'generator', ...sample }),
  });
  const stop = () => {
    pulse[Symbol.dispose]();
    return load.drain();
  };
  return {
    ...load,
    [Symbol.asyncDispose]: stop,
    // Pages that were not searched would look like an outage, so such a history is never judged.
    drain: () => stop().then(() => throwIfTooSlow(pattern)),
    contradiction: () => (isTooSlow(pattern) ? '--pattern takes too long' : repeated.first),
  };
}

/**
 * Waits until every key has enough acknowledged requests, because a fault without load before it
 * would prove nothing.
 * @throws InsufficientLoad when that does not happen; the checker says which key lacked what
 */
export async function awaitBaselineLoad(context: RunContext, load: Load): Promise<void> {
  if (await awaitAcknowledgedLoad(context, load)) return;
  throw new InsufficientLoad(
    'too few requests were acknowledged before the fault, so nothing was broken',
  );
}

/**
 * Waits until every key has as many new acknowledged requests as the checker needs, and returns
 * whether that happened in time.
 */
export async function awaitAcknowledgedLoad(context: RunContext, load: Load): Promise<boolean> {
  const before = new Map(load.acknowledged);
  const { plan } = context;
  const { beforePerKey } = loadNeeds(plan, load.acknowledged.size);
  // Three times as long as the planned rate needs, plus time for the app's first connections.
  const timeoutMs = 15_000 + (3 * beforePerKey * load.acknowledged.size * 1000) / plan.load.rate;
  const what = `${beforePerKey} acknowledged requests a key`;
  return waitExcludingStalls(context, { what, timeoutMs, everyMs: 50 }, () => {
    const counts = [...load.acknowledged].map(([key, count]) => count - (before.get(key) ?? 0));
    const least = Math.min(...counts);
    context.progress.status(`${least} of ${beforePerKey} acknowledged requests a key`);
    return least >= beforePerKey
      ? { done: true, value: true }
      : { done: false, seen: `${least} acknowledged` };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    return false; // the checker finds the same in the history
  });
}
