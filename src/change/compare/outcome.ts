/** What one run of one side shows, for each step and check. Pure. */

import { isStalled } from '../../model/verdict/finding.ts';
import { installStep, isSameFailure, type Pass, type SeenFailure } from '../../trials/failures.ts';

export interface Outcome {
  /** False after an error, and for a run that names nothing that it left undecided. */
  readonly hasVerdict: boolean;
  readonly failures: readonly SeenFailure[];
  /** The checks that are inconclusive. */
  readonly gaps: readonly SeenFailure[];
  readonly passes: readonly Pass[];
  /** The run is itself the repeat of an undecided one. */
  readonly isRepeat?: boolean;
  /** The rank of the last fault that it met, which may come after a failure. */
  readonly reached?: number;
  /** It ended before the last fault of its list. */
  readonly isCut?: boolean;
  /** It was shortened to the steps up to this rank, and says nothing of the others. */
  readonly lastRank?: number | undefined;
}

export type Side = 'change' | 'base';

type Test = (run: Outcome) => boolean;

export const has =
  (failure: SeenFailure): Test =>
  ({ failures }) =>
    failures.some((one) => isSameFailure(one, failure));

export const failsStep =
  ({ step }: SeenFailure): Test =>
  ({ failures }) =>
    failures.some((one) => one.step === step);

export const isByStall = ({ finding }: SeenFailure): boolean => isStalled(finding);

/** A finding without a fault is about the whole run, so it has no place of its own. */
const isOfWholeRun = ({ finding, rank }: SeenFailure): boolean =>
  rank > 0 && finding.faultId === undefined && finding.faultIds === undefined;

/**
 * The rank of the last step about which the change's runs leave a question to a further run of this
 * side. A repeat after an undecided check may have to be the proof, so it gets all steps.
 */
export function disputedRank(change: readonly Outcome[], side: Side): number {
  const gaps = change.flatMap((run) => run.gaps);
  const failures = change.flatMap((run) => run.failures);
  const isOpen = gaps.length > 0 || change.some(({ hasVerdict }) => !hasVerdict);
  if (failures.length === 0 || failures.some(isOfWholeRun) || (side === 'change' && isOpen))
    return Infinity;
  const inSteps = [...failures, ...gaps.filter((gap) => !isOfWholeRun(gap))];
  return Math.max(1, ...inSteps.map(({ rank }) => rank));
}

/** False for a run that was shortened to earlier steps. */
export const includesStep =
  (one: SeenFailure): Test =>
  ({ lastRank }) =>
    lastRank === undefined || (!isOfWholeRun(one) && one.rank <= lastRank);

/** The rank of a run's first failure. A check of the whole run is before no step. */
export function failedAt({ failures }: Outcome): number {
  const inSteps = failures.filter(({ step, rank }) => step !== installStep || rank === 0);
  return Math.min(...inSteps.map(({ rank }) => rank));
}

/** The rank of the last step that a run with a failure shows. */
export function endedAt(run: Outcome): number {
  const first = failedAt(run);
  return first === 0 ? 0 : Math.max(first, run.reached ?? 0);
}

/** The gaps that bear on a step. A later step's doubt leaves an earlier one decided. */
function gapsUpTo(one: SeenFailure, { gaps }: Outcome): readonly SeenFailure[] {
  return gaps.filter((gap) => gap.rank <= one.rank || isOfWholeRun(gap) || isOfWholeRun(one));
}

export const leavesOpen =
  (one: SeenFailure): Test =>
  ({ gaps }) =>
    gaps.some(
      (gap) =>
        gap.check === one.check &&
        (gap.step === one.step || isOfWholeRun(gap) || isOfWholeRun(one)),
    );

/** A pass is a proof, whatever else stayed undecided. */
export const passes =
  (one: SeenFailure): Test =>
  (run) =>
    run.hasVerdict &&
    includesStep(one)(run) &&
    (!run.isCut || (!isOfWholeRun(one) && Number(run.reached) >= one.rank)) &&
    !has(one)(run) &&
    !leavesOpen(one)(run) &&
    run.passes.some(({ check, step }) => check === one.check && [null, one.step].includes(step));

/** Whether the run counts for that check and step. What its own failure left open would recur. */
export const countsFor =
  (one: SeenFailure): Test =>
  (run) =>
    has(one)(run) ||
    passes(one)(run) ||
    (run.hasVerdict &&
      includesStep(one)(run) &&
      gapsUpTo(one, run).every((gap) => run.failures.length > 0 && !isByStall(gap)));

/** Whether the run's own failure kept it from showing that one. */
export const hides =
  (one: SeenFailure): Test =>
  (run) =>
    endedAt(run) < one.rank || (run.failures.length > 0 && leavesOpen(one)(run));

/** Each failure once. A loss stands for the open race that another run has in its place. */
export function distinct(runs: readonly Outcome[]): readonly SeenFailure[] {
  return runs
    .flatMap(({ failures }) => failures)
    .toSorted((a, b) => Number(a.finding.isRace ?? false) - Number(b.finding.isRace ?? false))
    .filter((one, at, all) => all.findIndex((other) => isSameFailure(one, other)) === at);
}
