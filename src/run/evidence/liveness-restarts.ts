import { timesEnded } from '../../checker/applications/workloads/timeline.ts';
import type { DiagnosticEvent } from '../../model/event/diagnostics.ts';
import type { PodState } from '../../model/kube/pod.ts';
import type { RunContext } from '../context.ts';
import { listEvents } from '../setup/start/kube-events.ts';
import { refusedProbe } from './refused-probe.ts';

interface RestartContext {
  readonly provider: Pick<RunContext['provider'], 'list'>;
  readonly recorder: Pick<RunContext['recorder'], 'events'>;
  readonly setup: Pick<RunContext['setup'], 'objects' | 'selector'>;
}

/** The kubelet's Event, in kuberuntime_manager.go. */
const killed = /Container (\S+) failed liveness probe/;

/** The containers that a liveness probe has had restarted during the run, also in pods that are gone. */
export async function livenessRestarts(
  { provider, recorder, setup }: RestartContext,
  signal: AbortSignal,
): Promise<readonly DiagnosticEvent[]> {
  const states = recorder.events.flatMap((event) => (event.kind === 'pod' ? event.pod : []));
  const ended = [...Map.groupBy(states, ({ uid }) => uid).values()].flatMap(endedContainers);
  if (ended.length === 0) return [];
  const events = (await listEvents({ provider, signal }).catch(() => null)) ?? [];
  return ended.flatMap(({ times, state, ...names }) => {
    const kills = events
      .filter(
        ({ uid, message }) => uid === names.uid && killed.exec(message)?.[1] === names.container,
      )
      .reduce((sum, { count }) => sum + count, 0);
    const refused = kills >= times && refusedProbe(setup, state, names.container, events);
    // The Events of an existing pod may be older than the run.
    return kills === 0
      ? []
      : {
          kind: 'liveness-restarts',
          ...names,
          count: Math.min(kills, times),
          ...(refused && { refused }),
        };
  });
}

/** How often each container ended between the first state of a pod and its deletion. */
function endedContainers(states: readonly PodState[]) {
  const last = states.findLast(({ terminating }) => !terminating);
  if (last === undefined) return [];
  return last.containers.flatMap((now) => {
    const before = states[0]?.containers.find(({ name }) => name === now.name);
    const times = timesEnded(now) - (before ? timesEnded(before) : 0);
    return times > 0
      ? { pod: last.name, uid: last.uid, container: now.name, times, state: last }
      : [];
  });
}
