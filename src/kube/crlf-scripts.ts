import { asList, asMap, type JsonMap, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube-object.ts';
import { objectName } from './manifest-source.ts';
import { podTemplatePath } from './pod-template.ts';

/** A script with Windows line ends that a container runs. */
export interface CrlfScript {
  readonly workload: string;
  readonly container: string;
  /** `start.sh in ConfigMap redis has CRLF line ends` */
  readonly problem: string;
}

interface MountedFile {
  /** Its name in the container. */
  readonly name: string;
  readonly label: string;
  readonly text: string;
}

const runFields = [
  'command',
  'args',
  'lifecycle',
  'livenessProbe',
  'readinessProbe',
  'startupProbe',
];

/**
 * The mounted scripts with CRLF that a command, probe or hook names. The kernel takes the CR for a part
 * of the interpreter's name, and a shell for a part of each line's last word. Redis reads a
 * configuration with CRLF correctly, and so do most other interpreters.
 */
export function crlfScripts(objects: readonly KubeObject[]): readonly CrlfScript[] {
  const byName = new Map(objects.map((object) => [objectName(object), object]));
  return objects.flatMap((workload) => {
    const path = podTemplatePath(workload);
    if (path === null) return [];
    const spec = asMap(valueAt(workload, [...path, 'spec']));
    const containers = [...asList(spec.initContainers), ...asList(spec.containers)].map(asMap);
    return containers.flatMap((container) =>
      mountedFiles(container, asList(spec.volumes).map(asMap), byName)
        .filter((file) => file.text.includes('\r\n') && breaksOnCr(file, container))
        .map(({ label }) => ({
          workload: workload.metadata.name,
          container: String(container.name),
          problem: `${label} has CRLF line ends`,
        })),
    );
  });
}

/** One line for each such script, for `plan` and the report. */
export function crlfWarnings(objects: readonly KubeObject[]): readonly string[] {
  const problems = new Set(crlfScripts(objects).map(({ problem }) => problem));
  return [...problems].map((problem) => `${problem}, which break a script; save it with LF`);
}

function breaksOnCr({ name, text }: MountedFile, container: JsonMap): boolean {
  const isFile = (word: unknown) => String(word).split('/').at(-1) === name;
  if (/^#![^\n]*\r\n/.test(text) && isFile(asList(container.command)[0])) return true;
  const isShell = name.endsWith('.sh') || /^#![^\n]*\b(ba|da|a)?sh\b/.test(text);
  const words = JSON.stringify(runFields.map((field) => container[field]));
  return isShell && words.split(/\\.|[\s"';&|()]/).some(isFile);
}

function mountedFiles(
  container: JsonMap,
  volumes: readonly JsonMap[],
  byName: ReadonlyMap<string, KubeObject>,
): readonly MountedFile[] {
  return asList(container.volumeMounts)
    .map(asMap)
    .flatMap(({ name, subPath, mountPath }) => {
      const volume = volumes.find((one) => one.name === name) ?? {};
      const sources = [volume, ...asList(asMap(volume.projected).sources).map(asMap)];
      const files = sources.flatMap(({ configMap, secret }) => {
        const source = asMap(configMap ?? secret);
        const kind = configMap ? 'ConfigMap' : 'Secret';
        const object = byName.get(`${kind} ${source.name ?? source.secretName}`);
        return object ? filesOf(object, asList(source.items).map(asMap)) : [];
      });
      return files
        .filter((file) => !subPath || file.name === subPath)
        .map((file) => {
          const path = subPath ? String(mountPath) : file.name;
          return { ...file, name: path.slice(path.lastIndexOf('/') + 1) };
        });
    });
}

/** @param items the keys that the volume selects, with their paths; empty for all */
function filesOf(object: KubeObject, items: readonly JsonMap[]): readonly MountedFile[] {
  const { data, stringData, binaryData } = asMap(object);
  const [plain, encoded] = object.kind === 'Secret' ? [stringData, data] : [data, binaryData];
  const texts = [
    ...Object.entries(asMap(plain)),
    ...Object.entries(asMap(encoded)).map(
      ([key, value]) => [key, Buffer.from(String(value), 'base64')] as const,
    ),
  ];
  return texts.flatMap(([key, text]) => {
    const path = items.length === 0 ? key : items.find((item) => item.key === key)?.path;
    const label = `${key} in ${objectName(object)}`;
    return typeof path === 'string' ? [{ name: path, label, text: String(text) }] : [];
  });
}
