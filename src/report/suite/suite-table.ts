import { formatMs } from '../../model/duration.ts';
import type { RowFigures, RowOutcome, SuiteReport, SuiteRow } from '../../model/suite.ts';
import { answerLabels } from '../answers.ts';
import { documentOf } from '../html/document.ts';
import { html, nothing } from '../html/markup.ts';
import { table } from '../html/table.ts';
import { warningList } from '../html/warning-list.ts';
import { escapedCell, withinLimit } from '../markdown.ts';
import { tallyText } from '../tally.ts';
import { warningLines, warningsMarkdown } from '../warning-text.ts';

const heads = ['Fault', 'Outcome', answerLabels.outage, answerLabels.losses, 'Time degraded'];

const outcomeNames: Readonly<Record<RowOutcome, string>> = {
  pass: 'passed',
  fail: 'failed',
  inconclusive: 'inconclusive',
  error: 'error',
  skipped: 'skipped',
  'over-budget': 'over budget',
  'not-run': 'not run',
};
const marks = { pass: '✅', fail: '❌', inconclusive: '❔', error: '💥' } as const;
const notMeasured = 'not measured';

const hasRun = ({ outcome }: SuiteRow) => outcome in marks;

export function outcomeText(row: SuiteRow): string {
  return `${outcomeNames[row.outcome]}${hasRun(row) && !row.claimed ? ' (not claimed)' : ''}`;
}

/** The cells of the last three columns. */
export function figureCells({ figures }: SuiteRow): readonly string[] {
  if (figures === null) return ['–', '–', '–'];
  const { outageMs, outageExact, degradedMs, recovered } = figures;
  return [
    outageMs === null ? notMeasured : `${outageExact ? '' : 'at least '}${formatMs(outageMs)}`,
    lostText(figures),
    degradedMs !== null ? formatMs(degradedMs) : recovered ? notMeasured : 'not recovered',
  ];
}

function lostText({ lost, lostExact, otherKeysLost }: RowFigures): string {
  const count = lost === null ? notMeasured : tallyText({ count: lost, exact: lostExact });
  return otherKeysLost ? `${count}; other keys lost` : count;
}

/** `6 passed, 1 failed (not claimed), 3 skipped`. */
function countsText({ rows, suite }: SuiteReport): string {
  const counts = [...Map.groupBy(rows, outcomeText)].map(([name, all]) => `${all.length} ${name}`);
  return `${suite.interrupted ? 'Interrupted: ' : ''}${counts.join(', ')}`;
}

function contextLines({ environment, suite, rows }: SuiteReport): readonly string[] {
  const budget = suite.budgetMs === null ? '' : ` of a budget of ${formatMs(suite.budgetMs)}`;
  const took = `seed ${suite.seed}; took ${formatMs(suite.wallMs)}${budget}`;
  return [
    environment === null ? took : `${environment}; ${took}`,
    ...(rows.some((row) => hasRun(row) && !row.claimed)
      ? ['A fault that is not claimed (--claims) does not decide the verdict.']
      : []),
  ];
}

/** The reasons that no row shows. */
function otherReasons({ reasons, rows }: SuiteReport): readonly string[] {
  return reasons.filter((reason) => !rows.some(({ id, detail }) => reason === `${id}: ${detail}`));
}

/** For a terminal or a log. Long details stand below the table. */
export function suiteText(report: SuiteReport, reportDir: string): string {
  const { rows, verdict } = report;
  const cells = [heads, ...rows.map((row) => [row.id, outcomeText(row), ...figureCells(row)])];
  const widths = heads.map((_, at) => Math.max(...cells.map((line) => line[at]?.length ?? 0)));
  const notes = [
    ...otherReasons(report),
    ...rows.flatMap(({ id, outcome, detail, figures }) =>
      outcome === 'pass' && !figures?.lost ? [] : `${id}: ${detail}`,
    ),
  ];
  return `${[
    `${verdict.toUpperCase()}  ${countsText(report)}`,
    ...contextLines(report),
    '',
    ...cells.map((line) =>
      line
        .map((cell, at) => cell.padEnd(widths[at] ?? 0))
        .join('  ')
        .trimEnd(),
    ),
    ...(notes.length > 0 ? ['', ...notes] : []),
    ...warningLines(report.warnings),
    '',
    `report: ${reportDir}/report.html, suite.json, summary.md`,
  ].join('\n')}\n`;
}

/** For a job summary, where links into the folder would lead nowhere. */
export function suiteMarkdown(report: SuiteReport): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |`;
  const rows = report.rows.map((row) => {
    const mark = row.claimed && hasRun(row) ? `${marks[row.outcome as keyof typeof marks]} ` : '';
    const detail = escapedCell(row.detail);
    return line([row.id, `${mark}${outcomeText(row)}`, ...figureCells(row), detail]);
  });
  const all = [...heads, 'Details'];
  const parts = [
    `## ${marks[report.verdict]} ${countsText(report)}`,
    ...otherReasons(report).map(escapedCell),
    [line(all), line(all.map(() => '---')), ...rows].join('\n'),
    ...contextLines(report).map(escapedCell),
    warningsMarkdown(report.warnings),
  ];
  return withinLimit(`${parts.filter((part) => part !== '').join('\n\n')}\n`, 'suite.json');
}

/** One page; each row links to the page of its run. */
export function suitePage(report: SuiteReport): string {
  const { verdict } = report;
  const rows = report.rows.map((row) => {
    const { id, outcome, detail } = row;
    const name = row.report === null ? id : html`<a href="${row.report}/report.html">${id}</a>`;
    const tone = !hasRun(row) ? 'dim' : row.claimed ? outcome : 'plain';
    const figures = figureCells(row).map((cell) => html`<td>${cell}</td>`);
    return html`<tr><th scope="row" style="white-space:nowrap">${name}</th><td class="${tone}">${outcomeText(row)}</td>${figures}<td class="dim" style="width:40%">${detail}</td></tr>`;
  });
  const why = otherReasons(report).map((reason) => html`<li>${reason}</li>`);
  const main = html`<h1><span class="verdict ${verdict}">${verdict.toUpperCase()}</span> ${countsText(report)}</h1>
${why.length > 0 ? html`<div class="why ${verdict}"><ul class="plain">${why}</ul></div>` : nothing}
${table(null, [...heads, 'Details'], rows)}
${contextLines(report).map((text) => html`<p class="dim">${text}</p>`)}
${warningList(report.warnings)}`;
  return documentOf(`${verdict.toUpperCase()}: ${countsText(report)}`, main);
}
