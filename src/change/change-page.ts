/** Leaves the whole check's answer in its report folder. */

import { existsSync } from 'node:fs';
import { join, relative } from 'node:path';
import { UsageError } from '../model/errors.ts';
import { shownIn } from '../platform/outlet.ts';
import { writeOwnFile } from '../platform/own-files.ts';
import { commentFile } from '../report/comment.ts';
import { answerCards } from '../report/html/answer-cards.ts';
import { causes } from '../report/html/first-screen.ts';
import { html, type Markup, nothing } from '../report/html/markup.ts';
import { box, type Overview, overviewFile, overviewPage } from '../report/html/overview-page.ts';
import { foldedSection } from '../report/html/section.ts';
import { cardTable } from '../report/html/table.ts';
import { commentBytes, withinLimit } from '../report/markdown.ts';
import { assumptionTexts } from '../report/text/assumptions.ts';
import { writeOverview } from '../stored/overview.ts';
import { openReportFolder } from '../stored/report-folder.ts';
import { stepTable } from './before-after.ts';
import { caveatOf, headlineOf } from './opening.ts';
import type { ChangeResult, Difference } from './result.ts';
import { changeMarkdown } from './result-markdown.ts';
import {
  badgeOf,
  distinctDifferences,
  figuresOf,
  hasReservation,
  itemsOf,
  routineNotes,
  shownVerdict,
  stageNames,
  withoutInputs,
} from './result-text.ts';

const maxRows = 30;

/** @returns the page's path; null if the check leaves no report */
export function writeChangePage(
  reportDir: string,
  result: ChangeResult,
  hasRun: boolean,
): string | null {
  const page = join(reportDir, overviewFile);
  if (!hasRun) {
    if (!result.blocks && !existsSync(page)) return null;
    try {
      // An earlier check's pages would give another answer.
      openReportFolder(reportDir).useReserve();
    } catch (error) {
      if (error instanceof UsageError) return null;
      throw error;
    }
  }
  const stored = shownIn(withoutInputs(result));
  writeOverview(reportDir, changeOverview(stored, reportDir));
  writeTexts(reportDir, stored);
  return page;
}

/** Leaves what a check has found so far, in case it is stopped. Runs still write beside it, so it lists none. */
export function writeUnfinishedPage(reportDir: string, result: ChangeResult): void {
  const stored = shownIn(withoutInputs(result));
  writeOwnFile(join(reportDir, overviewFile), overviewPage(changeOverview(stored, reportDir), []));
  writeTexts(reportDir, stored);
}

function writeTexts(reportDir: string, stored: ChangeResult): void {
  const write = (name: string, text: string) => writeOwnFile(join(reportDir, name), text);
  write('summary.md', withinLimit(changeMarkdown(stored, 'summary'), overviewFile));
  write(commentFile, withinLimit(changeMarkdown(stored, 'comment'), 'the report', commentBytes));
}

function changeOverview(result: ChangeResult, reportDir: string): Overview {
  const { blocking, warnings, ofBase } = itemsOf(result);
  const ways = result.waysThrough.map(({ text, snippet }) => ({
    message: text,
    code: snippet?.text,
  }));
  const body = [
    caveatOf(result) ? html`<p>${caveatOf(result)}</p>` : nothing,
    stepsMarkup(result),
    box('Why', 'fail', blocking),
    ...result.runs
      .filter(({ report }) => report.verdict !== 'pass')
      .map((run) => causes(run.report, `${relative(reportDir, run.reportDir) || '.'}/`)),
    differenceTable(result.differences),
    box('How to proceed', 'plain', ways),
    box('Warnings', 'inconclusive', warnings),
    box('Assumed', 'plain', assumptionTexts(result.assumes)),
    ...result.runs.map(
      (run) => html`<h2>${stageNames[run.stage]}</h2>${answerCards(figuresOf(run))}`,
    ),
    ...(ofBase.length > 0
      ? [foldedSection('base', 'Also in the base', box('Warnings', 'plain', ofBase))]
      : []),
  ];
  return {
    verdict: shownVerdict(result),
    badge: badgeOf(result),
    isQualified: hasReservation(result),
    reason: headlineOf(result),
    body: () => body,
    notes: routineNotes(result),
  };
}

function stepsMarkup({ steps }: ChangeResult): Markup {
  const table = stepTable(steps);
  if (!table) return nothing;
  const rows = table.rows.map(([title, ...cells]) => {
    const sides = cells.map(
      (text) => html`<td class="${text.startsWith('fails') ? 'fail' : ''}">${text}</td>`,
    );
    return html`<tr><th scope="row">${title}</th>${sides}</tr>`;
  });
  return html`${cardTable(null, ['step', ...table.heads.slice(1)], rows)}<p class="dim">${table.note}</p>`;
}

export function differenceTable(differences: readonly Difference[]): Markup {
  const rows = distinctDifferences(differences).map(
    ({ field, before, after, lines, where, place }) => {
      const value = (text: string | null) =>
        text === null ? html`<td>(none)</td>` : html`<td><code>${text}</code></td>`;
      return html`<tr><th scope="row">${field || place.object}</th>${lines ? html`<td></td><td>${lines}</td>` : [value(before), value(after)]}<td>${field || place.file ? where : null}</td></tr>`;
    },
  );
  if (rows.length === 0) return nothing;
  const more = rows.length > maxRows ? html`<p>and ${rows.length - maxRows} more</p>` : nothing;
  return html`<h2>What changed</h2>${cardTable(null, ['What', 'Before', 'After', 'Where'], rows.slice(0, maxRows))}${more}`;
}
