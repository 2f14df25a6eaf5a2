import type { CheckChange, Comparison, FigureChange } from '../compare/compare.ts';
import { amountText, outcomeOf } from '../compare/comparison-text.ts';
import { figureName } from '../compare/figures.ts';
import { wallClockText } from './document.ts';
import { html, type Markup, nothing } from './markup.ts';
import { foldedSection } from './section.ts';
import { table } from './table.ts';

/** Each figure next to that of the previous run, and each check with another result. */
export function previousRunSection({
  figures,
  checks,
  differences,
  latest,
  runs,
}: Comparison): Markup {
  const mark = (change: FigureChange | CheckChange): Markup => {
    const outcome = outcomeOf(change);
    const tone = outcome === 'worse' ? 'fail' : outcome === 'ok' ? 'pass' : 'dim';
    return html`<td class="${tone}">${outcome}</td>`;
  };
  const rows = [
    ...figures.map(
      (figure) =>
        html`<tr>${mark(figure)}<th scope="row">${figureName(figure.id)}</th><td>${amountText(figure, 'base')}</td><td>${amountText(figure, 'head')}</td><td>${amountText(figure, 'limit')}</td></tr>`,
    ),
    ...checks.map(
      (check) =>
        html`<tr>${mark(check)}<th scope="row">${check.id}</th><td>${check.base}</td><td>${check.head}</td><td>–</td></tr>`,
    ),
  ];
  const others = differences.map((line) => html`<li>${line}</li>`);
  const than = runs === 1 ? 'the run' : `${runs} runs, the latest`;
  const content = html`${table(
    `Compared with ${than} of ${wallClockText(latest)}`,
    ['', 'figure or check', 'previous', 'now', 'limit'],
    rows,
  )}${others.length > 0 ? html`<ul class="plain">${others}</ul>` : nothing}`;
  const isWorse = [...figures, ...checks].some(({ regressed }) => regressed);
  return foldedSection(
    'last-time',
    'Compared with the previous run',
    content,
    isWorse ? 'open' : 'folded',
  );
}
