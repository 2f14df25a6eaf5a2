import { formatMs, type Span } from '../../../model/duration.ts';
import { isTimeout, rateLimited, serviceUnavailable } from '../../../model/operation.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import type { HostDependency } from '../../../model/verdict/host-dependency.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import { applyEvidenceSteps } from '../../guards/evidence-steps.ts';
import { isUnderCpuPressure, stalledMs } from '../../guards/host-stalls.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import type { Recovery } from '../../structure/convergence.ts';
import { failures, type RequestCounts, refusalIn, requestsIn } from './failed-requests.ts';

/** A smaller share of failures is only an occasional error. */
const leastShare = 0.1;
/** The same for refusals that there were hardly any of before: a connection or pod of many is enough. */
const leastNewShare = 0.02;
/** So many times fewer before the first fault are hardly any. */
const muchFewer = 4;
/** This many failures in each half of the time are no coincidence. */
const leastFailures = 10;
/** This many in each half are enough, whatever their share, if Redis's own errors confirm them. */
const leastConfirmedFailures = 3;
/** The largest share of the time for which the host may have stalled. */
const maxStalledShare = 0.1;

/**
 * Makes `outage-within-budget` fail when all servers are as before and some requests are served, but
 * others are refused or get no answer from beginning to end. No key is then without acknowledged
 * writes, so no gap shows it.  Other findings stay as
 * they are.
 */
export function withPersistentErrors(
  run: RunIndex,
  fault: IndexedFault,
  { recoveredUs }: Pick<Recovery, 'recoveredUs'>,
  finding: Finding | null,
): Finding | null {
  const hasFailed = finding !== null && applyEvidenceSteps(run, finding).verdict === 'fail';
  if (hasFailed || recoveredUs === null || run.load === null) return finding;
  const { history, load } = run;
  const toUs = Math.min(fault.endUs, load.toUs);
  const middleUs = (recoveredUs + toUs) / 2;
  const before = requestsIn(history, load.fromUs, run.faults[0]?.beginUs ?? fault.beginUs);
  const usual = oftenFailed(before);
  const requests = (fromUs: number, untilUs: number) =>
    withoutLimits(requestsIn(history, fromUs, untilUs), usual);
  const halves = [requests(recoveredUs, middleUs), requests(middleUs, toUs)];
  const end = requests((middleUs + toUs) / 2, toUs);
  const lasts = (counts: (error: string) => boolean, share: number) =>
    halves.every((half) => failures(half, counts) >= Math.max(leastFailures, share * half.asked)) &&
    failures(end, counts) >= Math.max(leastFailures / 2, share * end.asked);
  const refuses = (error: string) => !isTimeout(error);
  const share = (some: RequestCounts) => failures(some, refuses) / Math.max(1, some.asked);
  const isNew = share(before) * muchFewer < Math.min(...halves.map(share));
  const period = { fromUs: recoveredUs, toUs };
  const recurs =
    isNew &&
    failures(end, refuses) > 0 &&
    halves.every((half) => failures(half, refuses) >= leastConfirmedFailures);
  const confirmed = recurs ? refusalIn(run, fault, period, leastFailures) : null;
  const isRefused = confirmed !== null || lasts(refuses, isNew ? leastNewShare : leastShare);
  if (!isRefused && !lasts(() => true, leastShare)) return finding;
  // Where every request is served first and none at the end, that is an outage, which has a length.
  const served = [...halves, end].map((some) => some.asked - failures(some, () => true));
  if (served.at(-1) === 0 && served.some((count) => count > 0)) return finding;

  const counts = isRefused ? refuses : () => true;
  const sum = (of: (half: RequestCounts) => number) =>
    halves.reduce((all, half) => all + of(half), 0);
  const errors = [...new Set(halves.flatMap((half) => [...half.errors.keys()]))].filter(counts);
  const forMs = (toUs - recoveredUs) / 1000;
  const what = isRefused ? 'refused' : 'not served';
  const observed = `${sum((half) => failures(half, counts))} of ${sum(({ asked }) => asked)} requests were ${what} (${errors.join(', ')}) in the ${formatMs(forMs)} after recovery`;
  const common = {
    id: 'outage-within-budget',
    expected: finding?.expected ?? 'requests are served again once Redis has recovered',
    evidence: halves.map(
      (half, place) =>
        `${place === 0 ? 'first' : 'second'} half of it: ${failures(half, counts)} of ${half.asked} ${what}`,
    ),
    faultId: fault.id,
  } as const;
  const isUsual = (error: string) =>
    (error === unavailable || isTimeout(error)) && usual.has(error);
  const isLimited =
    errors.some(isUsual) && !lasts((error) => counts(error) && !isUsual(error), leastNewShare);
  // An app whose own requests to Redis are late now and then may answer with an error page.
  const isPlain = isRefused && (errors.includes('READONLY') || lasts(refuses, leastShare));
  const limit =
    'they were before the first fault too, as under a rate limit; run again with a lower --rate';
  const refusal = confirmed ?? refusalIn(run, fault, period);
  const isUnnamed = refusal !== null && !errors.includes(refusal.symptom.error);
  const isCertain = refusal !== null || (isPlain && isCalm(run, { fromUs: middleUs, toUs }));
  return {
    ...common,
    verdict: 'fail',
    observed: isUnnamed ? `${observed}; ${refusal.text}` : observed,
    headline: `Requests were still ${what} after Redis had recovered (${errors.join(', ')})`,
    symptoms: [symptomOf(errors), ...(refusal ? [refusal.symptom] : [])],
    dependsOnHost: isCertain ? [] : hostDependencies(period, isPlain),
    ...(isLimited && !refusal ? { missingEvidence: limit, doubt: 'ambiguous' } : {}),
  };
}

/** Errors that last through this much time without a stall do not come from an earlier one, µs. */
const leastCalmUs = 5_000_000;

function isCalm(run: RunIndex, period: Span): boolean {
  const { fromUs, toUs } = period;
  return (
    toUs - fromUs >= leastCalmUs &&
    stalledMs(run, fromUs, toUs) === 0 &&
    !isUnderCpuPressure(run, period)
  );
}

/** A busy host makes requests late, and an app may answer with an error when its own are. */
function hostDependencies(period: Span, isPlain: boolean): readonly HostDependency[] {
  const slackMs = (maxStalledShare * (period.toUs - period.fromUs)) / 1000;
  const stall = { kind: 'deadline', period, slackMs } as const;
  return isPlain ? [stall] : [stall, { kind: 'cpu-pressure', period, process: 'app' }];
}

function symptomOf(errors: readonly string[]): Symptom {
  const how = errors.every(isTimeout) ? 'silence' : errors.includes('READONLY') ? 'replica' : null;
  return how === null ? { kind: 'persistent-errors' } : { kind: 'persistent-errors', by: how };
}

/** Both an outage and a rate limit are answered with it. */
const unavailable = 'http-503';

function oftenFailed({ asked, errors }: RequestCounts): ReadonlySet<string> {
  const often = [...errors].filter(
    ([, count]) => count >= leastFailures && count >= leastShare * asked,
  );
  return new Set(often.map(([error]) => error));
}

/**
 * A rate limit is the app's own choice, and says nothing about Redis. It tells clients to come
 * back later, with 429 or, where it did so before the first fault too, with 503.
 */
function withoutLimits(requests: RequestCounts, usual: ReadonlySet<string>): RequestCounts {
  const isLimit = (error: string) =>
    error === rateLimited || (error === serviceUnavailable && usual.has(error));
  return {
    ...requests,
    errors: new Map([...requests.errors].filter(([error]) => !isLimit(error))),
  };
}
