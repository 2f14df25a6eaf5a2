import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Report } from '../model/report.ts';
import { exitCodeFor } from '../model/verdict/verdict.ts';
import type { FailOn } from '../model/verdict/warning.ts';
import { keepYoungGenerationSmall } from '../platform/memory.ts';
import { reportFiles } from '../report/result-text.ts';
import { suiteLines } from '../report/suite/suite-table.ts';
import { judgeAgain } from '../stored/judge-stored.ts';
import { isSuiteFolder, judgeSuiteAgain } from '../stored/judge-suite.ts';
import { readStoredReport } from '../stored/stored-reports.ts';
import { printResult, runLines } from './print-summary.ts';

/**
 * `check REPORT_DIR`: judges the stored evidence again with the code that judged the run, so
 * verdict and exit code are the same. Evidence that was changed since is judged as it stands, and
 * the output says so. A suite's folder is judged row by row.
 * @throws UsageError when the folder holds no report that this version can read.
 */
export function checkCommand(invocation: {
  readonly reportDir: string;
  readonly json: boolean;
  readonly verbose?: boolean;
  readonly failOn?: FailOn;
}): number {
  const { reportDir, verbose = false } = invocation;
  keepYoungGenerationSmall();
  if (isSuiteFolder(reportDir)) {
    const suite = judgeSuiteAgain(reportDir, judgeStored);
    printResult(suite, invocation.json, (safe) => suiteLines(safe, reportDir, verbose));
    return exitCodeFor(suite, invocation.failOn);
  }
  const report = judgeStored(reportDir);
  const files = reportFiles(report).filter((file) => existsSync(join(reportDir, file)));
  printResult(report, invocation.json, (safe) => runLines(verbose, safe, reportDir, null, files));
  return exitCodeFor(report, invocation.failOn);
}

/** The stored report, with everything that follows from the evidence computed again. */
export function judgeStored(reportDir: string): Report {
  return judgeAgain(reportDir, readStoredReport(reportDir));
}
