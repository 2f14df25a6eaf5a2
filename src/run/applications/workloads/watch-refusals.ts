/** Finds the clients that keep running while Redis refuses them. Only a pod's own log ties a refusal to it. */
import type { WorkloadTimeline } from '../../../checker/applications/workloads/timeline.ts';
import { exitLines } from '../../../expectations/log-lines.ts';
import { serversIn, wasEverConnected } from '../../../expectations/workloads/connected.ts';
import {
  isLoginRefusal,
  noConnection,
  refusalIn,
  troubleIn,
} from '../../../expectations/workloads/redis-error.ts';
import { connectedPods } from '../../../model/application/connections.ts';
import type { RunEvent } from '../../../model/event.ts';
import type { ErrorCounts } from '../../profile/error-counts.ts';
import { showWait } from '../../watch/shown-wait.ts';
import { type AddedLines, addedLinesReader } from './added-lines.ts';
import type { WorkloadContext } from './await-proof.ts';

const everyMs = 2000;
/** A client that logs no refusal for this long has got over it. */
export const quietUs = 15_000_000;
/** A silent client that has not reached a master may be backing off, commonly for up to a minute. */
const backOffUs = 65_000_000;
/** A traceback or a note on the next try may follow the error. */
const tailLines = 5;

interface Refusal {
  readonly workload: string;
  readonly pod: string;
  readonly error: string;
  readonly isBare?: true;
  readonly line: string;
  readonly atUs: number;
  /** The refusal was among the last `tailLines` lines when the log was read. */
  readonly isLast: boolean;
}

export interface RefusalWatch {
  /**
   * Records the pods that are still refused at the deadline. It waits only for those that have logged
   * a refusal since the watch began, or that may be backing off from one.
   */
  settle(deadlineUs: number): Promise<void>;
}

/** Begins once Redis has recovered. What the clients have logged until then fails nothing. */
export async function watchRefusals(
  context: WorkloadContext,
  faultId: string,
  clients: () => readonly WorkloadTimeline[],
): Promise<RefusalWatch> {
  const { recorder, clock, signal, progress, redact } = context;
  const read = refusalReader(context, faultId);
  const decided = new Set<string>();
  const open = () => clients().filter(({ name }) => !decided.has(name));
  let suspects: readonly Refusal[] = await read(open());
  const sinceUs = recorder.nowUs();
  const isBack = ({ workload }: Refusal): boolean => {
    const since = recorder.events.filter(({ atUs }) => atUs >= sinceUs);
    return (
      podsAtMaster(since, workload) >=
      (clients().find(({ name }) => name === workload)?.pods.length ?? 0)
    );
  };
  const isOpen = (refusal: Refusal): boolean => {
    const silentUs = recorder.nowUs() - refusal.atUs;
    if (decided.has(refusal.workload) || silentUs >= backOffUs) return false;
    // Every client logs these in the outage, and some go on about a server that they do not need.
    if (refusal.error === noConnection && (refusal.atUs <= sinceUs || isBack(refusal)))
      return false;
    return (refusal.atUs > sinceUs && silentUs < quietUs) || mayBackOff(recorder.events, refusal);
  };
  return {
    async settle(deadlineUs) {
      suspects = [...(await read(open())), ...suspects].filter(isOpen);
      if (suspects.length === 0) return;
      const dueUs = Math.max(deadlineUs, recorder.nowUs() + quietUs);
      const before = await context.countErrors();
      using shown = showWait(context);
      while (suspects[0]) {
        const what = `${suspects[0].workload} to get over ${suspects[0].error}`;
        progress.status(`waiting for ${what}`);
        shown.update({ what, leftMs: () => (dueUs - recorder.nowUs()) / 1000 });
        const isDue = recorder.nowUs() >= dueUs;
        await clock.sleep(everyMs, signal);
        const latest = (await read(open())).filter(isOpen);
        const lasting = latest.filter(
          ({ pod }) => isDue && suspects.some((one) => one.pod === pod),
        );
        for (const { workload, pod, error, line, isBare } of lasting) {
          decided.add(workload);
          const counted = rise(error, before, await context.countErrors());
          const seen = { workload, pod, error, lines: exitLines(line, redact), sinceUs, counted };
          recorder.record({
            kind: 'workload-refused',
            faultId,
            ...seen,
            ...(isBare && { isBare }),
          });
        }
        suspects = [...(isDue ? [] : latest), ...suspects].filter(isOpen);
      }
    },
  };
}

/** A client that connects for each request is never seen connected, so its absence says nothing. */
function mayBackOff(events: readonly RunEvent[], { workload, error, isLast }: Refusal): boolean {
  if (!isLast || !(isLoginRefusal(error) || wasEverConnected(events, workload))) return false;
  return podsAtMaster(events, workload) === 0;
}

/** How many pods of a workload the latest list shows connected to a master. */
function podsAtMaster(events: readonly RunEvent[], workload: string): number {
  const servers = events.map(serversIn).findLast(({ length }) => length > 0) ?? [];
  return Math.max(
    0,
    ...servers.map((one) => (one.role === 'master' ? connectedPods(one, workload) : 0)),
  );
}

/** Each call gives the last refusal that each running container has logged since the call before. */
function refusalReader(
  context: WorkloadContext,
  faultId: string,
): (clients: readonly WorkloadTimeline[]) => Promise<readonly Refusal[]> {
  const { recorder, signal } = context;
  const read = addedLinesReader(context);
  const lastRefusal = ({
    workload,
    pod: { name: pod },
    container,
    lines,
  }: AddedLines): Refusal[] => {
    if (lines === null) {
      if (signal.aborted) return [];
      const reason = `the log of ${pod}/${container} could not be read, so a refusal may have gone unseen`;
      const subject = { kind: 'workload', name: workload } as const;
      recorder.record({ kind: 'unwatched', check: 'app-survives', faultId, subject, reason });
      return [];
    }
    const line = lines.findLast(refusalIn) ?? lines.findLast(troubleIn) ?? '';
    const isLast = lines.slice(-tailLines).includes(line);
    const trouble = troubleIn(line);
    return trouble ? [{ workload, pod, ...trouble, line, isLast, atUs: recorder.nowUs() }] : [];
  };
  return async (clients) => (await read(clients)).flatMap(lastRefusal);
}

/** Null when no server counted the error and one of them did not tell. */
function rise(error: string, before: ErrorCounts, after: ErrorCounts): number | null {
  const [code = ''] = error.split(' ');
  const rises = [...after].map(([pod, counts]) => {
    const earlier = before.get(pod);
    return counts && earlier ? Math.max(0, (counts[code] ?? 0) - (earlier[code] ?? 0)) : null;
  });
  const sum = rises.reduce((all: number, one) => all + (one ?? 0), 0);
  return sum === 0 && (rises.length === 0 || rises.includes(null)) ? null : sum;
}
