import { objectName } from '../../kube/manifest-source.ts';
import type { MountedFile } from '../../kube/resolved/files.ts';
import { type Container, containersOf } from '../../kube/resolved/pod.ts';
import { asList, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { baseName } from '../server/trace.ts';

/** A script with Windows line ends that a container runs. */
export interface CrlfScript {
  readonly workload: string;
  readonly container: string;
  /** `start.sh in ConfigMap redis` */
  readonly name: string;
  /** `start.sh in ConfigMap redis has CRLF line ends` */
  readonly problem: string;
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
  return objects.flatMap((workload) =>
    containersOf(objects, workload).flatMap((container) =>
      crlfFiles(container).map(({ key, origin }) => ({
        workload: workload.metadata.name,
        container: container.name,
        name: `${key} in ${objectName(origin.object)}`,
        problem: `${key} in ${objectName(origin.object)} has CRLF line ends`,
      })),
    ),
  );
}

/** The container's mounted scripts that CRLF line endings break. */
export function crlfFiles({ files, spec }: Container): readonly MountedFile[] {
  return [...files]
    .filter(([path, { text }]) => text.includes('\r\n') && breaksOnCr(baseName(path), text, spec))
    .map(([, file]) => file);
}

/** A warning for each script with CRLF line endings, for `plan` and the report. */
export function crlfWarnings(objects: readonly KubeObject[]): readonly string[] {
  const problems = new Set(crlfScripts(objects).map(({ problem }) => problem));
  return [...problems].map((problem) => `${problem}, which break a script; save it with LF`);
}

function breaksOnCr(name: string, text: string, container: JsonMap): boolean {
  const isFile = (word: unknown) => String(word).split('/').at(-1) === name;
  if (/^#![^\n]*\r\n/.test(text) && isFile(asList(container.command)[0])) return true;
  const isShell = name.endsWith('.sh') || /^#![^\n]*\b(ba|da|a)?sh\b/.test(text);
  const words = JSON.stringify(runFields.map((field) => container[field]));
  return isShell && words.split(/\\.|[\s"';&|()]/).some(isFile);
}
