/** A pod's commands and files as text, for where the trace cannot follow them. */

import { type Container, containersIn, type MountedFile } from '../../kube/resolved/pod.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';

/** A script or a configuration file without the lines that are comments. */
export function withoutComments(text: string): string {
  return text.replaceAll(/^[ \t]*#.*$/gm, '');
}

/** Only the configuration of a Sentinel has such lines (sentinel.conf). */
export const isSentinelConfig = /^\s*sentinel\s+(monitor|announce|resolve|down-after)/m;

const shellSyntax =
  /(?<![-+.])\b(then|exec|esac|do)\b(?![-.])|^[ \t]*(redis|valkey)-(server|sentinel)\b/m;

export function isScript(text: string): boolean {
  return text.startsWith('#!') || shellSyntax.test(withoutComments(text));
}

/** A workload's containers with their files, among objects that all go to one namespace. */
export function containersOf(objects: readonly KubeObject[], workload: KubeObject): Container[] {
  return containersIn(workload, (kind, name) =>
    objects.findLast((one) => one.kind === kind && one.metadata.name === name),
  );
}

/** The files that any container of a workload mounts. */
export function mountedFiles(objects: readonly KubeObject[], workload: KubeObject): MountedFile[] {
  return containersOf(objects, workload).flatMap(({ files }) => [...files.values()]);
}

export function commandOf({ spec }: Container): string {
  return [...asList(spec.command), ...asList(spec.args)].join(' ');
}

/**
 * The pod's files that a container's command names, and then those that these name. If it names
 * none, those that the init containers name, because they may write its configuration.
 */
export function namedFiles(container: Container, pod: readonly Container[]): MountedFile[] {
  const files = [container, ...pod].flatMap((one) => [...one.files]);
  const namedBy = (readers: readonly Container[]) => {
    const found = new Map<string, MountedFile>();
    const texts = readers.map(commandOf);
    for (const text of texts) {
      for (const [path, file] of files) {
        const id = `${file.origin.object.metadata.name}/${file.key}`;
        const names = [file.key, path.slice(path.lastIndexOf('/'))];
        if (found.has(id) || !names.some((name) => text.includes(name))) continue;
        found.set(id, file);
        texts.push(withoutComments(file.text));
      }
    }
    return [...found.values()];
  };
  const own = namedBy([container]);
  return own.length > 0 ? own : namedBy(pod.filter(({ isInit }) => isInit));
}

/** `$(NAME)`, `$NAME`, `${NAME}` or `${NAME:-DEFAULT}`. */
const variable = /\$(?:\((\w+)\)|\{(\w+)(?::?-[^}]*)?\}|(\w+))/g;

/** A text with those variables replaced to which a container's `env` gives a value. */
export function withVariables(text: string, env: unknown): string {
  const values = new Map(asList(env).map((entry) => [asMap(entry).name, asMap(entry).value]));
  return text.replaceAll(variable, (whole: string, ...[first, second, third]: unknown[]) =>
    String(values.get(first ?? second ?? third) ?? whole),
  );
}
