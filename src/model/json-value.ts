/** A JSON object with unknown fields. */
export type JsonMap = Readonly<Record<string, unknown>>;

export function isMap(value: unknown): value is JsonMap {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** The value if it is a map, otherwise an empty map, for tolerant reading. */
export function asMap(value: unknown): JsonMap {
  return isMap(value) ? value : {};
}

/** The value if it is a list, otherwise an empty list. */
export function asList(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export function asText(value: unknown): string | null {
  return typeof value === 'string' ? value : null;
}

/** The value at a path of keys, or undefined. */
export function valueAt(value: unknown, path: readonly string[]): unknown {
  return path.reduce<unknown>((current, key) => asMap(current)[key], value);
}

/**
 * A copy with the value at `path` replaced by `change(old)`. If a parent does not exist, nothing is
 * changed.
 */
export function changeAt(
  value: JsonMap,
  path: readonly string[],
  change: (old: unknown) => unknown,
): JsonMap {
  const [key, ...rest] = path;
  if (key === undefined) return value;
  if (rest.length === 0) return { ...value, [key]: change(value[key]) };
  const inner = value[key];
  return isMap(inner) ? { ...value, [key]: changeAt(inner, rest, change) } : value;
}

/** A value's type for an error message. The value itself may be a secret. */
export function describeValue(value: unknown): string {
  if (value === null || value === undefined) return 'nothing';
  if (Array.isArray(value)) return 'a list';
  if (isMap(value)) return 'a map';
  if (typeof value === 'string') return value === '' ? 'an empty text' : 'a text';
  return typeof value === 'number' && !Number.isInteger(value) ? 'a fraction' : `a ${typeof value}`;
}

/**
 * JSON with sorted keys and no blanks, so that equal values have equal texts; `undefined` for
 * undefined.
 */
export function canonicalJson(value: unknown): string {
  const text: string | undefined = JSON.stringify(value, (_, inner: unknown) =>
    isMap(inner)
      ? Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)))
      : inner,
  );
  return text ?? 'undefined';
}

/** Like valueAt, for a path that may lead through lists. */
export function fieldAt(value: unknown, path: readonly (string | number)[]): unknown {
  return path.reduce(
    (inner, step) => (typeof step === 'number' ? asList(inner)[step] : asMap(inner)[step]),
    value,
  );
}

/** JSON Merge Patch (RFC 7386): maps are merged, and null removes a key. */
export function merged(target: unknown, patch: JsonMap): JsonMap {
  const result = new Map(Object.entries(asMap(target)));
  for (const [key, value] of Object.entries(patch)) {
    if (value === null) result.delete(key);
    else result.set(key, isMap(value) ? merged(result.get(key), value) : value);
  }
  return Object.fromEntries(result);
}

/** The texts under the matching keys, at any depth. */
export function valuesAt(value: unknown, key: RegExp): string[] {
  if (!isMap(value) && !Array.isArray(value)) return [];
  return Object.entries(value).flatMap(([name, inner]) =>
    key.test(name) && inner ? [inner].flat().map(String) : valuesAt(inner, key),
  );
}

/** Every text within a value, however deep. */
export function textsIn(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(textsIn) : [];
}
