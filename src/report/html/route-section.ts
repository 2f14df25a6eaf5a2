import type { Report } from '../../model/report.ts';
import { routeHeads, routesTitle, routeTable } from '../tables/route-table.ts';
import { html, type Markup, nothing } from './markup.ts';
import { cardTable } from './table.ts';

export function routeSection({ routes }: Pick<Report, 'routes'>): Markup {
  if (!routes) return nothing;
  const { rows, note } = routeTable(routes);
  const lines = rows.map(
    ([name = '', ...cells]) =>
      html`<tr><th scope="row">${name}</th>${cells.map((cell) => html`<td>${cell}</td>`)}</tr>`,
  );
  const caption = `Each route before the first fault, and at its worst after a recovery. ${note}`;
  return html`<section id="routes" tabindex="-1"><h2>${routesTitle}</h2>
${rows.length > 0 ? cardTable(caption, routeHeads, lines) : html`<p>${note}</p>`}</section>`;
}
