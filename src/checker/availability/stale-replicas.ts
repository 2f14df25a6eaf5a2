import { tiltsOf } from '../../expectations/host-stall.ts';
import { type FaultTarget, masteredShard } from '../../model/fault.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { HostDependency } from '../../model/verdict/host-dependency.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';
import type { Moments } from './timeline.ts';
import { isFailoverImpossible } from './votes.ts';

/**
 * A Sentinel promotes no replica whose link had been down for more than ten node timeouts when it
 * noticed the master's failure (sentinelSelectSlave in sentinel.c).
 */
const validTimeouts = 10;
/** Noticing a failure takes one node timeout and a few pings. */
const detectionTimeouts = 2;

/**
 * In TILT mode a Sentinel notices nothing, so a TILT of that length rules out a promotion for good,
 * however long the run waits. Where none came, the fault's failures depend on what caused the TILT.
 */
export function withStaleReplicas(
  { timing, events }: Pick<RunIndex, 'timing' | 'events'>,
  fault: IndexedFault,
  victims: readonly { readonly target: FaultTarget; readonly moments: Moments }[],
  findings: readonly Finding[],
): readonly Finding[] {
  const isMissing = findings.some(({ id, verdict }) => id === 'promotion' && verdict === 'fail');
  if (!isMissing || isFailoverImpossible(fault)) return findings;
  const dependencies = victims.flatMap(({ target, moments }): HostDependency[] => {
    const fromUs = moments.stoppedUs ?? fault.injectedUs;
    if (masteredShard(target) === null || moments.promotedUs !== null || fromUs === null) return [];
    const period = { fromUs, toUs: fromUs + validTimeouts * timing.silenceMs * 1000 };
    if (!tiltsOf(events, 'host').some((tilt) => tilt.fromUs < period.toUs && tilt.toUs > fromUs))
      return [];
    const share = 1 - detectionTimeouts / validTimeouts;
    return [{ kind: 'share', period, share, name: 'the time in which a replica can be promoted' }];
  });
  return findings.map((finding) =>
    finding.verdict === 'fail'
      ? { ...finding, dependsOnHost: [...(finding.dependsOnHost ?? []), ...dependencies] }
      : finding,
  );
}
