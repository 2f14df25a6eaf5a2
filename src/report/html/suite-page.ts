import type { SuiteReport, SuiteRow } from '../../model/suite.ts';
import { verdictText } from '../answers/losses.ts';
import {
  contextLines,
  countsText,
  figureCells,
  hasLoss,
  hasRun,
  heads,
  isExcused,
  notJudgedRemarks,
  outcomeText,
  remarks,
  reservationOfSuite,
} from '../suite/suite-table.ts';
import { documentOf, wallClockText } from './document.ts';
import { html, type Markup, nothing } from './markup.ts';
import { cardTable } from './table.ts';
import { warningList } from './warning-list.ts';

const styles = `
.meter{display:block;height:.6rem;margin:.15rem 0 .25rem;border-radius:.2rem;background:var(--soft)}
.meter i{display:block;height:100%;min-width:3px;border-radius:inherit;background:currentColor}.meter .outage{color:#2f7ed8}
@media(min-width:701px){.suite tbody th{white-space:nowrap}.suite thead th:is(:nth-child(3),:nth-child(4)){width:18%}.suite thead th:last-child{width:32%}}
@media(max-width:700px){.suite .cards tr{display:grid;grid-template-columns:2fr 3fr;column-gap:.8rem}.suite td:last-child:is(.none+*,:has([open])){grid-column:1/-1}.suite .cards td:is(:nth-child(2),:last-child)::before,.suite .cards td.none{display:none}}
`;

/** A detail with more characters is folded, so that the bars stay close together. */
const maxOpenDetail = 140;

const outageMs = ({ figures }: SuiteRow): number =>
  figures?.survivingGapMs ?? figures?.outageMs ?? 0;
const lostWrites = ({ figures }: SuiteRow): number => figures?.lost ?? 0;

/** A suite's report.html. Each row links to the page of its run. */
export function suitePage(report: SuiteReport): string {
  const { verdict, rows, setup, suite } = report;
  const reserved = reservationOfSuite(report);
  const badge = verdictText(verdict.toUpperCase(), reserved);
  const worst = rows.find((row) => row.outcome === verdict && !isExcused(row));
  const why = [
    ...(worst && verdict !== 'pass'
      ? [html`<li><b>${nameOf(worst)}</b>: ${worst.headline ?? worst.detail}</li>`]
      : []),
    ...[...remarks(report), ...notJudgedRemarks(report)].map((reason) => html`<li>${reason}</li>`),
  ];
  const main = html`<header>
<h1><span class="verdict ${reserved === null ? verdict : 'lossy'}">${badge}</span> ${countsText(report)}</h1>
<p class="dim setup">Suite${setup ? html` of <b>${setup}</b>` : nothing}, ${wallClockText(suite.startedAt)}</p>
${why.length > 0 ? html`<div class="why ${verdict}"><ul class="plain">${why}</ul></div>` : nothing}
</header>
<div class="suite">${cardTable(
    null,
    [...heads, 'Details'],
    rows.map((row) => tableRow(row, rows)),
  )}</div>
${contextLines(report).map((text) => html`<p class="dim">${text}</p>`)}
${warningList(report.warnings)}`;
  return documentOf(`${badge}: ${countsText(report)}`, main, styles);
}

function nameOf({ id, report }: SuiteRow): Markup {
  return report === null ? html`${id}` : html`<a href="${report}/report.html">${id}</a>`;
}

function tableRow(row: SuiteRow, rows: readonly SuiteRow[]): Markup {
  const tone = !hasRun(row) ? 'dim' : isExcused(row) ? 'plain' : row.outcome;
  const lossTone = row.outcome === 'pass' || isExcused(row) ? 'lossy' : 'fail';
  // The bars of a column share one scale.
  const bar = (figure: (row: SuiteRow) => number, colour: string): Markup => {
    const percent = (100 * figure(row)) / Math.max(1, ...rows.map(figure));
    return html`<span class="meter" aria-hidden="true">${percent > 0 ? html`<i class="${colour}" style="width:${percent.toFixed(1)}%"></i>` : nothing}</span>`;
  };
  const cells = figureCells(row);
  const [outage = '', lost = '', degraded = ''] = cells;
  const figures =
    row.figures === null
      ? cells.map((cell) => html`<td class="dim none">${cell}</td>`)
      : html`<td>${outage}${row.figures.outageMs === null ? nothing : bar(outageMs, 'outage')}</td><td>${hasLoss(row) ? html`<b class="${lossTone}">${lost}</b>` : lost}${row.figures.lost === null ? nothing : bar(lostWrites, lossTone)}</td><td>${degraded}</td>`;
  return html`<tr><th scope="row">${nameOf(row)}</th><td class="${tone}">${outcomeText(row)}</td>${figures}<td class="dim">${row.detail.length > maxOpenDetail ? html`<details><summary>Why</summary>${row.detail}</details>` : row.detail}</td></tr>`;
}
