/** Pastes a snippet into manifests as a user would: by what its comments say, and nothing else. */
import { parse, stringify } from 'yaml';
import { parseManifests } from '../../src/kube/manifest-text.ts';
import { fieldAt } from '../../src/model/json-value.ts';
import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import type { Snippet } from '../../src/model/verdict/fix.ts';
import { serversOf } from '../../src/source/server/server.ts';

// biome-ignore lint/suspicious/noExplicitAny: manifests are edited at any depth
type Tree = Record<string, any>;

export const manifestsOf = (objects: readonly object[]) =>
  objects
    .map((one) => stringify(one, { version: '1.1', lineWidth: 0, aliasDuplicateObjects: false }))
    .join('---\n');

/** @throws for a snippet that does not say where it goes, or that repeats a key without saying so */
export function pasted(
  given: readonly KubeObject[],
  { language, text }: Snippet,
  kind: 'data' | 'sentinel' = 'data',
): KubeObject[] {
  const objects: Tree[] = JSON.parse(JSON.stringify(given));
  const server = serversOf(objects as KubeObject[]).find((one) => one.kind === kind);
  if (!server) throw new Error(`no ${kind} server`);
  const [where = '', ...lines] = text.split('\n');
  const pod: Tree = server.container.pod;
  const container: Tree = server.container.spec;
  const noted = (pattern: RegExp) => pattern.exec(text)?.[1];

  const variable = noted(/^# add to the container's env: (.*)/m);
  if (variable) container.env = [...(container.env ?? []), parse(variable)];
  const mount = noted(/^# add to the volumeMounts of the container \S+: (.*)/m);
  if (mount) container.volumeMounts = [...(container.volumeMounts ?? []), parse(mount)];
  const volume = noted(/^# add to the pod's volumes: (.*)/m);
  if (volume) pod.volumes = [...pod.volumes, parse(volume)];
  const removed = noted(/^# remove the volume (\S+)/m);
  if (removed) pod.volumes = pod.volumes.filter(({ name }: Tree) => name !== removed);

  function yamlTarget(): Tree | undefined {
    const name = noted(/^# in the container (\S+)/);
    if (name) return pod.containers.find((one: Tree) => one.name === name);
    if (where === "# in the pod's spec") return pod;
    if (where === `# in the ${server?.workload.kind}'s spec`) return server?.workload.spec as Tree;
    if (where === '# in this rule of the Role')
      return objects.find((one) => one.kind === 'Role')?.rules[0];
    const [, source = '', volume] = /^# in the (\w+) of the volume (\S+)/.exec(where) ?? [];
    return pod.volumes?.find((one: Tree) => one.name === volume)?.[source];
  }

  function editScript(command: { text: string; origin: Tree } | null | undefined, by: string) {
    if (!command) throw new Error(`no such command: ${where}`);
    const { object, path } = command.origin;
    const parent = fieldAt(object, path.slice(0, -1)) as Tree;
    const old = command.text.trim();
    parent[path.at(-1)] = parent[path.at(-1)].replace(old, () => by.split('\0').join(old));
  }

  const [, key, configMap, names] =
    /^# in (\S+) of ConfigMap (\S+), (?:at the end|in place of (.*))$/.exec(where) ?? [];
  const body = lines.join('\n');
  const edited = noted(/^# in place of the command that edits (\S+)/);
  const reading = (file: string) =>
    server.beforeStart.steps.find((step) => step.words.at(-1) === file);
  if (where === '# a new object') objects.push(parse(text));
  else if (where.startsWith('# in place of the PodDisruptionBudget ')) {
    const at = objects.findIndex((one) => where.endsWith(`${one.kind} ${one.metadata.name}`));
    objects[at] = parse(text);
  } else if (where === '# in place of the line with a comment') {
    const { object, path } = server.settings.fileOrigin as Tree;
    object.data[path[1]] = object.data[path[1]].replace(/^.* #.*$/m, body);
  } else if (language === 'yaml') merge(yamlTarget(), text);
  else if (language !== 'shell' && key) {
    const { data } = objects.find((one) => one.data && one.metadata.name === configMap) as Tree;
    const isKept = (line: string) =>
      !names?.split(' and ').some((one) => line.startsWith(`${one} `));
    data[key] = `${[...data[key].trimEnd().split('\n').filter(isKept), ...lines].join('\n')}\n`;
  } else if (where.endsWith('at the end of the command that starts the server'))
    editScript(server.launch, `\0 ${lines.at(-1)}`);
  else if (where.endsWith('before the command that starts the server'))
    editScript(server.launch, `${body}\n\0`);
  else if (where.endsWith('in place of the command that starts the server'))
    editScript(server.launch, body);
  else if (edited) editScript(reading(edited), body);
  else if (where === '# at the start of this command')
    editScript(reading(noted(/-s (\S+)/) ?? ''), `${body} \0`);
  else throw new Error(`the snippet does not say where it goes: ${where}`);
  return parseManifests(manifestsOf(objects), 'pasted.yaml');
}

function merge(target: Tree | undefined, text: string): void {
  if (!target) throw new Error(`no such place: ${text}`);
  for (const [key, value] of Object.entries(parse(text) as Tree)) {
    const isAdded = text.includes(`\n${key}: # add to the existing one`);
    const isReplaced = text.includes(`\n${key}: # in place of the existing one`);
    if (typeof value === 'object' && key in target !== (isAdded || isReplaced))
      throw new Error(`the snippet is wrong about whether ${key} exists`);
    target[key] = isAdded ? merged(target[key], value) : value;
  }
}

function merged(old: unknown, added: unknown): unknown {
  if (Array.isArray(old)) return old.concat(added);
  if (typeof old !== 'object' || old === null) return added;
  const entries = Object.entries(added as Tree).map(([key, value]) => [
    key,
    merged((old as Tree)[key], value),
  ]);
  return { ...old, ...Object.fromEntries(entries) };
}
