/** Why a probe that is not proven to have failed is no pass either. */

import {
  answerText,
  isFailure,
  isRedirect,
  type ProbeTry,
} from '../../../model/application/probes/events.ts';
import type { Doubt } from '../../../model/verdict/finding.ts';
import type { OutageDoubt } from '../../availability/outage/judge-outages.ts';
import { doubtOfCheck } from '../../guards/evidence-steps.ts';
import { stalledDuring } from '../../guards/host-stalls.ts';
import type { RunIndex } from '../../run-index.ts';
import type { Outcome } from './failures.ts';
import { hasLeft, type Judged, type TriedOutage } from './judge-tries.ts';
import type { Measured, Unmeasured } from './measure.ts';
import { hasHung, type ProbeOutage } from './outages.ts';
import { baselineText, boundsText, nameOf, relapseText, sideBySide } from './texts.ts';
import { errorOfTry, isOk, isRateLimited, tryLessOften, wasRefused, wasTried } from './tries.ts';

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

export function judgeUnmeasured(run: RunIndex, one: Unmeasured): Outcome {
  const { failures, account, because } = one;
  const doubt =
    failures.length > 0
      ? doubtOfTries(run, failures)
      : doubtOfCheck(run, account.findings, 'fault-landed');
  return undecided(doubt, `${nameOf(one)} ${because}`);
}

/** The doubts about a probe without an outage that is proven to be too long. */
export function unproven(run: RunIndex, judged: Judged): readonly Outcome[] {
  const { doubts } = judged;
  const describe = (one: OutageDoubt<TriedOutage>): Outcome => describeDoubt(run, judged, one);
  if (doubts[0]?.kind === 'redis-down') return [describe(doubts[0])];
  return [
    ...doubts.filter(({ kind }) => kind !== 'released').map(describe),
    ...[untriedSinceRecovery(judged), relapsed(run, judged)].flatMap((one) => one ?? []),
    ...doubts.filter(({ kind }) => kind === 'released').map(describe),
  ];
}

function describeDoubt(run: RunIndex, measured: Measured, one: OutageDoubt<TriedOutage>): Outcome {
  const { tried } = one.outage;
  switch (one.kind) {
    case 'redis-down': {
      const text = `${sideBySide(measured, measured.worst)}, but Redis itself did not serve its clients in time`;
      return { ...undecided(one.doubt, text), unanswered: true };
    }
    case 'unrecovered': {
      const text = `${sideBySide(measured, tried)}: it had not recovered when the watch ended; last error: ${measured.lastError}`;
      return undecided(doubtOfTries(run, tried.failures), text);
    }
    case 'unobserved':
    case 'imprecise':
      return undecided(one.doubt, `${boundsText(measured, tried)}; ${gapReason(tried)}`);
    case 'released': {
      const seen = tried.proven ? sideBySide(measured, tried) : boundsText(measured, tried);
      return undecided(one.doubt, `${seen}, but ${one.why}`);
    }
  }
}

function untriedSinceRecovery(measured: Measured): Outcome | null {
  const { redis, account, tries } = measured;
  const sinceUs = redis.writableUs ?? account.fault.beginUs;
  const hasWorked = tries.some((one) => isOk(one) && one.startUs >= sinceUs);
  if (hasWorked || hasLeft(measured) || isNewPod(measured)) return null;
  return undecided(
    'unobserved',
    `${nameOf(measured)} finished no try that began after Redis was writable again`,
  );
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

/** Whether a try showed that Redis was away. A try that only waited through a stall does not. */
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
export function judgeRedirects(measured: Measured, usesRedis: boolean): Outcome | null {
  const { probe, tries, baseline, account, allowance } = measured;
  const dueUs =
    Math.max(
      account.fault.beginUs,
      (allowance.restart ?? allowance.hold)?.toUs ?? allowance.fromUs,
    ) +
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
