import { loadNeeds } from '../../expectations/load-needs.ts';
import { formatMs } from '../../model/duration.ts';
import { concurrentFaults, isOwnApp, type RunIndex, worldAt } from '../run-index.ts';
import { convergenceFindings, recoveryOf, stabilityWindowMs } from '../structure/convergence.ts';
import { connectionShortfall } from '../structure/plain-clients.ts';
import { objectionToStart } from '../structure/start/formed.ts';
import { applyEvidenceSteps } from './evidence-steps.ts';
import { unpolledBefore } from './unpolled.ts';

/*
 * What the checks would lack if the evidence ended now, and more time can supply. The run asks this
 * of its evidence so far. A failure is never a shortfall, so the run does not wait for one to pass.
 */

/** Why a fault that began now could not be judged; null when it could. */
export function baselineShortfall(run: RunIndex): string | null {
  const objection = run.faults.length === 0 ? objectionToStart(run) : null;
  if (objection) {
    return applyEvidenceSteps(run, objection).verdict === 'inconclusive'
      ? objection.observed
      : null;
  }
  const before = worldAt(run.events, run.endUs);
  const unpolled = unpolledBefore(run, { before, beginUs: run.endUs });
  return unpolled === null ? null : `no recent poll of ${unpolled}`;
}

/** A load that is still running. */
export interface RunningLoad {
  readonly keyCount: number;
  acknowledgedSince(fromUs: number): number;
}

/** A load without an acknowledged request for this long is an outage, and not a slow load, µs. */
const servedWithinUs = 5_000_000;

/** An outage may have begun after this long, µs, and this many requests. Generator pods report later. */
const leastSilentUs = 500_000;
const leastMissed = 10;

/** What the checks of the latest fault still need to see; null for nothing. */
export function observationShortfall(run: RunIndex, load: RunningLoad | null): string | null {
  const latest = run.faults.at(-1);
  if (!latest) return null;
  // Faults that overlap are judged from the first of them on.
  const together = concurrentFaults(run, latest);
  const fault = run.faults.find((one) => together.includes(one)) ?? latest;
  const recovery = recoveryOf(run, fault);
  const verdicts = convergenceFindings(run, fault, recovery).map(({ verdict }) => verdict);
  if (verdicts.includes('fail')) return null;
  const { recoveredUs, parts } = recovery;
  const windowMs = stabilityWindowMs(run, fault);
  const cleanFromUs = parts.findLast(({ violations }) => violations.length > 0)?.toUs ?? 0;
  const cleanMs = (fault.endUs - cleanFromUs) / 1000;
  if (recoveredUs === null || (verdicts.includes('inconclusive') && cleanMs < windowMs)) {
    return `healthy for only ${formatMs(cleanMs)} of a window of ${formatMs(windowMs)}`;
  }
  if (load === null) return null;
  const acknowledged = load.acknowledgedSince(recoveredUs);
  const needed = loadNeeds(run.plan, load.keyCount).after;
  if (acknowledged < needed && load.acknowledgedSince(run.endUs - servedWithinUs) > 0) {
    return `${acknowledged} of ${needed} acknowledged requests after the recovery`;
  }
  // An outage that has only just begun is neither a pass nor a failure yet.
  const silentUs = Math.max(leastSilentUs, (leastMissed * 1e6) / run.plan.load.rate);
  const wasServed = (withinUs: number) => load.acknowledgedSince(run.endUs - withinUs) > 0;
  if (
    !isOwnApp(run) &&
    run.generators === null &&
    wasServed(servedWithinUs) &&
    !wasServed(silentUs)
  ) {
    return 'the latest requests were not acknowledged';
  }
  return connectionShortfall(run, fault, recoveredUs);
}
