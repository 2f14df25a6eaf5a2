import { canonicalJson, fieldAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { YamlPath } from '../../model/yaml/document.ts';

/** A chart's values after the user's overrides, by the names that `--set` takes; maps are included. */
export type ValuesByName = ReadonlyMap<string, unknown>;

/**
 * The value that clearly sets a field, a configuration line or an argument: the only one that has
 * both its name and its content, or the only text that has the whole line. Otherwise null.
 */
export function valueThatSets(
  values: ValuesByName,
  object: KubeObject,
  path: YamlPath,
  textLine?: number,
): string | null {
  const matches = matcherFor(object, path, textLine);
  const [only, ...others] = [...values].filter(([name, value]) => matches(lastKey(name), value));
  return only && others.length === 0 ? only[0] : null;
}

function matcherFor(
  object: KubeObject,
  path: YamlPath,
  textLine: number | undefined,
): (key: string, value: unknown) => boolean {
  const at = (steps: YamlPath) => fieldAt(object, steps);
  const field = at(path);
  const last = path.at(-1);
  const isArgument = typeof last === 'number' && String(field).startsWith('--');
  if (textLine === undefined && !isArgument) {
    const names = [plain(String(last)), ...(last === 'replicas' ? ['replicacount'] : [])];
    return (key, value) =>
      field !== undefined && names.includes(key) && canonicalJson(value) === canonicalJson(field);
  }
  const written = (String(field).split('\n')[textLine ?? 0] ?? '').trim();
  const line = /^echo "([^"]*)"/.exec(written)?.[1] ?? written;
  const next = isArgument && !/\s/.test(line) ? String(at([...path.slice(0, -1), last + 1])) : '';
  const words = `${line} ${next}`.trim().split(/\s+/);
  const [name = '', ...content] = words[0] === 'sentinel' ? words.slice(1) : words;
  // Charts call the last argument of `sentinel monitor` quorum.
  const wanted = name === 'monitor' ? 'quorum' : plain(name);
  return (key, value) =>
    (key === wanted && content.at(-1)?.replaceAll(/^["']|["']$/g, '') === String(value)) ||
    (content.length > 0 &&
      [value].flat().some((text) => typeof text === 'string' && hasLine(text, line)));
}

function hasLine(text: string, line: string): boolean {
  return text.split('\n').some((one) => one.trim() === line);
}

function lastKey(name: string): string {
  return plain(name.split(/(?<!\\)\./).at(-1) ?? '');
}

/** `down-after-milliseconds` and `downAfterMilliseconds` are the same name. */
function plain(name: string): string {
  return name.toLowerCase().replaceAll(/[^a-z0-9]/g, '');
}
