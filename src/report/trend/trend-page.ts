import { documentOf } from '../html/document.ts';
import { html, type Markup, nothing } from '../html/markup.ts';
import { table } from '../html/table.ts';
import { warningList } from '../html/warning-list.ts';
import { plural } from '../text/plural.ts';
import type { SeriesFigure } from './follow-figure.ts';
import type { Night, Series, Trend } from './trend.ts';
import { shownNights } from './trend-table.ts';
import {
  amountText,
  type Column,
  columnsOf,
  figureIn,
  figureName,
  figureText,
  findingsOf,
  headline,
  latestText,
  leastNights,
  nightNotes,
  ruleText,
  tooFewText,
  verdictText,
} from './trend-words.ts';

/** The rows that are open at first, besides the moves. */
const openNights = 7;
/** Over all series; it keeps the page below 2 MB. */
const maxPoints = 6000;

const styles = `
.charts{display:grid;grid-template-columns:repeat(auto-fill,minmax(19rem,1fr));gap:0 1.6rem}
.charts figcaption b{color:var(--ink)}.plot{padding:0 .5rem 0 3.2rem}
.plot svg{display:block;width:100%;height:150px;overflow:visible}.plot text{fill:var(--dim);font-size:12px}
.plot line{stroke:var(--line)}.plot rect{fill:var(--good);opacity:.13}
.plot g{color:#2f7ed8}.plot .fail,.plot .error{color:var(--bad)}.plot .pass{color:var(--good)}.plot .out{color:var(--dim)}
.plot g line{stroke:currentColor;opacity:.5}.plot circle{fill:currentColor;stroke:currentColor}.plot .out circle{fill:var(--ground)}
.plot .move line{opacity:1;stroke-dasharray:4 3}.plot .move text{fill:currentColor}
.nights :is(th,td){white-space:nowrap}.nights td:last-child{white-space:normal;overflow-wrap:anywhere;width:55%;font-size:.88rem}
.nights .moved{background:var(--soft)}.nights .moved th{font-weight:700}.nights .out td:not(:nth-child(2)){color:var(--dim)}
time{white-space:nowrap}.found li{margin:.3rem 0}
@media(max-width:700px){.nights tr{display:grid;grid-template-columns:22fr 25fr 22fr 17fr 14fr;border-bottom:1px solid var(--line)}.nights tr:has(>:nth-child(7)){grid-template-columns:22fr 16fr 20fr 15fr 15fr 12fr}.nights :is(th,td){border:0;white-space:normal;padding:.25rem .1rem;font-size:.78rem;min-width:0;overflow-wrap:anywhere}.nights td:last-child{grid-column:1/-1;width:auto;padding-top:0;font-size:.82rem}.nights thead th{font-weight:400}.nights .moved th{font-weight:400}.nights th:has(a){grid-column:1/-1}.nights th:has(a)+td{grid-column:2}.nights td:empty,.nights thead th:last-child{display:none}}
`;

const legend = html`<p class="dim">A dot is a night: red if it failed, hollow if it is not counted, above the chart if it is off the scale. Its line spans the night's failovers. Green is the usual range; while a figure is worse, it is the range from before. A dashed line is a move.</p>`;

/** One page: what moved, then the charts and nights of each series. */
export function trendPage(trend: Trend): string {
  const { verdict, series } = trend;
  const { shown, older } = findingsOf(trend);
  const link = (one: Series) => html`<a href="#series-${series.indexOf(one) + 1}">${one.label}</a>`;
  const found = shown.map(
    ({ tone, night, series: of, text, changed }) =>
      html`<li><b>${night}</b>${of.label ? html`, ${link(of)}` : nothing}<br><b class="${tone}">${text}.</b> ${changed}.</li>`,
  );
  const columns = columnsOf(series);
  const overview = series.flatMap((one) =>
    one.nights.slice(-1).map((night) => row(night, columns, link(one), [latestNote(trend, one)])),
  );
  const charts = series.reduce((sum, { figures }) => sum + figures.length + 1, 0);
  const latest = Math.max(openNights, Math.min(180, Math.floor(maxPoints / charts)));
  const main = html`<header>
<h1><span class="verdict ${verdict}">${verdict.toUpperCase()}</span> ${withWholeDates(headline(trend))}</h1>
<p>${withWholeDates(latestText(trend))}</p>
${found.length > 0 ? html`<div class="why"><ul class="plain found">${found}</ul>${older > 0 ? html`<p>The tables have ${plural(older, 'earlier move')}.</p>` : nothing}</div>` : nothing}
${warningList(trend.warnings)}
</header>
${series.length > 1 ? nightsTable('The last night of each series', 'series', columns, overview) : nothing}
${series.map((one, at) => seriesSection(one, at + 1, latest))}
<h2>How to read this</h2>
<p>${ruleText(trend)}</p>
`;
  return documentOf(`${verdict.toUpperCase()}: ${headline(trend)}`, main, styles);
}

/** A line would break at a date's hyphens. */
function withWholeDates(text: string): readonly Markup[] {
  return text
    .split(/(\d{4}-\d\d-\d\d)/)
    .map((part, at) => (at % 2 === 1 ? html`<time>${part}</time>` : html`${part}`));
}

function latestNote({ nights }: Trend, series: Series): string {
  const { name: last, unconfirmed = [] } = series.nights.at(-1) ?? {};
  const moved = series.nights.findLast(({ moves }) => moves.length > 0)?.name;
  return [
    moved ? `Last moved on ${moved}` : tooFewText(series) ? 'Too few nights' : 'Nothing moved',
    ...(unconfirmed.length > 0 ? ['this night is far worse, but not confirmed yet'] : []),
    ...(last === nights.at(-1) ? [] : [`last run on ${last}`]),
    ...(series.claimed ? [] : ['not required']),
  ].join('; ');
}

function nightsTable(
  caption: string | null,
  first: string,
  columns: readonly Column[],
  rows: readonly Markup[],
): Markup {
  const heads = [first, 'verdict', ...columns.map(figureName), 'notes'];
  return html`<div class="nights">${table(caption, heads, rows)}</div>`;
}

function row(
  night: Night,
  columns: readonly Column[],
  head: Markup,
  notes: readonly string[],
): Markup {
  const cells = columns.map((column) => {
    const id = figureIn(night, column);
    const move = night.moves.find(({ figure }) => figure === id);
    const tone = move ? (move.worse ? 'fail' : 'pass') : 'inconclusive';
    const text = figureText(night, id);
    const isMarked = move || (id !== null && night.unconfirmed.includes(id));
    return isMarked ? html`<td><b class="${tone}">${text}</b></td>` : html`<td>${text}</td>`;
  });
  return html`<tr class="${night.moves.length > 0 ? 'moved' : night.counted ? '' : 'out'}"><th scope="row">${head}</th><td class="${night.verdict}">${verdictText(night)}</td>${cells}<td>${notes.map((note) => html`<div>${note}</div>`)}</td></tr>`;
}

function seriesSection(series: Series, number: number, latest: number): Markup {
  const nights = series.nights.slice(-latest);
  const columns = columnsOf([series]);
  const rows = (some: readonly Night[]) =>
    nightsTable(
      null,
      'night',
      columns,
      some.map((night) => row(night, columns, html`${night.name}`, nightNotes(night))),
    );
  const [open, all] = [shownNights(series, openNights), shownNights(series, latest)];
  const isWhole = all.length === series.nights.length;
  const tooFew = tooFewText(series);
  return html`<section id="series-${number}"><h2>${series.name}${series.claimed ? '' : ' (not required)'}</h2>
${tooFew ? html`<p class="dim">${tooFew}.</p>` : nothing}
${nights.length > 1 ? html`<div class="charts">${series.figures.map((figure) => chart(figure, nights))}</div>${number === 1 ? legend : nothing}` : nothing}
${all.length > open.length ? html`<p class="caption">The latest ${openNights} nights, and every move</p>` : nothing}
${rows(open)}
${all.length > open.length ? html`<details><summary>${isWhole ? `All ${all.length} nights` : `The latest ${latest} nights; trend.json has all`}</summary>${rows(all)}</details>` : nothing}
</section>`;
}

const [plotTop, plotBottom] = [16, 128];

/** Positions across are percentages, so that it fits any width without scaling its text. */
function chart(shown: SeriesFigure, nights: readonly Night[]): Markup {
  const { id, bandBefore, countedNights } = shown;
  const band = bandBefore ?? shown.band;
  const values = nights.flatMap(({ figures }) => figures[id]?.value ?? []);
  if (values.length === 0) return nothing;
  // The scale is that of the nights that count, so that one starved night does not flatten them.
  const counted = nights.flatMap((night) => (night.counted && night.figures[id]?.value) || []);
  const highest = Math.max(band?.high ?? 0, ...(counted.length > 0 ? counted : values));
  const top = roundedUp(Math.max(highest * 1.1, 2));
  const x = (at: number) => `${((100 * (at + 0.5)) / nights.length).toFixed(1)}%`;
  const y = (value: number) =>
    Math.round(plotBottom - (plotBottom - plotTop) * (value > top ? 1.07 : value / top));
  const grid = [0, top / 2, top].map(
    (value) =>
      html`<line x2="100%" y1="${y(value)}" y2="${y(value)}"/><text x="-6" y="${y(value) + 4}" text-anchor="end">${value === 0 ? 0 : amountText(id, value)}</text>`,
  );
  const moveOf = ({ moves }: Night) => moves.find(({ figure }) => figure === id);
  const marks = nights.map((night, at) => {
    const [figure, move] = [night.figures[id], moveOf(night)];
    if (!figure) return nothing;
    const line = (from: number, to: number) =>
      html`<line x1="${x(at)}" x2="${x(at)}" y1="${from}" y2="${to}"/>`;
    const tone = !night.counted ? 'out' : night.verdict === 'fail' ? 'fail' : '';
    return html`${move ? html`<g class="move ${move.worse ? 'fail' : 'pass'}">${line(plotTop, plotBottom)}<text x="${x(at)}" y="11" text-anchor="middle">${move.worse ? '▲' : '▼'}</text></g>` : nothing}<g class="${tone}"><title>${night.name}: ${figureText(night, id)}</title>${figure.max > figure.min ? line(y(figure.min), y(figure.max)) : nothing}<circle cx="${x(at)}" cy="${y(figure.value)}" r="${nights.length > 60 ? 1.5 : 3}"/></g>`;
  });
  const lastMove = nights.findLastIndex((night) => moveOf(night) && !bandBefore);
  const since = (100 * Math.max(0, lastMove)) / nights.length;
  const range = band
    ? html`<rect x="${since.toFixed(1)}%" width="${(100 - since).toFixed(1)}%" y="${y(band.high)}" height="${y(band.low) - y(band.high)}"/>`
    : nothing;
  const usual = `${band ? `, usually ${amountText(id, band.median)}${bandBefore ? ' before it got worse' : ''}` : ''}${countedNights < leastNights ? ', too few nights to tell' : ''}`;
  return html`<figure><figcaption><b>${figureName(id)}</b>${usual}</figcaption><div class="plot"><svg role="img" aria-label="${figureName(id)} by night${usual}">${range}${grid}${marks}<text y="146">${nights[0]?.name ?? ''}</text><text x="100%" y="146" text-anchor="end">${nights.at(-1)?.name ?? ''}</text></svg></div></figure>`;
}

/** The next round number whose half is round too. */
function roundedUp(value: number): number {
  const unit = 10 ** Math.floor(Math.log10(value));
  const steps = unit > 1 ? [1, 1.2, 1.6, 2, 3, 4, 6, 8] : [2, 4, 6, 8];
  return unit * (steps.find((step) => step * unit >= value) ?? 10);
}
