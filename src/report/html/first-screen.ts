import { formatMs } from '../../model/duration.ts';
import type { FaultRecord } from '../../model/fault.ts';
import { silentFromMs } from '../../model/fault.ts';
import type { Report } from '../../model/report.ts';
import { manualLink } from '../../model/text/manual-link.ts';
import { keyAnswers } from '../answers/answers.ts';
import { headline } from '../answers/headline.ts';
import { briefFile, briefPurpose, hasBrief } from '../brief.ts';
import { causesOf } from '../causes.ts';
import type { Comparison } from '../compare/compare.ts';
import { setupName } from '../compare/side-by-side.ts';
import { mostRelevant } from '../most-relevant.ts';
import { pastedText } from '../summary-text.ts';
import { badgeText, reservationOfRun } from '../text/badge.ts';
import { diagnosticBoxes, withDiagnostics } from '../text/diagnostics-text.ts';
import { environmentText } from '../text/environment-text.ts';
import { faultName, outcomeName, shownPrediction } from '../text/fault-text.ts';
import { withFixes } from '../text/fix-text.ts';
import { type NoteSection, noteSections } from '../text/projection-text.ts';
import { mayReturnEarly } from '../text/return-text.ts';
import { detailLines, detailsTitle, failoverLines } from '../text/statistics-lines.ts';
import { stopModeLines } from '../text/stop-mode-lines.ts';
import { answerCards } from './answer-cards.ts';
import { linksToChecks } from './check-list.ts';
import { wallClockText } from './document.ts';
import { anchorOf } from './fault-section.ts';
import { fixBox, patchBox } from './fix-box.ts';
import { html, type Markup, nothing } from './markup.ts';
import { recoveryBar, recoveryMs } from './recovery-bar.ts';
import { cardTable } from './table.ts';
import { warningList } from './warning-list.ts';

const noteSection = ({ title, lines }: NoteSection): Markup =>
  html`<h2>${title}</h2><ul class="plain">${lines.map((line) => html`<li>${line}</li>`)}</ul>`;

/** How many causes are shown at once; the others unfold below them. */
const fewCauses = 3;
const maxCauses = 20;
/** How many rows of the recovery table are shown at once; the others unfold below them. */
const fewRows = 8;
const maxRows = 250;

/** The faults that have a section of their own. */
type Drawn = Pick<ReadonlyMap<FaultRecord, unknown>, 'has'>;

/** What a hurried reader needs: the verdict, its reasons, the figures, and what limits them. */
export function firstScreen(
  report: Report,
  lastTime: Comparison | null,
  links: Markup = nothing,
): Markup {
  const { verdict, run } = report;
  return html`<header>
<h1><span class="verdict ${reservationOfRun(report) === null ? verdict : 'lossy'}">${badgeText(report)}</span> ${headline(report)}</h1>
<p class="dim setup">Run of <b>${setupName(report)}</b>, <span>${wallClockText(run.startedAt)}</span></p>${links}
${causes(report)}
${answerCards(keyAnswers(report, lastTime))}
${warningList(report.warnings)}
${noteSections(report)
  .filter((one) => one.limitsFigures)
  .map(noteSection)}
</header>`;
}

/** What follows the timeline: how each fault ended, and the notes on stand-ins and the provider. */
export function runNotes(report: Report, lastTime: Comparison | null, drawn: Drawn): Markup {
  const { run } = report;
  const notes = noteSections(report).filter((one) => !one.limitsFigures);
  return html`<section id="notes" tabindex="-1">${recoveries(report, drawn)}${notes.map(noteSection)}
<p class="dim">${environmentText(report)}; run ${run.id}, seed ${run.seed}, took ${formatMs(run.wallMs)}</p>
<details><summary>The verdict as text, to paste into an issue</summary><pre class="whole">${pastedText(report, lastTime)}</pre></details>
</section>`;
}

/** @param folder for another page than the run's own: the way to the run's folder, with its slash */
export function causes(report: Report, folder?: string): Markup {
  const reasons = withDiagnostics(withFixes(causesOf(report)));
  if (reasons.length === 0) return nothing;
  const all = reasons.filter(({ leftover }) => !leftover);
  // The reader has to remove leftovers, so they are never folded away.
  const left = reasons.flatMap(({ leftover, text }) => (leftover ? html`<li>${text}</li>` : []));
  const firstFix = all.find(({ fix }) => fix)?.fix;
  const linkTo = folder
    ? () => `${folder}report.html#${report.verdict === 'fail' ? 'failed-' : ''}checks`
    : linksToChecks(report.checks);
  const lines = all.slice(0, maxCauses).map(({ text, checks, diagnostics, fix }, place) => {
    const firsts = [...Map.groupBy(checks, ({ id }) => id).values()].flatMap(
      ([first]) => first ?? [],
    );
    const links = firsts.map(
      (first, index) => html`${index > 0 ? ', ' : ''}<a href="${linkTo(first)}">${first.id}</a>`,
    );
    const cause = checks[0]?.cause?.id;
    const about = cause
      ? html`Cause <a class="cause" href="${manualLink('cause', cause)}">${cause}</a> · `
      : nothing;
    const ids =
      firsts.length > 0
        ? html`<p class="dim">${about}${firsts.length > 1 ? 'Checks' : 'Check'} ${links}</p>`
        : nothing;
    const boxes = diagnosticBoxes(diagnostics);
    const seen =
      place === 0 || boxes.length === 0
        ? boxes
        : html`<details class="fix"><summary>What was seen</summary>${boxes}</details>`;
    return html`<li>${text}${ids}${seen}${fixBox(fix, fix === firstFix ? 'open' : 'folded')}</li>`;
  });
  const more = all.length > maxCauses ? html`<li>and ${all.length - maxCauses} more</li>` : nothing;
  const others =
    lines.length > fewCauses
      ? html`<details><summary>${all.length - fewCauses} more</summary><ul class="plain">${lines.slice(fewCauses)}${more}</ul></details>`
      : nothing;
  const patch = report.patch ? patchBox(report.patch) : nothing;
  const brief = hasBrief(report)
    ? html`<p class="dim"><a href="${folder ?? ''}${briefFile}">${briefFile}</a> ${briefPurpose}</p>`
    : nothing;
  const title = report.verdict === 'pass' ? 'Notes' : 'Why';
  return html`<div class="why ${report.verdict}"><h2>${title}</h2><ul class="plain">${lines.slice(0, fewCauses)}${left}</ul>${others}${patch}${brief}</div>`;
}

function recoveries({ faults, statistics, beside, checks }: Report, drawn: Drawn): Markup {
  if (faults.length === 0) return nothing;
  const failed = checks.filter(
    ({ id, verdict }) => id === 'replication-restored' && verdict === 'fail',
  );
  const staysDegraded = ({ id, timeline }: FaultRecord) =>
    timeline.redundantMs === null && failed.some(({ faultId }) => faultId === id);
  const shown = faults.length <= fewRows ? faults : mostRelevant(faults, fewRows);
  // What never ended goes on to the right edge, so it needs room behind the longest.
  const room = faults.some(staysDegraded) ? 1.3 : 1;
  const longestMs = room * faults.reduce((most, fault) => Math.max(most, recoveryMs(fault)), 1);
  const layout = { longestMs, staysDegraded, drawn };
  const lines = [
    ...(statistics ? failoverLines(statistics, checks) : []),
    ...(beside ? stopModeLines(beside) : []),
  ];
  const items = lines.map((line) => html`<li>${line}</li>`);
  const stages = (statistics ? detailLines(statistics) : []).map((line) => html`<li>${line}</li>`);
  const title =
    shown.length < faults.length
      ? `Recovery of the ${shown.length} of ${faults.length} faults that failed or took longest, ${counted}`
      : `Recovery, ${counted}`;
  const rest = faults.filter((fault) => !shown.includes(fault));
  const others =
    rest.length === 0
      ? nothing
      : html`<details><summary>the other ${rest.length === 1 ? 'fault' : `${rest.length} faults`}</summary>${recoveryTable(null, rest.slice(0, maxRows), layout)}${rest.length > maxRows ? html`<p>${rest.length - maxRows} more are in report.json.</p>` : nothing}</details>`;
  return html`${recoveryTable(title, shown, layout)}${others}
${items.length > 0 ? html`<ul class="plain">${items}</ul>` : nothing}
${stages.length > 0 ? html`<details><summary>${detailsTitle}</summary><ul class="plain">${stages}</ul></details>` : nothing}`;
}

const counted = 'measured from the loss of the target';
/** Explains the colours of the bars in the column below it. */
const barHead = html`<i class="silent"></i> write outage<br><i class="short"></i> degraded`;

interface Layout {
  readonly drawn: Drawn;
  readonly longestMs: number;
  /** Whether a replica was still missing at the end. */
  readonly staysDegraded: (fault: FaultRecord) => boolean;
}

function recoveryTable(
  title: string | null,
  faults: readonly FaultRecord[],
  { longestMs, staysDegraded, drawn }: Layout,
): Markup {
  const rows = faults.map((fault) => {
    const { timeline: t, target, verdict = 'pass' } = fault;
    const since = silentFromMs(t);
    const after = (ms: number | null) =>
      ms === null || since === null ? '–' : formatMs(Math.max(0, ms - since));
    const out = { pass: '', fail: '; a check failed', inconclusive: '; a check is inconclusive' }[
      verdict
    ];
    const label = `${fault.id}: ${target.pod}`;
    const link = drawn.has(fault) ? html`<a href="#${anchorOf(fault)}">${label}</a>` : label;
    return html`<tr><th scope="row">${link}</th><td>${faultName(fault)}</td><td class="${verdict === 'pass' ? 'plain' : verdict}">${outcomeName(fault)}${out}</td><td>${after(t.promotedMs)}</td><td>${predicted(fault)}</td><td>${after(t.firstOkMs)}</td><td>${staysDegraded(fault) ? 'never' : after(t.redundantMs)}</td><td class="bar">${recoveryBar(fault, longestMs, staysDegraded(fault))}</td></tr>`;
  });
  return cardTable(
    title,
    [
      ...['target', 'fault', 'outcome', 'promoted', 'predicted', 'writes resumed'],
      ...['all replicas in sync', barHead],
    ],
    rows,
  );
}

/** The prediction does not apply to a pod that returned before a replica could be promoted. */
function predicted(fault: FaultRecord): string {
  const predictedMs = shownPrediction(fault);
  return predictedMs === null || (mayReturnEarly(fault) && fault.timeline.promotedMs === null)
    ? '–'
    : `${formatMs(predictedMs.lowMs)} to ${formatMs(predictedMs.highMs)}`;
}
