/** Judges an upgrade that ran beside its fresh install, and so could not be compared with it. */

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { joinEvidence, judge } from '../../checker/evaluate.ts';
import type { FreshInstallEvent } from '../../model/event/settings.ts';
import type { Report } from '../../model/report.ts';
import { withFixesOf } from '../../model/verdict/fix.ts';
import { shownIn } from '../../platform/outlet.ts';
import { briefFile, briefMarkdown, hasBrief } from '../../report/brief.ts';
import { buildReport } from '../../report/build.ts';
import { digestEvidence } from '../../stored/evidence-files.ts';
import { reopenReportFolder } from '../../stored/report-folder.ts';
import { readEvidence } from '../../stored/stored-evidence.ts';
import { faultListDigest } from '../../stored/stored-fault-list.ts';
import { judgeCommand } from '../evidence/brief-facts.ts';
import type { RunOptions } from '../run-options.ts';
import { resultFiles } from './publish.ts';

/** Rewrites the folder as if the run had known this fresh install, and no other, from its start. */
export async function addFreshInstall(
  reportDir: string,
  before: Report,
  {
    freshInstall,
    invocation,
  }: Pick<RunOptions, 'invocation'> & { freshInstall: FreshInstallEvent },
): Promise<Report> {
  const folder = reopenReportFolder(reportDir);
  const line = JSON.stringify({ atUs: 0, ...shownIn(freshInstall) });
  const others = readFileSync(join(reportDir, 'events.ndjson'), 'utf8')
    .split('\n')
    .filter((one) => !one.includes(`"kind":"${freshInstall.kind}"`));
  folder.write('events.ndjson', [line, ...others].join('\n'));
  const evidence = joinEvidence(readEvidence(reportDir, before));
  const evaluation = judge(evidence);
  const built = buildReport({
    ...before,
    toolVersion: before.tool.version,
    events: evidence.run.events,
    evaluation,
    evidence: [...digestEvidence(reportDir, before), faultListDigest(evaluation.faultList)],
  });
  const report = shownIn({
    ...before,
    ...built,
    tool: before.tool,
    checks: withFixesOf(before.checks, built.checks),
    warnings: withFixesOf(before.warnings ?? [], evaluation.warnings),
  });
  for (const [name, text] of resultFiles({ report, evidence, lastTime: null }, reportDir))
    folder.write(name, await text());
  if (hasBrief(report) && report.verdict !== before.verdict) {
    const command = judgeCommand(report.plan, invocation);
    folder.write(
      briefFile,
      briefMarkdown(report, { places: [], lint: [], keep: ['the plan'], command }),
    );
  }
  return report;
}
