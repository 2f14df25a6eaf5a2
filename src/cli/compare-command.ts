import { UsageError } from '../model/errors.ts';
import { exitCodes, type Verdict } from '../model/verdict/verdict.ts';
import { worst } from '../report/compare/compare.ts';
import {
  comparisonMarkdown,
  comparisonText,
  sideBySideMarkdown,
  sideBySideText,
} from '../report/compare/comparison-text.ts';
import { escapedCell } from '../report/markdown.ts';
import type { Matrix } from '../report/suite/matrix.ts';
import { matrixMarkdown, matrixText } from '../report/suite/matrix-table.ts';
import { resultColumns } from '../report/text/terminal-lines.ts';
import { type Compared, compareSetups, type Folders } from '../stored/compare-folders.ts';
import { compareSuites, involvesSuite, type SuiteComparison } from '../stored/compare-suites.ts';
import { holdsOnlySuites, matrixOfFolders, writeMatrix } from '../stored/matrix-folders.ts';
import { printResult } from './print-summary.ts';

interface Invocation extends Folders {
  readonly markdown: boolean;
  readonly json: boolean;
  /** All operands, of which `base` and `head` are the first two. */
  readonly folders?: readonly string[];
  readonly reportDir?: string | null;
}

/**
 * `compare BASE HEAD`: exits 1 when HEAD is worse than BASE (each a report or a suite; BASE also a
 * folder of several) and 0 when it is not. When HEAD is inconclusive, it exits with the code for
 * that. Set-ups that are only put side by side exit 0, or with the code of a side that was not
 * judged.
 * @throws UsageError for a folder without a report, or for two runs that did not ask the same
 * question.
 */
export function compareCommand(invocation: Invocation): number {
  const { base, head, folders = [base, head], sideBySide, json, markdown } = invocation;
  if (sideBySide && (folders.length !== 2 || folders.every(holdsOnlySuites)))
    return tabulateSuites(invocation, folders);
  if (invocation.reportDir)
    throw new UsageError('--report-dir: compare writes a page only for suites with --side-by-side');
  if (involvesSuite(invocation)) return compareRows(invocation);
  const compared = compareSetups(invocation);
  printResult(jsonOf(compared), json, () => formatComparison(compared, markdown));
  return exitCodeOf([compared]);
}

function compareRows(invocation: Invocation): number {
  const { json, markdown } = invocation;
  const compared = compareSuites(invocation);
  const { rows, notCompared } = compared;
  const title = (text: string) => (markdown ? `## ${text}\n` : `${text}:`);
  const notes = notCompared.map(({ id, why }) =>
    markdown ? `- ${id}: ${escapedCell(why)}\n` : `  ${id}: ${why}\n`,
  );
  const texts = [
    ...rows.map((row) => `${title(row.id)}\n${formatComparison(row, markdown)}`),
    ...(notes.length > 0 ? [`${title('Not compared')}\n${notes.join('')}`] : []),
  ];
  printResult(rowsJson(compared), json, () => texts.join('\n'));
  return exitCodeOf(rows, verdictsOf(notCompared));
}

function tabulateSuites(invocation: Invocation, folders: readonly string[]): number {
  const { json, markdown, reportDir } = invocation;
  const matrix = matrixOfFolders(folders);
  const pair = folders.length === 2 ? pairOf(invocation) : null;
  if (reportDir) writeMatrix(matrix, folders, reportDir);
  const page = reportDir ? `\nreport: ${reportDir}/report.html, summary.md\n` : '';
  const text = markdown
    ? matrixMarkdown(matrix)
    : matrixText(matrix, process.stdout.columns || resultColumns) + page;
  printResult({ ...(pair && rowsJson(pair)), ...matrix }, json, () => text);
  if (pair) return exitCodeOf(pair.rows, verdictsOf(pair.notCompared));
  const outcomesOf = ({ cells, isUnfinished }: Matrix['setups'][number]): readonly Verdict[] => [
    ...cells.flat().map(({ outcome }) => outcome),
    ...(isUnfinished || cells.flat().length === 0 ? (['inconclusive'] as const) : []),
  ];
  return exitCodeOf([], matrix.setups.flatMap(outcomesOf));
}

/** Two suites that can be paired row by row keep the JSON and the exit code of that comparison. */
function pairOf(folders: Folders): SuiteComparison | null {
  try {
    return compareSuites(folders);
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}

const verdictsOf = (rows: SuiteComparison['notCompared']) => rows.map(({ verdict }) => verdict);

function rowsJson({ rows, notCompared }: SuiteComparison): object {
  return {
    regressed: rows.some(({ comparison }) => comparison?.regressed),
    rows: rows.map((row) => ({ id: row.id, ...jsonOf(row) })),
    notCompared,
  };
}

function jsonOf({ comparison, sides }: Compared): object {
  return { ...comparison, ...(sides && { sideBySide: sides }) };
}

function formatComparison({ comparison, sides }: Compared, markdown: boolean): string {
  return [
    ...(sides ? [(markdown ? sideBySideMarkdown : sideBySideText)(sides)] : []),
    ...(comparison ? [(markdown ? comparisonMarkdown : comparisonText)(comparison)] : []),
  ].join('\n');
}

/** A failure that is no regression does not count. */
function exitCodeOf(all: readonly Compared[], others: readonly Verdict[] = []): number {
  if (all.some(({ comparison }) => comparison?.regressed)) return exitCodes.fail;
  const verdicts = all.flatMap(({ comparison, sides }) =>
    comparison ? [comparison.head] : (sides?.verdicts ?? []),
  );
  return exitCodes[worst([...verdicts, ...others].map((one) => (one === 'fail' ? 'pass' : one)))];
}
