import type { Matrix, MatrixRun } from '../suite/matrix.ts';
import { cellText, matrixLegend } from '../suite/matrix-table.ts';
import { hasLoss } from '../suite/suite-table.ts';
import { plural } from '../text/plural.ts';
import { documentOf } from './document.ts';
import { html, type Markup, nothing } from './markup.ts';
import { cardTable } from './table.ts';

const styles = `
.matrix td{font-size:.88rem}.matrix td>*{display:block}.matrix tbody th b{display:block}.matrix td a{display:inline-block;padding:.15rem .7rem .15rem 0}
@media(min-width:701px){.matrix tbody th{width:17%;min-width:10rem}.matrix td{min-width:8.5rem}}
@media(max-width:700px){.matrix .cards tr{display:grid;grid-template-columns:1fr 1fr;gap:.5rem .8rem}.matrix tbody th{grid-column:1/-1}.matrix td:empty{display:none}}
`;

/** @param linkOf the address of the page in a run's folder; null if there is none */
export function matrixPage(
  { columns, setups }: Matrix,
  linkOf: (folder: string) => string | null,
): string {
  const title = `${plural(setups.length, 'set-up')} under ${plural(columns.length, 'fault')}`;
  const rows = setups.map(
    ({ name, tested, cells }) =>
      html`<tr><th scope="row"><b>${name}</b><span class="dim">${tested}</span></th>${cells.map((runs) => cell(runs, linkOf))}</tr>`,
  );
  const notes = setups.flatMap(({ name, caveats }) =>
    caveats.map((text) => html`<li><b>${name}</b>: ${text}</li>`),
  );
  const main = html`<header><h1>${title}</h1><p class="dim">${matrixLegend}</p></header>
<div class="matrix">${cardTable(null, ['Set-up', ...columns], rows)}</div>
${notes.length > 0 ? html`<h2>Notes</h2><ul class="plain">${notes}</ul>` : nothing}`;
  return documentOf(title, main, styles);
}

function cell(runs: readonly MatrixRun[], linkOf: (folder: string) => string | null): Markup {
  if (runs.length === 0) return html`<td></td>`;
  const { tone, counts, failure, losses, outages } = cellText(runs);
  const lines = (texts: readonly string[]) => texts.map((text) => html`<span>${text}</span>`);
  const lost = runs.some(hasLoss) ? losses.map((text) => html`<b>${text}</b>`) : lines(losses);
  const links = runs.map((run, at) => {
    const [href, { tone }] = [linkOf(run.folder), cellText([run])];
    return href === null
      ? nothing
      : html` <a class="${tone}" href="${href}" title="${run.outcome}">${at === 0 ? 'run ' : ''}${at + 1}</a>`;
  });
  return html`<td><b class="${tone}">${counts}</b>${lines(failure)}${lost}${lines(outages)}<span>${links}</span></td>`;
}
