import { isFailure } from '../../model/verdict/finding.ts';
import { withClaims } from '../expectations.ts';
import { applyEvidenceSteps } from '../guards/evidence-steps.ts';
import type { RunIndex } from '../run-index.ts';
import { afterLastTarget, convergenceFindings, deadlinesOf, recoveryOf } from './convergence.ts';
import { deadlineState } from './structure.ts';

/**
 * Whether a check of the latest fault has failed by missing its deadline, and no other check still
 * has time. A relapse after a stable period is not enough, because it may yet heal and pass.
 */
export function hasMissedDeadline(run: RunIndex): boolean {
  const fault = run.faults.at(-1);
  if (!fault) return false;
  const recovery = recoveryOf(run, fault);
  if (recovery.baseUs === null) return false;
  const spans = afterLastTarget(run, fault, recovery.parts, recovery.baseUs);
  const deadlines = deadlinesOf(run, fault, recovery.baseUs);
  const checks = convergenceFindings(run, fault, recovery).map((finding) => ({
    ...withClaims(applyEvidenceSteps(run, finding), fault, run.plan.faults.claims),
    state: deadlineState(finding.id, spans, deadlines),
  }));
  return (
    checks.some((one) => isFailure(one) && one.state !== 'met') &&
    checks.every((one) => one.verdict === 'fail' || one.state !== 'open')
  );
}
