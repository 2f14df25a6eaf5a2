import { mergeStalls } from '../../expectations/host-stall.ts';
import type { Span } from '../../model/duration.ts';
import type { Doubt } from '../../model/verdict/finding.ts';
import type { RunIndex } from '../run-index.ts';
import { spansWithin } from './gaps.ts';
import { isUnderCpuPressure, stalledDuring, stalledMs } from './host-stalls.ts';
import { silences } from './silence.ts';

/** Less than this happens on a calm machine too, ms. */
const leastStallMs = 500;

/** Why evidence of a period is missing: `stall` if the host, a generator or the observer fell behind. */
export function doubtOfMissing(run: RunIndex, period: Span): Doubt {
  const { gaps, generators } = run;
  const unseen = [
    ...silences(run),
    ...(gaps?.observer ?? []),
    ...(gaps?.pods ?? []),
    ...[...(gaps?.servers.values() ?? [])].flat(),
    ...(generators?.stalls ?? []),
  ];
  const fellBehind =
    stalledMs(run, period.fromUs, period.toUs) >= leastStallMs ||
    spansWithin(unseen, period.fromUs, period.toUs).length > 0 ||
    isUnderCpuPressure(run, period);
  return fellBehind ? 'stall' : 'unobserved';
}

/** Why requests failed throughout a period. A short stall does not explain that. */
export function doubtOfFailing(run: RunIndex, period: Span): Doubt {
  const stalls = mergeStalls([...run.stalls, ...(run.generators?.stalls ?? [])]);
  const isStarved =
    stalledDuring({ stalls }, period.fromUs, period.toUs) || isUnderCpuPressure(run, period);
  return isStarved ? 'stall' : 'ambiguous';
}
