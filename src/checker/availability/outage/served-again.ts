import { servedAgainMs } from '../../../expectations/outage-budget.ts';
import { firstFrom } from '../../../model/ascending.ts';
import { formatMs, momentText } from '../../../model/duration.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { clockSlackUs, loadedUntilUs } from '../../generators.ts';
import { stalledDuring, stalledMs } from '../../guards/host-stalls.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { outageSpan } from './longest-gaps.ts';
import { readinessDelay } from './readiness-delay.ts';
import { type VictimDowntime, victimKeys } from './victim-downtime.ts';

/**
 * When no replica takes over, the outage lasts as long as the master is away and has no budget. It ends
 * when the master takes the observer's writes again and its Service lists it, and from then on the
 * app must find it. Null when that moment is not known.
 */
export function servedAgain(
  run: RunIndex,
  fault: IndexedFault,
  { firstAckUs }: Pick<VictimDowntime, 'firstAckUs'>,
  untilUs: number,
): Omit<Finding, 'id' | 'faultId'> | null {
  if (firstAckUs === null || firstAckUs >= untilUs) return null;
  const served = victimKeys(run, fault).map((key) => {
    const ends = run.acknowledgedUs(key);
    const endUs = ends[firstFrom(ends, firstAckUs)] ?? Number.POSITIVE_INFINITY;
    const loadedUs = Math.min(untilUs, loadedUntilUs(run, key));
    return { key, loadedUs, endUs: endUs > loadedUs ? null : endUs };
  });
  const delay = readinessDelay(run, firstAckUs, 'load');
  const dueUs = delay?.toUs ?? firstAckUs;
  const waited = (us: number): string =>
    delay && us > (firstAckUs + dueUs) / 2
      ? `, of which Service ${delay.service} waited ${formatMs((Math.min(us, dueUs) - firstAckUs) / 1000)} for ${delay.pod} to be ready`
      : '';
  const isTooLate = (us: number) =>
    us > dueUs &&
    (us - dueUs - clockSlackUs(run)) / 1000 - stalledMs(run, dueUs, us) >= servedAgainMs;
  const expected = 'requests are served again once the master takes writes again';
  const unserved = served.filter(({ endUs }) => endUs === null);
  if (unserved.length > 0) {
    const proven = unserved.filter(({ loadedUs }) => isTooLate(loadedUs));
    if (proven.length === 0) return null;
    const never = proven.map(({ key }) => key);
    const forMs = (Math.min(...proven.map(({ loadedUs }) => loadedUs)) - firstAckUs) / 1000;
    return {
      verdict: 'fail',
      expected,
      observed: `no write of ${never.join(', ')} was acknowledged in the ${formatMs(forMs)} after the master took the observer's again${waited(untilUs)}`,
      evidence: [`${momentText(firstAckUs)} the observer's own write was acknowledged again`],
      symptoms: [{ kind: 'outage-after-return' }],
    };
  }
  if (served.length === 0) return null;
  const lastUs = Math.max(...served.map(({ endUs }) => endUs ?? firstAckUs));
  const lateMs = (lastUs - firstAckUs) / 1000;
  const isLate = isTooLate(lastUs);
  return {
    verdict: isLate ? 'fail' : 'pass',
    expected,
    observed: `all served ${isLate ? 'only ' : ''}${formatMs(lateMs)} after the master took writes again${waited(lastUs)}`,
    evidence: served.map(({ key, endUs }) => `${momentText(endUs ?? firstAckUs)} ${key}`),
  };
}

/**
 * `outage-within-budget` after a fault whose outage has no budget, because no replica was left to take
 * over: a failure when the app does not find the masters although all of them take writes again. Null
 * when it does, and when a busy machine may explain that it does not.
 */
export function neverServedAgain(
  run: RunIndex,
  fault: IndexedFault,
  firstAckUs: number | null,
): Finding | null {
  const untilUs = outageSpan(run, fault)?.toUs ?? Number.NEGATIVE_INFINITY;
  const again = servedAgain(run, fault, { firstAckUs }, untilUs);
  if (again?.verdict !== 'fail' || stalledDuring(run, firstAckUs ?? 0, untilUs)) return null;
  return { id: 'outage-within-budget', ...again, faultId: fault.id };
}
