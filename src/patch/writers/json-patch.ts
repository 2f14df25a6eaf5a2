/** Splits a change into the patches of an overlay that repeat nothing of the base. */
import { isDeepStrictEqual } from 'node:util';
import { mergeKeys } from '../../kube/kustomize/origin.ts';
import { asList, asMap, isMap } from '../../model/json-value.ts';
import type { YamlPath } from '../../model/yaml/document.ts';

export interface Operation {
  readonly op: 'test' | 'add' | 'replace';
  readonly path: string;
  readonly value: unknown;
}

export interface SmallChange {
  /** The new value without the changes of `operations`, for a merge patch. */
  readonly merged: unknown;
  /** The changes of lists that a merge patch would replace whole. */
  readonly operations: readonly Operation[];
}

/** Null where a patch would have to repeat a text or a list, and so hide the base's later changes. */
export function smallChange(old: unknown, now: unknown, path: YamlPath = []): SmallChange | null {
  if (old === undefined || isDeepStrictEqual(old, now)) return { merged: now, operations: [] };
  const key = mergeKeys.get(path.at(-1));
  if (Array.isArray(old) && key === undefined) {
    const operations = listOperations(old, asList(now), path);
    return operations && { merged: old, operations };
  }
  if (isText(old) && now !== undefined) return null;
  if (key === undefined && !(isMap(old) && isMap(now))) return { merged: now, operations: [] };
  const parts = Object.entries(key ? asList(now) : asMap(now)).map(([name, value]) => {
    if (!key) return smallChange(asMap(old)[name], value, [...path, name]);
    const index = asList(old).findIndex((item) => asMap(item)[key] === asMap(value)[key]);
    const part = smallChange(asList(old)[index], value, [...path, index]);
    // The build must fail, and not patch another item, if the base reorders the list.
    const guard = operation('test', [...path, index, key], asMap(value)[key]);
    return part?.operations.length ? { ...part, operations: [guard, ...part.operations] } : part;
  });
  if (!parts.every((part) => part !== null)) return null;
  const values = parts.map(({ merged }) => merged);
  return {
    merged: key
      ? values
      : Object.fromEntries(Object.keys(asMap(now)).map((name, at) => [name, values[at]])),
    operations: parts.flatMap(({ operations }) => operations),
  };
}

/** A file, a script or a line of options, as opposed to one value. */
function isText(value: unknown): boolean {
  return typeof value === 'string' && /\s/.test(value);
}

/** Items at either end, and the value of an option. */
function listOperations(
  old: readonly unknown[],
  now: readonly unknown[],
  path: YamlPath,
): readonly Operation[] | null {
  const added = now.length - old.length;
  if (added < 0) return null;
  if (old.length > 0 && isDeepStrictEqual(old, now.slice(added)))
    return now.slice(0, added).map((item, index) => operation('add', [...path, index], item));
  const operations: Operation[] = [];
  for (const [index, item] of now.entries()) {
    const option = old[index - 1];
    if (index >= old.length) operations.push(operation('add', [...path, '-'], item));
    else if (isDeepStrictEqual(old[index], item)) continue;
    else if (!/^--[\w-]+$/.test(String(option)) || option !== now[index - 1] || isText(old[index]))
      return null;
    else
      operations.push(
        operation('test', [...path, index - 1], option),
        operation('replace', [...path, index], item),
      );
  }
  return operations;
}

function operation(op: Operation['op'], path: YamlPath, value: unknown): Operation {
  const steps = path.map((step) => String(step).replaceAll('~', '~0').replaceAll('/', '~1'));
  return { op, path: `/${steps.join('/')}`, value };
}
