import type { TimingEvent } from '../model/event/profile.ts';
import { parseLogLine } from './log-line.ts';

/** A duration from a server's log. The log states the size only for an RDB file that it loads. */
export interface LoggedTiming extends Pick<TimingEvent, 'activity' | 'durationMs'> {
  readonly rdbBytes: number | null;
}

/** A master answers PSYNC only when it forks, so repl-diskless-sync-delay is over by these lines. */
const transferBegins = /^Full resync from |^Starting to receive RDB|REPLICA sync: receiving /;

/** The completed loads and full syncs in the log of one Redis or Valkey process, in order. */
export function logTimings(log: string): readonly LoggedTiming[] {
  const timings: LoggedTiming[] = [];
  const begunMs = new Map<LoggedTiming['activity'], number>();
  let rdbBytes: number | null = null;
  for (const line of log.split('\n')) {
    const { role = 'other', atMs = Number.NaN, text = '' } = parseLogLine(line.trimEnd()) ?? {};
    if (role === 'other') continue;
    const finish = (activity: LoggedTiming['activity']) => {
      const fromMs = begunMs.get(activity);
      begunMs.delete(activity);
      if (fromMs === undefined || !(atMs >= fromMs)) return;
      timings.push({ activity, durationMs: atMs - fromMs, rdbBytes });
    };
    const size = /^RDB memory usage when created ([\d.]+) Mb/.exec(text);
    const loaded = /^DB loaded from (disk|append only file): ([\d.]+) seconds/.exec(text);
    if (size) rdbBytes = Math.round(Number(size[1]) * 2 ** 20);
    else if (loaded) {
      // The RDB part of an append-only file says nothing about the commands that follow it.
      const bytes = loaded[1] === 'disk' ? rdbBytes : null;
      const durationMs = Math.round(Number(loaded[2]) * 1000);
      timings.push({ activity: 'load', durationMs, rdbBytes: bytes });
    } else if (text.includes('REPLICA sync started')) {
      begunMs.delete('full-sync');
      begunMs.delete('sync-load');
      rdbBytes = null;
    } else if (transferBegins.test(text)) {
      if (!begunMs.has('full-sync')) begunMs.set('full-sync', atMs);
    } else if (text.includes('REPLICA sync: Loading DB in memory')) begunMs.set('sync-load', atMs);
    else if (text.includes('REPLICA sync: Finished with success')) {
      finish('sync-load');
      finish('full-sync');
    }
  }
  return timings;
}
