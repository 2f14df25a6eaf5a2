/** Records what the containers of a workload in trouble logged last. */
import {
  type Exit,
  isDown,
  type WorkloadTimeline,
} from '../../../checker/applications/workloads/timeline.ts';
import { mayHideKill } from '../../../expectations/liveness.ts';
import { exitLines, withoutColours } from '../../../expectations/log-lines.ts';
import { isRedisError } from '../../../expectations/workloads/redis-error.ts';
import { asMap, asText } from '../../../model/json-value.ts';
import { type WorkloadContext, withTimeout } from './await-proof.ts';

/** What the kubelet answers instead of a log when it has removed the container. */
const removedInstance = /^unable to retrieve container logs/;

export async function recordLog(
  context: WorkloadContext,
  faultId: string,
  { pod, container, exitCode, run }: Exit,
): Promise<void> {
  const { provider, recorder, redact, signal } = context;
  const now = [...recorder.world.pods.values()].find((one) => one.pod.name === pod)?.pod;
  const runsAgain = now?.containers.find(({ name }) => name === container)?.state === 'running';
  for (const previous of runsAgain ? [true] : [false, true]) {
    const text = await provider
      .logs(pod, container, { previous }, withTimeout(signal))
      .catch(() => null); // the finding stands without it
    if (text === null || removedInstance.test(text)) continue;
    // After code 0 an empty log is evidence too.
    if (text.trim() === '' && exitCode !== 0) continue;
    const log = withoutColours(text);
    const last = exitLines(log, redact);
    // A test suite prints much after the error that ties its failure to Redis.
    const error = last.some(isRedisError) ? undefined : log.split('\n').findLast(isRedisError);
    const lines = [...exitLines(error ?? '', redact), ...last];
    const isOrderly =
      exitCode === 0 && !log.split('\n').some(isRedisError) && !(await mayBeKilled(context, pod));
    recorder.record({
      kind: 'workload-log',
      faultId,
      pod,
      container,
      lines,
      ...(isOrderly && { orderlyRun: run }),
    });
    return;
  }
}

/** Records the last lines of the containers that run without being ready, in workloads that are down. */
export async function recordUnreadyLogs(
  { provider, recorder, redact, signal }: WorkloadContext,
  faultId: string,
  timelines: readonly WorkloadTimeline[],
): Promise<void> {
  for (const { name: pod, containers } of timelines.filter(isDown).flatMap(({ pods }) => pods)) {
    const container = containers.find(({ state, ready }) => state === 'running' && !ready)?.name;
    if (container === undefined) continue;
    const log = await provider.logs(pod, container, {}, withTimeout(signal)).catch(() => '');
    const lines = exitLines(log, redact);
    if (lines.length > 0) recorder.record({ kind: 'workload-log', faultId, pod, container, lines });
  }
}

/** A container that the kubelet stops for a failed probe may exit with code 0 too. */
async function mayBeKilled({ provider, signal }: WorkloadContext, pod: string): Promise<boolean> {
  const list = (kind: 'Pod' | 'Event') =>
    provider.list(kind, null, withTimeout(signal)).catch(() => null);
  const [pods, events] = await Promise.all([list('Pod'), list('Event')]);
  return (
    events === null ||
    pods?.some(
      (one) =>
        one.metadata.name === pod && mayHideKill(one, events, provider.environment().kubernetes),
    ) ||
    events.some(
      ({ involvedObject, message }) =>
        asMap(involvedObject).name === pod &&
        /liveness probe|failed startup probe/i.test(asText(message) ?? ''),
    )
  );
}
