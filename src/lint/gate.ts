import type { FailOn } from '../model/verdict/warning.ts';
import type { LintFinding, LintResult } from './result.ts';

/** Without a base, every error is new. */
export function isNewError({ severity, isNew, isOldError }: LintFinding): boolean {
  return severity === 'error' && isNew !== false && !isOldError;
}

/** Whether the findings fail the command. With `failure`, none does. */
export function failsOn(failOn: FailOn, { findings }: LintResult): boolean {
  if (failOn === 'error') return findings.some(isNewError);
  // A change is not blamed for a client's mistake that was there before.
  return failOn === 'warning' && findings.some(({ isNew }) => isNew !== false);
}
