import { posix } from 'node:path';
import { asList, asMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { podTemplatePath } from '../pod-template.ts';

/** Where the manifests say something. */
export interface Origin {
  readonly object: KubeObject;
  readonly path: YamlPath;
  /** The line within the text at `path`, from 0. */
  readonly line?: number;
}

/** A file from a ConfigMap or a Secret, as a container sees it. */
export interface MountedFile {
  /** Its key in the object. */
  readonly key: string;
  readonly text: string;
  readonly origin: Origin;
  readonly mode: number;
  /** Where the mode is set, or would be. */
  readonly modeOrigin: Origin;
}

export interface Container {
  readonly name: string;
  readonly spec: JsonMap;
  readonly origin: Origin;
  readonly isInit: boolean;
  /** The spec of its pod. */
  readonly pod: JsonMap;
  readonly podOrigin: Origin;
  /** By path. */
  readonly files: ReadonlyMap<string, MountedFile>;
}

export interface Mount {
  readonly name: string;
  /** `emptyDir`, `configMap`, …; a claim template counts as `persistentVolumeClaim`. */
  readonly source: string;
  readonly origin: Origin;
}

/** Finds a ConfigMap or a Secret in the namespace of a workload. */
export type Lookup = (kind: string, name: string) => KubeObject | undefined;

export function below({ object, path }: Origin, ...steps: YamlPath): Origin {
  return { object, path: [...path, ...steps] };
}

export function linesBelow(origin: Origin, lines: number): Origin {
  return origin.line === undefined ? origin : { ...origin, line: origin.line + lines };
}

/** The containers of a workload's pods, init containers first; none for other objects. */
export function containersIn(workload: KubeObject, lookup: Lookup = () => undefined): Container[] {
  const template = podTemplatePath(workload);
  if (template === null) return [];
  const path = [...template, 'spec'];
  const pod = asMap(valueAt(workload, path));
  const podOrigin = { object: workload, path };
  return ['initContainers', 'containers'].flatMap((list) =>
    asList(pod[list]).map((value, index) => {
      const spec = asMap(value);
      return {
        name: String(spec.name),
        spec,
        origin: below(podOrigin, list, index),
        isInit: list === 'initContainers',
        pod,
        podOrigin,
        files: mountedFiles(spec, pod, podOrigin, lookup),
      };
    }),
  );
}

function mountedFiles(spec: JsonMap, pod: JsonMap, podOrigin: Origin, lookup: Lookup) {
  const files = new Map<string, MountedFile>();
  const volumes = asList(pod.volumes).map(asMap);
  for (const { name, subPath, mountPath } of asList(spec.volumeMounts).map(asMap)) {
    const index = volumes.findIndex((one) => one.name === name);
    const volume = volumes[index] ?? {};
    const field = ['configMap', 'secret', 'projected'].find((one) => one in volume);
    if (field === undefined) continue;
    const { defaultMode = 0o644, sources = [volume] } = asMap(volume[field]);
    const modeOrigin = below(podOrigin, 'volumes', index, field, 'defaultMode');
    for (const { configMap, secret } of asList(sources).map(asMap)) {
      const source = asMap(configMap ?? secret);
      const object = lookup(
        configMap ? 'ConfigMap' : 'Secret',
        String(source.name ?? source.secretName),
      );
      const items = asList(source.items).map(asMap);
      for (const file of object ? textsOf(object) : []) {
        const item =
          items.length === 0 ? { path: file.key } : items.find(({ key }) => key === file.key);
        if (item === undefined) continue;
        const inner = subPath ? posix.relative(String(subPath), String(item.path)) : item.path;
        if (String(inner).startsWith('..')) continue;
        files.set(posix.resolve('/', String(mountPath), String(inner)), {
          ...file,
          mode: Number(item.mode ?? defaultMode),
          modeOrigin,
        });
      }
    }
  }
  return files;
}

function textsOf(object: KubeObject): readonly Pick<MountedFile, 'key' | 'text' | 'origin'>[] {
  const [plain, encoded] =
    object.kind === 'Secret'
      ? (['stringData', 'data'] as const)
      : (['data', 'binaryData'] as const);
  return [encoded, plain].flatMap((field) =>
    Object.entries(asMap(object[field])).map(([key, value]) => {
      const origin = { object, path: [field, key] };
      return field === plain
        ? { key, text: String(value), origin: { ...origin, line: 0 } }
        : { key, text: Buffer.from(String(value), 'base64').toString('utf8'), origin };
    }),
  );
}

/** The innermost volume that holds a path; null when the path is in the container itself. */
export function mountAt({ spec, pod, podOrigin }: Container, path: string): Mount | null {
  const [mount] = asList(spec.volumeMounts)
    .map((one) => ({ name: String(asMap(one).name), path: String(asMap(one).mountPath) }))
    .filter((one) => `${path}/`.startsWith(`${one.path.replace(/\/+$/, '')}/`))
    .toSorted((a, b) => b.path.length - a.path.length);
  if (mount === undefined) return null;
  const { name } = mount;
  const { object } = podOrigin;
  const claim = asList(asMap(object.spec).volumeClaimTemplates).findIndex(
    (one) => asMap(asMap(one).metadata).name === name,
  );
  const index = asList(pod.volumes).findIndex((one) => asMap(one).name === name);
  // A claim template wins over a volume of the same name.
  if (claim >= 0 || index < 0) {
    const origin = { object, path: ['spec', 'volumeClaimTemplates', claim] };
    return { name, source: 'persistentVolumeClaim', origin };
  }
  const fields = Object.keys(asMap(asList(pod.volumes)[index]));
  const source = fields.find((key) => key !== 'name') ?? 'emptyDir';
  return { name, source, origin: below(podOrigin, 'volumes', index) };
}

/** Volume sources that are recreated with each pod (core/v1 VolumeSource). */
const perPod = ['emptyDir', 'ephemeral', 'configMap', 'secret', 'downwardAPI', 'projected'];

/** Whether what a container writes at a path outlives its pod. */
export function isPersistent(container: Container, path: string): boolean {
  const mount = mountAt(container, path);
  return mount !== null && !perPod.includes(mount.source);
}
