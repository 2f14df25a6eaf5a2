/** How the change stands against its base, and the notes on its failures. Pure. */

import { type Failure, noMaster } from '../trials/failures.ts';
import type { ChangeResult, ComparedFailure, Comparison, Note } from './result.ts';

type State = ComparedFailure['state'];
type Found = Pick<
  ChangeResult,
  'failures' | 'steps' | 'curedFacts' | 'notes' | 'verdict' | 'blocks'
>;

const inState = ({ failures }: Pick<Found, 'failures'>, ...states: State[]) =>
  failures.filter(({ state }) => states.includes(state));

/** @returns null if the check ended without an answer, or the base has not met every step */
export function comparisonOf(found: Found, isBlamed: boolean): Comparison | null {
  const passes = found.verdict === 'pass' && !found.blocks;
  if (isBlamed || (passes && found.notes.some(({ isWaiver }) => isWaiver))) return 'worse';
  if (inState(found, 'unproven').length > 0) return 'not-shown';
  if (!passes) return null;
  // A change that does not form has shown no cure, whatever lint no longer finds.
  const forms = !found.failures.some(
    ({ check, change }) => check === 'topology-formed' && change.failed > 0,
  );
  if (forms && inState(found, 'cured').length + found.curedFacts.length > 0) return 'better';
  if (inState(found, 'unreached').length > 0) return 'not-shown';
  return found.steps.every(({ base }) => base.length > 0) ? 'same' : null;
}

const checksOf = (failures: readonly Failure[]): string =>
  [
    ...new Set(
      failures.map(({ check, subject }) =>
        subject === noMaster ? `${check} (${subject})` : check,
      ),
    ),
  ].join(', ');

/** Failures of one step with the same counts, each group in a clause. */
export function countedTexts(failures: readonly ComparedFailure[]): readonly string[] {
  const groups = Map.groupBy(failures, ({ step, change, base }) => {
    const ofBase = base.runs > 0 ? `, ${base.failed} of ${base.runs} of the base` : '';
    return `${step} (${change.failed} of ${change.runs} runs with the change${ofBase})`;
  });
  return [...groups].map(([counts, same]) => `${checksOf(same)} in ${counts}`);
}

export function gapTexts(gaps: readonly Failure[]): string {
  const steps = [...Map.groupBy(gaps, ({ step }) => step)];
  return steps.map(([step, same]) => `${checksOf(same)} in ${step}`).join('; ');
}

/** What a reader must know of the failures that block nothing. */
export function notesOnFailures(
  failures: readonly ComparedFailure[],
  blocks: boolean,
): readonly Note[] {
  // A check that is new for one subject has got worse, although it is old for another.
  const gotWorse = ({ check, step }: ComparedFailure): boolean =>
    inState({ failures }, 'new').some((one) => one.check === check && one.step === step);
  const note = (
    state: State,
    title: string,
    text: (counts: string) => string,
    more = {},
  ): Note[] => {
    const some = inState({ failures }, state).filter((one) => !gotWorse(one));
    const causes = [...new Set(some.flatMap(({ cause }) => cause ?? []))].join(', ');
    const whole = `${text(countedTexts(some).join('; '))}${causes && `. Cause: ${causes}`}`;
    return some.length === 0 ? [] : [{ level: 'warning', title, text: whole, ...more }];
  };
  const ofBase = { isOldDefect: true, isGap: true };
  return [
    ...note(
      'old',
      'old defect',
      (counts) => `the base fails these checks too, so they do not block: ${counts}`,
      ofBase,
    ),
    ...note(
      'unreached',
      'old defect',
      (counts) => `the base fails before it can show ${counts}`,
      ofBase,
    ),
    ...(blocks
      ? []
      : note('unproven', 'not repeated', (counts) => `too few runs fail ${counts}`, {
          isGap: true,
        })),
    ...note('cured', 'cured', (counts) => counts, { level: 'notice' }),
  ];
}
