import type { RunEvent } from '../../../model/event.ts';
import type { PodState } from '../../../model/kube/pod.ts';

/** A pod as it was last recorded at that time. */
export function podAt(events: readonly RunEvent[], uid: string, atUs: number): PodState | null {
  const last = events.findLast(
    (event) => event.kind === 'pod' && event.pod.uid === uid && event.atUs <= atUs,
  );
  return last?.kind === 'pod' ? last.pod : null;
}

/** The names of the running containers, which include init containers that are sidecars. */
export function runningContainers(pod: PodState | null | undefined): readonly string[] {
  return (pod?.containers ?? []).filter(({ state }) => state === 'running').map(({ name }) => name);
}

/** The containers that ran before and that Kubernetes does not yet show as ended or restarted. */
export function survivingContainers(before: PodState, now: PodState): readonly string[] {
  return runningContainers(now).filter((name) => {
    const [was, is] = [before, now].map((pod) => pod.containers.find((one) => one.name === name));
    return was?.state === 'running' && was.restarts === is?.restarts;
  });
}
