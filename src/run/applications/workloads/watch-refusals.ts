/** Finds the clients that keep running while Redis refuses them. Only a pod's own log ties a refusal to it. */
import type { WorkloadTimeline } from '../../../checker/applications/workloads/timeline.ts';
import { exitLines, withoutColours } from '../../../rules/log-lines.ts';
import { refusalIn } from '../../../rules/workloads/redis-error.ts';
import type { ErrorCounts } from '../../profile/error-counts.ts';
import { showWait } from '../../watch/shown-wait.ts';
import { type WorkloadContext, withTimeout } from './await-proof.ts';

const everyMs = 2000;
/** A client that logs no refusal for this long has got over it. */
const quietUs = 15_000_000;

interface Refusal {
  readonly workload: string;
  readonly pod: string;
  readonly error: string;
  readonly line: string;
  readonly atUs: number;
}

export interface RefusalWatch {
  /**
   * Records the pods that are still refused at the deadline. It waits only for those that have logged
   * a refusal since the watch began.
   */
  settle(deadlineUs: number): Promise<void>;
}

/** Begins once Redis has recovered. What the clients have logged until then does not count. */
export async function watchRefusals(
  context: WorkloadContext,
  faultId: string,
  clients: () => readonly WorkloadTimeline[],
): Promise<RefusalWatch> {
  const { recorder, clock, signal, progress, redact } = context;
  const read = refusalReader(context, faultId);
  const decided = new Set<string>();
  const open = () => clients().filter(({ name }) => !decided.has(name));
  await read(open());
  const sinceUs = recorder.nowUs();
  return {
    async settle(deadlineUs) {
      let suspects = await read(open());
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
        const latest = await read(open());
        const lasting = latest.filter(
          ({ pod }) => isDue && suspects.some((one) => one.pod === pod),
        );
        for (const { workload, pod, error, line } of lasting) {
          decided.add(workload);
          const counted = rise(error, before, await context.countErrors());
          const seen = { workload, pod, error, lines: exitLines(redact(line)), sinceUs, counted };
          recorder.record({ kind: 'workload-refused', faultId, ...seen });
        }
        suspects = [...(isDue ? [] : latest), ...suspects].filter(
          ({ workload, atUs }) => !decided.has(workload) && recorder.nowUs() - atUs < quietUs,
        );
      }
    },
  };
}

/** Each call gives the last refusal that each running container has logged since the call before. */
function refusalReader(
  { provider, recorder, signal }: WorkloadContext,
  faultId: string,
): (clients: readonly WorkloadTimeline[]) => Promise<readonly Refusal[]> {
  const logs = new Map<string, string>();
  const readOne = async (workload: string, pod: string, container: string): Promise<Refusal[]> => {
    const key = `${pod}/${container}`;
    const log = await provider.logs(pod, container, {}, withTimeout(signal)).catch(() => null);
    if (log === null) {
      if (signal.aborted) return [];
      const reason = `the log of ${key} could not be read, so a refusal may have gone unseen`;
      const subject = { kind: 'workload', name: workload } as const;
      recorder.record({ kind: 'unwatched', check: 'app-survives', faultId, subject, reason });
      return [];
    }
    const earlier = logs.get(key) ?? '';
    // A restart or a rotation begins a new log.
    const added = log.startsWith(earlier) ? log.slice(earlier.length) : log;
    logs.set(key, log);
    const line = withoutColours(added).split('\n').findLast(refusalIn) ?? '';
    const error = refusalIn(line);
    return error ? [{ workload, pod, error, line, atUs: recorder.nowUs() }] : [];
  };
  return async (clients) => {
    const reads = clients.flatMap(({ name, pods }) =>
      pods.flatMap((pod) =>
        pod.containers
          .filter(({ state }) => state === 'running')
          .map((container) => readOne(name, pod.name, container.name)),
      ),
    );
    return (await Promise.all(reads)).flat();
  };
}

/** Null when no server counted the error and one of them did not tell. */
function rise(error: string, before: ErrorCounts, after: ErrorCounts): number | null {
  const rises = [...after].map(([pod, counts]) => {
    const earlier = before.get(pod);
    return counts && earlier ? Math.max(0, (counts[error] ?? 0) - (earlier[error] ?? 0)) : null;
  });
  const sum = rises.reduce((all: number, one) => all + (one ?? 0), 0);
  return sum === 0 && (rises.length === 0 || rises.includes(null)) ? null : sum;
}
