/** When the run has seen enough of a probe's tries to go on. Pure. */

import {
  endsWell,
  isOk,
  latest,
  steadyTries,
  triesAfterRelapse,
} from '../../../expectations/steady-tries.ts';
import { isFailure, type ProbeTry } from '../../../model/application/probes/events.ts';
import { type ProbePlan, podPeriodMs } from '../../../model/application/probes/probe.ts';
import type { TryLoop } from './try-loop.ts';

type Tried = Pick<TryLoop, 'tries' | 'triesByPod'>;

/** Finding a pod and killing a command may take this long. */
const marginUs = 3_000_000;

/** Whether the probe has worked steadily since a moment, and in each of its pods. */
export function worksSince({ tries, triesByPod }: Tried, sinceUs: number): boolean {
  return (
    endsWell(tries, sinceUs, steadyTries) && triesByPod.every((own) => endsWell(own, sinceUs, 1))
  );
}

/** The longest that it can take for enough tries to end. */
export function triesTakeUs(probe: ProbePlan, { triesByPod }: Tried): number {
  return (
    steadyTries * Math.max(probe.timeoutMs, podPeriodMs(probe, triesByPod.length)) * 1000 + marginUs
  );
}

interface Wait {
  /** The budget runs from `graceMs` after this, or from the first failure if that is later. */
  readonly fromUs: number;
  readonly graceMs: number;
  /** Only tries that began after this moment show a recovery. */
  readonly sinceUs: number;
  readonly budgetMs: number;
  readonly nowUs: number;
}

/**
 * Whether further tries can still decide if the probe recovers within a budget. The budget is used up
 * only when a try that began after it has failed, because nothing less proves it.
 */
export function isUndecided(probe: ProbePlan, tried: Tried, wait: Wait): boolean {
  const isOpen = (tries: readonly ProbeTry[], leastTries: number): boolean =>
    !endsWell(tries, wait.sinceUs, leastTries) &&
    hasTimeLeft(tries, wait, triesTakeUs(probe, tried));
  return isOpen(tried.tries, steadyTries) || tried.triesByPod.some((own) => isOpen(own, 1));
}

function hasTimeLeft(
  tries: readonly ProbeTry[],
  { fromUs, graceMs, sinceUs, budgetMs, nowUs }: Wait,
  triesUs: number,
): boolean {
  const failures = presentOutage(latest(tries, ({ endUs }) => endUs >= fromUs));
  const dueUs = Math.max(failures[0]?.endUs ?? 0, fromUs + graceMs * 1000) + budgetMs * 1000;
  const last = tries.at(-1);
  if (last && isFailure(last) && last.startUs > dueUs) return false;
  // Tries that cannot be made decide nothing, however long the run waits.
  return nowUs < Math.max(dueUs, sinceUs) + triesUs;
}

/** The failures since the probe last worked steadily. */
function presentOutage(tries: readonly ProbeTry[]): readonly ProbeTry[] {
  let failures: ProbeTry[] = [];
  let row = 0;
  for (const one of tries) {
    if (isFailure(one)) {
      failures.push(one);
      row = 0;
    } else if (isOk(one) && ++row >= triesAfterRelapse) failures = [];
  }
  return failures;
}
