/** The guide's results, as today's tool prints the stored reports of docs/reports/. */
import { join } from 'node:path';
import { resultLines } from '../../src/report/result-text.ts';
import { suiteLines } from '../../src/report/suite/suite-table.ts';
import { type Line, plainText } from '../../src/report/text/terminal-lines.ts';
import { readStoredSuite } from '../../src/stored/judge-suite.ts';
import { readStoredReport } from '../../src/stored/stored-reports.ts';

export const reportsDir = join(import.meta.dirname, '../../docs/reports');

function fenced(lines: readonly Line[]): string {
  return `\`\`\`text\n${plainText(lines).trim()}\n\`\`\`\n`;
}

/** @param labels the start of each line to keep; without any, all lines are kept */
function run(name: string, ...labels: readonly string[]): string {
  const report = readStoredReport(join(reportsDir, name));
  const isKept = (line: Line): boolean =>
    typeof line === 'object' &&
    'label' in line &&
    labels.some((label) => line.label.trimStart().startsWith(label));
  const lines = resultLines(report, 'report');
  return fenced(labels.length > 0 ? lines.filter(isKept) : lines);
}

function suite(name: string): string {
  const lines = suiteLines(readStoredSuite(join(reportsDir, name)), 'report');
  const table = lines.findIndex((line) => typeof line === 'object' && 'wide' in line);
  return fenced(lines.slice(0, table + 1));
}

const ofPage = ['PASS', 'FAIL', 'Write outage', 'App outage'];

export const excerpts = [
  { file: 'README.md', name: 'shop', text: run('shop', 'FAIL', 'fix', 'at') },
  { file: 'docs/getting-started.md', name: 'first-run', text: run('first-run') },
  { file: 'docs/fix-a-failure.md', name: 'shop', text: run('shop', 'FAIL', 'cause', 'fix', 'at') },
  { file: 'docs/test-your-app.md', name: 'page', text: run('page', ...ofPage) },
  { file: 'docs/test-your-app.md', name: 'cured-page', text: run('cured-page', ...ofPage) },
  { file: 'docs/choose-faults.md', name: 'suite', text: suite('suite') },
] as const;
