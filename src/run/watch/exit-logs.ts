import { exitLines, lastLines, withoutColours } from '../../expectations/log-lines.ts';
import { type ContainerState, exitsSince, type PodState } from '../../model/kube/pod.ts';
import type { RunContext } from '../context.ts';

export interface ExitLogContext extends Pick<RunContext, 'signal' | 'redact'> {
  readonly provider: Pick<RunContext['provider'], 'logs'>;
  readonly recorder: Pick<RunContext['recorder'], 'subscribe' | 'record'>;
  readonly folder: Pick<RunContext['folder'], 'write'>;
}

/** A log that takes longer would show what came after the exit. */
const readMs = 5000;

/** What the kubelet answers instead of a log when it has removed the container. */
const removedInstance = /^unable to retrieve container logs/;

/**
 * The log of the instance that ended last. That is the present instance, unless the container was
 * just restarted. The kubelet often has no log of the one before, because it keeps only one.
 */
export function endedInstanceLog(
  { state, restarts }: ContainerState,
  present = '',
  previous = '',
): string | undefined {
  const wasRestarted = state === 'running' && restarts > 0;
  return (wasRestarted ? [previous, present] : [present, previous]).find(
    (one) => one.trim() !== '' && !removedInstance.test(one),
  );
}

/**
 * Reads the log of each container that fails, because Kubernetes deletes it with the pod, and saves it
 * as logs/POD.CONTAINER.exited.log once the pod is gone. In a server's pod it also records what the
 * other containers logged last: a sidecar may have asked for the exit.
 */
export function watchExitLogs(context: ExitLogContext): Disposable {
  const { provider, recorder, redact, folder, signal } = context;
  const closing = new AbortController();
  const pods = new Map<string, PodState>();
  /** The last failed instance's log, by the pod's uid and the file's name. */
  const unsaved = new Map<string, Map<string, string>>();
  const saveIfGone = (uid: string) => {
    if (pods.has(uid)) return;
    try {
      for (const [name, log] of unsaved.get(uid) ?? [])
        folder.write(name, redact(withoutColours(log)));
    } catch {} // a full disk ends the run by itself
    unsaved.delete(uid);
  };
  const read = async (pod: PodState, container: string, exitUs: number, isOwn: boolean) => {
    const { name, uid } = pod;
    const deadline = AbortSignal.any([signal, closing.signal, AbortSignal.timeout(readMs)]);
    const logOf = (previous: boolean) =>
      provider.logs(name, container, { previous }, deadline).catch(() => '');
    const state = pod.containers.find((one) => one.name === container);
    const log =
      isOwn && state
        ? endedInstanceLog(state, ...(await Promise.all([logOf(false), logOf(true)])))
        : await logOf(false);
    if (!log || deadline.aborted) return;
    const lines = (isOwn ? exitLines : lastLines)(log, redact);
    const about = isOwn ? 'own-exit' : 'other-exit';
    if (lines.length > 0)
      recorder.record({ kind: 'log-excerpt', about, pod: name, uid, container, lines }, exitUs);
    if (!isOwn) return;
    const file = `logs/${name}.${container}.exited.log`;
    unsaved.set(uid, (unsaved.get(uid) ?? new Map<string, string>()).set(file, log));
    saveIfGone(uid);
  };
  const unsubscribe = recorder.subscribe((event) => {
    if (event.kind === 'pod-gone') {
      pods.delete(event.uid);
      saveIfGone(event.uid);
    }
    if (event.kind !== 'pod' || event.part === 'observer') return;
    const { pod, part, atUs } = event;
    const exits = exitsSince(pods.get(pod.uid), pod);
    pods.set(pod.uid, pod);
    if (exits.length === 0) return;
    // A Job that gives up deletes its pod at once, whereas any other exit is then the deletion's.
    if (pod.terminating && pod.owner?.kind !== 'Job') return;
    const isServer = part === 'redis' || part === 'sentinel';
    for (const { name, state } of pod.containers) {
      const exit = exits.find(({ container }) => container === name);
      if (exit ? exit.exitCode !== 0 : isServer && state === 'running')
        void read(pod, name, atUs, exit !== undefined);
    }
  });
  return {
    [Symbol.dispose]() {
      unsubscribe();
      closing.abort();
    },
  };
}
