import { type Report, standInsOf } from '../model/report.ts';
import type { Finding } from '../model/verdict/finding.ts';
import { answersMarkdown, inShort, keyAnswers } from './answers/answers.ts';
import { causesOf } from './causes.ts';
import type { Comparison } from './compare/compare.ts';
import { escapedCell as cell, commentBytes, folded, joinBlocks, withinLimit } from './markdown.ts';
import { causeMarkdown, detailsMarkdown, summaryHeading } from './summary-markdown.ts';
import { crashNotes, hasCrashed } from './text/crash-text.ts';
import { withDiagnostics } from './text/diagnostics-text.ts';
import { patchOutlook, patchTitle, withFixes } from './text/fix-text.ts';
import {
  beyondTheRun,
  chartDefaults,
  hasChosenPath,
  loadPathLines,
  secondRunNote,
} from './text/projection-text.ts';
import { shortPlaces, warningLink } from './text/warning-text.ts';
import { markedTitle, verdictMarks } from './verdict-marks.ts';

export const commentFile = 'comment.md';

const wholeIn = 'summary.md in the report';
/** A long cause must leave room for the warnings below it. */
const causeBytes = 10_000;
/** A line above the fold only names its subject; the report has the whole text. */
const maxLineLength = 200;
const maxRefusalLength = 600;
const maxLinesOfKind = 3;

/** comment.md of a run: the verdict, the figures and the first failure, with the rest folded. */
export function runComment(report: Report, lastTime: Comparison | null = null): string {
  // The heading has the verdict, but not what it leaves out.
  const figures = keyAnswers(report, lastTime).filter(
    ({ topic }) => topic !== 'verdict' || report.notJudged,
  );
  return commentOf(
    [summaryHeading(report), answersMarkdown(figures.map(inShort)), firstFailure(report, 'Why')],
    [...caveats(report, [report]), ...excuses(report)],
    detailsMarkdown(report),
  );
}

function excuses(report: Report): readonly string[] {
  const excused = report.checks.filter((one) => one.verdict === 'fail' && one.expectedRed);
  const notes = report.verdict === 'pass' ? causesOf(report).filter((one) => !one.expected) : [];
  return [
    ...named('Expected failures', idsOf(excused)),
    ...notes.flatMap(({ text }) => named('Note', [text])),
  ];
}

/** What qualifies the verdicts of these runs apart from their warnings, each once. */
export function caveatsOfRuns(reports: readonly Report[]): readonly string[] {
  return [...new Set([...caveats({}, reports), ...reports.flatMap(excuses)])];
}

/** A run among several. */
export interface CommentedRun {
  readonly name: string;
  readonly report: Report;
  /** Whether the run counts towards the overall verdict. */
  readonly decides: boolean;
}

type Result = Pick<Report, 'verdict' | 'warnings'>;

/** comment.md of a suite, a merge or a trend. Their summary is folded from its first section on. */
export function overviewComment(
  result: Result,
  summary: string,
  runs: readonly CommentedRun[] = [],
): string {
  const { verdict } = result;
  const [top = '', ...sections] = summary.trimEnd().split(/\n\n(?=### )/);
  const first = runs.find(({ report, decides }) => decides && report.verdict === verdict);
  const reports = runs.map(({ report }) => report);
  return commentOf(
    [
      // Counts alone, such as "3 passed, 1 not run", would read as a pass.
      top.replace(`## ${verdictMarks[verdict]} `, `## ${markedTitle(verdict)}: `),
      first ? firstFailure(first.report, `Why (${cell(first.name)})`) : '',
    ],
    caveats(result, reports),
    joinBlocks(sections),
  );
}

function commentOf(top: readonly string[], notes: readonly string[], details: string): string {
  const blocks = [
    ...top,
    notes.length === 0 ? '' : ['### Warnings and notes', '', ...notes].join('\n'),
    details === '' ? '' : folded('Details', [details]),
  ];
  return withinLimit(`${joinBlocks(blocks)}\n`, wholeIn, commentBytes);
}

export function firstFailure(report: Report, title: string): string {
  const { verdict, patch } = report;
  const [first, ...others] = withDiagnostics(withFixes(causesOf(report)));
  if (verdict === 'pass' || !first) return '';
  const checks = others.flatMap(({ checks, expected }) => (expected ? [] : checks));
  // Only the refusal itself names the field, often at its end.
  const refusal = first.checks.find(({ cause }) => cause?.id === 'change-refused')?.observed;
  return [
    `### ${title}`,
    '',
    withinLimit(causeMarkdown(first).join('\n'), wholeIn, causeBytes),
    ...(refusal ? [`- **Observed:** ${cell(shortened(refusal, maxRefusalLength))}`] : []),
    ...named('Further findings', idsOf(checks)),
    ...(patch
      ? [
          `- **${patchTitle(patch)}:** ${cell(`${patch.file} in the report. ${patchOutlook(patch)}`)}`,
        ]
      : []),
  ].join('\n');
}

/** What qualifies the verdict, and therefore stays above the fold. */
function caveats(
  { warnings = [] }: Partial<Result>,
  reports: readonly Report[],
): readonly string[] {
  const ofFailures = reports.flatMap((one) =>
    one.verdict === 'fail' ? standInsOf(one.environment) : [],
  );
  const sections = reports.flatMap((report) => [
    chartDefaults(report),
    { title: 'Left behind', lines: report.leftovers ?? [] },
    // A failure has this section already, with advice.
    {
      title: 'Tested on another version',
      lines: standInsOf(report.environment).filter((line) => !ofFailures.includes(line)),
    },
    {
      title: 'Path of the load',
      lines: hasChosenPath(report) ? loadPathLines(report) : [],
    },
    ...beyondTheRun(report),
    secondRunNote(report),
    // One row of a suite tests the crash for all.
    {
      title: 'Crash',
      lines: hasCrashed(report) || !reports.some(hasCrashed) ? crashNotes(report) : [],
    },
  ]);
  return [
    ...[...Map.groupBy(warnings, ({ id }) => id)].flatMap(([id, same]) =>
      named(
        `⚠️ [${cell(id)}](${warningLink(id)})`,
        same.flatMap((warning) => [warning.message, ...shortPlaces(warning)]),
      ),
    ),
    ...[...Map.groupBy(sections, ({ title }) => title)].flatMap(([title, same]) =>
      named(
        title,
        same.flatMap(({ lines }) => lines),
      ),
    ),
  ];
}

/**
 * A list item with the first few texts, or nothing if there are no texts. `label` is trusted and
 * not escaped.
 */
function named(label: string, texts: readonly string[]): readonly string[] {
  const distinct = [...new Set(texts)];
  const shown = distinct.slice(0, maxLinesOfKind).map((text) => cell(shortened(text)));
  const more = distinct.length > shown.length ? [`and ${distinct.length - shown.length} more`] : [];
  return shown.length === 0 ? [] : [`- **${label}:** ${[...shown, ...more].join('; ')}`];
}

function shortened(text: string, maxLength: number = maxLineLength): string {
  if (text.length <= maxLength) return text;
  return `${text.slice(0, maxLength).replace(/\s\S*$/, '')} …`;
}

function idsOf(checks: readonly Finding[]): readonly string[] {
  const ids = checks.map(({ id, client }) => (client === undefined ? id : `${id} (${client})`));
  return ids.length === 0 ? [] : [[...new Set(ids)].join(', ')];
}
