import { podTemplatePath } from '../../kube/pod-template.ts';
import { asList, asMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import { selectedContainer } from '../setup/servers/server-container.ts';

/** A text that configures a container in the servers' pods. */
interface ConfigText {
  readonly text: string;
  readonly object: KubeObject;
  /** The file's key in its ConfigMap or Secret; null for the server's arguments. */
  readonly file: string | null;
}

/** A script or a configuration file without the lines that are comments. */
export function withoutComments(text: string): string {
  return text.replaceAll(/^[ \t]*#.*$/gm, '');
}

/** Only the configuration of a Sentinel has such lines (sentinel.conf). */
export const isSentinelConfig = /^\s*sentinel\s+(monitor|announce|resolve|down-after)/m;

const shellSyntax =
  /(?<![-+.])\b(then|exec|esac|do)\b(?![-.])|^[ \t]*(redis|valkey)-(server|sentinel)\b/m;

/** Whether a mounted file is a shell script, whose effect is unknown until it runs. */
export function isScript(text: string): boolean {
  return text.startsWith('#!') || shellSyntax.test(withoutComments(text));
}

/** The same for a command in one string: it may depend on a condition. */
const conditional = /\b(then|esac|do)\b|&&|\|\|/;

/**
 * The files from ConfigMaps and Secrets that the pods mount and that a command, an argument or
 * another such file names. The server's own arguments come last, because in Redis they override the
 * file.
 */
export function mountedConfigTexts(
  objects: readonly KubeObject[],
  server: KubeObject,
): readonly ConfigText[] {
  const commands = containersOf(server).map(commandOf);
  const files = mountedFiles(objects, server);
  const used = namedFiles(files, commands);
  const template = valueAt(server, podTemplatePath(server) ?? []) as KubeObject;
  const name = selectedContainer(template)?.name;
  const own = containersOf(server)
    .filter((container) => container.name === name)
    .map(commandOf)
    .filter((text) => !conditional.test(text));
  return [...used, ...own.map((text) => ({ text, object: server, file: null }))];
}

/** An empty argument still counts: `--requirepass ''` sets no password, whatever comes after it. */
function commandOf({ command, args }: JsonMap): string {
  return [...asList(command), ...asList(args)].map((word) => String(word) || '""').join(' ');
}

export function mountedFiles(
  objects: readonly KubeObject[],
  server: KubeObject,
): readonly ConfigText[] {
  const volumes = asList(podSpecOf(server).volumes).flatMap((volume) => {
    const { configMap, secret, projected } = asMap(volume);
    return [{ configMap, secret }, ...asList(asMap(projected).sources).map(asMap)];
  });
  const isMounted = ({ kind, metadata }: KubeObject) =>
    volumes.some(({ configMap, secret }) =>
      kind === 'ConfigMap'
        ? asMap(configMap).name === metadata.name
        : kind === 'Secret' &&
          [asMap(secret).secretName, asMap(secret).name].includes(metadata.name),
    );
  return objects.filter(isMounted).flatMap((object) => {
    const decode = (text: string) =>
      object.kind === 'Secret' ? Buffer.from(text, 'base64').toString('utf8') : text;
    const data = Object.entries(asMap(object.data)).map(([file, text]) => [
      file,
      decode(String(text)),
    ]);
    return [...data, ...Object.entries(asMap(object.stringData))].map(([file, text]) => ({
      text: String(text),
      object,
      file: String(file),
    }));
  });
}

function podSpecOf(object: KubeObject) {
  const path = podTemplatePath(object) ?? [];
  return asMap(valueAt(object, [...path, 'spec']));
}

export function containersOf(object: KubeObject) {
  const spec = podSpecOf(object);
  return [...asList(spec.initContainers), ...asList(spec.containers)].map(asMap);
}

/** The files that the commands name, and those that these files name in turn. */
function namedFiles(files: readonly ConfigText[], commands: readonly string[]): Set<ConfigText> {
  const used = new Set<ConfigText>();
  for (let grown = true; grown; ) {
    const texts = [...commands, ...[...used].map(({ text }) => text)].join('\n');
    const more = files.filter((entry) => !used.has(entry) && texts.includes(entry.file ?? ''));
    for (const entry of more) used.add(entry);
    grown = more.length > 0;
  }
  return used;
}

/**
 * The texts that configure one container: its command and the mounted files that it names. If it
 * names none, those that the init containers name, because they may write its configuration.
 */
export function textsOf(
  objects: readonly KubeObject[],
  workload: KubeObject,
  container: string,
): { readonly command: string; readonly files: readonly string[] } {
  const files = mountedFiles(objects, workload);
  const command = containersOf(workload)
    .filter(({ name }) => name === container)
    .map(commandOf);
  const own = namedFiles(files, command);
  const used =
    own.size > 0
      ? own
      : namedFiles(files, [
          ...command,
          ...asList(podSpecOf(workload).initContainers).map((init) => commandOf(asMap(init))),
        ]);
  return { command: command.join('\n'), files: [...used].map(({ text }) => text) };
}
