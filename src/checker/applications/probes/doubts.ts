/** Why a probe that is not proven to have failed is no pass either. */

import { answerText, isRedirect, type ProbeTry } from '../../../model/application/probes/events.ts';
import { lengthMs, type Span } from '../../../model/duration.ts';
import type { CheckId, Doubt } from '../../../model/verdict/finding.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { weighed } from '../../guards/evidence-steps.ts';
import { stalledDuring, unexplainedOutageMs } from '../../guards/host-stalls.ts';
import type { RunIndex } from '../../run-index.ts';
import { rescuedByRelease } from '../rescued.ts';
import { type Outcome, wasRefused } from './failures.ts';
import { counted, type Measured, type Unmeasured } from './measure.ts';
import { hasHung, longest, type ProbeOutage } from './outages.ts';
import { baselineText, boundsText, nameOf, relapseText, sideBySide } from './texts.ts';
import { errorOfTry, isFailure, isOk, isRateLimited, tryLessOften, wasTried } from './tries.ts';

function undecided(doubt: Doubt, observed: string): Outcome {
  return { verdict: 'inconclusive', doubt, observed };
}

/** A client may need this long after a stall to replace the connections that timed out in it, µs. */
const afterStallUs = 1_000_000;

export function isDueToStall(run: RunIndex, one: ProbeTry): boolean {
  return (
    !wasRefused(one) &&
    !isRateLimited(one) &&
    stalledDuring(run, one.startUs - afterStallUs, one.endUs)
  );
}

export function doubtOfTries(run: RunIndex, failures: readonly ProbeTry[]): Doubt {
  return failures.length > 0 && failures.every((one) => isDueToStall(run, one))
    ? 'stall'
    : 'ambiguous';
}

/** The doubt of the check on which the probe's result depends. */
function doubtOfCheck(run: RunIndex, { findings }: FaultAccount, check: CheckId): Doubt {
  const finding = findings.find(({ id }) => id === check);
  const { doubt, starved } = finding ? weighed(run, finding) : {};
  return doubt ?? (starved ? 'stall' : 'unobserved');
}

export function unmeasured(run: RunIndex, one: Unmeasured): Outcome {
  const { failures, account, because } = one;
  const doubt =
    failures.length > 0 ? doubtOfTries(run, failures) : doubtOfCheck(run, account, 'fault-landed');
  return undecided(doubt, `${nameOf(one)} ${because}`);
}

/** The longest time without a success that still passes, ms. A pod's wait for its turn does not count. */
export function allowedGapMs({ allowance, baseline, periodMs, probe }: Measured): number {
  return allowance.budgetMs + baseline.usualUs / 1000 + periodMs - probe.everyMs;
}

/** No outage is proven to be too long. That is a pass only if none can have been. */
export function unproven(run: RunIndex, measured: Measured): readonly Outcome[] {
  const { account, pod, outages, worst, redis, allowance, tries } = measured;
  const { fault } = account;
  const allowedMs = allowedGapMs(measured);
  // A pod that is no longer ready gets no requests, so nothing more has to be shown of it.
  const hasLeft = pod !== null && pod.toUs < fault.endUs;
  const open =
    !hasLeft && outages.find(({ recovered, failures }) => !recovered && failures.length > 0);
  const gapOf = ({ between: { fromUs, toUs } }: ProbeOutage): Span => ({
    fromUs: pod ? Math.max(fromUs, fault.beginUs) : fromUs,
    toUs,
  });
  const isOut = open || outages.some((one) => lengthMs(gapOf(one)) > allowedMs);
  if (isOut && (allowance.kind === 'redis-late' || redis.writableUs === null)) {
    const text = `${sideBySide(measured, worst)}, but Redis itself did not serve its clients in time`;
    return [
      { ...undecided(doubtOfCheck(run, account, 'outage-within-budget'), text), unanswered: true },
    ];
  }
  const doubts: Outcome[] = [];
  if (open) {
    const text = `${sideBySide(measured, open)}: it had not recovered when the watch ended; last error: ${measured.lastError}`;
    doubts.push(undecided(doubtOfTries(run, open.failures), text));
  }
  const countedGap = (one: ProbeOutage): Span | null => counted(gapOf(one), allowance);
  const wide = outages.filter((one) => lengthMs(countedGap(one)) > allowedMs);
  const widest = longest(wide, countedGap);
  if (widest) {
    const isStall = wide
      .flatMap((one) => countedGap(one) ?? [])
      .every((gap) => unexplainedOutageMs(run, gap, allowance.budgetMs) <= allowedMs);
    doubts.push(
      undecided(
        isStall ? 'stall' : 'unobserved',
        `${boundsText(measured, widest)}; ${gapReason(widest)}`,
      ),
    );
  }
  const sinceUs = redis.writableUs ?? fault.beginUs;
  if (
    !hasLeft &&
    !isNewPod(measured) &&
    !tries.some((one) => isOk(one) && one.startUs >= sinceUs)
  ) {
    doubts.push(
      undecided(
        'unobserved',
        `${nameOf(measured)} finished no try that began after Redis was writable again`,
      ),
    );
  }
  return [
    ...doubts,
    ...[relapsed(run, measured), rescued(run, measured)].flatMap((one) => one ?? []),
  ];
}

/** Whether a pod became ready during the fault, and its first try has not ended yet. */
export function isNewPod({ pod, account, tries }: Measured): boolean {
  return pod !== null && pod.fromUs > account.fault.beginUs && tries.length === 0;
}

function gapReason({ untried, recovered }: ProbeOutage): string {
  if (untried) return `it could not be tried: ${errorOfTry(untried)}`;
  return recovered
    ? 'its tries are too far apart to tell; try it more often (every, in the plan)'
    : 'no later try was finished';
}

/** A pod alone has too few tries to show that a relapse is over, so all tries together decide that. */
function relapsed(run: RunIndex, measured: Measured): Outcome | null {
  const { pod, relapses, tries, lastError } = measured;
  if (pod !== null || relapses?.kind !== 'doubtful') return null;
  const { fromUs, toUs } = relapses.span;
  const failures = tries.filter((one) => isFailure(one) && one.startUs >= fromUs);
  const isStall = stalledDuring(run, fromUs, toUs) && !failures.some(wasRefused);
  return undecided(
    isStall ? 'stall' : doubtOfTries(run, failures),
    `${nameOf(measured)} ${relapseText(relapses)} (${baselineText(measured)}), and too few tries tell whether that lasts; last error: ${lastError}`,
  );
}

function rescued(run: RunIndex, measured: Measured): Outcome | null {
  const { account, pod, outages, redis, periodMs, probe } = measured;
  for (const outage of outages.filter(({ recovered }) => recovered)) {
    const { proven, between } = outage;
    // A pod whose turn did not come while the victim was held may have been out all that time.
    if (proven === null && (pod === null || between.fromUs > account.fault.beginUs)) continue;
    const hadRecovered = between.fromUs > (redis.writableUs ?? Infinity);
    const fromUs = between.fromUs + (hadRecovered ? (periodMs - probe.everyMs) * 1000 : 0);
    const rescue = rescuedByRelease(run, account, { fromUs, recoveredUs: between.toUs });
    if (rescue === null) continue;
    const seen = proven ? sideBySide(measured, outage) : boundsText(measured, outage);
    return undecided('ambiguous', `${seen}, but ${rescue}`);
  }
  return null;
}

export function rateLimited(measured: Measured): Outcome | null {
  const { length } = measured.tries.filter((one) => isRateLimited(one) && !wasTried(one));
  if (length === 0) return null;
  return undecided(
    'ambiguous',
    `${nameOf(measured)} had recovered, and then got status 429 in ${length} of its tries; ${tryLessOften}`,
  );
}

/** Whether a probe that always got the same redirect got another answer, such as one to an error page. */
function hasChanged({ baseline: { redirects } }: Measured, one: ProbeTry): boolean {
  return isOk(one) && redirects.length === 1 && answerText(one) !== redirects[0];
}

/** Whether a try showed that Redis was away. One that only waited through a stall does not. */
export function hasNoticed(run: RunIndex, measured: Measured): boolean {
  const { tries, baseline, account, redis } = measured;
  const untilUs = (redis.faultOverUs ?? Infinity) + measured.periodMs * 1000;
  return tries
    .filter(({ startUs, endUs }) => endUs > account.fault.beginUs && startUs <= untilUs)
    .some(
      (one) =>
        one.outcome === 'failed' ||
        hasChanged(measured, one) ||
        ((isFailure(one) || hasHung(one, baseline)) && !isDueToStall(run, one)),
    );
}

/** @param usesRedis whether the probe noticed any of the run's faults */
export function redirected(measured: Measured, usesRedis: boolean): Outcome | null {
  const { probe, tries, baseline, account, allowance } = measured;
  const dueUs =
    Math.max(account.fault.beginUs, allowance.restart?.toUs ?? allowance.fromUs) +
    allowance.budgetMs * 1000;
  const successes = tries.filter(isOk);
  const last = successes.at(-1);
  const changed = successes.findLast((one) => hasChanged(measured, one));
  if (changed && (changed.startUs > dueUs || changed === last)) {
    return undecided(
      'ambiguous',
      `${nameOf(measured)} got ${baseline.redirects[0]} before the fault and ${answerText(changed)} after it, which may be an error page; say what a success is (status or expect, in the plan)`,
    );
  }
  const isExpected = probe.target.kind === 'url' && probe.target.status !== undefined;
  if (usesRedis || isExpected || !last || !successes.every(isRedirect)) return null;
  return undecided(
    'ambiguous',
    `${nameOf(measured)} got only ${answerText(last)} and never noticed the fault, so it may not reach Redis; in the plan, give it the headers that the page needs (such as X-Forwarded-Proto: https, or a cookie), or status: ${last.status} if that answer is right`,
  );
}
