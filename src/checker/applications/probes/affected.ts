/** Whether a fault showed that a probe depends on Redis. */
import type { ProbeTry } from '../../../model/application/probes/events.ts';
import type { RunIndex } from '../../run-index.ts';
import { hasNoticed, isDueToStall } from './doubts.ts';
import type { Measured } from './measure.ts';
import type { ProbeOutage } from './outages.ts';

/** Failures in a row count at any time. A single one may be chance, if the probe also fails without the fault. */
export function wasAffected(run: RunIndex, measured: Measured): boolean {
  const { tries, baseline, redis, periodMs } = measured;
  const overUs = (redis.faultOverUs ?? Infinity) + periodMs * 1000;
  const isApart = ({ failures: [first] }: ProbeOutage): boolean => (first?.startUs ?? 0) > overUs;
  const isFlaky = baseline.failures > 0 || measured.outages.some(isApart);
  const telling = isFlaky ? tries.filter(({ outcome }) => outcome !== 'failed') : tries;
  return (
    hasNoticed(run, { ...measured, tries: telling }) ||
    wasSlowed(run, measured) ||
    measured.worst.failures.filter((one) => !isDueToStall(run, one)).length > 1
  );
}

/** Scheduling alone makes a try this much slower, µs. */
const jitterUs = 50_000;
/** Fewer tries may be slow or quick by chance. */
const leastTries = 3;

/** A page that falls back after a timeout never fails, but is slow during the fault and hardly after it. */
export function wasSlowed(run: RunIndex, { tries, baseline, redis }: Measured): boolean {
  const isSlow = ({ startUs, endUs }: ProbeTry): boolean =>
    endUs - startUs > 2 * baseline.usualUs + jitterUs;
  const { during = [], after = [] } = Object.groupBy(tries, ({ startUs }) =>
    startUs <= (redis.faultOverUs ?? Infinity) ? 'during' : 'after',
  );
  const slow = during.filter(isSlow);
  const mostInARow = (some: readonly ProbeTry[]): number => {
    let [count, most] = [0, 0];
    for (const one of some) {
      count = isSlow(one) ? count + 1 : 0;
      most = Math.max(most, count);
    }
    return most;
  };
  if (mostInARow(during) < Math.max(leastTries, mostInARow(after) + 1)) return false;
  if (slow.filter((one) => !isDueToStall(run, one)).length >= leastTries) return true;
  // A busy host does not explain it if the probe was quick again while the host stayed busy.
  const quick = after.filter((one) => !isSlow(one) && isDueToStall(run, one));
  return slow.length > during.length / 2 && quick.length >= leastTries;
}
