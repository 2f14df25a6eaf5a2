import { checkTraits } from '../model/verdict/checks.ts';
import { type Finding, isFailure } from '../model/verdict/finding.ts';
import type { IndexedFault } from './run-index.ts';
import type { Recovery } from './structure/convergence.ts';

/**
 * A fault that the plan does not require Redis to survive may leave the set-up broken, and the run goes on
 * with the next one. What fails then for the same reason says nothing about that one, so it is
 * inconclusive. A contradiction stays a failure.
 */
export function withEarlierDamage(
  findings: readonly Finding[],
  faults: readonly {
    readonly fault: Pick<IndexedFault, 'id'>;
    readonly recovery: Pick<Recovery, 'recoveredUs'>;
  }[],
): readonly Finding[] {
  const placeOf = (faultId: string | undefined) =>
    faults.findIndex(({ fault }) => fault.id === faultId);
  return findings.map((finding) => {
    const { id, faultId, contradiction } = finding;
    if (!isFailure(finding) || contradiction === 'sure') return finding;
    const place = faultId === undefined ? faults.length : placeOf(faultId);
    const lastRecovered = faults
      .slice(0, place)
      .findLastIndex(({ recovery }) => recovery.recoveredUs !== null);
    const damage = findings.find((earlier) => {
      const at = placeOf(earlier.faultId);
      const isExcused = earlier.verdict === 'fail' && earlier.expectedRed === true;
      return (
        isExcused &&
        at > lastRecovered &&
        at < place &&
        (earlier.id === id || checkTraits[id].followsDamage)
      );
    });
    if (!damage) return finding;
    const observed = `${finding.observed}; but the set-up had not recovered from ${damage.faultId}, which the plan does not require Redis to survive`;
    return { ...finding, verdict: 'inconclusive', doubt: 'ambiguous', observed };
  });
}
