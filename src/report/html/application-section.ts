import { type Row, resultCells, type Section } from '../tables/section.ts';
import { html, type Markup, nothing } from './markup.ts';
import { cardTable } from './table.ts';

/** A table about the user's application, and below the table what explains its rows. */
export function applicationSection(section: Section): Markup {
  const { id, title, heads, rows, caption, note, totals = [], failedCell } = section;
  const cell = (text: string) =>
    failedCell?.test(text) ? html`<td class="fail">${text}</td>` : html`<td>${text}</td>`;
  const lines = rows.map((row) => {
    const result = resultCells(row).map(
      (text) => html`<td class="${row.verdict ?? 'dim'}">${text}</td>`,
    );
    return html`<tr><th scope="row">${row.name}</th>${result}${row.cells.map(cell)}</tr>`;
  });
  const table = rows.length > 0 ? cardTable(caption, heads, lines) : nothing;
  const paragraphs = rows.length === 0 && note ? [note, ...totals] : totals;
  return html`<section id="${id}" tabindex="-1"><h2>${title}</h2>
${table}${paragraphs.map((text) => html`<p>${text}</p>`)}${rows.map(explanation)}</section>`;
}

function explanation({ name, verdict, reason, remark }: Row): Markup {
  if (reason !== undefined)
    return html`<details><summary>Why <b>${name}</b> did not pass</summary><p>${reason}</p></details>`;
  if (!remark) return nothing;
  const items = remark.details.map((detail) => html`<li>${detail}</li>`);
  const blocks = remark.code.map(
    ({ title, snippet }) =>
      html`<details class="fix"><summary>${title}</summary><pre>${snippet.text}</pre></details>`,
  );
  const text = html`<b>${name}</b>: ${remark.summary}`;
  return items.length + blocks.length === 0
    ? html`<p>${text}</p>`
    : html`<details><summary>${text}</summary><div class="why ${verdict ?? 'dim'}"><ul class="plain">${items}</ul>${blocks}</div></details>`;
}
