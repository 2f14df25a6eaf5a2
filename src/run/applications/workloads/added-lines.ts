import type { WorkloadTimeline } from '../../../checker/applications/workloads/timeline.ts';
import { withoutColours } from '../../../expectations/log-lines.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { type WorkloadContext, withTimeout } from './await-proof.ts';

export interface AddedLines {
  readonly workload: string;
  readonly pod: PodState;
  readonly container: string;
  /** Identifies the container through its restarts. */
  readonly key: string;
  /** Null when the log could not be read. */
  readonly lines: readonly string[] | null;
}

/** Each call gives what each running container of these workloads has logged since the call before. */
export function addedLinesReader({
  provider,
  signal,
}: WorkloadContext): (clients: readonly WorkloadTimeline[]) => Promise<readonly AddedLines[]> {
  const logs = new Map<string, string>();
  const readOne = async (
    workload: string,
    pod: PodState,
    container: string,
  ): Promise<AddedLines> => {
    const key = `${pod.uid}/${container}`;
    const source = { workload, pod, container, key };
    const log = await provider.logs(pod.name, container, {}, withTimeout(signal)).catch(() => null);
    if (log === null) return { ...source, lines: null };
    const earlier = logs.get(key) ?? '';
    // A restart or a rotation begins a new log.
    const added = log.startsWith(earlier) ? log.slice(earlier.length) : log;
    logs.set(key, log);
    return {
      ...source,
      lines: withoutColours(added)
        .split('\n')
        .filter((line) => line.trim() !== ''),
    };
  };
  return (clients) =>
    Promise.all(
      clients.flatMap(({ name, pods }) =>
        pods.flatMap((pod) =>
          pod.containers
            .filter(({ state }) => state === 'running')
            .map((container) => readOne(name, pod, container.name)),
        ),
      ),
    );
}
