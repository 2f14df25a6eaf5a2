/** index.html: the one answer of a command that makes several runs. */
import type { Report } from '../../model/report.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import { headline } from '../answers/headline.ts';
import { badgeText } from '../text/badge.ts';
import { type Line, laidOut } from '../text/terminal-lines.ts';
import { documentOf } from './document.ts';
import { html, type Markup, nothing } from './markup.ts';
import { cardTable } from './table.ts';

export const overviewFile = 'index.html';

export interface Overview {
  readonly verdict: Verdict;
  /** The verdict in the command's words. */
  readonly badge: string;
  /** A pass with a reservation is not shown in green. */
  readonly isQualified: boolean;
  readonly reason: string;
  /** The rest of the result, as the terminal has it. */
  readonly lines: readonly Line[];
}

export interface LinkedRun {
  /** From the report folder; `.` for the run in that folder itself. */
  readonly folder: string;
  readonly report: Report;
}

const styles = '.line{white-space:pre-wrap;overflow-wrap:anywhere;margin:.3rem 0}';

export function overviewPage(overview: Overview, runs: readonly LinkedRun[]): string {
  const { verdict, badge, isQualified, reason, lines } = overview;
  const rows = runs.map(
    (run) =>
      html`<tr><th scope="row">${linkTo(run, '')}</th><td class="${run.report.verdict}">${badgeText(run.report)}</td><td>${headline(run.report)}</td></tr>`,
  );
  const main = html`<header>
<h1><span class="verdict ${verdict === 'pass' && isQualified ? 'lossy' : verdict}">${badge}</span> ${reason.replace(/./, (letter) => letter.toUpperCase())}</h1>
</header>
${rows.length > 0 ? cardTable(null, ['Run', 'Its own result', 'What happened'], rows) : nothing}
${laidOut(lines, 'unwrapped', 0).map(lineMarkup)}`;
  return documentOf(`${badge}: ${reason}`, main, styles);
}

/** Stands above a run's own verdict, which may differ from that of the whole. */
export function overviewBanner(
  { verdict, badge, reason }: Overview,
  own: LinkedRun,
  runs: readonly LinkedRun[],
): string {
  const up = own.folder === '.' ? '' : '../';
  const others = runs.filter((run) => run !== own).map((run) => html` · ${linkTo(run, up)}`);
  return html`<p class="why ${verdict}">This page shows one run. The whole result is <b class="${verdict}">${badge}</b>: ${reason}.<br><a href="${up}${overviewFile}">The whole result</a>${others}</p>`
    .markup;
}

function linkTo({ folder }: LinkedRun, up: string): Markup {
  return html`<a href="${up}${encodeURIComponent(folder)}/report.html">${folder === '.' ? 'fresh install' : folder}</a>`;
}

function lineMarkup(line: ReturnType<typeof laidOut>[number]): Markup {
  if (typeof line !== 'string' && line.tone === 'heading') return html`<h2>${line.mark}</h2>`;
  const text = typeof line === 'string' ? line : line.mark + line.rest;
  return text === '' ? nothing : html`<div class="line">${text.replace(/^ {2}/, '')}</div>`;
}
