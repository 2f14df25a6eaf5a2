import { formatMs } from '../../model/duration.ts';
import type { Report } from '../../model/report.ts';

/** The breakdown of a run's duration, in a sentence. */
export function timeText({ run, time }: Report): string {
  const parts = [
    [time.clusterMs, 'until the pods ran'],
    [time.redisMs, 'for Redis to form, fail over and catch up'],
    [time.windowsMs, 'observing before and after'],
    [time.toolMs, 'for the tool itself'],
  ] as const;
  return `The run took ${formatMs(run.wallMs)}: ${parts.map(([ms, what]) => `${formatMs(ms)} ${what}`).join(', ')}.`;
}
