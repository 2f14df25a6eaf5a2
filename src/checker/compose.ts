/** From findings to a verdict and its reasons. */
import type { Report } from '../model/report.ts';
import type { Finding } from '../model/verdict/finding.ts';
import type { Verdict } from '../model/verdict/verdict.ts';

/**
 * Combines findings into one verdict: fail > inconclusive > pass. A failure that the plan's claims
 * do not cover is listed but does not decide. If nothing was checked, the verdict is never a pass.
 */
export function compose(findings: readonly Finding[]): Verdict {
  const deciding = findings.filter(({ expectedRed }) => expectedRed !== true);
  if (deciding.some(({ verdict }) => verdict === 'fail')) return 'fail';
  if (deciding.length === 0) return 'inconclusive';
  return deciding.some(({ verdict }) => verdict === 'inconclusive') ? 'inconclusive' : 'pass';
}

/** The verdict of a run if these of its findings had passed. */
export function verdictWithout(report: Report, findings: readonly Finding[]): Verdict {
  if (report.verdict === 'error' || findings.length === 0) return report.verdict;
  const verdict = compose(
    report.checks.map((one) => (findings.includes(one) ? { ...one, verdict: 'pass' } : one)),
  );
  return verdict === 'pass' && report.leftovers ? 'error' : verdict;
}

/** The reasons for the verdict, one line each, the decisive ones first. */
export function reasonsOf(findings: readonly Finding[]): readonly string[] {
  const rank = ({ verdict, expectedRed }: Finding) =>
    expectedRed ? 2 : verdict === 'fail' ? 0 : verdict === 'inconclusive' ? 1 : 3;
  return findings
    .filter(({ verdict, note }) => verdict !== 'pass' || note !== undefined)
    .map((finding) => ({ finding, rank: rank(finding) }))
    .sort((a, b) => a.rank - b.rank)
    .map(({ finding }) => reason(finding));
}

function reason(finding: Finding): string {
  const { id, verdict, observed, expectedRed, asPlanned, why, note } = finding;
  if (verdict === 'pass') return `${id}: ${note ?? observed}`;
  const mark = expectedRed
    ? ` (expected: ${asPlanned ? 'the plan says so' : 'not required'})`
    : verdict === 'fail'
      ? ''
      : ' inconclusive';
  return `${id}${mark}: ${observed}${why ? `. ${why}` : ''}`;
}
