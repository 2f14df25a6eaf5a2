/** A run's report as the check judges it. */

import { reasonsOf } from '../../checker/compose.ts';
import { evaluate } from '../../checker/evaluate.ts';
import type { Report } from '../../model/report.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { readEvidence } from '../../stored/stored-evidence.ts';
import { idsOf, oncePerRun } from '../../trials/trial.ts';
import type { ChangeState } from '../context.ts';
import type { ChangeRun } from '../result.ts';
import type { Ruling } from './waivers.ts';

export const findingsWithLossAllowed = oncePerRun(({ reportDir, report }): readonly Finding[] => {
  const { plan, ...evidence } = readEvidence(reportDir, report);
  return evaluate({ ...evidence, plan: { ...plan, assert: { ...plan.assert, loss: 'any' } } })
    .findings;
});

/** The report without what the change accepts. The notes name that. */
export function reviewed(
  report: Report,
  { verdict, waived, unwaived, violations, unreached, accepted, undecided }: Ruling,
  state: ChangeState,
  stage: ChangeRun['stage'],
): Report {
  if (verdict === report.verdict && waived.length + accepted.length === 0) return report;
  if (accepted.length > 0)
    state.notTested(
      `${idsOf(accepted)} in the ${stage.replace('-', ' ')}, which stayed undecided and which this change waives`,
    );
  for (const { id, headline } of waived)
    state.warn('waived', `${id}: ${headline ?? checkTraits[id].failure}`);
  if (waived.some(({ cause }) => cause?.id === 'change-refused')) {
    state.notTested(
      'the whole rollout, because the waived refusal stopped it. Nothing shows that the rest of this change reaches the servers or keeps their data; put that into a pull request of its own',
    );
  } else if (unreached.length > 0) {
    state.notTested(
      `the ${stage.replace('-', ' ')} after its waived failure, which left ${idsOf(unreached)} undecided`,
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
