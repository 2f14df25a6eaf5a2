/** A run's report as the check judges it. */

import { reasonsOf } from '../../checker/compose.ts';
import { evaluate } from '../../checker/evaluate.ts';
import type { Report } from '../../model/report.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { readEvidence } from '../../stored/stored-evidence.ts';
import { isOldDefect, isSameFailure } from '../compare/same-failure.ts';
import type { ChangeState } from '../context.ts';
import type { Ruling } from './waivers.ts';

export function findingsWithLossAllowed(reportDir: string, report: Report): readonly Finding[] {
  const { plan, ...evidence } = readEvidence(reportDir, report);
  return evaluate({ ...evidence, plan: { ...plan, assert: { ...plan.assert, loss: 'any' } } })
    .findings;
}

/** The report without what the change accepts or the base has too. The notes name that. */
export function reviewed(
  report: Report,
  { verdict, waived, unwaived, violations, unreached, undecided }: Ruling,
  state: ChangeState,
  run: 'the fresh install' | 'the upgrade',
): Report {
  if (verdict === report.verdict && waived.length === 0) return report;
  const old = waived.filter((one) => isOldDefect(state.oldFailures, one));
  for (const [cause, same] of Map.groupBy(old, (one) => one.cause?.id)) {
    const [now] = same;
    const before = state.oldFailures.find((one) => now && isSameFailure(one, now));
    const text = `${run} fails ${idsOf(same)} (${cause}), as the base does. With the change: ${now?.headline ?? now?.observed}. In the base: ${before?.headline ?? before?.observed}`;
    state.warn('old defect', text, { isOldDefect: true });
  }
  if (old.length > 0)
    state.notTested(
      `whether the change makes ${idsOf(old)} worse in ${run}, and any fault that this failure cut off`,
    );
  for (const { id, headline } of waived.filter((one) => !old.includes(one)))
    state.warn('waived', `${id}: ${headline ?? checkTraits[id].failure}`);
  if (waived.some(({ cause }) => cause?.id === 'change-refused')) {
    state.notTested(
      'the whole rollout, because the waived refusal stopped it. Nothing shows that the rest of this change reaches the servers or keeps their data; put that into a pull request of its own',
    );
  } else if (unreached.length > 0) {
    state.notTested(
      `${run} after its ${old.length > 0 ? 'old' : 'waived'} failure, which left ${idsOf(unreached)} undecided`,
    );
  }
  const open = [...violations, ...unwaived, ...undecided];
  return {
    ...report,
    verdict,
    reasons: [...reasonsOf(open), ...(report.leftovers ?? [])],
    checks: report.checks.filter(
      (one) => one.verdict === 'pass' || one.expectedRed || open.includes(one),
    ),
  };
}

export function idsOf(findings: readonly Finding[]): string {
  return [...new Set(findings.map(({ id }) => id))].join(', ');
}
