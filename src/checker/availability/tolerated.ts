import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { concurrentFaults, type IndexedFault, type RunIndex } from '../run-index.ts';
import type { Moments } from './timeline.ts';

/**
 * `promotion` for a master whose fault is too weak to justify one. Null when an overlapping fault
 * may justify it.
 */
export function toleratedFinding(
  run: RunIndex,
  fault: IndexedFault,
  evidence: readonly string[],
  { promotedUs }: Pick<Moments, 'promotedUs'>,
): Finding | null {
  if (!concurrentFaults(run, fault).every((one) => traitsOf(one).tolerated)) return null;
  const { silenceMs } = run.timing;
  const finding = {
    id: 'promotion' as const,
    expected: `no failover, because the fault stays well below the failure timeout of ${formatMs(silenceMs)}`,
    evidence,
    faultId: fault.id,
  };
  if (promotedUs === null) return { ...finding, verdict: 'pass', observed: 'nothing was promoted' };
  const period = { fromUs: fault.beginUs, toUs: promotedUs };
  return {
    ...finding,
    verdict: 'fail',
    observed: `a replica was promoted ${formatMs((promotedUs - fault.beginUs) / 1000)} after the fault began`,
    headline: `A master that was only ${traitsOf(fault).victimWas} was replaced`,
    // A tolerated dose takes up to half of the timeout, and the time between two pings takes more.
    dependsOnHost: [{ kind: 'deadline', period, slackMs: silenceMs / 5 }],
    ...(run.timingKnown ? {} : { missingEvidence: 'the failure timeout is not known' }),
  };
}
