/** Tells a worker that ends on purpose, as after a number of jobs, from one that gives up. */

import { serversIn } from '../../../expectations/workloads/connected.ts';
import { connectedPods } from '../../../model/application/connections.ts';
import { workloadNameOf } from '../../../model/application/workload.ts';
import type { RunEvent } from '../../../model/event.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { ofKind } from '../../run-index.ts';

/** A container that runs this long after connecting did not exit at its first error. */
const workedUs = 5_000_000;

/** Names one run of a container by the restarts before it. */
export function runKey(uid: string, container: string, restarts: number): string {
  return `${uid}/${container}/${restarts}`;
}

/** The runs that were ready and connected to a master since the last fault, and then ended in order. */
export function recycledRuns(events: readonly RunEvent[]): ReadonlySet<string> {
  const orderly = new Set(ofKind(events, 'workload-log').flatMap((log) => log.orderlyRun ?? []));
  const recycled = new Set<string>();
  if (orderly.size === 0) return recycled;
  const pods = new Map<string, PodState>();
  const connectedUs = new Map<string, number>();
  for (const event of events) {
    if (event.kind === 'fault' && event.stage === 'inject') connectedUs.clear();
    if (event.kind === 'pod-gone') pods.delete(event.uid);
    if (event.kind === 'pod' && event.part === 'other') {
      const stopped = readyRuns(pods.get(event.pod.uid)).filter(
        (key) => orderly.has(key) && !runsOf(event.pod).includes(key),
      );
      for (const key of stopped) {
        if (event.atUs - (connectedUs.get(key) ?? Infinity) >= workedUs) recycled.add(key);
      }
      pods.set(event.pod.uid, event.pod);
    }
    if (event.kind === 'connections-before') continue;
    for (const master of serversIn(event).filter(({ role }) => role === 'master')) {
      const ready = [...pods.values()].filter((pod) => pod.ready);
      for (const [name, own] of Map.groupBy(ready, workloadNameOf)) {
        // The evidence only counts the connected pods, so all must be among them.
        const keys = connectedPods(master, name) >= own.length ? own.flatMap(runsOf) : [];
        for (const key of keys) connectedUs.set(key, connectedUs.get(key) ?? event.atUs);
      }
    }
  }
  return recycled;
}

function runsOf({ uid, containers }: PodState): readonly string[] {
  return containers
    .filter(({ state }) => state === 'running')
    .map(({ name, restarts }) => runKey(uid, name, restarts));
}

function readyRuns(pod: PodState | undefined): readonly string[] {
  return pod?.ready ? runsOf(pod) : [];
}

/** Whether a pod is unready only because a recycled container waits for its restart. */
export function isRecycling({ uid, containers }: PodState, recycled: ReadonlySet<string>): boolean {
  const unready = containers.filter(({ ready }) => !ready);
  return (
    unready.length > 0 &&
    unready.every(({ name, restarts }) => recycled.has(runKey(uid, name, restarts)))
  );
}
