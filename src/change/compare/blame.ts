/** The required check's one rule: whose each failure is, what the verdict is, and which run is next. Pure. */

import { checkTraits } from '../../model/verdict/checks.ts';
import {
  isSameFailure,
  rolloutStep,
  type SeenFailure,
  upgradeChecks,
} from '../../trials/failures.ts';
import type { ComparedFailure } from '../result.ts';
import {
  countsFor,
  distinct,
  failedAt,
  failsStep,
  has,
  hides,
  includesStep,
  isByStall,
  leavesOpen,
  type Outcome,
  passes,
  type Side,
} from './outcome.ts';

export interface Decision {
  /** The runs that a block would still need, the most telling first; empty with a verdict. */
  readonly next: readonly Side[];
  readonly verdict: 'pass' | 'fail' | 'inconclusive';
  /** The failures of the change that nothing has cleared. */
  readonly suspects: readonly SeenFailure[];
  readonly compared: readonly ComparedFailure[];
  /** The place of the change's run that shows the verdict. */
  readonly shownBy: number;
  /** What that run leaves undecided as the base does, and what only it leaves undecided. */
  readonly untested: readonly SeenFailure[];
  readonly undecided: readonly SeenFailure[];
  /** A stall on either side is a reason of those, so another check may decide them. */
  readonly isStalled: boolean;
}

interface Sides {
  readonly change: readonly Outcome[];
  readonly base: readonly Outcome[];
  /** False if the base cannot serve as a control. */
  readonly hasControl: boolean;
}

/** A race of any probability p passes both tests in at most p²(1 − p)³ of all checks, or 3.5 %. */
export const runsNeeded = { change: 2, base: 3 };

/** @param control the runs of the base; null if it cannot serve as a control */
export function blame(change: readonly Outcome[], control: readonly Outcome[] | null): Decision {
  const sides = { change, base: control ?? [], hasControl: control !== null };
  const failures = distinct(change).filter(({ finding }) => sides.hasControl || !finding.isRace);
  const suspects = failures.filter((one) => standingOf(one, sides) === 'suspect');
  const [blamed] = suspects.filter((one) => missingFor(one, sides).length === 0);
  const proof = suspects.length > 0 ? -1 : change.findIndex((run) => isProof(run, sides));
  const verdict = blamed ? 'fail' : proof >= 0 ? 'pass' : 'inconclusive';
  const shownBy = blamed ? change.findIndex(has(blamed)) : proof >= 0 ? proof : change.length - 1;
  const shown = change[shownBy] as Outcome;
  const undecided = ownGaps(shown, sides);
  return {
    verdict,
    next: verdict === 'inconclusive' ? nextRuns(suspects, sides) : [],
    suspects,
    compared: comparedFailures(failures, sides),
    shownBy,
    untested: openGaps(shown, sides).filter((gap) => !undecided.includes(gap)),
    undecided,
    isStalled: undecided.some((gap) => isByStall(gap) || sides.base.some(stalledAt(gap))),
  };
}

/** Lost writes and consistency violations count at once. */
function needsRepeat({ check, finding }: SeenFailure): boolean {
  const isOfData = checkTraits[check].aboutData !== null || finding.contradiction === 'sure';
  return finding.isRace === true || !isOfData;
}

/** A run that left a check undecided says nothing against another run's failure of it. */
function judging(one: SeenFailure, runs: readonly Outcome[]): readonly Outcome[] {
  return runs.filter((run) => has(one)(run) || (countsFor(one)(run) && !leavesOpen(one)(run)));
}

/** How a failure of the change stands by the runs so far. */
function standingOf(
  one: SeenFailure,
  { change, base, hasControl }: Sides,
): 'old' | 'unreached' | 'unproven' | 'suspect' {
  if (!hasControl) return 'suspect';
  if (base.some(has(one))) return 'old';
  const controls = base.filter(countsFor(one));
  if (controls.length >= runsNeeded.base && controls.every(hides(one))) return 'unreached';
  const runs = judging(one, change);
  const recurs = runs.every(has(one)) || (runs.every(failsStep(one)) && !base.some(failsStep(one)));
  return recurs || !needsRepeat(one) ? 'suspect' : 'unproven';
}

/** The runs without which a suspect cannot be blamed. */
function missingFor(one: SeenFailure, { change, base, hasControl }: Sides): readonly Side[] {
  if (!hasControl) return [];
  const repeats = needsRepeat(one) ? runsNeeded.change - judging(one, change).length : 0;
  const ofChange = times('change', repeats);
  if (upgradeChecks.includes(one.check)) return ofChange;
  const controls = base.filter(countsFor(one));
  const ofBase = times('base', runsNeeded.base - controls.length);
  // One run of the base clears most failures, and one that ends earlier will likely do so again.
  if (controls.length === 0) return ['base'];
  return controls.every(hides(one)) ? ofBase : [...ofChange, ...ofBase];
}

const stalledAt = (gap: SeenFailure) => (run: Outcome) =>
  run.gaps.some((one) => isSameFailure(one, gap) && isByStall(one));

/** The gaps of a run that no other run of the change has decided. One that ended early has more than it names. */
function openGaps({ gaps, isCut }: Outcome, { change }: Sides): readonly SeenFailure[] {
  return isCut ? gaps : gaps.filter((gap) => !change.some(passes(gap)));
}

/** What the base leaves undecided too, or fails, is no gap of the change's. A stall excuses nothing. */
function ownGaps(run: Outcome, sides: Sides): readonly SeenFailure[] {
  const shares = (gap: SeenFailure) => (other: Outcome) =>
    has(gap)(other) ||
    other.gaps.some((one) => isSameFailure(one, gap) && !isByStall(one)) ||
    (run.failures.length > 0 && failedAt(other) < failedAt(run)) ||
    // No restart of the base has this check, so only the failure that left it open can be shared.
    (upgradeChecks.includes(gap.check) && run.failures.some((one) => has(one)(other)));
  const controls = sides.base.filter(({ hasVerdict }) => hasVerdict);
  return openGaps(run, sides).filter((gap) => isByStall(gap) || !controls.some(shares(gap)));
}

function isProof(run: Outcome, sides: Sides): boolean {
  return run.hasVerdict && run.lastRank === undefined && ownGaps(run, sides).length === 0;
}

function nextRuns(suspects: readonly SeenFailure[], sides: Sides): readonly Side[] {
  const { change, base, hasControl } = sides;
  const [nearest] = suspects
    .map((one) => ({ one, missing: missingFor(one, sides) }))
    .toSorted((a, b) => a.missing.length - b.missing.length);
  if (nearest) {
    const whole = (runs: readonly Outcome[]) => runs.filter(includesStep(nearest.one));
    const judgesAll = (run: Outcome) => suspects.every((one) => judging(one, [run]).length > 0);
    const isSpent =
      nearest.missing[0] === 'base'
        ? isOutOfRepeats(whole(base), countsFor(nearest.one))
        : isOutOfRepeats(whole(change), judgesAll);
    return isSpent ? [] : nearest.missing;
  }
  // An undecided check gets its control, as a failed one does.
  const last = change.at(-1) as Outcome;
  const mayBeOld = last.hasVerdict && !ownGaps(last, sides).some(isByStall);
  if (hasControl && base.length === 0 && mayBeOld) return ['base'];
  return isOutOfRepeats(change, () => false) ? [] : ['change'];
}

/** An undecided run is repeated once. */
function isOutOfRepeats(runs: readonly Outcome[], counts: (run: Outcome) => boolean): boolean {
  const [last, before] = runs.toReversed();
  return !!last && !counts(last) && (last.isRepeat === true || (!!before && !counts(before)));
}

/** The failures of both sides, each with its label and its counts. */
function comparedFailures(
  ofChange: readonly SeenFailure[],
  sides: Sides,
): readonly ComparedFailure[] {
  const { change, base, hasControl } = sides;
  // A rollout stops the base's pods on both sides, so it cannot show a cure.
  const isCured = (one: SeenFailure) =>
    one.step !== rolloutStep &&
    base.filter(countsFor(one)).every(has(one)) &&
    judging(one, change).length > 0 &&
    !change.some(hides(one));
  const stateOf = (one: SeenFailure): ComparedFailure['state'] => {
    if (!ofChange.includes(one)) return isCured(one) ? 'cured' : 'old';
    const standing = standingOf(one, sides);
    if (standing !== 'suspect') return standing;
    return hasControl && missingFor(one, sides).length === 0 ? 'new' : 'unproven';
  };
  const tally = (runs: readonly Outcome[], one: SeenFailure) => ({
    failed: runs.filter(has(one)).length,
    runs: runs.filter(countsFor(one)).length,
  });
  const onlyInBase = distinct(base).filter((one) => !change.some(has(one)));
  return [...ofChange, ...onlyInBase].map((one) => ({
    check: one.check,
    step: one.step,
    ...(one.fault && { fault: one.fault }),
    subject: one.subject,
    message: one.finding.headline ?? one.finding.observed,
    cause: one.finding.cause?.id ?? null,
    state: stateOf(one),
    change: tally(change, one),
    base: tally(base, one),
  }));
}

function times(side: Side, count: number): readonly Side[] {
  return Array.from({ length: Math.max(0, count) }, () => side);
}
