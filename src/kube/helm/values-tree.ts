import { UsageError } from '../../model/errors.ts';
import { asList, asMap, isMap, type JsonMap } from '../../model/json-value.ts';
import { parseYaml, type YamlPath } from '../../model/yaml/document.ts';
import { keyExcess, listItems, unescaped } from './chart-values.ts';

/** Helm refuses a larger index too. */
const maxIndex = 65_536;

/** As Helm merges values files: maps key by key, and anything else is replaced. */
export function merged(base: JsonMap, over: JsonMap): JsonMap {
  const entries = Object.entries(over).map(([key, value]) => {
    const old = Object.hasOwn(base, key) ? base[key] : undefined;
    return [key, isMap(old) && isMap(value) ? merged(old, value) : value];
  });
  return { ...base, ...Object.fromEntries(entries) };
}

/** The values in a text; null when it is no YAML map. */
export function parseValues(text: string): JsonMap | null {
  const values = valuesOrProblem(text);
  return typeof values === 'string' ? null : values;
}

/** The values in a text, or what is wrong with it: `is not a YAML map`. */
export function valuesOrProblem(text: string): JsonMap | string {
  try {
    const all = parseYaml(text, '', 'kubernetes').map(({ value }) => value ?? {});
    if (all.every(isMap)) return all.reduce(merged, {});
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    // The parser's other messages could quote a secret.
    if (error.kind === 'over-limit') return `is too large (${error.problem})`;
    if (error.kind === 'pasted') {
      return `is wrong in line ${error.position?.line}: ${error.problem}`;
    }
  }
  return 'is not a YAML map';
}

/** The steps of a key of `--set`, such as `a.b\.c[0]`; null for a key or an index that is too large. */
export function pathOfKey(key: string): YamlPath | null {
  if (keyExcess(key) !== null) return null;
  const path = [...key.matchAll(/\[(\d+)\]|((?:\\.|[^\\.[])+)/gs)].map(([, index, name = '']) =>
    index === undefined ? unescaped(name) : Number(index),
  );
  const isValid = path.every((step) => typeof step === 'string' || step <= maxIndex);
  return isValid && typeof path[0] === 'string' ? path : null;
}

export function keyOfPath(path: YamlPath): string {
  return path
    .map((step) =>
      typeof step === 'number' ? `[${step}]` : `.${step.replaceAll(/[.,=[\\]/g, '\\$&')}`,
    )
    .join('')
    .slice(1);
}

/** What `--set`, or `--set-string` if not `isTyped`, makes of the text after the `=`. */
export function assignedValue(text: string, isTyped: boolean): unknown {
  const one = (item: string) => {
    if (!isTyped) return unescaped(item);
    if (/^(true|false|null)$/i.test(item)) return JSON.parse(item.toLowerCase());
    const isInteger = /^(0|[-+]\d+|[1-9]\d*)$/.test(item) && Number.isSafeInteger(Number(item));
    return isInteger ? Number(item) : unescaped(item);
  };
  return listItems(text)?.map(one) ?? one(text);
}

/** A copy with `value` at `path`, whose parents are made as needed. */
export function withValue(values: JsonMap, path: YamlPath, value: unknown): JsonMap {
  const put = (old: unknown, [step, ...rest]: YamlPath): unknown => {
    if (step === undefined) return value;
    if (typeof step === 'string') return { ...asMap(old), [step]: put(asMap(old)[step], rest) };
    const list = asList(old);
    return Array.from({ length: Math.max(list.length, step + 1) }, (_, index) =>
      index === step ? put(list[index], rest) : (list[index] ?? null),
    );
  };
  return asMap(put(values, path));
}

/** A copy in which each text is replaced. A key stays text. */
export function mapTexts(
  value: unknown,
  change: (text: string, path: YamlPath, isKey: boolean) => unknown,
  path: YamlPath = [],
): unknown {
  if (typeof value === 'string') return change(value, path, false);
  if (Array.isArray(value)) return value.map((item, at) => mapTexts(item, change, [...path, at]));
  if (!isMap(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => [
      String(change(key, [...path, key], true) ?? ''),
      mapTexts(inner, change, [...path, key]),
    ]),
  );
}

/** All that is neither a map nor a list, with its path. */
export function leavesOf(value: unknown, path: YamlPath = []): (readonly [YamlPath, unknown])[] {
  if (Array.isArray(value)) return value.flatMap((item, at) => leavesOf(item, [...path, at]));
  if (!isMap(value)) return [[path, value]];
  return Object.entries(value).flatMap(([key, inner]) => leavesOf(inner, [...path, key]));
}
