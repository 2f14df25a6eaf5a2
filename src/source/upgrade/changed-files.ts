import { posix } from 'node:path';
import { graceMs } from '../../expectations/liveness.ts';
import { asList, asMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';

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
  const spec = asMap(valueAt(workload, ['spec', 'template', 'spec']));
  return runningContainers(workload).flatMap((container) =>
    mapsIn(container.volumeMounts).flatMap(({ name, mountPath, subPath, subPathExpr }) => {
      const volume = mapsIn(spec.volumes).find((one) => one.name === name);
      if (!volume || subPath || subPathExpr) return [];
      return [volume, ...mapsIn(asMap(volume.projected).sources)].flatMap((source) => {
        const [old, next] = [filesOf(source, before), filesOf(source, after)];
        if (next === null) return [];
        const paths = [...next.keys(), ...(old?.keys() ?? [])];
        const path = paths.find((one) => old?.get(one) !== next.get(one));
        if (path === undefined) return [];
        return {
          container: String(container.name),
          path: posix.join(String(mountPath), path),
          content: next.get(path) ?? null,
        };
      });
    }),
  );
}

/** The contents by path; null when the source is none of these objects. */
function filesOf(
  { configMap, secret }: JsonMap,
  objects: readonly KubeObject[],
): ReadonlyMap<string, string | undefined> | null {
  const { name, secretName, items } = asMap(configMap ?? secret);
  const object = objects.find(
    ({ kind, metadata }) =>
      kind === (secret ? 'Secret' : 'ConfigMap') && metadata.name === (secretName ?? name),
  );
  if (!object) return null;
  const decoded = (field: string, encoding: BufferEncoding) =>
    Object.entries(asMap(valueAt(object, [field]))).map(
      ([key, value]) => [key, Buffer.from(String(value ?? ''), encoding).toString()] as const,
    );
  const values = new Map([
    ...decoded(secret ? 'data' : 'binaryData', 'base64'),
    ...decoded(secret ? 'stringData' : 'data', 'utf8'),
  ]);
  if (asList(items).length === 0) return values;
  return new Map(mapsIn(items).map(({ key, path }) => [String(path), values.get(String(key))]));
}

/**
 * How long the probes of these workloads need to act on a change, in their files or in another pod.
 * A probe that only opens a port depends on neither. The defaults are Kubernetes's.
 */
export function noticedWithinMs(workloads: readonly KubeObject[]): number {
  const timesMs = workloads.flatMap((workload) => {
    const podSpec = valueAt(workload, ['spec', 'template', 'spec']);
    return runningContainers(workload).flatMap(({ readinessProbe, livenessProbe }) => [
      failsWithinMs(asMap(readinessProbe), 0),
      // A container that ignores SIGTERM stays ready until it is killed.
      failsWithinMs(asMap(livenessProbe), graceMs(podSpec, asMap(livenessProbe))),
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

function runningContainers(workload: KubeObject): readonly JsonMap[] {
  const { containers, initContainers } = asMap(valueAt(workload, ['spec', 'template', 'spec']));
  const sidecars = mapsIn(initContainers).filter((one) => one.restartPolicy === 'Always');
  return [...mapsIn(containers), ...sidecars];
}

function mapsIn(list: unknown): readonly JsonMap[] {
  return asList(list).map(asMap);
}
