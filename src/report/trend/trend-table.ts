import { escapedCell, withinLimit } from '../markdown.ts';
import { markdownTable, terminalTable } from '../tables/tables.ts';
import { plural } from '../text/plural.ts';
import { warningLines, warningsMarkdown } from '../text/warning-text.ts';
import { verdictMarks } from '../verdict-marks.ts';
import type { Night, Series, Trend } from './trend.ts';
import {
  type Column,
  columnsOf,
  figureIn,
  figureName,
  figureText,
  findingsOf,
  headline,
  latestText,
  nightNotes,
  ruleText,
  tooFewText,
  verdictText,
} from './trend-words.ts';

/** The latest nights and every night with a move, newest first. */
export function shownNights({ nights }: Series, latest: number): readonly Night[] {
  return nights
    .filter(({ moves }, at) => at >= nights.length - latest || moves.length > 0)
    .reverse();
}

function findingLines(trend: Trend): readonly string[] {
  const { shown, older } = findingsOf(trend);
  return [
    ...shown.map(
      ({ night, series: { label }, text, changed }) =>
        `${night}${label && `, ${label}`}. ${text}. ${changed}.`,
    ),
    ...(older > 0 ? [`and ${plural(older, 'earlier move')}, in the table`] : []),
  ];
}

const headsOf = (columns: readonly Column[]): string[] => [
  'night',
  'verdict',
  ...columns.map(figureName),
  'notes',
];
const markdownNights = 31;
const terminalNights = 14;

const cutText = ({ series }: Trend, latest: number) =>
  series.some(({ nights }) => nights.length > latest)
    ? [`Shown are the latest ${latest} nights and every move; trend.json has all nights.`]
    : [];

/** One table of all series, for a job summary. */
export function trendMarkdown(trend: Trend): string {
  const columns = columnsOf(trend.series);
  const heads = headsOf(columns);
  const isSeveral = trend.series.length > 1;
  const rows = trend.series.flatMap((series) =>
    shownNights(series, markdownNights).map((night) => {
      const bold = (text: string, isBold: boolean) => (isBold ? `**${text}**` : text);
      const moved = (id: string | null) => night.moves.some(({ figure }) => figure === id);
      return [
        ...(isSeveral ? [escapedCell(series.label)] : []),
        bold(night.name, night.moves.length > 0),
        `${verdictMarks[night.verdict]} ${bold(verdictText(night), moved('verdict'))}`,
        ...columns
          .map((column) => figureIn(night, column))
          .map((id) => bold(figureText(night, id), moved(id))),
        nightNotes(night).map(escapedCell).join('<br>'),
      ];
    }),
  );
  const all = isSeveral ? ['series', ...heads] : heads;
  const about = trend.series.map((series) =>
    [series.name, ...(series.claimed ? [] : ['Not required']), tooFewText(series) ?? []]
      .flat()
      .join('. '),
  );
  const listed = (lines: readonly string[]) =>
    lines.map((one) => `- ${escapedCell(one)}`).join('\n');
  const parts = [
    `## ${verdictMarks[trend.verdict]} ${escapedCell(headline(trend))}`,
    latestText(trend),
    listed(findingLines(trend)),
    '### Nights',
    listed(about),
    markdownTable(all, rows).join('\n'),
    ...cutText(trend, markdownNights),
    ruleText(trend),
    warningsMarkdown(trend.warnings),
  ];
  return withinLimit(`${parts.filter((part) => part !== '').join('\n\n')}\n`, 'trend.json');
}

/** For a terminal or a log; `quiet` leaves out the tables. */
export function trendText(trend: Trend, reportDir: string, quiet = false): string {
  const tables = trend.series.flatMap((series) => {
    const columns = columnsOf([series]);
    const rows = shownNights(series, terminalNights).map((night) => [
      night.name,
      verdictText(night),
      ...columns.map((column) => figureText(night, figureIn(night, column))),
      nightNotes(night).join('. '),
    ]);
    return [
      '',
      `${series.name}${series.claimed ? '' : ' (not required)'}`,
      ...[tooFewText(series) ?? []].flat().map((text) => `  ${text}`),
      ...terminalTable(headsOf(columns), rows, '  '),
    ];
  });
  return `${[
    `${trend.verdict.toUpperCase()}  ${headline(trend)}`,
    ...[latestText(trend), ...findingLines(trend)].map((line) => `  ${line}`),
    ...(quiet ? [] : [...tables, ...cutText(trend, terminalNights)]),
    ...warningLines(trend.warnings),
    '',
    `report: ${reportDir}/report.html, trend.json, summary.md`,
  ].join('\n')}\n`;
}
