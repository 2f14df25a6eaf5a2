import type { FailOn, Warning } from './warning.ts';

/** The verdict of a run. The worst one wins: error > fail > inconclusive > pass. */
export type Verdict = 'pass' | 'fail' | 'inconclusive' | 'error';

/** The verdict of a single check, which never is an infrastructure error. */
export type CheckVerdict = 'pass' | 'fail' | 'inconclusive';

/** The exit codes of docs/reference/cli.md. */
export const exitCodes = {
  pass: 0,
  fail: 1,
  inconclusive: 2,
  error: 3,
  usage: 64,
  interrupted: 130,
} as const;

/** The exit code of a report. Warnings fail only a run that passed, and only when asked to. */
export function exitCodeFor(
  { verdict, warnings = [] }: { readonly verdict: Verdict; readonly warnings?: readonly Warning[] },
  failOn: FailOn = 'failure',
): number {
  const failsOnWarning = verdict === 'pass' && failOn === 'warning' && warnings.length > 0;
  return exitCodes[failsOnWarning ? 'fail' : verdict];
}
