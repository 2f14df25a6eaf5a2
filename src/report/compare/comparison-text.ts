import { formatMs } from '../../model/duration.ts';
import { tallyText } from '../answers/tally.ts';
import { escapedCell } from '../markdown.ts';
import { markdownTable, terminalTable } from '../tables/tables.ts';
import { verdictMarks } from '../verdict-marks.ts';
import { type CheckChange, type Comparison, type FigureChange, isCompared } from './compare.ts';
import { figureName } from './figures.ts';
import type { SideBySide } from './side-by-side.ts';

type Outcome = 'worse' | 'ok' | 'other' | 'not compared';

/** Only a figure that was compared is `ok`. A check that changed without regressing is `other`. */
export function outcomeOf(change: FigureChange | CheckChange): Outcome {
  if (change.regressed) return 'worse';
  if (!('limit' in change)) return 'other';
  return isCompared(change) ? 'ok' : 'not compared';
}

const terminalMarks = { worse: 'WORSE', ok: 'ok   ', other: 'other', 'not compared': '     ' };
const markdownMarks = {
  worse: `${verdictMarks.fail} worse`,
  ok: verdictMarks.pass,
  other: 'other',
  'not compared': 'not compared',
};

/** For a terminal: one line for each figure, then the checks that changed. */
export function comparisonText(comparison: Comparison): string {
  const { figures, checks, differences } = comparison;
  const lines = [
    headlineOf(comparison),
    '',
    ...figures.map(
      (figure) =>
        `  ${terminalMarks[outcomeOf(figure)]}  ${figureName(figure.id).padEnd(46)} ${amountText(figure, 'base')} → ${amountText(figure, 'head')}${limitText(figure)}`,
    ),
    ...checks.map(
      (check) =>
        `  ${terminalMarks[outcomeOf(check)]}  ${check.id.padEnd(46)} ${check.base} → ${check.head}: ${check.observed}`,
    ),
    ...differences.map((line) => `  note   ${line}`),
  ];
  return `${lines.join('\n')}\n`;
}

/** For a comment on a pull request. */
export function comparisonMarkdown(comparison: Comparison): string {
  const { figures, checks, differences } = comparison;
  const rows = [
    ...figures.map((figure) => [
      markdownMarks[outcomeOf(figure)],
      escapedCell(figureName(figure.id)),
      amountText(figure, 'base'),
      amountText(figure, 'head'),
      amountText(figure, 'limit'),
    ]),
    ...checks.map((check) => [
      markdownMarks[outcomeOf(check)],
      check.id,
      check.base,
      check.head,
      '–',
    ]),
  ];
  return [
    `### ${escapedCell(headlineOf(comparison))}`,
    '',
    ...markdownTable(['', '', 'base', 'now', 'limit'], rows),
    ...(differences.length > 0 ? ['', ...differences.map((line) => `- ${escapedCell(line)}`)] : []),
    '',
  ].join('\n');
}

/** Two set-ups for a terminal. A figure is that of the worst fault. */
export function sideBySideText({ names, rows, caveats }: SideBySide): string {
  const lines = terminalTable(
    ['', ...names],
    rows.map(({ label, cells }) => [label, ...cells]),
    '  ',
  );
  const notes = caveats.length > 0 ? ['', 'Not alike', ...caveats.map((line) => `  ${line}`)] : [];
  return ['Side by side', '', ...lines, ...notes, ''].join('\n');
}

export function sideBySideMarkdown({ names, rows, caveats }: SideBySide): string {
  return [
    '### Side by side',
    '',
    ...markdownTable(
      ['', ...names].map(escapedCell),
      rows.map(({ label, cells }) => [label, ...cells].map(escapedCell)),
    ),
    ...(caveats.length > 0
      ? ['', 'Not alike:', '', ...caveats.map((line) => `- ${escapedCell(line)}`)]
      : []),
    '',
  ].join('\n');
}

/** What was left out because it means something else in the base, to append to a headline. */
export function meaningCaveat({ otherService, otherDeletes }: Comparison): string {
  if (otherDeletes) return '; figures not compared (the deletes differ)';
  return otherService ? '; RTO not compared (the Service may differ)' : '';
}

function headlineOf(comparison: Comparison): string {
  const { regressed, runs, base, head, figures, checks, starved } = comparison;
  const worse = [
    ...figures.filter((figure) => figure.regressed).map(({ id }) => figureName(id)),
    ...checks.filter((check) => check.regressed).map(({ id }) => id),
  ];
  const against = runs === 1 ? 'the base' : `the worst of ${runs} base runs`;
  const verdicts = base === head ? '' : ` (${base} → ${head})`;
  return regressed
    ? `Worse than ${against}${verdicts}: ${worse.join(', ')}`
    : `Not worse than ${against}${verdicts}${starved ? '; times not compared (starved host)' : ''}${meaningCaveat(comparison)}`;
}

function limitText(figure: FigureChange): string {
  return isCompared(figure) ? ` (limit ${amountText(figure, 'limit')})` : ' (not compared)';
}

/** An amount with the figure's unit. */
export function amountText(figure: FigureChange, which: 'base' | 'head' | 'limit'): string {
  const amount = figure[which];
  if (amount === null) return '–';
  const exact = which === 'limit' || !figure[`${which}AtLeast`];
  if (figure.unit === 'ms') return `${exact ? '' : 'at least '}${formatMs(amount)}`;
  return tallyText({ count: Math.floor(amount), exact });
}
