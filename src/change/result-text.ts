/** The check's result for people: the verdict, what changed, why, and the way through. */

import { isOfRelease } from '../lint/catalogue.ts';
import { totalLines } from '../lint/text.ts';
import { manualLink } from '../model/text/manual-link.ts';
import type { Fix } from '../model/verdict/fix.ts';
import type { Verdict } from '../model/verdict/verdict.ts';
import { answers, answersMarkdown, answerText } from '../report/answers/answers.ts';
import { lossOfPass } from '../report/answers/losses.ts';
import { briefFile, briefPurpose, hasBrief } from '../report/brief.ts';
import { caveatsOfRuns, firstFailure } from '../report/comment.ts';
import type { Overview } from '../report/html/overview-page.ts';
import { escapedCell as cell, folded, joinBlocks } from '../report/markdown.ts';
import { caveats } from '../report/result-text.ts';
import { evidenceBlocks } from '../report/summary-markdown.ts';
import { assumptionLines } from '../report/text/assumptions.ts';
import { shortCauseLines } from '../report/text/cause-lines.ts';
import { placeText, snippetMarkdown } from '../report/text/fix-text.ts';
import { type Line, labelled, verdictTones } from '../report/text/terminal-lines.ts';
import { warningLink } from '../report/text/warning-text.ts';
import { lossMark, markedTitle } from '../report/verdict-marks.ts';
import type { ChangeResult, ChangeRun, Difference, UnblockingAdvice } from './result.ts';

const maxFields = 8;
const maxObjects = 4;
const stageNames = { 'fresh-install': 'Fresh install', upgrade: 'Upgrade from the base' };

/** A finding of lint or of the routes, or a run's warning. */
interface Item {
  readonly kind: 'lint rule' | 'warning' | 'cause';
  readonly id: string;
  readonly message: string;
  readonly fix?: Fix | undefined;
  readonly group: 'blocking' | 'warnings' | 'ofBase';
}

/** No heading says "Pass" of a change that is blocked. */
export function shownVerdict({ verdict, blocks }: ChangeResult): Verdict {
  return blocks && verdict === 'pass' ? 'fail' : verdict;
}

/** What a reader of only the first line must know about a pass. */
function reservations({ blocks, isCompared, runs, notes }: ChangeResult): string {
  const all = [
    runs.map(({ report }) => lossOfPass(report)).findLast(Boolean),
    notes.some(({ isWaiver }) => isWaiver) && 'with a waiver',
    notes.some(({ isOldDefect }) => isOldDefect) && 'with an old defect',
    isCompared
      ? notes.some(({ isGap }) => isGap) && 'partly untested'
      : 'not compared with the base',
  ];
  return blocks ? '' : all.flatMap((text) => (text ? `, ${text}` : [])).join('');
}

function itemsOf({ lint, routes, runs, warningsOfBase }: ChangeResult) {
  const items = (lint?.findings ?? []).map((finding): Item => {
    const { id, message, blocks, isInBase } = finding;
    // That snippet is the suppression, which the way through gives in its right place.
    const { snippet: _, ...bare } = finding.fix;
    const group = blocks ? 'blocking' : isInBase ? 'ofBase' : 'warnings';
    return {
      kind: 'lint rule',
      id,
      message,
      fix: isOfRelease(finding) ? bare : finding.fix,
      group,
    };
  });
  if (routes) {
    const { id, cause, observed: message, fix } = routes;
    items.push({ kind: 'cause', id: cause?.id ?? id, message, fix, group: 'blocking' });
  }
  for (const warning of runs.flatMap(({ report }) => report.warnings ?? [])) {
    const group = warningsOfBase.includes(warning.id) ? 'ofBase' : 'warnings';
    if (!items.some(({ id }) => id === warning.id))
      items.push({ ...warning, kind: 'warning', group });
  }
  return { blocking: [], warnings: [], ofBase: [], ...Object.groupBy(items, ({ group }) => group) };
}

export function differenceTexts(differences: readonly Difference[]): readonly string[] {
  const whole = (verb: string, side: 'before' | 'after'): readonly string[] => {
    const some = differences.filter((one) => one.field === '' && one[side] === null);
    const names = firstOf(
      some.map(({ place }) => place.object),
      maxObjects,
    );
    return some.length === 0 ? [] : [`${verb} ${names.join(', ')}`];
  };
  const fields = differences.filter(({ field }) => field !== '');
  // A chart repeats a label on every object.
  const same = Map.groupBy(
    fields,
    ({ field, before, after }) => `${field}: ${before ?? '(none)'} → ${after ?? '(none)'}`,
  );
  const texts = [...same].map(([text, [first, ...others]]) => {
    const more = others.length > 0 ? ` and ${others.length} more` : '';
    // The template of a downloaded chart is no place to edit.
    const place = first?.place.template ? { object: first.place.object } : first?.place;
    return `${text}, at ${place ? placeText(place) : ''}${more}`;
  });
  return [...whole('removes', 'after'), ...whole('adds', 'before'), ...firstOf(texts, maxFields)];
}

function firstOf(texts: readonly string[], max: number): readonly string[] {
  return texts.length > max ? [...texts.slice(0, max), `and ${texts.length - max} more`] : texts;
}

function figuresOf({ report }: ChangeRun) {
  return answers(report, null)
    .filter(({ topic }) => topic !== 'verdict' || report.notJudged)
    .filter(({ topic }) => topic !== 'assumed');
}

function briefPath({ report, reportDir }: ChangeRun): readonly string[] {
  return hasBrief(report) ? [`${reportDir}/${briefFile}`] : [];
}

function idsOf(items: readonly Item[]): string {
  return [...new Set(items.map(({ id }) => id))].join(', ');
}

function itemMarkdown({ kind, id, message, fix }: Item): string {
  const where = fix?.place ? ` At ${cell(placeText(fix.place))}.` : '';
  return [
    `- [\`${id}\`](${kind === 'warning' ? warningLink(id) : manualLink(kind, id)}): ${cell(message)}`,
    ...(fix ? [`  - **Fix:** ${cell(fix.summary)}.${where}`] : []),
    ...(fix?.snippet ? snippetMarkdown(fix.snippet).map((line) => `    ${line}`) : []),
    // A text that is too long is cut between two blocks.
    '',
  ].join('\n');
}

function section(title: string, lines: readonly string[]): string {
  return lines.length === 0 ? '' : [`### ${title}`, '', ...lines].join('\n').trimEnd();
}

export function waysMarkdown(ways: readonly UnblockingAdvice[]): string {
  return section(
    'How to proceed',
    ways.flatMap(({ text, snippet }) => [
      cell(text),
      ...(snippet ? ['', ...snippetMarkdown(snippet)] : []),
      '',
    ]),
  );
}

/** @param baseline the comparison with one, as Markdown */
export function changeMarkdown(
  result: ChangeResult,
  form: 'summary' | 'comment',
  baseline = '',
): string {
  const { runs, lint, notes } = result;
  const { blocking, warnings, ofBase } = itemsOf(result);
  const [verdict, reserved] = [shownVerdict(result), reservations(result)];
  const title = verdict === 'pass' && reserved ? `${lossMark} Pass` : markedTitle(verdict);
  const bullets = (texts: readonly string[]) => texts.map((text) => `- ${cell(text)}`);
  const ofNotes = notes.map(({ level, title, text, quotesInput }) => {
    const shown = quotesInput && form === 'comment' ? "the job's log says why" : cell(text);
    const label = title.replace(/./, (letter) => letter.toUpperCase());
    return `- ${level === 'warning' ? '⚠️ ' : ''}**${label}:** ${shown}`;
  });
  const details = runs.map(({ report }) => evidenceBlocks(report, form === 'summary'));
  const blocks = [
    `## ${title}${reserved}: ${cell(result.reason)}`,
    bullets(assumptionLines(result.assumes)).join('\n'),
    section('What changed', bullets(differenceTexts(result.differences))),
    section('Why', blocking.map(itemMarkdown)),
    ...runs.map(({ report }) => firstFailure(report, 'Why')),
    ...runs.flatMap(briefPath).map((path) => `${cell(path)} ${briefPurpose}`),
    waysMarkdown(result.waysThrough),
    baseline,
    section('Warnings and notes', [
      ...ofNotes,
      ...warnings.map(itemMarkdown),
      ...caveatsOfRuns(runs.map(({ report }) => report)),
    ]),
    ...runs.map((run) => section(stageNames[run.stage], [answersMarkdown(figuresOf(run))])),
    folded(`Also in the base: ${idsOf(ofBase)}`, ofBase.map(itemMarkdown)),
    folded('What lint read', lint && result.changed ? bullets(totalLines(lint)) : []),
    ...runs.map(({ stage }, at) => {
      const own = details[at]?.filter((block) => !details[at - 1]?.includes(block)) ?? [];
      return folded(`${stageNames[stage]}: details`, [joinBlocks(own)]);
    }),
  ];
  return `${joinBlocks(blocks)}\n`;
}

/** @param verbose also prints the warnings that the base has too */
export function changeLines(result: ChangeResult, verbose = false): readonly Line[] {
  return [
    ...labelled(`${badgeOf(result)}: `, result.reason, {
      tone: verdictTones[shownVerdict(result)],
    }),
    ...detailLines(result, verbose),
    ...(result.page ? ['', `page: ${result.page}`] : []),
  ];
}

export function changeOverview(result: ChangeResult): Overview {
  const notes = result.notes.map((note) =>
    note.quotesInput ? { ...note, text: 'the log says why' } : note,
  );
  return {
    verdict: shownVerdict(result),
    badge: badgeOf(result),
    isQualified: reservations(result) !== '',
    reason: result.reason,
    lines: detailLines({ ...result, notes }, false),
  };
}

function badgeOf(result: ChangeResult): string {
  return shownVerdict(result).toUpperCase() + reservations(result);
}

function detailLines(result: ChangeResult, verbose: boolean): readonly Line[] {
  const { runs, notes, lint } = result;
  const { blocking, warnings, ofBase } = itemsOf(result);
  const code = (text = ''): string[] => (text ? text.split('\n').map((one) => `    ${one}`) : []);
  const itemLines = ({ id, message, fix, group }: Item): Line[] => [
    ...labelled('  ', `${id}: ${message}`),
    ...(fix ? labelled('    fix: ', fix.summary) : []),
    ...(fix?.place ? [`    at:  ${placeText(fix.place)}`] : []),
    ...(group === 'blocking' || verbose ? code(fix?.snippet?.text) : []),
  ];
  const part = (mark: string, lines: readonly Line[]): Line[] =>
    lines.length === 0 ? [] : ['', { mark, tone: 'heading', rest: '' }, ...lines];
  const indented = (texts: readonly string[]) => texts.flatMap((text) => labelled('  ', text));
  const ofRuns = runs.flatMap(({ report }) => caveats(report));
  const failed = runs.filter(({ report }) => report.verdict !== 'pass');
  return [
    ...indented(assumptionLines(result.assumes)),
    ...part('What changed', indented(differenceTexts(result.differences))),
    ...part('Why', [
      ...blocking.flatMap(itemLines),
      ...failed.flatMap(({ report }) => shortCauseLines(report)),
    ]),
    ...part(
      'How to proceed',
      result.waysThrough.flatMap(({ text, snippet }) => [
        ...indented([text]),
        ...code(snippet?.text),
      ]),
    ),
    ...part('Warnings and notes', [
      ...indented(notes.map(({ title, text }) => `${title}: ${text}`)),
      ...warnings.flatMap(itemLines),
      // A failure adds advice to a line that the other run has too.
      ...indented(
        ofRuns.filter((one, at) => !ofRuns.slice(at + 1).some((next) => next.startsWith(one))),
      ),
    ]),
    ...part(
      'Also in the base',
      verbose ? ofBase.flatMap(itemLines) : indented([idsOf(ofBase)].filter(Boolean)),
    ),
    ...part(
      'Lint',
      lint && result.changed ? indented(totalLines(lint).slice(verbose ? 0 : -1)) : [],
    ),
    ...runs.flatMap((run) =>
      part(stageNames[run.stage], [
        ...indented(figuresOf(run).map((one) => `${one.label}: ${answerText(one)}`)),
        `  report: ${run.reportDir}/report.html`,
        ...briefPath(run).map((path) => `  brief:  ${path}`),
      ]),
    ),
  ];
}
