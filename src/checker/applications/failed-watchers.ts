import type { WatcherName } from '../../model/application/watcher.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import type { CheckId, Finding } from '../../model/verdict/finding.ts';
import { type EventOf, ofKind, type RunIndex } from '../run-index.ts';

/** The checks that depend on each watcher; the first applies whenever any of them does. */
const checksOf: Readonly<Record<WatcherName, readonly CheckId[]>> = {
  workloads: ['app-survives'],
  connections: [], // only warnings depend on them
  probes: ['probe-recovers'],
  'event-lines': ['work-resumes', 'jobs-done', 'locks-exclusive'],
};

/** These fail for a line that never came. The others fail only for something that was seen. */
const failByAbsence: readonly CheckId[] = ['work-resumes', 'jobs-done'];

type Watched = Pick<RunIndex, 'events' | 'faults'>;

/**
 * Makes inconclusive what a watcher that failed could no longer see. Results of earlier faults
 * stand, and so do failures that were seen.
 */
export function withFailedWatchers(run: Watched, findings: readonly Finding[]): readonly Finding[] {
  return ofKind(run.events, 'watcher-failed').reduce(
    (before, failure) => withFailure(run, before, failure),
    findings,
  );
}

function withFailure(
  { faults }: Watched,
  findings: readonly Finding[],
  { watcher, message, atUs }: EventOf<'watcher-failed'>,
): readonly Finding[] {
  const checks = checksOf[watcher];
  const isUnseen = ({ id, faultId }: Finding): boolean =>
    checks.includes(id) && (faults.find((fault) => fault.id === faultId)?.endUs ?? atUs) >= atUs;
  const [first] = checks;
  if (first !== undefined && !findings.some(isUnseen)) {
    const expected = checkTraits[first].passesWhen;
    const observed = `the run ${message}`;
    return [
      ...findings,
      { id: first, verdict: 'inconclusive', doubt: 'unobserved', expected, observed, evidence: [] },
    ];
  }
  return findings.map((finding): Finding => {
    const { id, verdict, observed } = finding;
    const isProven = verdict === 'fail' && !failByAbsence.includes(id);
    if (!isUnseen(finding) || isProven) return finding;
    return verdict === 'inconclusive'
      ? { ...finding, doubt: 'unobserved', observed: `${observed}; the run ${message}` }
      : { ...finding, missingEvidence: `the run ${message}` };
  });
}
