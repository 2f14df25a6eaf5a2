import { areTogether } from '../../model/fault-step.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import { type Finding, isFailure } from '../../model/verdict/finding.ts';
import type { CheckVerdict } from '../../model/verdict/verdict.ts';
import { blame } from '../availability/failover-trials.ts';
import { compose } from '../compose.ts';
import type { LoadResult } from '../load-analysis.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';

/**
 * Gives the worst verdict of a fault and any overlapping faults. Data is checked once for the whole
 * run, and a failure counts for the faults that caused it. If those are unknown, no suspect passes.
 */
export function faultVerdicts(
  run: RunIndex,
  load: Omit<LoadResult, 'findings'>,
  findings: readonly Finding[],
  rollbacks: ReadonlySet<IndexedFault>,
): (id: string) => CheckVerdict {
  const ofData = findings
    .filter(isFailure)
    .filter(({ id, faultId, client }) => !faultId && !client && checkTraits[id].aboutData !== null);
  const blamed = [...blame(run, load, ofData, rollbacks).faults];
  const possible = (rollbacks.size > 0 ? [...rollbacks] : run.faults).map(({ id }) => id);
  const suspects = ofData.length > 0 && blamed.length === 0 ? possible : [];
  return (id) => {
    const isOwn = (other?: string) =>
      other !== undefined && areTogether(run.plan.faults, other, id);
    const verdict = compose(findings.filter(({ faultId }) => isOwn(faultId)));
    if (verdict === 'fail' || blamed.some(isOwn)) return 'fail';
    if (suspects.some(isOwn)) return suspects.every(isOwn) ? 'fail' : 'inconclusive';
    return verdict === 'error' ? 'inconclusive' : verdict;
  };
}
