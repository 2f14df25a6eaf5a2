/** A pod's commands and files as text, for where the trace cannot follow them. */

import type { DeclaredContainer } from '../../kube/resolved/containers.ts';
import type { MountedFile } from '../../kube/resolved/files.ts';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { type Container, containersOf, resolvePod } from '../../kube/resolved/pod.ts';
import { isPlain, revealedText, textOf } from '../../kube/resolved/value.ts';
import { asList, asMap, textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isCommonDirective } from '../../redis/directive-names.ts';

/** A script or a configuration file without the lines that are comments. */
export function withoutComments(text: string): string {
  return text.replaceAll(/^[ \t]*#.*$/gm, '');
}

/** Only the configuration of a Sentinel has such lines (sentinel.conf). */
export const isSentinelConfig = /^[ \t]*sentinel\s+(monitor|announce|resolve|down-after)/m;

const shellSyntax =
  /(?<![-+.])\b(then|exec|esac|do)\b(?![-.])|^[ \t]*(redis|valkey)-(server|sentinel)\b/m;

export function isScript(text: string): boolean {
  return text.startsWith('#!') || shellSyntax.test(withoutComments(text));
}

/** The files that any container of a workload mounts. */
export function mountedFiles(objects: readonly KubeObject[], workload: KubeObject): MountedFile[] {
  return containersOf(objects, workload).flatMap(({ files }) => [...files.values()]);
}

/** The configurations of Redis among a pod's volumes that no container mounts, by `VOLUME/PATH`. */
export function unmountedConfigs(pod: readonly Container[]): ReadonlyMap<string, MountedFile> {
  const mounted = pod.flatMap(({ files }) => [...files.values()].map(({ text }) => text));
  const isConfig = (text: string): boolean =>
    isSentinelConfig.test(text) ||
    [...text.matchAll(/^[ \t]*([\w-]+) /gm)].some(([, name = '']) => isCommonDirective(name));
  return new Map(
    [...(pod[0]?.unmounted ?? [])]
      .filter(([, { text }]) => isConfig(text) && !isScript(text) && !mounted.includes(text))
      .map(([path, file]) => [path.slice(1), file]),
  );
}

const runtimeChange = /\b(?:config|sentinel)\W{1,3}set\b(?:\W{1,5}[\w-]+){1,2}/gi;

/** What the ConfigMaps and the workloads say, without the comments of the ConfigMaps. */
export function searchableText(objects: readonly KubeObject[]): string {
  return objects
    .flatMap(({ data, spec }) => [...Object.values(asMap(data)), JSON.stringify(spec)])
    .join('\n')
    .replaceAll(/^[ \t]*#.*$/gm, '');
}

/** The words after each CONFIG SET and SENTINEL SET, among which are the settings' names. */
export function changedAtRunTime(text: string): ReadonlySet<string> {
  return new Set(
    text.match(runtimeChange)?.flatMap((line) => line.toLowerCase().split(/[^a-z-]+/)),
  );
}

export function commandOf(container: DeclaredContainer): string {
  return commandWords(container).join(' ');
}

function commandWords({ spec }: DeclaredContainer): readonly string[] {
  return [...asList(spec.command), ...asList(spec.args)].map(String);
}

/**
 * The mounted files that a container's command references, directly or through other files. Falls
 * back to the files that init containers reference, because these may write the configuration.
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
  return own.length > 0 ? own : namedBy(pod.filter(({ role }) => role !== 'main'));
}

/** The commands of a container's probes and hooks, each as one line. */
export function handlerTexts(container: DeclaredContainer): readonly string[] {
  return handlerWords(container).map((words) => words.join(' '));
}

function handlerWords({ spec }: DeclaredContainer): readonly (readonly string[])[] {
  const { lifecycle, readinessProbe, livenessProbe, startupProbe } = spec;
  return [lifecycle, readinessProbe, livenessProbe, startupProbe].map((handler) =>
    textsIn(handler),
  );
}

/** `$(NAME)`, `$NAME`, `${NAME}` or `${NAME:-DEFAULT}`. */
const variable = /\$(?:\((\w+)\)|\{(\w+)(?::?-([^}]*))?\}|(\w+))/g;

/** Replaces the variables of a script or a file. One for which `lookUp` gives nothing stays. */
export function fillVariables(
  text: string,
  lookUp: (name: string, fallback: string | undefined) => string | undefined,
): string {
  return text.replaceAll(
    variable,
    (whole, inParentheses, inBraces, fallback, bare) =>
      lookUp(inParentheses ?? inBraces ?? bare, fallback) ?? whole,
  );
}

/** A text with those variables replaced whose values are no secrets. */
export function withVariables(text: string, container: Container): string {
  return fillVariables(text, (name) => plainValueOf(container, name));
}

/** The value of a variable, unless all of it is secret or hidden. Such a part stays `$(NAME)`. */
export function plainValueOf({ variables }: Container, name: string): string | undefined {
  const value = variables.get(name)?.value;
  const isOpaque = value?.length === 1 && !isPlain(value);
  return value && !isOpaque ? textOf(value) : undefined;
}

/** The values of all variables that are no secrets. */
export function plainValues(container: Container): readonly string[] {
  return [...container.variables.keys()].flatMap((name) => plainValueOf(container, name) ?? []);
}

/** As `plainValueOf`, but also of a Secret. Only for comparisons: the result must not be printed. */
export function revealedValueOf(container: Container, name: string): string | undefined {
  const value = container.variables.get(name)?.value ?? [];
  return value.some(({ kind }) => kind === 'secret')
    ? revealedText(value)
    : plainValueOf(container, name);
}

export function revealedValues(container: Container): readonly string[] {
  return [...container.variables.keys()].flatMap((name) => revealedValueOf(container, name) ?? []);
}

export interface PodTexts {
  /** Commands, probes and hooks, the files that they name, and the variables that these use. */
  readonly script: string;
  /** The same with every variable and every mounted file. */
  readonly configuration: string;
}

const known = new WeakMap<SourceIndex, Map<KubeObject, PodTexts>>();

export function podTexts(index: SourceIndex, workload: KubeObject): PodTexts {
  const byWorkload = known.get(index) ?? new Map<KubeObject, PodTexts>();
  const texts = byWorkload.get(workload) ?? readTexts(index, workload);
  known.set(index, byWorkload.set(workload, texts));
  return texts;
}

function readTexts(index: SourceIndex, workload: KubeObject): PodTexts {
  const containers = resolvePod(index, workload);
  const parts = containers.map((container) => {
    // A comment on a script's first line would end up behind `sh -c`. A single word may be a password.
    const calls = [commandWords(container), handlerWords(container).flat()].map((words) =>
      words.map((word) => (/\s/.test(word) ? withoutComments(word) : word)).join(' '),
    );
    const named = namedFiles(container, containers).map(({ text }) => withoutComments(text));
    const text = [...calls, ...named].join('\n');
    const expanded = fillVariables(text, (name) => revealedValueOf(container, name));
    const files = [...container.files.values()].map((file) => withoutComments(file.text));
    const values = revealedValues(container).map((value) => `"value":"${value}"`);
    return {
      script: expanded.replaceAll('\\\n', ' '),
      rest: [...values, ...files].join('\n'),
    };
  });
  const script = parts.map((part) => part.script).join('\n');
  return { script, configuration: [script, ...parts.map(({ rest }) => rest)].join('\n') };
}

/** Whether a text has this name as a whole word; a pod's index may follow. */
export function hasWord(text: string, name: string): boolean {
  return new RegExp(`(?<![\\w.-])${RegExp.escape(name)}(-\\d+)?(?![\\w-])`).test(text);
}
