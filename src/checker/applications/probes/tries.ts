import { quotedReply } from '../../../expectations/workloads/redis-error.ts';
import {
  answerText,
  isFailure,
  isRedirect,
  type ProbeTry,
} from '../../../model/application/probes/events.ts';
import { formatMs } from '../../../model/duration.ts';
import { quotesRefusal } from '../../../model/verdict/diagnosis.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';

/** How a probe did before any fault. */
export interface Baseline {
  readonly successes: number;
  readonly failures: number;
  /** The median and the longest duration of a successful try. */
  readonly usualUs: number;
  readonly slowestUs: number;
  /** The different answers of its successes if all were redirects; otherwise none. */
  readonly redirects: readonly string[];
}

/** The tries that make a baseline, and those that show whether a probe works right before a fault. */
const baselineTries = 30;
export const recentTries = 10;
/** With more failures among its recent tries, a probe cannot show an outage. */
const maxFailedShare = 0.2;

export const isOk = ({ outcome }: ProbeTry): boolean => outcome === 'ok';
export const wasTried = ({ outcome }: ProbeTry): boolean => outcome !== 'untried';
/** Earlier releases recorded the status only in the detail. */
export const isRateLimited = (one: ProbeTry): boolean =>
  !isOk(one) &&
  (one.status === undefined ? (one.detail ?? '').startsWith('status 429') : one.status === 429);

export const tryLessOften = 'if the tries use up a rate limit, try less often (every, in the plan)';

/** All tries of a probe by their start. Each has its detail, which is recorded only when it changes. */
export function triesOf({ events }: Pick<RunIndex, 'events'>, name: string): readonly ProbeTry[] {
  const latest = new Map<string | undefined, ProbeTry>();
  return ofKind(events, 'probe-tries')
    .filter(({ probe }) => probe === name)
    .flatMap(({ tries }) => tries)
    .map((one) => {
      const { outcome, detail } = latest.get(one.pod) ?? one;
      const filled = outcome === one.outcome && detail !== undefined ? { detail, ...one } : one;
      latest.set(one.pod, filled);
      return filled;
    })
    .sort((a, b) => a.startUs - b.startUs);
}

/** What an unsuccessful try said. */
export function errorOfTry(last: ProbeTry): string {
  if (last.detail !== undefined) return last.detail.trim().replaceAll('\n', ' ');
  return last.outcome === 'timeout'
    ? `no answer within ${formatMs((last.endUs - last.startUs) / 1000)}`
    : 'its output was not recorded';
}

/** The tries that ended before a moment, from the first success on: an app may be slow to start. */
function sinceFirstSuccess(tries: readonly ProbeTry[], untilUs: number): readonly ProbeTry[] {
  const before = tries.filter((one) => one.endUs <= untilUs && wasTried(one));
  const first = before.findIndex(isOk);
  return first < 0 ? [] : before.slice(first);
}

/** Null when no try succeeded before that moment. */
export function baselineOf(tries: readonly ProbeTry[], untilUs: number): Baseline | null {
  const last = sinceFirstSuccess(tries, untilUs).slice(-baselineTries);
  const successes = last.filter(isOk);
  const durationsUs = successes.map(({ startUs, endUs }) => endUs - startUs).sort((a, b) => a - b);
  const slowestUs = durationsUs.at(-1);
  if (slowestUs === undefined) return null;
  return {
    successes: durationsUs.length,
    failures: last.length - durationsUs.length,
    usualUs: durationsUs[Math.floor((durationsUs.length - 1) / 2)] ?? slowestUs,
    slowestUs,
    redirects: successes.every(isRedirect) ? [...new Set(successes.map(answerText))] : [],
  };
}

/**
 * Why the tries before a fault cannot show what it did; null when they can. `earlierFault`: failures
 * may belong to its outage, so it is enough that the probe works again.
 */
export function unsteadyBecause(
  tries: readonly ProbeTry[],
  beginUs: number,
  earlierFault: boolean,
): string | null {
  const before = tries.filter(({ endUs }) => endUs <= beginUs);
  const lastBad = before.findLast(isFailure) ?? before.findLast((one) => !isOk(one));
  if (lastBad === undefined) {
    return before.length === 0 ? 'finished no try before the fault' : null;
  }
  const error = `${errorOfTry(lastBad)}${isRateLimited(lastBad) ? `; ${tryLessOften}` : ''}`;
  const recent = sinceFirstSuccess(tries, beginUs).slice(-recentTries);
  if (recent.length === 0) {
    return wasTried(lastBad)
      ? `never succeeded before the fault: ${error}`
      : `could not be tried before the fault: ${error}`;
  }
  const failures = recent.filter(isFailure).length;
  const isSteady = earlierFault
    ? recent.slice(-2).every(isOk)
    : recent.slice(-2).some(isOk) && failures <= maxFailedShare * recent.length;
  return isSteady
    ? null
    : `was not steady before the fault (${failures} of its last ${recent.length} tries failed): ${error}`;
}

/** Whether a try passed on a refusal by Redis, which no stall explains. */
export function wasRefused({ detail = '' }: ProbeTry): boolean {
  return quotesRefusal(quotedReply(detail) ?? detail);
}
