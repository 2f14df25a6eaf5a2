/** The required check's one rule: which failures are the change's, and which run is needed next. Pure. */

import { type CheckId, checkTraits } from '../../model/verdict/checks.ts';
import {
  installStep,
  isSameFailure,
  rolloutStep,
  type SeenFailure,
  upgradeChecks,
} from '../../trials/failures.ts';
import type { ComparedFailure } from '../result.ts';

export type Side = 'change' | 'base';

/** What one run of one side showed. */
export interface Outcome {
  readonly failures: readonly SeenFailure[];
  /** The checks that are inconclusive. */
  readonly open: readonly CheckId[];
  /** False if the run has no verdict, or a stall left a part of it undecided. */
  readonly isDecided: boolean;
  /** The run is itself the repeat of an undecided one. */
  readonly isRepeat?: boolean;
  /** The rank of the last fault that it met, which may come after a failure. */
  readonly reached?: number;
}

export interface Decision {
  /** The runs that a block would still need, the most telling first; empty with a verdict. */
  readonly next: readonly Side[];
  readonly verdict: 'pass' | 'fail' | 'inconclusive';
  /** The failures of the change that nothing has cleared. */
  readonly suspects: readonly SeenFailure[];
  readonly compared: readonly ComparedFailure[];
  /** The place of the change's run that shows the verdict. */
  readonly shownBy: number;
}

/** A race of any probability p passes both tests in at most p²(1 − p)³ of all checks, or 3.5 %. */
const runsNeeded = { change: 2, base: 3 };

const has = (failure: SeenFailure) => (run: Outcome) =>
  run.failures.some((one) => isSameFailure(one, failure));
const failsStep =
  ({ step }: SeenFailure) =>
  (run: Outcome) =>
    run.failures.some((one) => one.step === step);

/** The rank of a run's first failure. A check of the whole run is before no step. */
function failedAt({ failures }: Outcome): number {
  const inSteps = failures.filter(({ step, rank }) => step !== installStep || rank === 0);
  return Math.min(...inSteps.map(({ rank }) => rank));
}

/** The rank of the last step that a run with a failure shows. */
export function endedAt(run: Outcome): number {
  const first = failedAt(run);
  return first === 0 ? 0 : Math.max(first, run.reached ?? 0);
}

/** Whether the run's own failure kept it from showing that one. */
const hides =
  ({ rank, check }: SeenFailure) =>
  (run: Outcome) =>
    endedAt(run) < rank || (run.failures.length > 0 && run.open.includes(check));

/** Lost writes and consistency violations count at once. */
function needsRepeat({ check, finding }: SeenFailure): boolean {
  const isOfData = checkTraits[check].aboutData !== null || finding.contradiction === 'sure';
  return finding.isRace === true || !isOfData;
}

/** @param control the runs of the base; null if it cannot serve as a control */
export function blame(change: readonly Outcome[], control: readonly Outcome[] | null): Decision {
  const base = control ?? [];
  const counted = change.filter(({ isDecided, failures }) => isDecided || failures.length > 0);
  const controls = base.filter(({ isDecided }) => isDecided);
  const failures = distinct(counted).filter(({ finding }) => control !== null || !finding.isRace);

  const isOld = (one: SeenFailure) => base.some(has(one));
  const isUnreached = (one: SeenFailure) =>
    controls.length >= runsNeeded.base && controls.every(hides(one));
  // A run that left a check undecided says nothing against another run's failure of it.
  const judging = (one: SeenFailure) =>
    counted.filter((run) => has(one)(run) || !run.open.includes(one.check));
  const recurs = (one: SeenFailure) =>
    !needsRepeat(one) ||
    judging(one).every(has(one)) ||
    (judging(one).every(failsStep(one)) && !base.some(failsStep(one)));
  const suspects = failures.filter(
    (one) => control === null || (!isOld(one) && !isUnreached(one) && recurs(one)),
  );
  const missingFor = (one: SeenFailure): readonly Side[] => {
    if (control === null) return [];
    const ofChange = times(
      'change',
      needsRepeat(one) ? runsNeeded.change - judging(one).length : 0,
    );
    if (upgradeChecks.includes(one.check)) return ofChange;
    const ofBase = times('base', runsNeeded.base - controls.length);
    // One run of the base clears most failures, and one that ends earlier will likely do so again.
    if (controls.length === 0) return ['base'];
    return controls.every(hides(one)) ? ofBase : [...ofChange, ...ofBase];
  };
  const blamed = suspects.filter((one) => missingFor(one).length === 0);
  // What the base leaves undecided too is no gap of the change's.
  const isProof = (run: Outcome) =>
    run.isDecided &&
    run.open.every((id) =>
      base.some((one) => one.open.includes(id) || failedAt(one) < failedAt(run)),
    );

  const tally = (runs: readonly Outcome[], one: SeenFailure) => ({
    failed: runs.filter(has(one)).length,
    runs: runs.filter((run) => run.isDecided || run.failures.length > 0).length,
  });
  // A rollout stops the base's pods on both sides, so it cannot show a cure.
  const isCured = (one: SeenFailure) =>
    one.step !== rolloutStep &&
    controls.every(has(one)) &&
    counted.length > 0 &&
    !counted.some(hides(one));
  const stateOf = (one: SeenFailure): ComparedFailure['state'] => {
    if (!failures.includes(one)) return isCured(one) ? 'cured' : 'old';
    if (isOld(one)) return 'old';
    if (isUnreached(one)) return 'unreached';
    return control !== null && blamed.includes(one) ? 'new' : 'unproven';
  };
  const onlyInBase = distinct(base).filter((one) => !counted.some(has(one)));
  const compared = [...failures, ...onlyInBase].map((one) => ({
    check: one.check,
    step: one.step,
    subject: one.subject,
    message: one.finding.headline ?? one.finding.observed,
    cause: one.finding.cause?.id ?? null,
    state: stateOf(one),
    change: tally(counted, one),
    base: tally(base, one),
  }));
  const found = { next: [], suspects, compared };

  if (blamed[0]) return { ...found, verdict: 'fail', shownBy: change.findIndex(has(blamed[0])) };
  if (suspects.length === 0 && change.some(isProof))
    return { ...found, verdict: 'pass', shownBy: change.findIndex(isProof) };
  const [next = ['change']] = suspects.map(missingFor).toSorted((a, b) => a.length - b.length);
  const isSpent =
    next[0] === 'base'
      ? isOutOfRepeats(base, ({ isDecided }) => isDecided)
      : isOutOfRepeats(change, (run) =>
          suspects.length > 0 ? suspects.every((one) => judging(one).includes(run)) : isProof(run),
        );
  return {
    ...found,
    next: isSpent ? [] : next,
    verdict: 'inconclusive',
    shownBy: change.length - 1,
  };
}

/** An undecided run is repeated once. */
function isOutOfRepeats(runs: readonly Outcome[], counts: (run: Outcome) => boolean): boolean {
  const [last, before] = runs.toReversed();
  return !!last && !counts(last) && (last.isRepeat === true || (!!before && !counts(before)));
}

/** Each failure once. A loss stands for the open race that another run has in its place. */
function distinct(runs: readonly Outcome[]): readonly SeenFailure[] {
  return runs
    .flatMap(({ failures }) => failures)
    .toSorted((a, b) => Number(a.finding.isRace ?? false) - Number(b.finding.isRace ?? false))
    .filter((one, at, all) => all.findIndex((other) => isSameFailure(one, other)) === at);
}

function times(side: Side, count: number): readonly Side[] {
  return Array.from({ length: Math.max(0, count) }, () => side);
}
