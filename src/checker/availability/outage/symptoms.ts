import { budgetSlackMs, servedAgainMs } from '../../../expectations/outage-budget.ts';
import { isGraceful } from '../../../fault/catalogue.ts';
import type { Span } from '../../../model/duration.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import { stalledMs } from '../../guards/host-stalls.ts';
import { concurrentFaults, type IndexedFault, ofKind, type RunIndex } from '../../run-index.ts';
import { mastersStay } from './budget.ts';
import type { WriteGap } from './longest-gaps.ts';
import { delayOverBudget, readinessDelay } from './readiness-delay.ts';
import { refusesWithoutReplicas, type VictimDowntime } from './victim-downtime.ts';

/** The longest outage of a fault, which lasted longer than its budget. */
interface LongOutage {
  readonly run: RunIndex;
  readonly fault: IndexedFault;
  readonly moments: VictimDowntime;
  readonly budgetMs: number;
  readonly worst: WriteGap;
  /** When the victim stayed away although its replica had taken over. */
  readonly away: Span | null;
}

/** What the outage itself tells about its cause. */
export function outageSymptomOf(outage: LongOutage): Symptom | null {
  const { run, fault, moments, worst } = outage;
  if (isOfHook(outage)) return { kind: 'outage-before-exit' };
  const keys = worst.key ? [worst.key] : run.keys;
  if (waitedForVictim(outage)) return { kind: 'outage-until-return' };
  const isMasterSpared = concurrentFaults(run, fault).every((one) => mastersStay(run, one));
  if (isMasterSpared && refusesWithoutReplicas(run, keys, worst))
    return { kind: 'no-writes-without-replica' };
  const delay = readinessDelay(run, moments.firstAckUs, 'load');
  const unready = delayOverBudget(delay, worst, outage.budgetMs);
  if (unready && run.plan.assert.outageBudgetMs !== null) return unready;
  return neverAgain(run, worst, moments) ? { kind: 'outage-after-return' } : null;
}

/**
 * Whether the app served no request until the victim was back, although it had the time to find the new
 * master. A healthy client learns of it only when the Sentinels name it, a second or so after the
 * promotion, so a victim that was released sooner than that shows nothing about the client.
 */
function waitedForVictim({ run, moments, worst, away }: LongOutage): boolean {
  if (away === null || worst.toUs === run.load?.toUs) return false;
  if (worst.fromUs > away.fromUs || worst.toUs < away.toUs) return false;
  const knownUs = Math.max(away.fromUs, moments.switchedUs ?? away.fromUs);
  return (away.toUs - knownUs) / 1000 - stalledMs(run, knownUs, away.toUs) >= budgetSlackMs;
}

/** A server without a hook stops taking writes at most this long before it exits, µs. */
const maxShutdownUs = 2_000_000;

/** Whether the outage began in a preStop hook, and what came after the exit was within the budget. */
function isOfHook({
  run,
  fault,
  moments: { stoppedUs = null },
  worst,
  budgetMs,
}: LongOutage): boolean {
  if (stoppedUs === null || ofKind(run.events, 'pre-stop').length === 0) return false;
  if (!isGraceful(fault)) return false;
  const inHookUs = Math.min(stoppedUs, worst.toUs) - Math.max(worst.fromUs, fault.beginUs);
  return inHookUs > maxShutdownUs && worst.toUs - stoppedUs <= budgetMs * 1000;
}

/**
 * Whether a key was not served again until the load ended, although the observer's own writes had
 * worked for long.
 */
function neverAgain(
  { load }: RunIndex,
  { toUs }: WriteGap,
  { firstAckUs }: VictimDowntime,
): boolean {
  return toUs === load?.toUs && firstAckUs !== null && toUs - firstAckUs >= servedAgainMs * 1000;
}
