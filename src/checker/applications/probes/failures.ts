import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import { quotedReply } from '../../../expectations/workloads/redis-error.ts';
import { traitsOf } from '../../../fault/catalogue.ts';
import { isFailure } from '../../../model/application/probes/events.ts';
import type { ProbeSymptom } from '../../../model/application/probes/symptom.ts';
import { isRefusal } from '../../../model/verdict/diagnosis.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { delayOverBudget } from '../../availability/outage/readiness-delay.ts';
import type { RunIndex } from '../../run-index.ts';
import { standInDoubt } from '../stand-in-refusal.ts';
import type { Judged } from './judge-tries.ts';
import { type Measured, spanAgainstBudget, type Unmeasured } from './measure.ts';
import type { ProbeOutage } from './outages.ts';
import { baselineText, budgetText, nameOf, redisText, relapseText, sideBySide } from './texts.ts';
import { errorOfTry, isRateLimited, tryLessOften, wasRefused } from './tries.ts';

export type Outcome = Pick<Finding, 'verdict' | 'observed'> & Partial<Finding>;

/** A probe that succeeds only once may change something that its next try needs. */
const leastSuccesses = 2;
/** Stalls for this share of the time may explain failures that come and go. */
export const stalledShare = 0.2;
/** A recovery this soon after a release is always put down to it, µs. */
const rescueUs = 5_000_000;

/** A single refusal may be transient. */
const leastRefusals = 2;

/** A probe that Redis refuses without any fault shows a defect, as the load's page would. */
export function refusedBeforeFault(run: RunIndex, one: Unmeasured): Outcome | null {
  const last = one.failures.at(-1);
  const error = quotedReply(last?.detail ?? '');
  if (one.account.fault !== run.faults[0] || !error || !isRefusal(error)) return null;
  if (one.failures.filter(wasRefused).length < leastRefusals) return null;
  const observed = `${nameOf(one)} ${one.because}`;
  const doubt = standInDoubt(run, error);
  if (doubt !== null)
    return { verdict: 'inconclusive', doubt: 'ambiguous', observed: `${observed}; ${doubt}` };
  return {
    verdict: 'fail',
    headline: `Redis refused ${nameOf(one)} with ${error} before any fault`,
    observed,
    symptoms: [{ kind: 'requests-refused', error, beforeFault: true }],
  };
}

/** The finding for an outage that exceeded the budget; null if none did. */
export function overBudget(measured: Judged): Outcome | null {
  const { overrun, allowance, baseline } = measured;
  if (!overrun) return null;
  const worst = overrun.outages[0].tried;
  const recovered = recoveryOf(measured, worst);
  const headline = sideBySide(measured, worst);
  const rescue = lastsUntilRestart(measured, worst)
    ? ', and was still out when the run restarted the server'
    : recovered === 'at-release'
      ? ', and recovered only when the silent master came back'
      : '';
  const unready = delayOverBudget(
    allowance.countedDelay ?? null,
    worst.between,
    allowance.budgetMs,
  );
  const mayWorkOnlyOnce = baseline.successes < leastSuccesses && !worst.recovered;
  return {
    verdict: 'fail',
    headline,
    observed: `${headline}${rescue} (${budgetText(measured)})${errorText(measured, worst)}`,
    symptoms: [
      symptom(measured, recovered, errorOf(measured, worst)),
      ...(unready ? [unready] : []),
    ],
    ...(mayWorkOnlyOnce && {
      missingEvidence:
        'it succeeded only once before the fault, so it may fail whenever it is repeated',
    }),
    ...overrun.conditions,
  };
}

export function lastingFailures(measured: Measured): Outcome | null {
  const { tries, relapses, lastError } = measured;
  if (relapses?.kind !== 'lasting') return null;
  const headline = `${redisText(measured)}; ${nameOf(measured)} ${relapseText(relapses)}`;
  return {
    verdict: 'fail',
    headline,
    observed: `${headline} (${baselineText(measured)}); last error: ${lastError}`,
    symptoms: [symptom(measured, 'partly', lastError)],
    dependsOnHost: tries.filter(isFailure).slice(-1).some(wasRefused)
      ? []
      : [{ kind: 'share', period: relapses.span, share: stalledShare, name: 'that time' }],
  };
}

/** Whether the probe was out until the replaced master was released, and recovered soon after. */
function endsAtRelease(
  { redis: { silent }, periodMs, baseline }: Measured,
  outage: ProbeOutage,
): boolean {
  const { proven, possible, failures, recovered } = outage;
  if (silent === null || proven === null || !recovered) return false;
  // The lower bound leaves out the time of the last failed try, and the next may ask Redis at its end.
  const failedUs = Math.max(proven.toUs, failures.at(-1)?.endUs ?? 0);
  return (
    proven.fromUs < silent.toUs &&
    failedUs + periodMs * 1000 + baseline.slowestUs >= silent.toUs &&
    possible.toUs >= silent.toUs &&
    // TCP backs off, so a retransmission may come as long after the release as the silence lasted.
    proven.toUs <= silent.toUs + Math.max(rescueUs, silent.toUs - proven.fromUs)
  );
}

function lastsUntilRestart({ allowance }: Measured, { proven, possible }: ProbeOutage): boolean {
  const restartUs = allowance.restart?.fromUs ?? Infinity;
  return (
    possible.toUs > restartUs &&
    (spanAgainstBudget(proven, allowance)?.toUs ?? Infinity) <= restartUs
  );
}

function recoveryOf(measured: Measured, outage: ProbeOutage): ProbeSymptom['recovered'] {
  const { redis, allowance } = measured;
  if (!outage.recovered || lastsUntilRestart(measured, outage)) return 'never';
  const afterRedisMs = ((outage.proven?.toUs ?? 0) - (redis.writableUs ?? Infinity)) / 1000;
  if (afterRedisMs <= budgetSlackMs) {
    return redis.longestMs > allowance.budgetMs ? 'with-redis' : 'late';
  }
  // The master answered, so no timeout would have helped.
  if (traitsOf(measured.account.fault.name).answersWith) return 'late';
  return endsAtRelease(measured, outage) ? 'at-release' : 'late';
}

function symptom(
  { probe }: Measured,
  recovered: ProbeSymptom['recovered'],
  lastError: string | null,
): ProbeSymptom {
  return { kind: 'probe-outage', recovered, probe: probe.name, lastError };
}

function errorOf(measured: Measured, outage: ProbeOutage): string | null {
  const { redis } = measured;
  const { failures } = outage;
  const last = failures.at(-1);
  // What the returned master answered is not what kept the probe waiting.
  const held = failures.findLast(({ endUs }) => endUs <= (redis.silent?.toUs ?? 0));
  if (held && endsAtRelease(measured, outage)) {
    return `${errorOfTry(held)} (before the fault ended)`;
  }
  return last ? errorOfTry(last) : null;
}

function errorText(measured: Measured, outage: ProbeOutage): string {
  const error = errorOf(measured, outage);
  const advice = outage.failures.some(isRateLimited) ? `; ${tryLessOften}` : '';
  return error === null ? '; one try hung, and then succeeded' : `; last error: ${error}${advice}`;
}
