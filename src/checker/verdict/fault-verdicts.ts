import { areTogether } from '../../model/fault-step.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import { type Finding, isFailure } from '../../model/verdict/finding.ts';
import type { CheckVerdict } from '../../model/verdict/verdict.ts';
import { blame } from '../availability/failover-trials.ts';
import { compose } from '../compose.ts';
import type { LoadResult } from '../load-analysis.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';

type Load = Omit<LoadResult, 'findings'>;
type Rollbacks = ReadonlySet<IndexedFault>;

function failsData(finding: Finding): boolean {
  const { id, faultId, client } = finding;
  return isFailure(finding) && !faultId && !client && checkTraits[id].aboutData !== null;
}

/** The faults that caused these failures of the data; without any, those that may have. */
function culprits(run: RunIndex, load: Load, ofData: readonly Finding[], rollbacks: Rollbacks) {
  const blamed = [...blame(run, load, ofData, rollbacks).faults];
  const possible = (rollbacks.size > 0 ? [...rollbacks] : run.faults).map(({ id }) => id);
  return { blamed, suspects: ofData.length > 0 && blamed.length === 0 ? possible : [] };
}

/** Gives a failure of the whole run's data its faults. */
export function withFaultIds(
  run: RunIndex,
  load: Load,
  finding: Finding,
  rollbacks: Rollbacks,
): Finding {
  if (!failsData(finding)) return finding;
  const faultIds = Object.values(culprits(run, load, [finding], rollbacks)).flat();
  return faultIds.length > 0 ? { ...finding, faultIds } : finding;
}

/**
 * Gives the worst verdict of a fault and any overlapping faults. Data is checked once for the whole
 * run, and a failure counts for the faults that caused it. If those are unknown, no suspect passes.
 */
export function faultVerdicts(
  run: RunIndex,
  load: Load,
  findings: readonly Finding[],
  rollbacks: Rollbacks,
): (id: string) => CheckVerdict {
  const { blamed, suspects } = culprits(run, load, findings.filter(failsData), rollbacks);
  return (id) => {
    const isOwn = (other?: string) =>
      other !== undefined && areTogether(run.plan.faults, other, id);
    const verdict = compose(findings.filter(({ faultId }) => isOwn(faultId)));
    if (verdict === 'fail' || blamed.some(isOwn)) return 'fail';
    if (suspects.some(isOwn)) return suspects.every(isOwn) ? 'fail' : 'inconclusive';
    return verdict === 'error' ? 'inconclusive' : verdict;
  };
}
