/** The parts of the check's result that all its forms show, and the form for a terminal. */

import { isOfRelease } from '../lint/catalogue.ts';
import { regressionRule } from '../lint/rules/upgrade.ts';
import { totalLines } from '../lint/text.ts';
import { manualLink } from '../model/text/manual-link.ts';
import type { Fix } from '../model/verdict/fix.ts';
import type { Verdict } from '../model/verdict/verdict.ts';
import { answers, answerText, inShort } from '../report/answers/answers.ts';
import { lossOfPass } from '../report/answers/losses.ts';
import { briefFile, hasBrief } from '../report/brief.ts';
import { caveats } from '../report/result-text.ts';
import { terminalTable } from '../report/tables/tables.ts';
import { assumptionLines } from '../report/text/assumptions.ts';
import { shortCauseLines } from '../report/text/cause-lines.ts';
import { placeText } from '../report/text/fix-text.ts';
import { plural } from '../report/text/plural.ts';
import { type Line, labelled, verdictTones } from '../report/text/terminal-lines.ts';
import { warningLink } from '../report/text/warning-text.ts';
import { stepTable } from './before-after.ts';
import type { PartResult } from './make-runs.ts';
import { caveatOf, headlineOf } from './opening.ts';
import type { ChangeResult, ChangeRun, Difference } from './result.ts';

const maxFields = 8;
const maxObjects = 4;
export const stageNames = {
  'fresh-install': 'Fresh install',
  upgrade: 'Upgrade from the base',
  'hidden-step': 'Fault behind an old failure',
  'hard-start': 'Hard start',
};

/** A finding of lint or of the routes, a run's warning, or a note, which has no link. */
export interface Item {
  readonly id: string;
  readonly link?: string;
  readonly message: string;
  readonly fix?: Fix | undefined;
  readonly group: 'blocking' | 'warnings' | 'notices' | 'ofBase';
}

/** No heading says "Pass" of a change that is blocked. */
export function shownVerdict({ verdict, blocks }: ChangeResult): Verdict {
  return blocks && verdict === 'pass' ? 'fail' : verdict;
}

/** A change passes that no run has tested, and of which lint has seen no server or no effect. */
export function isUnchecked(result: ChangeResult): boolean {
  const { changed, runs, lint, isCompared, watchedChanges = [], differences } = result;
  const isUnseen = isCompared && watchedChanges.length > 0 && differences.length === 0;
  const isRead = Boolean(lint?.servers.length) && !isUnseen;
  return shownVerdict(result) === 'pass' && changed && runs.length === 0 && !isRead;
}

/** `, 2 warnings` for a pass that has them. */
export function warningCount(result: ChangeResult): string {
  const { length } = itemsOf(result).warnings;
  return result.blocks || length === 0 ? '' : `, ${plural(length, 'warning')}`;
}

/** Such a pass is not shown in green. */
export function hasReservation(result: ChangeResult): boolean {
  const hasLoss = result.runs.some(({ report }) => lossOfPass(report));
  const isReserved = hasLoss || !result.isCompared || warningCount(result) !== '';
  return !result.blocks && (isReserved || isUnchecked(result));
}

/** Drops the texts that quote the user's input, because a CI system masks no secret in a file or comment. */
export function withoutInputs(result: ChangeResult): ChangeResult {
  const text = 'the log says why';
  return {
    ...result,
    notes: result.notes.map((one) => (one.quotesInput ? { ...one, text } : one)),
  };
}

/** The notices, and what the runs left out or made up. */
export function routineNotes(result: ChangeResult): readonly string[] {
  const ofRuns = result.runs.flatMap(({ report }) => caveats(report));
  return [
    ...itemsOf(result).notices.map(({ id, message }) => `${id}: ${message}`),
    // Two runs may give the same line, one with advice appended, so a later line replaces its prefix.
    ...ofRuns.filter((one, at) => !ofRuns.slice(at + 1).some((next) => next.startsWith(one))),
  ];
}

export function itemsOf({ lint, routes, failover, runs, notes, warningsOfBase }: ChangeResult) {
  const items = (lint?.findings ?? []).map((finding): Item => {
    const { id, message, blocks, isInBase } = finding;
    // That snippet is the suppression, which the way through gives in its right place.
    const { snippet: _, ...bare } = finding.fix;
    const group = blocks ? 'blocking' : isInBase ? 'ofBase' : 'warnings';
    return {
      id,
      link: manualLink('lint rule', id),
      message,
      fix: isOfRelease(finding) ? bare : finding.fix,
      group,
    };
  });
  if (routes) {
    const { cause, observed: message, fix } = routes;
    const { id } = cause ?? routes;
    items.push({ id, link: manualLink('cause', id), message, fix, group: 'blocking' });
  }
  for (const { message, place, blocks, isWaived } of failover?.regressions ?? []) {
    const { id } = regressionRule;
    const fix = { ...regressionRule.fix, ...(place && { place }) };
    const group = blocks ? 'blocking' : 'warnings';
    if (!isWaived) items.push({ id, link: manualLink('lint rule', id), message, fix, group });
  }
  for (const warning of runs.flatMap(({ report }) => report.warnings ?? [])) {
    const group = warningsOfBase.includes(warning.id) ? 'ofBase' : 'warnings';
    if (!items.some(({ id }) => id === warning.id))
      items.push({ ...warning, link: warningLink(warning.id), group });
  }
  const ofNotes = notes.map(
    ({ level, title: id, text: message }): Item => ({ id, message, group: `${level}s` }),
  );
  const groups = Object.groupBy([...ofNotes, ...items], ({ group }) => group);
  return { blocking: [], warnings: [], notices: [], ofBase: [], ...groups };
}

/**
 * Each difference once, with its places as text, because a chart repeats a label on every object. A
 * script is one difference, with the number of its changed lines.
 */
export function distinctDifferences(differences: readonly Difference[]) {
  const same = Map.groupBy(differences, ({ field, before, after, place, isOfScript }) =>
    JSON.stringify(isOfScript ? [field, place.object] : [field || place.object, before, after]),
  );
  return [...same.values()].flatMap(([first, ...others]) => {
    if (!first) return [];
    // The template of a downloaded chart is no place to edit.
    const place = first.place.template ? { object: first.place.object } : first.place;
    const lines = first.isOfScript ? `${plural(others.length + 1, 'line')} changed` : null;
    const more = others.length > 0 && !lines ? ` and ${others.length} more` : '';
    return { ...first, lines, where: placeText(place) + more };
  });
}

export function differenceTexts(
  differences: readonly Difference[],
  max = maxFields,
): readonly string[] {
  const whole = (verb: string, side: 'before' | 'after'): readonly string[] => {
    const some = differences.filter((one) => one.field === '' && one[side] === null);
    const names = firstOf(
      some.map(({ place }) => place.object),
      maxObjects,
    );
    return some.length === 0 ? [] : [`${verb} ${names.join(', ')}`];
  };
  const fields = distinctDifferences(differences.filter(({ field }) => field !== ''));
  const texts = fields.map(
    ({ field, before, after, lines, where }) =>
      `${field}: ${lines ?? `${before ?? '(none)'} → ${after ?? '(none)'}`}, at ${where}`,
  );
  return [...whole('removes', 'after'), ...whole('adds', 'before'), ...firstOf(texts, max)];
}

function firstOf(texts: readonly string[], max: number): readonly string[] {
  return texts.length > max ? [...texts.slice(0, max), `and ${texts.length - max} more`] : texts;
}

export function figuresOf({ report }: ChangeRun) {
  return answers(report, null)
    .filter(({ topic }) => topic !== 'verdict' || report.notJudged)
    .filter(({ topic }) => topic !== 'assumed');
}

export function briefPath({ report, reportDir }: ChangeRun): readonly string[] {
  return hasBrief(report) ? [`${reportDir}/${briefFile}`] : [];
}

export function idsOf(items: readonly Item[]): string {
  return [...new Set(items.map(({ id }) => id))].join(', ');
}

/** @param verbose also prints the warnings that the base has too */
export function changeLines(result: ChangeResult, verbose = false): readonly Line[] {
  const label = `${badgeOf(result)}: `;
  const tone = hasReservation(result) ? 'open' : verdictTones[shownVerdict(result)];
  const caveat = caveatOf(result);
  return [
    ...labelled(label, headlineOf(result), { tone }),
    ...(caveat ? labelled(' '.repeat(label.length), caveat) : []),
    ...tableLines(result),
    ...detailLines(result, verbose),
    ...(result.page ? ['', `page: ${result.page}`] : []),
  ];
}

function tableLines({ steps }: ChangeResult): readonly Line[] {
  const table = stepTable(steps);
  if (!table) return [];
  const narrow = table.rows.flatMap(([title, base, change]) => [
    `  ${title}`,
    `    base:        ${base}`,
    `    this change: ${change}`,
  ]);
  return ['', { wide: terminalTable(table.heads, table.rows, '  '), narrow }, `  ${table.note}`];
}

/** The result of a job before the deciding one. */
export function partLines({ wanted, made }: PartResult): readonly Line[] {
  return [
    `${plural(wanted.length, 'run')} wanted${wanted.length > 0 ? `: ${wanted.join(', ')}` : ''}`,
    ...(made.length > 0 ? [`made ${made.join(', ')}, which the deciding job judges`] : []),
  ];
}

export function badgeOf(result: ChangeResult): string {
  return (
    (isUnchecked(result) ? 'NOT CHECKED' : shownVerdict(result).toUpperCase()) +
    warningCount(result)
  );
}

function detailLines(result: ChangeResult, verbose: boolean): readonly Line[] {
  const { runs, lint } = result;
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
  const failed = runs.filter(({ report }) => report.verdict !== 'pass');
  return [
    ...indented(assumptionLines(result.assumes)),
    ...part('Why', [
      ...blocking.flatMap(itemLines),
      ...failed.flatMap(({ report }) => shortCauseLines(report)),
    ]),
    ...part('What changed', indented(differenceTexts(result.differences))),
    ...part(
      'How to proceed',
      result.waysThrough.flatMap(({ text, snippet }) => [
        ...indented([text]),
        ...code(snippet?.text),
      ]),
    ),
    ...part('Warnings', warnings.flatMap(itemLines)),
    ...part(
      'Also in the base',
      verbose ? ofBase.flatMap(itemLines) : indented([idsOf(ofBase)].filter(Boolean)),
    ),
    ...part(
      'Lint',
      lint && result.changed && (verbose || result.blocks || runs.length === 0)
        ? indented(totalLines(lint).slice(verbose ? 0 : -1))
        : [],
    ),
    ...runs.flatMap((run) =>
      part(stageNames[run.stage], [
        ...indented(
          figuresOf(run).map((one) => `${one.label}: ${answerText(verbose ? one : inShort(one))}`),
        ),
        `  report: ${run.reportDir}/report.html`,
        ...briefPath(run).map((path) => `  brief:  ${path}`),
      ]),
    ),
    ...part('Notes', indented(routineNotes(result))),
  ];
}
