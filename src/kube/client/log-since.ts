import { InfrastructureError } from '../../model/errors.ts';
import {
  type LogPart,
  type LogRead,
  type LogReadOptions,
  logBeginning,
  splitLog,
} from '../../model/kube/log-read.ts';

/** Gets a log with the kubelet's timestamps, from a whole second on; `''` when there is none. */
export type FetchLog = (how: {
  readonly previous: boolean;
  readonly sinceTime: string | null;
}) => Promise<string>;

/** The last line that was read, with its timestamp, and how many equal lines end with it. */
type Anchor = readonly [line: string, count: number];
type StampedLog = Pick<LogPart, 'lines' | 'rest'>;

const stamp = /^\d{4}-\d\d-\d\dT\S+ /;
/** stdout and stderr are stamped apart, so a later line may have a slightly earlier time. */
const overlapMs = 1000;

/**
 * Reads what is new in a log. The API has no offsets, only `sinceTime` in whole seconds, so reads
 * overlap. Finding the last line of the read before proves that nothing lies between the two.
 */
export async function readLogSince(fetch: FetchLog, options: LogReadOptions): Promise<LogRead> {
  const after = options.after ?? logBeginning;
  const anchor = after.mark === '' ? null : (JSON.parse(after.mark) as Anchor);
  const sinceTime = anchor && secondBefore(anchor[0]);
  const current = stamped(await fetch({ previous: false, sinceTime }));
  const result = (restarts: number, from: number, missed: boolean, ended: LogPart[] = []) => ({
    parts: [...ended, partOf(current, restarts, from)],
    missed,
    position: { restarts, mark: markOf(current.lines) },
  });
  const known = Math.max(after.restarts, options.restarts);
  const from = anchor === null ? 0 : indexAfter(current.lines, anchor);
  const hasRestarted = options.restarts > after.restarts;
  if (anchor === null ? !hasRestarted : from !== -1) return result(known, from, hasRestarted);

  const text = await fetch({ previous: true, sinceTime });
  // The kubelet answers with a sentence when the runtime has removed that instance.
  const previous = text === '' || stamp.test(text) ? stamped(text) : null;
  // While a container waits for its restart, both logs are that of the instance that ended.
  const isSame = current.lines.length > 0 && previous?.lines[0] === current.lines[0];
  if (previous === null || isSame) return result(known, 0, true);
  const previousFrom = anchor === null ? 0 : indexAfter(previous.lines, anchor);
  if (previousFrom === -1 && !hasRestarted) {
    // An empty answer says nothing: a new file, or a kubelet that has lost sight of the container.
    if (current.lines.length > 0) return result(known, 0, true);
    throw new InfrastructureError('the log no longer has the lines that were read before');
  }
  const restarts = Math.max(after.restarts + 1, options.restarts);
  const missed = previousFrom === -1 || restarts > after.restarts + 1;
  if (previousFrom === -1 && previous.lines.length + current.lines.length === 0) {
    throw new InfrastructureError('the log of the container that ended is not available');
  }
  return result(restarts, 0, missed, [partOf(previous, restarts - 1, Math.max(0, previousFrom))]);
}

/** The kubelet reports some failures in the body of a successful answer. */
function stamped(text: string): StampedLog {
  const log = splitLog(text);
  const last = log.rest === '' ? log.lines.at(-1) : log.rest;
  if (last === undefined || stamp.test(last)) return log;
  throw new InfrastructureError(`the kubelet answered: ${last.slice(0, 200)}`);
}

function partOf({ lines, rest }: StampedLog, restarts: number, from: number): LogPart {
  const bare = (line: string): string => line.replace(stamp, '');
  return { restarts, lines: lines.slice(from).map(bare), rest: bare(rest) };
}

function markOf(lines: readonly string[]): string {
  const last = lines.at(-1);
  if (last === undefined) return '';
  return JSON.stringify([last, lines.filter((line) => line === last).length] satisfies Anchor);
}

function indexAfter(lines: readonly string[], [line, count]: Anchor): number {
  let at = -1;
  for (let found = 0; found < count; found++) {
    at = lines.indexOf(line, at + 1);
    if (at === -1) return -1;
  }
  return at + 1;
}

function secondBefore(line: string): string {
  const ms = Date.parse(line.slice(0, line.indexOf(' '))) - overlapMs;
  return `${new Date(ms).toISOString().slice(0, 19)}Z`;
}
