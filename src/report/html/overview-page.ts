/** index.html: the one answer of a command that makes several runs. */
import type { Report } from '../../model/report.ts';
import type { Fix } from '../../model/verdict/fix.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import { answerLabels, answers } from '../answers/answers.ts';
import { headline } from '../answers/headline.ts';
import { badgeText, reservationOfRun } from '../text/badge.ts';
import { capitalised } from '../verdict-marks.ts';
import { answerCards } from './answer-cards.ts';
import { documentOf, wallClockText } from './document.ts';
import { fixBox } from './fix-box.ts';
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
  /** What stands between the headline and the runs. */
  readonly body: (runs: readonly LinkedRun[]) => readonly Markup[];
  readonly notes: readonly string[];
}

export interface LinkedRun {
  /** From the report folder; `.` for the run in that folder itself. */
  readonly folder: string;
  readonly report: Report;
}

/** An entry of a box. */
export interface Item {
  readonly id?: string;
  /** The manual's entry for the id. */
  readonly link?: string;
  readonly message: string;
  readonly details?: readonly (readonly [label: string, text: string])[];
  readonly code?: string | undefined;
  readonly fix?: Fix | undefined;
}

const styles =
  '.why{margin-top:.9rem}.why>h2{font-size:1rem;margin:0}.why .fix{margin:.2rem 0}@media(min-width:701px){.runs :is(tbody th,td:nth-child(2)){white-space:nowrap}}';

export function overviewPage(overview: Overview, runs: readonly LinkedRun[]): string {
  const { verdict, badge, isQualified, reason, body, notes } = overview;
  const last = runs.at(-1)?.report;
  const heads = [
    'Run',
    'Its own result',
    'What happened',
    answerLabels.outage,
    answerLabels.losses,
  ];
  const main = html`<header>
<h1><span class="verdict ${verdict === 'pass' && isQualified ? 'lossy' : verdict}">${badge}</span> ${capitalised(reason)}</h1>
${last ? html`<p class="dim setup">Last run ${wallClockText(last.run.startedAt)}</p>` : nothing}
</header>
${body(runs)}
${last ? html`<h2>Runs</h2><div class="runs">${cardTable(null, heads, runs.map(runRow))}</div>` : nothing}
${notes.length > 0 ? html`<h2>Notes</h2><ul class="plain">${notes.map((note) => html`<li>${note}</li>`)}</ul>` : nothing}`;
  return documentOf(`${badge}: ${reason}`, main, styles);
}

function runRow(run: LinkedRun): Markup {
  const { report } = run;
  const figures = answers(report, null)
    .filter(({ topic }) => topic === 'outage' || topic === 'losses')
    .map(({ answer }) => html`<td>${answer}</td>`);
  return html`<tr><th scope="row">${linkTo(run, '')}</th><td class="${reservationOfRun(report) ? 'lossy' : report.verdict}">${badgeText(report)}</td><td>${headline(report)}</td>${figures}</tr>`;
}

/** A titled list with a bar in the colour of `tone`. Only a failure's snippets are unfolded. */
export function box(
  title: string,
  tone: Verdict | 'plain',
  items: readonly (Item | string)[],
): Markup {
  const entries = items.map((item) => {
    const {
      id,
      link,
      message,
      details = [],
      code,
      fix,
    }: Item = typeof item === 'string' ? { message: item } : item;
    const name = link
      ? html`<a class="cause" href="${link}">${id ?? ''}</a>`
      : html`<b>${id ?? ''}</b>`;
    return html`<li>${id ? html`${name}: ` : nothing}${message}${details.map(([label, text]) => html`<div class="fix"><b>${capitalised(label)}:</b> ${text}</div>`)}${code ? html`<pre>${code}</pre>` : nothing}${fixBox(fix, tone === 'fail' ? 'open' : 'folded', '')}</li>`;
  });
  if (entries.length === 0) return nothing;
  return html`<div class="why ${tone}"><h2>${title}</h2><ul class="plain">${entries}</ul></div>`;
}

/** The figures of the run `before` beside those of a later run; nothing if either is missing. */
export function beforeAndAfter(runs: readonly LinkedRun[], later: string | undefined): Markup {
  const [before, after] = ['before', later].map((name) =>
    runs.find(({ folder }) => folder === name),
  );
  if (!before || !after) return nothing;
  const old = answers(before.report, null);
  const cards = answers(after.report, null)
    .filter(({ topic }) => topic !== 'assumed')
    .map((one) => {
      const was = one.topic !== 'target' && old.find(({ topic }) => topic === one.topic);
      return was ? { ...one, answer: `${was.answer} → ${one.answer}` } : one;
    });
  return html`<h2>A fresh install, before and after <span class="dim">${linkTo(before, '')} → ${linkTo(after, '')}</span></h2>${answerCards(cards)}`;
}

/** Stands above a run's own verdict, which may differ from that of the whole. */
export function overviewBanner(
  { verdict, badge, isQualified, reason }: Overview,
  own: LinkedRun,
  runs: readonly LinkedRun[],
): string {
  const up = own.folder === '.' ? '' : '../';
  const others = runs.filter((run) => run !== own).map((run) => html` · ${linkTo(run, up)}`);
  return html`<p class="why ${verdict}">This page shows one run. The whole result is <b class="${isQualified && verdict === 'pass' ? 'lossy' : verdict}">${badge}</b>: ${reason.replace(/\.?$/, '.')}<br><a href="${up}${overviewFile}">The whole result</a>${others}</p>`
    .markup;
}

function linkTo({ folder }: LinkedRun, up: string): Markup {
  return html`<a href="${up}${encodeURIComponent(folder)}/report.html">${folder === '.' ? 'fresh install' : folder}</a>`;
}
