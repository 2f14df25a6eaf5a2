import type { FailOn } from '../model/verdict/warning.ts';
import type { LintResult } from './result.ts';

/** Whether the findings fail the command. With `failure`, none does. */
export function failsOn(failOn: FailOn, result: LintResult): boolean {
  // A change is not blamed for a client's mistake that was there before.
  const findings = result.findings.filter(({ isNew }) => isNew !== false);
  if (failOn === 'error')
    return findings.some((one) => one.severity === 'error' && !one.isOldError);
  return failOn === 'warning' && findings.length > 0;
}
