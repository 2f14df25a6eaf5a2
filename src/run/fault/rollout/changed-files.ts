import { graceMs } from '../../../expectations/liveness.ts';
import { containersIn, keepsRunning } from '../../../kube/resolved/containers.ts';
import { filesFrom } from '../../../kube/resolved/files.ts';
import { mountsOf } from '../../../kube/resolved/mounts.ts';
import { indexOf } from '../../../kube/resolved/objects.ts';
import { volumeReferences } from '../../../kube/resolved/references.ts';
import { asMap, type JsonMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';

/** A file that the kubelet updates in a running container. */
export interface ChangedFile {
  readonly container: string;
  readonly path: string;
  /** The new content, which may be secret; null when the file is removed. */
  readonly content: string | null;
}

/**
 * One changed file for each ConfigMap or Secret that a container mounts, because the files of a
 * volume change together. A mount with a `subPath` is never updated.
 */
export function changedFiles(
  workload: KubeObject,
  before: readonly KubeObject[],
  after: readonly KubeObject[],
): readonly ChangedFile[] {
  const [oldIndex, nextIndex] = [indexOf(before), indexOf(after)];
  return containersIn(workload)
    .filter(keepsRunning)
    .flatMap((container) =>
      mountsOf(container)
        .filter(({ subPath }) => subPath === '')
        .flatMap(volumeReferences)
        .filter(({ kind, name }) => nextIndex.find(workload, kind, name))
        .flatMap((source) => {
          const old = new Map(filesFrom(oldIndex, source));
          const next = new Map(filesFrom(nextIndex, source));
          const paths = [...next.keys(), ...old.keys()];
          const path = paths.find((file) => old.get(file)?.text !== next.get(file)?.text);
          if (path === undefined) return [];
          return { container: container.name, path, content: next.get(path)?.text ?? null };
        }),
    );
}

/**
 * How long the probes of these workloads need to act on a change, in their files or in another pod.
 * A probe that only opens a port depends on neither. The defaults are Kubernetes's.
 * @param until `attempt` for the time in which each probe makes one attempt
 */
export function noticedWithinMs(
  workloads: readonly KubeObject[],
  until: 'attempt' | 'effect' = 'effect',
): number {
  const withinMs = (probe: JsonMap, stopMs: number): number =>
    until === 'effect'
      ? failsWithinMs(probe, stopMs)
      : failsWithinMs({ ...probe, failureThreshold: 1 }, 0);
  const timesMs = workloads.flatMap((workload) => {
    const podSpec = valueAt(workload, ['spec', 'template', 'spec']);
    return containersIn(workload)
      .filter(keepsRunning)
      .flatMap(({ spec: { readinessProbe, livenessProbe } }) => [
        withinMs(asMap(readinessProbe), 0),
        // A container that ignores SIGTERM stays ready until it is killed.
        withinMs(asMap(livenessProbe), graceMs(podSpec, asMap(livenessProbe))),
      ]);
  });
  return Math.max(0, ...timesMs);
}

function failsWithinMs(probe: JsonMap, stopMs: number): number {
  const { exec, httpGet, grpc, periodSeconds, timeoutSeconds, failureThreshold } = probe;
  if (!(exec ?? httpGet ?? grpc)) return 0;
  const timeoutS = Number(timeoutSeconds) || 1;
  const everyS = Math.max(Number(periodSeconds) || 10, timeoutS);
  return 1000 * (everyS * (Number(failureThreshold) || 3) + timeoutS) + stopMs;
}
