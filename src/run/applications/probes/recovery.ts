/** When the run has seen enough of a probe's tries to go on. Pure. */

import type { ProbeTry } from '../../../model/application/probes/events.ts';
import { type ProbePlan, podPeriodMs } from '../../../model/application/probes/probe.ts';
import type { TryLoop } from './try-loop.ts';

type Tried = Pick<TryLoop, 'tries' | 'triesByPod'>;

/** One success proves little: only some of an app's connections may be stuck. */
const steadyTries = 3;
const triesAfterRelapse = 5;
/** A slow probe needs only two successes in a row if they took this long. */
const steadyUs = 10_000_000;
/** Finding a pod and killing a command may take this long. */
const marginUs = 3_000_000;

const isOk = ({ outcome }: ProbeTry): boolean => outcome === 'ok';
const isFailure = ({ outcome }: ProbeTry): boolean => outcome === 'failed' || outcome === 'timeout';

/** The tries that pass a test of their time. It reads only those, because a run may last hours. */
function latest(tries: readonly ProbeTry[], test: (one: ProbeTry) => boolean): readonly ProbeTry[] {
  return tries.slice(tries.findLastIndex((one) => !test(one)) + 1);
}

/** Whether the probe has worked steadily since a moment, and in each of its pods. */
export function worksSince({ tries, triesByPod }: Tried, sinceUs: number): boolean {
  return (
    endsWell(tries, sinceUs, steadyTries) && triesByPod.every((own) => endsWell(own, sinceUs, 1))
  );
}

/** Whether the tries that began since a moment end with enough successes in a row. */
function endsWell(tries: readonly ProbeTry[], sinceUs: number, leastTries: number): boolean {
  const since = latest(tries, ({ startUs }) => startUs >= sinceUs).filter(
    ({ outcome }) => outcome !== 'untried',
  );
  const row = latest(since, isOk);
  const hasRelapsed = since.findIndex(isOk) < since.length - row.length;
  const spanUs = (row.at(-1)?.endUs ?? 0) - (row[0]?.startUs ?? 0);
  return (
    row.length >= (hasRelapsed ? triesAfterRelapse : leastTries) ||
    (row.length >= 2 && spanUs >= steadyUs)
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
