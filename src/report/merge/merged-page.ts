import { reservationOf, verdictText } from '../answers/losses.ts';
import { rtoText } from '../answers/rto.ts';
import { answerCards } from '../html/answer-cards.ts';
import { documentOf } from '../html/document.ts';
import { html, nothing } from '../html/markup.ts';
import { cardTable } from '../html/table.ts';
import { warningList } from '../html/warning-list.ts';
import { detailLines, detailsTitle, failoverLines } from '../text/statistics-lines.ts';
import type { MergedReport } from './merge.ts';
import { lossOfPasses, mergedAnswers } from './merged-answers.ts';
import { countsText, lostText, shownReasons } from './merged-markdown.ts';

const heads = [
  ...['verdict', 'run', 'seed', 'provider', 'Redis', 'fault'],
  ...['write outage', 'lost', 'why'],
];

const item = (line: string) => html`<li>${line}</li>`;

/**
 * One page about all runs, with the failures first. Each run's own page stays in its report folder.
 */
export function mergedPage(merged: MergedReport): string {
  const { verdict, runs, reasons, statistics } = merged;
  const rows = runs.map(
    (run) =>
      html`<tr><td class="${run.verdict}">${run.verdict}</td><th scope="row">${run.id}</th><td>${run.seed}</td><td>${run.provider}</td><td>${run.redis}</td><td>${run.fault}</td><td>${run.rto ? rtoText(run.rto) : '–'}</td><td>${lostText(run)}</td><td>${run.reason}</td></tr>`,
  );
  const stages = (statistics === null ? [] : detailLines(statistics)).map(item);
  const why = shownReasons(reasons).map(item);
  const reserved = reservationOf(merged, lossOfPasses(merged));
  const badge = verdictText(verdict.toUpperCase(), reserved);
  const main = html`<header>
<h1><span class="verdict ${reserved === null ? verdict : 'lossy'}">${badge}</span> ${countsText(merged)}</h1>
${why.length > 0 ? html`<div class="why ${verdict}"><h2>Why</h2><ul class="plain">${why}</ul></div>` : nothing}
${answerCards(mergedAnswers(merged))}
${warningList(merged.warnings)}
${statistics === null ? nothing : html`<ul class="plain">${failoverLines(statistics).map(item)}</ul>${stages.length === 0 ? nothing : html`<details><summary>${detailsTitle}</summary><ul class="plain">${stages}</ul></details>`}`}
</header>
<section><h2>Runs</h2>${cardTable(null, heads, rows)}</section>`;
  return documentOf(`${badge}: ${countsText(merged)}`, main);
}
