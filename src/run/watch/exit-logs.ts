import { lastLines, withoutColours } from '../../expectations/log-lines.ts';
import { exitsSince, type PodState } from '../../model/kube/pod.ts';
import type { RunContext } from '../context.ts';

export interface ExitLogContext extends Pick<RunContext, 'signal' | 'redact'> {
  readonly provider: Pick<RunContext['provider'], 'logs'>;
  readonly recorder: Pick<RunContext['recorder'], 'subscribe' | 'record'>;
}

/** A log that takes longer would show what came after the exit. */
const readMs = 5000;

/**
 * When a container in a server's pod exits, records what the others logged last: a sidecar may have
 * asked for the exit. The container's own log stays as it is, and is read with the other evidence.
 */
export function watchExitLogs({ provider, recorder, redact, signal }: ExitLogContext): Disposable {
  const closing = new AbortController();
  const pods = new Map<string, PodState>();
  const read = async ({ name, uid }: PodState, container: string, exitUs: number) => {
    const deadline = AbortSignal.any([signal, closing.signal, AbortSignal.timeout(readMs)]);
    const log = await provider.logs(name, container, { previous: false }, deadline).catch(() => '');
    const lines = lastLines(redact(withoutColours(log)));
    if (lines.length === 0 || deadline.aborted) return;
    recorder.record(
      { kind: 'log-excerpt', about: 'other-exit', pod: name, uid, container, lines },
      exitUs,
    );
  };
  const unsubscribe = recorder.subscribe((event) => {
    if (event.kind !== 'pod' || (event.part !== 'redis' && event.part !== 'sentinel')) return;
    const { pod, atUs } = event;
    const exited = exitsSince(pods.get(pod.uid), pod).map(({ container }) => container);
    pods.set(pod.uid, pod);
    if (exited.length === 0 || pod.terminating) return;
    for (const { name, state } of pod.containers)
      if (state === 'running' && !exited.includes(name)) void read(pod, name, atUs);
  });
  return {
    [Symbol.dispose]() {
      unsubscribe();
      closing.abort();
    },
  };
}
