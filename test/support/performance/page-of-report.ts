import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { joinEvidence, judge } from '../../../src/checker/evaluate.ts';
import { buildReport } from '../../../src/report/build.ts';
import { reportPage } from '../../../src/stored/html-page.ts';
import { readEvidence } from '../../../src/stored/stored-evidence.ts';
import { readStoredReport } from '../../../src/stored/stored-reports.ts';

/** What one process needed for the page of one stored report; times are of its CPU, ms. */
export interface MeasuredPage {
  readonly operations: number;
  /** From the files to columns. */
  readonly readCpuMs: number;
  /** From columns to findings. */
  readonly decideCpuMs: number;
  /** From both to the page. */
  readonly pageCpuMs: number;
  readonly pageBytes: number;
  /** The process's highest resident set until the verdict. */
  readonly verdictRssMb: number;
  /** How much higher it got with the page. */
  readonly pageRssMb: number;
}

// run by itself: `node page-of-report.ts REPORT_DIR`, which writes its report.html
const [dir] = process.argv.slice(2);
if (dir !== undefined) {
  const cpuMs = () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1000;
  };
  const maxRssMb = () => Math.round((process.resourceUsage().maxRSS * 1024) / 1e6);
  const startMs = cpuMs();
  const stored = readStoredReport(dir);
  const evidence = readEvidence(dir, stored);
  const readMs = cpuMs();
  const joined = joinEvidence(evidence);
  const evaluation = judge(joined);
  const decidedMs = cpuMs();
  const verdictRssMb = maxRssMb();
  const { environment, plan, run } = stored;
  const report = buildReport({
    toolVersion: stored.tool.version,
    run,
    environment,
    plan,
    evaluation,
    events: evidence.events,
    evidence: [],
  });
  const page = await reportPage({ report, evidence: joined, lastTime: null }, dir);
  const builtMs = cpuMs();
  writeFileSync(join(dir, 'report.html'), page);
  const measured: MeasuredPage = {
    operations: report.operations.attempted,
    readCpuMs: Math.round(readMs - startMs),
    decideCpuMs: Math.round(decidedMs - readMs),
    pageCpuMs: Math.round(builtMs - decidedMs),
    pageBytes: Buffer.byteLength(page),
    verdictRssMb,
    pageRssMb: maxRssMb() - verdictRssMb,
  };
  process.stdout.write(`${JSON.stringify(measured)}\n`);
}
