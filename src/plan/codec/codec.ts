import { durationPattern, parseDurationMs } from '../../model/duration.ts';
import { describeValue } from '../../model/json-value.ts';
import { parseSizeBytes, sizeArgument, sizePattern } from '../../model/size.ts';
import { didYouMean, sharingWords } from '../../model/text/suggestion.ts';
import { parseBoolean } from '../boolean.ts';
import type { PartsReach } from '../reach.ts';

export type JsonSchema = Readonly<Record<string, unknown>>;

/** How one kind of setting is read from a plan file or a flag, and written back. */
export interface Codec<T> {
  /** Describes a valid value: `one of auto, none`, `a whole number from 1 to 1000`. */
  readonly expected: string;
  readonly schema: JsonSchema;
  /** Undefined when the value is invalid. */
  fromYaml(value: unknown): T | undefined;
  fromText(text: string): T | undefined;
  toYaml(value: T): unknown;
  /** Combines several flags into one value; null when repeating the flag is an error. */
  readonly join: ((values: readonly T[]) => T) | null;
  /** The only allowed words for the value or for a list's items; null when any is allowed. */
  readonly names: readonly string[] | null;
  /** A wrong value may contain a password, so messages must never repeat it. */
  readonly secret: boolean;
  /** For a map, or a list of maps: what each key can reach. */
  readonly parts?: PartsReach | undefined;
  /** For a value with parts: what is wrong, and where in the value; null when nothing is. */
  problem?(value: unknown): {
    readonly path: readonly (string | number)[];
    /** The last key of the path is wrong, and not its value. */
    readonly atKey?: boolean;
    readonly message: string;
  } | null;
  /** `; did you mean X?` for an invalid value, or nothing. */
  hint(value: unknown): string;
}

/** A wrong value of a plan file. A text may hold a secret, but a number is shown beside its range. */
export function describeGiven(value: unknown, expected = ''): string {
  if (typeof value === 'number') return String(value);
  return expected.startsWith(describeValue(value)) ? 'something else' : describeValue(value);
}

const plain = {
  join: null,
  names: null,
  secret: false,
  hint: () => '',
  toYaml: (value: unknown) => value,
};

/** @param expected stands in for a list of names that is too long to read */
export function choice<const T extends string>(
  names: readonly T[],
  expected = `one of ${names.join(', ')}`,
): Codec<NoInfer<T>> {
  const find = (value: unknown) => names.find((name) => name === value);
  return {
    ...plain,
    expected,
    names,
    schema: { type: 'string', enum: names },
    fromYaml: find,
    fromText: find,
    hint: (value) =>
      typeof value === 'string' ? didYouMean(value, names) || sharingWords(value, names) : '',
  };
}

/** A text that is not blank; `test` may restrict it further. */
export function text(
  options: { expected?: string; test?: (text: string) => boolean } = {},
): Codec<string> {
  const read = (value: unknown) =>
    typeof value === 'string' && value.trim() !== '' && (options.test?.(value) ?? true)
      ? value
      : undefined;
  return {
    ...plain,
    expected: options.expected ?? 'text',
    schema: { type: 'string', minLength: 1 },
    fromYaml: read,
    fromText: read,
  };
}

/**
 * One path or several. The value is one text with a path on each line, because reports and stored
 * plans have a text here. Commas do not separate, because paths and globs may contain them.
 */
export function paths(): Codec<string> {
  const one = text();
  const read = (value: unknown) => {
    const items = (Array.isArray(value) ? value : [value]).map(one.fromYaml);
    if (items.length === 0 || items.includes(undefined)) return undefined;
    const lines = items.join('\n').split('\n');
    return lines.flatMap((line) => line.trim() || []).join('\n');
  };
  return {
    ...plain,
    expected: 'a path, or a list of paths',
    schema: { anyOf: [one.schema, { type: 'array', minItems: 1, items: one.schema }] },
    fromYaml: read,
    fromText: read,
    join: (values) => values.join('\n'),
  };
}

export function integer(min: number, max: number): Codec<number> {
  const read = (value: unknown) =>
    typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max
      ? value
      : undefined;
  return {
    ...plain,
    expected: `a whole number from ${min} to ${max}`,
    schema: { type: 'integer', minimum: min, maximum: max },
    fromYaml: read,
    fromText: (value) => (/^\d+$/.test(value) ? read(Number(value)) : undefined),
  };
}

/** Any number above 0. */
export function positive(max: number): Codec<number> {
  const read = (value: unknown) =>
    typeof value === 'number' && value > 0 && value <= max ? value : undefined;
  return {
    ...plain,
    expected: `a number above 0, at most ${max}`,
    schema: { type: 'number', exclusiveMinimum: 0, maximum: max },
    fromYaml: read,
    fromText: (value) => (/^\d*\.?\d+$/.test(value) ? read(Number(value)) : undefined),
  };
}

/** A duration above 0 with its unit; the value is in whole ms. */
export function duration(): Codec<number> {
  const read = (value: unknown) => {
    const ms = typeof value === 'string' ? parseDurationMs(value) : null;
    return ms !== null && ms > 0 ? ms : undefined;
  };
  return {
    ...plain,
    expected: 'a duration above 0 with its unit, e.g. 500ms, 5s, 2m',
    schema: { type: 'string', pattern: durationPattern.source },
    fromYaml: read,
    fromText: read,
    toYaml: (ms) => (ms % 1000 === 0 ? `${ms / 1000}s` : `${ms}ms`),
    hint: (value) =>
      /^\d+(\.\d+)?$/.test(String(value)) && Number(value) > 0
        ? `; did you mean ${value}s or ${value}ms?`
        : '',
  };
}

/** 0, or a size of at most 1Ti with its unit; the value is in bytes. */
export function size(): Codec<number> {
  const read = (value: unknown) => {
    const bytes = typeof value === 'string' || value === 0 ? parseSizeBytes(String(value)) : null;
    return bytes !== null && bytes <= 2 ** 40 ? bytes : undefined;
  };
  return {
    ...plain,
    expected: '0, or a size of at most 1Ti with its unit, e.g. 64Mi, 4Gi',
    schema: { anyOf: [{ type: 'string', pattern: sizePattern.source }, { const: 0 }] },
    fromYaml: read,
    fromText: read,
    toYaml: sizeArgument,
    hint: (value) => {
      const [, number, unit = 'M'] = /^(\d+(?:\.\d+)?) ?([kmg])?i?b?$/i.exec(String(value)) ?? [];
      const meant = `${number}${unit.toUpperCase()}i`;
      return read(meant) === undefined ? '' : `; did you mean ${meant}?`;
    },
  };
}

export function flag(): Codec<boolean> {
  return {
    ...plain,
    expected: 'true or false',
    schema: { type: 'boolean' },
    fromYaml: (value) => (typeof value === 'boolean' ? value : undefined),
    fromText: parseBoolean,
  };
}

/** A list. As a flag its items are separated by commas or line ends, and several flags add up. */
export function listOf<T>(item: Codec<T>): Codec<readonly T[]> {
  const readAll = <V>(values: readonly V[], read: (value: V) => T | undefined) => {
    const items = values.map(read);
    return items.some((entry) => entry === undefined) ? undefined : (items as T[]);
  };
  return {
    ...plain,
    expected: `a list, each ${item.expected}`,
    names: item.names,
    schema: { type: 'array', items: item.schema },
    fromYaml: (value) => (Array.isArray(value) ? readAll(value, item.fromYaml) : undefined),
    fromText: (value) => {
      const texts = value.split(/[,\n]/).map((entry) => entry.trim());
      return readAll(
        texts.filter((entry) => entry !== ''),
        item.fromText,
      );
    },
    toYaml: (values) => values.map(item.toYaml),
    join: (values) => values.flat(),
    hint: (value) => {
      const values: unknown[] = Array.isArray(value) ? value : String(value).split(/[,\n]/);
      return values.map(item.hint).find((hint) => hint !== '') ?? '';
    },
  };
}
