/** The judgement of edits for people and agents. */

import { basename, dirname } from 'node:path';
import { causes } from '../../report/html/first-screen.ts';
import { beforeAndAfter, box, type Overview } from '../../report/html/overview-page.ts';
import { escapedCell as cell, joinBlocks } from '../../report/markdown.ts';
import { assumptionLines } from '../../report/text/assumptions.ts';
import { furtherTries, placeText } from '../../report/text/fix-text.ts';
import { plural } from '../../report/text/plural.ts';
import { type Line, labelled, verdictTones } from '../../report/text/terminal-lines.ts';
import { differenceTable } from '../change-page.ts';
import { differenceTexts } from '../result-text.ts';
import type { CureFailure, CureResult } from './result.ts';

const answers: Readonly<Record<CureResult['answer'], string>> = {
  cured: 'CURED',
  'cured-on-install': 'CURED, but the rollout is untested or needs steps',
  'not-cured': 'NOT CURED',
  'not-shown': 'NOT SHOWN',
};

const states: Readonly<Record<CureFailure['state'], string>> = {
  old: 'as in the base',
  new: 'new',
  gone: 'gone',
  unchecked: 'not shown to be gone',
};

const unproven =
  "These runs cannot tell a cure from a sleep or a lucky race, and they tried only this plan's faults. Read the diff before you merge it.";

function titleOf({ answer, verdict, objections, warnings }: CureResult): string {
  const title =
    answer === 'cured-on-install' && verdict === 'fail'
      ? 'CURED on a fresh install, but the ROLLOUT FAILS'
      : answers[answer];
  const accepted = objections.filter(({ isAccepted }) => isAccepted).length;
  const reserved = [
    ...(accepted > 0 ? [plural(accepted, 'accepted objection')] : []),
    ...(verdict === 'pass' && warnings.length > 0 ? [plural(warnings.length, 'warning')] : []),
  ];
  return title + (reserved.length > 0 ? ` (with ${reserved.join(' and ')})` : '');
}

/** The lists of the result, by their titles. */
function listsOf(result: CureResult) {
  const { objections, failures, faults, runs, notes, warnings, answer } = result;
  const count = faults ? `, ${faults.passed} of ${plural(faults.injected, 'fault')} passed` : '';
  return {
    'The plan': assumptionLines(result.assumes),
    Objections: objections.map(
      ({ name, message, place, isAccepted }) =>
        `${name}${isAccepted ? ' (accepted)' : ''}: ${message}${place?.file ? `, at ${placeText(place)}` : ''}`,
    ),
    Warnings: warnings,
    Failures: failures.map(
      ({ check, cause, toDecide, message, state }) =>
        `${states[state]}: ${check} (${cause ?? 'cause unknown'}${toDecide ? ', a guess' : ''}): ${message}`,
    ),
    'What changed': differenceTexts(result.differences),
    Runs: runs.map(
      ({ name, verdict, isReused, reportDir }) =>
        `${name}: ${verdict}${name === 'after' ? count : ''}${isReused ? ', reused' : ''} (${reportDir})`,
    ),
    Notes: notes.filter((one) => !warnings.includes(one)),
    'Not proven': answer === 'cured' || answer === 'cured-on-install' ? [unproven] : [],
    'Read next': result.brief === null ? [] : [result.brief],
    'Or else':
      answer === 'not-cured' && failures.some(({ state }) => state === 'old') ? [furtherTries] : [],
  };
}

function partsOf(result: CureResult): readonly { title: string; lines: readonly string[] }[] {
  return Object.entries(listsOf(result)).flatMap(([title, lines]) =>
    lines.length > 0 ? { title, lines } : [],
  );
}

export function cureLines(result: CureResult): readonly Line[] {
  const [mark, { verdict, page }] = [titleOf(result), result];
  return [
    {
      mark,
      tone: verdict === 'pass' && mark !== answers.cured ? 'open' : verdictTones[verdict],
      rest: '',
    },
    ...labelled('  ', result.reason),
    ...partsOf(result).flatMap(({ title, lines }): Line[] => [
      '',
      { mark: title, tone: 'heading', rest: '' },
      ...lines.flatMap((line) => labelled('  - ', line)),
    ]),
    ...(page ? ['', `page: ${page}`] : []),
  ];
}

export function cureOverview(result: CureResult): Overview {
  const { verdict, reason } = result;
  const [badge, lists] = [titleOf(result), listsOf(result)];
  return {
    verdict,
    badge,
    isQualified: badge !== answers.cured,
    reason,
    body: (runs) => [
      box(
        'Objections',
        result.objections.every((one) => one.isAccepted) ? 'inconclusive' : 'fail',
        lists.Objections,
      ),
      // The brief is that of the run that decided against the edits.
      ...runs
        .filter(({ folder }) => result.brief !== null && basename(dirname(result.brief)) === folder)
        .map(({ folder, report }) => causes(report, `${folder}/`)),
      box('Warnings', 'inconclusive', lists.Warnings),
      box('The plan', 'plain', lists['The plan']),
      beforeAndAfter(runs, 'after'),
      differenceTable(result.differences),
      box('Failures', 'plain', lists.Failures),
    ],
    notes: [...lists['Not proven'], ...lists.Notes],
  };
}

/** The files of the report folder, by name. */
export function cureFiles(result: CureResult): ReadonlyMap<string, string> {
  const summary = joinBlocks([
    `## ${titleOf(result)}: ${cell(result.reason)}`,
    ...partsOf(result).map(({ title, lines }) =>
      [`### ${title}`, '', ...lines.map((line) => `- ${cell(line)}`)].join('\n'),
    ),
  ]);
  return new Map([
    ['cure.json', `${JSON.stringify(result, null, 2)}\n`],
    ['summary.md', `${summary}\n`],
  ]);
}
