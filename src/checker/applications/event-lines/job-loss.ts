import type { Finding } from '../../../model/verdict/finding.ts';
import type { LossWindow } from '../../data/loss-window.ts';
import { clears } from '../../excuses.ts';
import { spanAround } from './jobs.ts';

/** Whether Redis can have lost a job. `window` is the loss window in which it was acknowledged. */
export type JobLoss =
  | { readonly possible: 'yes'; readonly window: LossWindow }
  | { readonly possible: 'no'; readonly window?: LossWindow; readonly copiedBy?: string }
  | {
      readonly possible: 'unknown';
      readonly window: LossWindow;
      readonly doubt: NonNullable<Finding['doubt']>;
      readonly text: string;
    };

interface AcknowledgedJob {
  readonly atUs: number;
  /** How far that time may be from the clock of the windows, µs. */
  readonly errorUs: number;
  readonly wasStarted: boolean;
}

/** A line does not say which master had the job, so any window around it may have taken it. */
export function canRedisHaveLost(windows: readonly LossWindow[], job: AcknowledgedJob): JobLoss {
  const losses = windows
    .filter((window) => spanAround([window], job.atUs, job.errorUs))
    .map((window) => lossIn(window, job));
  const first = (wanted: JobLoss['possible']) => losses.find(({ possible }) => possible === wanted);
  return first('yes') ?? first('unknown') ?? first('no') ?? { possible: 'no' };
}

function lossIn(window: LossWindow, { atUs, errorUs, wasStarted }: AcknowledgedJob): JobLoss {
  const copy = window.copiedAt(atUs + errorUs);
  const reason = copy.copied === 'yes' ? 'lost-replicated' : 'lost-unreplicated';
  if (!clears('loss-window', reason, { isInWindow: true })) {
    return { possible: 'no', window, ...('by' in copy && { copiedBy: copy.by }) };
  }
  const unknown = { possible: 'unknown', window } as const;
  if (copy.copied === 'unknown') {
    const text = 'how much the replicas had copied by then was not recorded';
    return { ...unknown, doubt: 'unobserved', text };
  }
  // The last offset is older than the last writes, which a replica in sync nearly always has too.
  if (wasStarted && atUs - errorUs <= (window.replicatingUntilUs ?? -Infinity)) {
    const text =
      'the offsets do not tell whether Redis lost the job or the worker that started it dropped it; run more faults';
    return { ...unknown, doubt: 'ambiguous', text };
  }
  if (window.doubt && atUs >= window.doubt.fromUs) {
    return { ...unknown, doubt: 'stall', text: window.doubt.text };
  }
  return { possible: 'yes', window };
}
