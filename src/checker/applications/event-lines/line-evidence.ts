import { traitsOf } from '../../../fault/catalogue.ts';
import type { EventLines } from '../../../model/application/event-lines/event-lines.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { type LossWindow, lossWindows, stallWindows } from '../../data/loss-window.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { type RedisOutage, redisOutageOf } from '../probes/redis-outage.ts';
import { type Holds, holdsOf } from './holds.ts';
import { type Jobs, jobsOf } from './jobs.ts';
import { indexLines, type LineIndex } from './line-index.ts';

/** The event lines beside what Redis did. */
export interface LineEvidence {
  readonly run: RunIndex;
  /** The faults that were injected. */
  readonly perFault: readonly FaultAccount[];
  /** Redis's outage in each fault of `perFault`. */
  readonly outages: readonly RedisOutage[];
  /** When Redis first took writes after a fault. Lines from before that test nothing. */
  readonly firstBackUs: number;
  /** When Redis may have lost a job, whether or not the plan allows that. */
  readonly windows: readonly LossWindow[];
  readonly index: LineIndex;
  readonly jobs: Jobs;
  readonly holds: Holds;
}

export function lineEvidence(
  run: RunIndex,
  accounts: readonly FaultAccount[],
  lines: EventLines,
): LineEvidence {
  const perFault = accounts.filter(({ fault }) => fault.injectedUs !== null);
  const plan = { ...run.plan, assert: { ...run.plan.assert, loss: 'window' as const } };
  const windows = perFault.flatMap((account) =>
    lossWindows({ ...run, plan }, account).flatMap((window) =>
      whileAnswering(account.fault, window),
    ),
  );
  const index = indexLines(lines);
  const outages = perFault.map((account) => redisOutageOf(run, account));
  return {
    run,
    perFault,
    outages,
    firstBackUs: Math.min(...outages.map(({ writableUs }) => writableUs ?? Infinity)),
    windows: [...windows, ...stallWindows(run)],
    index,
    jobs: jobsOf(index),
    holds: holdsOf(index),
  };
}

/** A line may be printed this long after the acknowledgement that it reports, µs. */
const printedUs = 1_000_000;

/**
 * The parts of a window in which its master could answer. A line does not say which server
 * acknowledged a job, but one that is silent for everybody acknowledged none.
 */
function whileAnswering(fault: IndexedFault, window: LossWindow): readonly LossWindow[] {
  const { losses, joint } = traitsOf(fault);
  const silentUs = (fault.injectedUs ?? fault.beginUs) + printedUs;
  const heardUs = fault.releaseUs;
  // A joint group's windows are also those of other masters.
  const isSilent = !joint && (losses === 'silenced' || losses === 'paused');
  if (!isSilent || heardUs === null || heardUs <= silentUs) return [window];
  return [
    { ...window, toUs: Math.min(window.toUs, silentUs) },
    ...(window.toUs > heardUs ? [{ ...window, fromUs: heardUs }] : []),
  ];
}
