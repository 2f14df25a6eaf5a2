import { runLabel } from '../../../kube/labels.ts';
import { podState } from '../../../kube/pod-state.ts';
import type { ServerConnections } from '../../../model/application/connections.ts';
import { workloadNameOf } from '../../../model/application/workload.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import type { WorldState } from '../../../topology/state.ts';
import type { RunContext } from '../../context.ts';

export interface ClientPodsContext extends Pick<RunContext, 'recorder'> {
  readonly provider?: Pick<RunContext['provider'], 'allPods'>;
}

/**
 * The pods beside an existing set-up, which the run does not watch. They stay out of the run's state,
 * so that no check judges them and no log of theirs is read.
 */
export interface ClientPods {
  /** Lists them again, and records what changed about those of the followed workloads. */
  refresh(signal: AbortSignal): Promise<void>;
  /** From now on, records the pods of the workloads that are connected to these servers. */
  follow(servers: readonly ServerConnections[]): void;
  /** The run's pods, with these among them. */
  pods(): WorldState['pods'];
}

export function clientPods({ recorder, provider }: ClientPodsContext): ClientPods {
  const followed = new Set<string>();
  const recorded = new Map<string, PodState>();
  let listed: readonly PodState[] = [];

  const record = (pod: PodState): void => {
    if (JSON.stringify(recorded.get(pod.uid)) === JSON.stringify(pod)) return;
    recorded.set(pod.uid, pod);
    recorder.record({ kind: 'client-pod', pod });
  };
  const recordChanges = (): void => {
    const present = new Set(listed.map(({ uid }) => uid));
    for (const pod of listed) if (followed.has(workloadNameOf(pod))) record(pod);
    for (const pod of recorded.values())
      if (!present.has(pod.uid)) record({ ...pod, terminating: true });
  };
  return {
    async refresh(signal) {
      const all = (await provider?.allPods?.(signal)) ?? [];
      listed = all
        .filter(({ metadata }) => metadata.labels?.[runLabel] === undefined)
        .map(podState)
        .filter(({ uid }) => !recorder.world.pods.has(uid));
      recordChanges();
    },
    follow(servers) {
      for (const { workload } of servers.flatMap(({ workloads }) => workloads))
        followed.add(workload);
      recordChanges();
    },
    pods: () =>
      new Map([
        ...listed.map((pod) => [pod.uid, { pod, part: 'other' }] as const),
        ...recorder.world.pods,
      ]),
  };
}
