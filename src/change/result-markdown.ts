/** The check's result as a job summary, and shorter as a comment. */

import { totalLines } from '../lint/text.ts';
import { answersMarkdown } from '../report/answers/answers.ts';
import { briefPurpose } from '../report/brief.ts';
import { causesOf } from '../report/causes.ts';
import { caveatsOfRuns, firstFailure } from '../report/comment.ts';
import { escapedCell as cell, folded, joinBlocks } from '../report/markdown.ts';
import { evidenceBlocks } from '../report/summary-markdown.ts';
import { markdownTable } from '../report/tables/tables.ts';
import { assumptionLines } from '../report/text/assumptions.ts';
import { placeText, snippetMarkdown, withFixes } from '../report/text/fix-text.ts';
import { capitalised, lossMark, markedTitle } from '../report/verdict-marks.ts';
import { stepTable } from './before-after.ts';
import { caveatOf, firstWords, headlineOf } from './opening.ts';
import type { ChangeResult, UnblockingAdvice } from './result.ts';
import {
  briefPath,
  differenceTexts,
  figuresOf,
  hasReservation,
  type Item,
  idsOf,
  isUnchecked,
  itemsOf,
  shownVerdict,
  stageNames,
  warningCount,
  withoutInputs,
} from './result-text.ts';

/** What a reviewer reads of a comment beside its table, with room for the titles of its folds. */
const maxOpenWords = 170;
const maxFoldedWords = 1450;

function itemMarkdown({ id, link, message, fix, group }: Item): string {
  if (!link) return `- ${group === 'warnings' ? '⚠️ ' : ''}**${capitalised(id)}:** ${cell(message)}`;
  const where = fix?.place ? ` At ${cell(placeText(fix.place))}.` : '';
  return [
    `- [\`${id}\`](${link}): ${cell(message)}`,
    ...(fix ? [`  - **Fix:** ${cell(fix.summary)}.${where}`] : []),
    ...(fix?.snippet ? snippetMarkdown(fix.snippet).map((line) => `    ${line}`) : []),
    // A text that is too long is cut between two blocks.
    '',
  ].join('\n');
}

function section(title: string, lines: readonly string[]): string {
  return lines.length === 0 ? '' : [`### ${title}`, '', ...lines].join('\n').trimEnd();
}

export function waysMarkdown(ways: readonly UnblockingAdvice[]): string {
  return section(
    'How to proceed',
    ways.flatMap(({ text, snippet }) => [
      cell(text),
      ...(snippet ? ['', ...snippetMarkdown(snippet)] : []),
      '',
    ]),
  );
}

const wordsIn = (text: string): number => text.match(/\S+/g)?.length ?? 0;

/** Folds each section that does not fit into the words that those before it have left. */
function foldedBeyond(words: number, sections: readonly string[]): readonly string[] {
  let left = words;
  return sections.map((text) => {
    if (wordsIn(text) > left && text !== '') {
      const title = /^#+ (.*)\n+/.exec(text);
      return folded(title?.[1] ?? 'More', [text.slice(title?.[0].length ?? 0)]);
    }
    left -= wordsIn(text);
    return text;
  });
}

/** Leaves out each fold that does not fit. A snippet is whole or absent. */
function withinFoldedWords(blocks: readonly string[]): readonly string[] {
  let left = maxFoldedWords;
  const kept = blocks.filter((text) => {
    const words = text.startsWith('<details>') ? wordsIn(text) : 0;
    if (words > left) return false;
    left -= words;
    return true;
  });
  return [...kept, 'The report has the rest: open its index.html.'];
}

/** The first cause of a block with its fix, in a few words. */
function shortCause(result: ChangeResult): string {
  const [cause] = [
    ...itemsOf(result).blocking.map(({ message, fix }) => ({ text: message, fix })),
    ...result.runs
      .filter(({ report }) => result.blocks && report.verdict !== 'pass')
      .flatMap(({ report }) => withFixes(causesOf(report)).filter(({ expected }) => !expected))
      .toSorted((a, b) => Number(!a.fix) - Number(!b.fix)),
  ];
  if (!cause) return '';
  const { summary, place } = cause.fix ?? {};
  const where = place ? ` At ${cell(placeText(place))}.` : '';
  return [
    `- **Cause:** ${cell(firstWords(cause.text, 40))}`,
    ...(summary ? [`- **Fix:** ${cell(firstWords(summary, 35))}.${where}`] : []),
    ...differenceTexts(result.differences, 1)
      .slice(0, 1)
      .map((text) => `- **Changed:** ${cell(text)}`),
  ].join('\n');
}

function tableMarkdown({ steps }: ChangeResult): string {
  const table = stepTable(steps);
  if (!table) return '';
  const rows = table.rows.map((row) => row.map((text) => cell(text).replace(/^fails/, '❌ fails')));
  return joinBlocks([markdownTable(table.heads, rows).join('\n'), table.note]);
}

/** @param baseline the comparison with one, as Markdown */
export function changeMarkdown(
  given: ChangeResult,
  form: 'summary' | 'comment',
  baseline = '',
): string {
  const result = form === 'comment' ? withoutInputs(given) : given;
  const { runs, lint } = result;
  const { blocking, warnings, notices, ofBase } = itemsOf(result);
  const verdict = shownVerdict(result);
  const judged =
    verdict === 'pass' && hasReservation(result) ? `${lossMark} Pass` : markedTitle(verdict);
  const title = isUnchecked(result) ? `${lossMark} Not checked` : judged;
  const bullets = (texts: readonly string[]) => texts.map((text) => `- ${cell(text)}`);
  const details = runs.map(({ report }) => evidenceBlocks(report));
  const opening = [
    `## ${title}${warningCount(result)}: ${cell(headlineOf(result))}`,
    cell(caveatOf(result)),
  ];
  const advice = [
    bullets(assumptionLines(result.assumes)).join('\n'),
    shortCause(result),
    waysMarkdown(result.waysThrough),
  ];
  const top = [...opening, tableMarkdown(result), ...advice];
  const sections = [
    section('What changed', bullets(differenceTexts(result.differences))),
    section('Why', blocking.map(itemMarkdown)),
    ...runs.map((run) =>
      joinBlocks([
        firstFailure(run.report, 'Why'),
        ...briefPath(run).map((path) => `${cell(path)} ${briefPurpose}`),
      ]),
    ),
    baseline,
    section('Warnings', warnings.filter(({ link }) => !link).map(itemMarkdown)),
    section(
      'Warnings of lint and of the runs',
      warnings.filter(({ link }) => link).map(itemMarkdown),
    ),
  ];
  const notes = [...notices.map(itemMarkdown), ...caveatsOfRuns(runs.map(({ report }) => report))];
  const alsoInBase = ofBase.map(itemMarkdown);
  if (form === 'comment') {
    // A block has said its cause already, and its waiver must be the last thing to read.
    const words = result.blocks ? 0 : maxOpenWords - wordsIn([...opening, ...advice].join(' '));
    const rest = [
      ...foldedBeyond(words, sections),
      folded('Notes', notes),
      folded('Also in the base', alsoInBase),
    ];
    return `${joinBlocks([...top, ...(runs.length > 0 ? withinFoldedWords(rest) : rest)])}\n`;
  }
  const blocks = [
    ...top,
    ...sections,
    ...runs.map((run) => section(stageNames[run.stage], [answersMarkdown(figuresOf(run))])),
    section('Notes', notes),
    folded(`Also in the base: ${idsOf(ofBase)}`, alsoInBase),
    folded('What lint read', lint && result.changed ? bullets(totalLines(lint)) : []),
    ...runs.map(({ stage }, at) => {
      const own = details[at]?.filter((block) => !details[at - 1]?.includes(block)) ?? [];
      return folded(`${stageNames[stage]}: details`, [joinBlocks(own)]);
    }),
  ];
  return `${joinBlocks(blocks)}\n`;
}
