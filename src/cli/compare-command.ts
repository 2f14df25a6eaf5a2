import { printable, printableJson } from '../model/text/printable.ts';
import { exitCodes, type Verdict } from '../model/verdict/verdict.ts';
import { worst } from '../report/compare/compare.ts';
import {
  comparisonMarkdown,
  comparisonText,
  sideBySideMarkdown,
  sideBySideText,
} from '../report/compare/comparison-text.ts';
import { escapedCell } from '../report/markdown.ts';
import { type Compared, compareSetups, type Folders } from '../stored/compare-folders.ts';
import { compareSuites, involvesSuite } from '../stored/compare-suites.ts';

interface Invocation extends Folders {
  readonly markdown: boolean;
  readonly json: boolean;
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
  if (involvesSuite(invocation)) return compareRows(invocation);
  const { json, markdown } = invocation;
  const compared = compareSetups(invocation);
  process.stdout.write(
    json ? printableJson(jsonOf(compared)) : printable(formatComparison(compared, markdown)),
  );
  return exitCodeOf([compared]);
}

function compareRows(invocation: Invocation): number {
  const { json, markdown } = invocation;
  const { rows, notCompared } = compareSuites(invocation);
  const title = (text: string) => (markdown ? `## ${text}\n` : `${text}:`);
  const notes = notCompared.map(({ id, why }) =>
    markdown ? `- ${id}: ${escapedCell(why)}\n` : `  ${id}: ${why}\n`,
  );
  const texts = [
    ...rows.map((row) => `${title(row.id)}\n${formatComparison(row, markdown)}`),
    ...(notes.length > 0 ? [`${title('Not compared')}\n${notes.join('')}`] : []),
  ];
  const result = {
    regressed: rows.some(({ comparison }) => comparison?.regressed),
    rows: rows.map((row) => ({ id: row.id, ...jsonOf(row) })),
    notCompared,
  };
  process.stdout.write(json ? printableJson(result) : printable(texts.join('\n')));
  const others = notCompared.map(({ verdict }) => verdict);
  return exitCodeOf(rows, others);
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
