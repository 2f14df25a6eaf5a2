/** Pastes a snippet into manifests as a user would: by what its comments say, and nothing else. */
import { parse, stringify } from 'yaml';
import { parseManifests } from '../../src/kube/manifest-text.ts';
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
export function pasted(given: readonly KubeObject[], { text }: Snippet): KubeObject[] {
  const objects: Tree[] = JSON.parse(JSON.stringify(given));
  const body = text.replace(/^(# (answer this first|needs a migration|on running).*\n)*/, '');
  const names = given.map((one) => `${one.kind} ${one.metadata.name}`);
  // From the end, because the sections count the lines of the unchanged text.
  for (const section of body.split(/\n\n(?=# (?:in |a new object))/).toReversed()) {
    const [where = '', ...lines] = section.split('\n');
    const [, scope, how] = /^# in ([^,]+)(?:, (.*))?$/.exec(where) ?? [];
    if (where === '# a new object') objects.push(parse(section));
    else if (where === '# in place of the line with a comment') {
      const { object, path } = (serversOf(objects as KubeObject[])[0] as Tree).settings.fileOrigin;
      object.data[path[1]] = object.data[path[1]].replace(/^.* #.*$/m, lines.join('\n'));
    } else if (scope === undefined)
      throw new Error(`the snippet does not say where it goes: ${where}`);
    else {
      const [parent, key] = find(objects, names, scope);
      if (how) parent[key] = editedText(parent[key], how, lines);
      else merge(parent[key], lines);
    }
  }
  return parseManifests(manifestsOf(objects), 'pasted.yaml');
}

/** Follows words such as `args[0] of the container redis of StatefulSet cache`. */
function find(
  objects: Tree[],
  names: readonly string[],
  scope: string,
): [parent: Tree, key: string | number] {
  const [step = '', ...above] = scope.split(' of ');
  if (above.length === 0) return [objects, names.indexOf(step)];
  const [parent, key] = find(objects, names, above.join(' of '));
  const outer = parent[key];
  if (step === 'the spec') return [outer, 'spec'];
  if (step === "the pod's spec") return [outer.spec.template, 'spec'];
  const [, noun, name] = /^the (container|volume) (\S+)$/.exec(step) ?? [];
  const list = noun && outer.spec.template.spec[`${noun}s`];
  if (list) return [list, list.findIndex((one: Tree) => one.name === name)];
  const [, field, index] = /^(\w+)\[(\d+)\]$/.exec(step) ?? [];
  return field ? [outer[field], Number(index)] : [outer.data, step];
}

function editedText(text: string, how: string, lines: readonly string[]): string {
  if (how === 'at the end') return `${[text.trimEnd(), ...lines].join('\n')}\n`;
  if (how.endsWith('only these options'))
    return text.replace(new RegExp(`${lines[0]?.split(' ')[0]} \\S+`), lines.join());
  const [, verb, first, last = first] = /^(.*) its lines? (\d+)(?: to (\d+))?/.exec(how) ?? [];
  const old = text.split('\n');
  const gone = old.splice(
    Number(first) - 1,
    verb === 'before' ? 0 : Number(last) - Number(first) + 1,
  );
  const added = lines.map((line) =>
    how.includes('OLD stands') ? line.replace('OLD', () => gone.join('\n')) : line,
  );
  return old.toSpliced(Number(first) - 1, 0, ...added).join('\n');
}

function merge(target: Tree, lines: readonly string[]): void {
  for (const block of lines.join('\n').split(/\n(?=\S)/)) {
    const [head = '', ...below] = block.split('\n');
    const [, removed, list] = /^# remove (\S+)(?: from (\w+))?$/.exec(head) ?? [];
    const key = head.split(':')[0] ?? '';
    const value = parse(block, { version: '1.1' })?.[key];
    if (list)
      target[list] = target[list].filter((one: Tree) => (one.mountPath ?? one.name) !== removed);
    else if (removed) delete target[removed];
    else if (below.length > 0 && key in target !== head.endsWith('the existing one'))
      throw new Error(`the snippet is wrong about whether ${key} exists`);
    else if (!head.endsWith('# add to the existing one')) target[key] = value;
    else if (Array.isArray(value)) target[key].push(...value);
    else
      merge(
        target[key],
        below.map((line) => line.slice(2)),
      );
  }
}
