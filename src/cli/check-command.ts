import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { printable, printableJson } from '../model/printable.ts';
import type { Report } from '../model/report.ts';
import { exitCodeFor } from '../model/verdict.ts';
import type { FailOn } from '../model/warning.ts';
import { reportFiles, summaryText } from '../report/summary-text.ts';
import { readStoredReport } from '../run/evidence/stored-reports.ts';
import { judgeAgain } from '../run/stored/judge-stored.ts';

/**
 * `check REPORT_DIR`: judges the stored evidence again with the code that judged the run, so
 * verdict and exit code are the same. Evidence that was changed since is judged as it stands, and
 * the output says so.
 * @throws UsageError when the folder holds no report that this version can read.
 */
export function checkCommand(invocation: {
  readonly reportDir: string;
  readonly json: boolean;
  readonly failOn?: FailOn;
}): number {
  const { reportDir } = invocation;
  const report = judgeStored(reportDir);
  const files = reportFiles.filter((file) => existsSync(join(reportDir, file)));
  process.stdout.write(
    invocation.json
      ? printableJson(report)
      : printable(summaryText(report, reportDir, undefined, files)),
  );
  return exitCodeFor(report, invocation.failOn);
}

/** The stored report, with everything that follows from the evidence computed again. */
export function judgeStored(reportDir: string): Report {
  return judgeAgain(reportDir, readStoredReport(reportDir));
}
