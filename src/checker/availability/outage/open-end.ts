import { formatMs } from '../../../model/duration.ts';
import type { Finding } from '../../../model/finding.ts';
import { notReported, notSent, rateLimited } from '../../../model/operation.ts';
import { firstFrom } from '../../ascending.ts';
import { loadedUntilUs, unloadedKeys } from '../../generators.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { errorsInGap } from './gap-errors.ts';
import type { Gap } from './longest-gaps.ts';

/** A key without an answer for less than this may only have waited for one, µs. */
const briefUs = 2_000_000;
/** Fewer failures in a row may be an accident, as where the load is very slow. */
const leastFailures = 5;

/**
 * If the app serves no request when the load ends, the length of that outage is not known. A passing
 * `outage-within-budget` of the last fault then lacks evidence. Other findings stay as they are.
 */
export function withOpenEnd(
  run: RunIndex,
  fault: IndexedFault,
  finding: Finding | null,
): Finding | null {
  if (finding?.verdict !== 'pass' || run.faults.at(-1) !== fault) return finding;
  if (finding.missingEvidence !== undefined) return finding;
  const gaps = openGaps(run);
  const [worst] = gaps;
  if (!worst) return finding;
  const keys = gaps.map(({ key }) => key).join(', ');
  const text = `when the load ended, no request for ${keys} had been served for ${formatMs((worst.toUs - worst.fromUs) / 1000)} (answers: ${errorsInGap(run, worst)}), and the length of that outage is unknown`;
  return { ...finding, missingEvidence: text, evidence: [text, finding.observed] };
}

/** The keys that were not served any more when the load ended, since when; the longest first. */
export function openGaps(run: RunIndex): readonly Gap[] {
  const { load, keys, acknowledgedUs } = run;
  if (load === null) return [];
  // Nobody asked for a key whose generators were lost.
  const unloaded = new Set(unloadedKeys(run).map(({ key }) => key));
  const gaps = keys
    .filter((key) => !unloaded.has(key))
    .map((key): Gap => {
      const toUs = Math.min(load.toUs, loadedUntilUs(run, key));
      const ends = acknowledgedUs(key);
      return { key, fromUs: ends[firstFrom(ends, toUs, true) - 1] ?? load.fromUs, toUs };
    })
    .filter(({ fromUs, toUs }) => toUs - fromUs > briefUs);
  const failures = gaps.reduce((sum, gap) => sum + failuresIn(run, gap), 0);
  return failures >= leastFailures ? gaps.sort((a, b) => a.fromUs - b.fromUs) : [];
}

function failuresIn({ history }: RunIndex, { key, fromUs }: Gap): number {
  let count = 0;
  for (let index = firstFrom(history.startUs, fromUs); index < history.size; index++) {
    const error = history.errors[history.error[index] ?? 0] ?? null;
    const isFailure = error !== null && ![notSent, notReported, rateLimited].includes(error);
    if (isFailure && history.keys[history.key[index] ?? 0] === key) count++;
  }
  return count;
}
