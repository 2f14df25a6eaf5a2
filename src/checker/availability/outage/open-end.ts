import { firstFrom } from '../../../model/ascending.ts';
import { formatMs } from '../../../model/duration.ts';
import { notReported, notSent, rateLimited } from '../../../model/operation.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { loadedUntilUs, unloadedKeys } from '../../generators.ts';
import { doubtOfFailing } from '../../guards/doubt.ts';
import { applyEvidenceSteps } from '../../guards/evidence-steps.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { type Refusal, refusalIn } from './failed-requests.ts';
import { errorsInGap } from './gap-errors.ts';
import { refusedBy, type WriteGap } from './longest-gaps.ts';

/** A key without an answer for less than this may only have waited for one, µs. */
const briefUs = 2_000_000;
/** Fewer failures in a row may be an accident, as where the load is very slow. */
const leastFailures = 5;

/**
 * If the app serves no request when the load ends, the length of that outage is not known. A passing
 * `outage-within-budget` of the last fault then lacks evidence, and it fails if Redis refuses them.
 */
export function withOpenEnd(
  run: RunIndex,
  fault: IndexedFault,
  finding: Finding | null,
): Finding | null {
  const end = finding && run.faults.at(-1) === fault ? openEnd(run, fault) : null;
  if (finding === null || end === null || applyEvidenceSteps(run, finding).verdict === 'fail')
    return finding;
  if (end.refusal) {
    return {
      id: finding.id,
      verdict: 'fail',
      expected: 'requests are served again once Redis has recovered',
      observed: end.text,
      evidence: [end.text, finding.observed],
      symptoms: [end.refusal.symptom],
      faultId: fault.id,
    };
  }
  if (finding.verdict !== 'pass' || finding.missingEvidence !== undefined) return finding;
  const text = `${end.text}, and the length of that outage is unknown`;
  const doubt = doubtOfFailing(run, end.gap);
  return { ...finding, missingEvidence: text, doubt, evidence: [text, finding.observed] };
}

/** An outage that had not ended when the load did. */
interface OpenEnd {
  readonly gap: WriteGap;
  readonly text: string;
  /** The error of Redis that makes it a failure, whatever its length. */
  readonly refusal: Refusal | null;
}

/** Null when every key was still served at the end. `fault` is the last one. */
export function openEnd(run: RunIndex, fault: IndexedFault): OpenEnd | null {
  const gaps = openGaps(run);
  const [gap] = gaps;
  if (!gap) return null;
  const keys = gaps.map(({ key }) => key).join(', ');
  const text = `when the load ended, no request for ${keys} had been served for ${formatMs((gap.toUs - gap.fromUs) / 1000)} (answers: ${errorsInGap(run, gap)})`;
  const fromUs = Math.max(gap.fromUs, refusedBy(run, fault)?.toUs ?? fault.beginUs);
  const refusal = refusalIn(run, fault, { fromUs, toUs: gap.toUs });
  return {
    gap,
    text: refusal ? `${text}; ${refusal.text}` : text,
    // A client gets READONLY for a while in any failover, and one may be under way.
    refusal: refusal?.symptom.error === 'READONLY' ? null : refusal,
  };
}

/** The keys that were not served any more when the load ended, since when; the longest first. */
export function openGaps(run: RunIndex): readonly WriteGap[] {
  const { load, keys, acknowledgedUs } = run;
  if (load === null) return [];
  // Nobody asked for a key whose generators were lost.
  const unloaded = new Set(unloadedKeys(run).map(({ key }) => key));
  const gaps = keys
    .filter((key) => !unloaded.has(key))
    .map((key): WriteGap => {
      const toUs = Math.min(load.toUs, loadedUntilUs(run, key));
      const ends = acknowledgedUs(key);
      return { key, fromUs: ends[firstFrom(ends, toUs, true) - 1] ?? load.fromUs, toUs };
    })
    .filter(({ fromUs, toUs }) => toUs - fromUs > briefUs);
  const failures = gaps.reduce((sum, gap) => sum + failuresIn(run, gap), 0);
  return failures >= leastFailures ? gaps.sort((a, b) => a.fromUs - b.fromUs) : [];
}

function failuresIn({ history }: RunIndex, { key, fromUs }: WriteGap): number {
  let count = 0;
  for (let index = firstFrom(history.startUs, fromUs); index < history.size; index++) {
    const error = history.errors[history.error[index] ?? 0] ?? null;
    const isFailure = error !== null && ![notSent, notReported, rateLimited].includes(error);
    if (isFailure && history.keys[history.key[index] ?? 0] === key) count++;
  }
  return count;
}
