/** The two sentences with which every form of the check's result opens. Pure. */

import { amount } from '../report/answers/tally.ts';
import { stalledHostText } from '../report/text/host-text.ts';
import { capitalised } from '../report/verdict-marks.ts';
import { rolloutStep } from '../trials/failures.ts';
import { failureWords } from './before-after.ts';
import type { ChangeResult, ComparedFailure, Note, Regression } from './result.ts';

const maxGaps = 2;
const maxGapWords = 16;

export function firstWords(text: string, max: number): string {
  const words = text.split(' ');
  if (words.length <= max) return text;
  // Half a clause is harder to read than none.
  return `${words
    .slice(0, max)
    .join(' ')
    .replace(/^(.{40,})[,;] .*/, '$1')} …`;
}

/** Whether the check blocks, and why. */
export function headlineOf(result: ChangeResult): string {
  const { blocks, verdict, reason, failures } = result;
  if (!blocks) return `Not blocked, ${whyNotBlocked(result)}.`;
  if (verdict !== 'pass' && verdict !== 'fail') return `Blocked without a verdict: ${reason}.`;
  const first = failures.find(({ state }) => state === 'new');
  if (!first || result.failover?.regressions.some(({ blocks }) => blocks))
    return `Blocked, because ${reason}.`;
  return `Blocked, because this change is worse than the base: ${failureText(first, result)}.`;
}

function whyNotBlocked(result: ChangeResult): string {
  const { verdict, reason, comparison, notes, runs, failures, changed } = result;
  if (verdict !== 'pass') return `although ${reason}`;
  if (notes.some(({ isWaiver }) => isWaiver))
    return 'because a waiver accepts what this change makes worse';
  if (comparison === 'better') return `and it cures a defect of the base: ${cureText(result)}`;
  if (runs.length === 0) return `${changed ? 'but' : 'because'} ${reason}`;
  if (comparison === 'not-shown') return "because no failure was shown to be this change's";
  if (failures.some(({ change }) => change.failed > 0))
    return 'because nothing fails that does not fail in the base too';
  const tested = result.upgradeVerdict === 'skipped' ? '' : ' and the upgrade from the base';
  return `because a fresh install${tested} passed`;
}

function failureText(failure: ComparedFailure, { steps }: ChangeResult): string {
  const { check, step, subject, state, base } = failure;
  const isOnce = state === 'cured' && base.runs === 1;
  const where = [
    subject,
    steps.find((one) => one.step === step)?.title ?? step,
    isOnce && 'one run of the base',
  ];
  return `${failureWords(check)} (${where.filter(Boolean).join('; ')})`;
}

const defects: Readonly<Record<string, string>> = {
  'handover-gone': 'a master that stops without a handover',
  'grace-used-up': 'a pod that uses up its grace period',
  'outage-longer': 'a long predicted outage',
  'loss-larger': 'save rules that allow a large loss',
  'safeguard-removed': 'a missing safeguard of the data',
  'further-symptom': 'a symptom that lasts after a fault',
} satisfies Partial<Record<Regression['kind'], string>>;

function cureText(result: ChangeResult): string {
  const cured = result.failures.find(({ state }) => state === 'cured');
  if (cured) return failureText(cured, result);
  return result.curedFacts.map((id) => defects[id] ?? id).join(', ');
}

/** What was not tested, what deploying will lose, and what casts doubt on a block. It may be empty. */
export function caveatOf(result: ChangeResult): string {
  const { notes, failures, steps, losesOldWrites, isCompared, runs } = result;
  const old = failures.filter(({ state }) => state === 'old' || state === 'unreached');
  const gaps = [
    ...(old.length > 0 ? ['whether the checks that the base fails got worse'] : []),
    ...(isCompared || runs.length === 0 ? [] : ['anything that needs the base']),
    ...new Set(notes.filter(({ isGap, isOldDefect }) => isGap && !isOldDefect).map(gapText)),
  ];
  const rollouts = steps.find(({ step }) => step === rolloutStep)?.change ?? [];
  const ofRun = runs.find(({ stage }) => stage === 'upgrade')?.report.operations.lost ?? 0;
  const lost = Math.max(
    rollouts.length > 0 ? 0 : ofRun,
    ...rollouts.map(({ impact }) => impact?.lostWrites ?? ofRun),
  );
  const more = gaps.length > maxGaps ? `; and ${gaps.length - maxGaps} more` : '';
  return [
    gaps.length > 0 && `not tested: ${gaps.slice(0, maxGaps).join('; ')}${more}`,
    (losesOldWrites || lost > 0) &&
      `deploying it can lose writes${lost > 0 ? ` (${amount(lost)} in the test)` : ''}${losesOldWrites ? ", as any restart of the base's pods does" : ''}`,
    ...runs.map(
      ({ report }) => result.blocks && report.verdict === 'fail' && stalledHostText(report),
    ),
  ]
    .flatMap((text) => (text ? capitalised(text).replace(/[^…]$/, '$&.') : []))
    .join(' ');
}

/** A text that may quote an input stays out, because this sentence also goes into files. */
function gapText({ title, text, stage }: Note): string {
  return stage === undefined
    ? firstWords(title === 'not tested' ? text : `${title}: ${text}`, maxGapWords)
    : `the ${stage}`;
}
