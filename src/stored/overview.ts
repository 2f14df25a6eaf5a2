import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { WriteError } from '../model/errors.ts';
import { ownFiles, writeOwnFile } from '../platform/own-files.ts';
import {
  type Overview,
  overviewBanner,
  overviewFile,
  overviewPage,
} from '../report/html/overview-page.ts';
import { readStoredReport } from './stored-reports.ts';

/** Writes index.html for the runs in a report folder, and lets each run's page point to it. */
export function writeOverview(reportDir: string, overview: Overview): void {
  const runs = ownFiles(reportDir)
    .filter((name) => /^([^/\\]+[/\\])?report\.html$/.test(name))
    .map((page) => dirname(page))
    .filter((folder) => existsSync(join(reportDir, folder, 'report.json')))
    .map((folder) => ({ folder, report: readStoredReport(join(reportDir, folder)) }))
    .toSorted((a, b) => a.report.run.startedAt.localeCompare(b.report.run.startedAt));
  try {
    writeOwnFile(join(reportDir, overviewFile), overviewPage(overview, runs));
    for (const run of runs) {
      const file = join(reportDir, run.folder, 'report.html');
      const banner = `<main>${overviewBanner(overview, run, runs).replaceAll('\n', ' ')}`;
      // A reused run has the banner of an earlier attempt in that line.
      writeOwnFile(
        file,
        readFileSync(file, 'utf8').replace(/^<main>.*/m, () => banner),
      );
    }
  } catch (cause) {
    throw new WriteError(join(reportDir, overviewFile), cause);
  }
}
