import { isMap } from '../../model/json-value.ts';
import { closestName } from '../../model/text/suggestion.ts';
import type { Reach } from '../reach.ts';
import { type Codec, describeGiven, type JsonSchema } from './codec.ts';

/** One key of a map in a list. */
interface MapField<T> {
  /** Its key in the plan file. */
  readonly key: string;
  readonly codec: Codec<T>;
  readonly reach: Reach;
  readonly description: string;
  /** The value that means the same as leaving the key out. */
  readonly idle?: T;
}

type MapFieldsOf<V> = {
  readonly [K in keyof V]-?: MapField<NonNullable<V[K]>>;
};

type Problem = ReturnType<NonNullable<Codec<unknown>['problem']>>;

/** How a list of maps is described and checked. */
interface MapsOptions {
  /** Keys that people may write instead of the right ones. */
  readonly aliases?: Readonly<Record<string, string>>;
  /**
   * Why the keys of one map contradict each other although each is valid; null when they do not.
   */
  conflict?(map: Readonly<Record<string, unknown>>): string | null;
}

const onlyInFiles = {
  fromText: () => undefined,
  join: null,
  names: null,
  secret: false,
  hint: () => '',
};

/** A map of settings, which only a plan file can have. A setting that it leaves out is absent. */
export function mapOf<V extends object>(fields: MapFieldsOf<V>, options: MapsOptions): Codec<V> {
  const table = Object.entries(fields) as [string, MapField<unknown>][];
  const keys = table.map(([, { key }]) => key);
  const expected = `a map of ${keys.join(', ')}`;

  const problem = (step: unknown): Problem => {
    if (!isMap(step))
      return { path: [], message: `expected ${expected}, got ${describeGiven(step)}` };
    for (const [key, value] of Object.entries(step)) {
      const codec = table.find(([, field]) => field.key === key)?.[1].codec;
      if (!codec) {
        const near = options.aliases?.[key] ?? closestName(key, keys);
        const hint = near ? `; did you mean ${near}?` : '';
        const message = `unknown key ${key}${hint} (there are: ${keys.join(', ')})`;
        return { path: [key], atKey: true, message };
      }
      if (value === null || codec.fromYaml(value) !== undefined) continue;
      const got = `got ${describeGiven(value, codec.expected)}${codec.hint(value)}`;
      return { path: [key], message: `expected ${codec.expected}, ${got}` };
    }
    const conflict = options.conflict?.(step) ?? null;
    return conflict === null ? null : { path: [], message: conflict };
  };

  const read = (step: Readonly<Record<string, unknown>>) =>
    Object.fromEntries(
      table.flatMap(([id, { key, codec }]) => {
        const value = step[key] ?? null;
        return value === null ? [] : [[id, codec.fromYaml(value)]];
      }),
    ) as V;

  const write = (step: V) =>
    Object.fromEntries(
      table.flatMap(([id, { key, codec, idle }]) => {
        const value: unknown = Reflect.get(step, id) ?? null;
        const none = Array.isArray(value) && value.length === 0;
        return value === null || value === idle || none ? [] : [[key, codec.toYaml(value)]];
      }),
    );

  return {
    ...onlyInFiles,
    expected,
    schema: schemaOf(table),
    parts: Object.fromEntries(table.map(([, { key, reach }]) => [key, reach])),
    fromYaml: (value) => (isMap(value) && problem(value) === null ? read(value) : undefined),
    toYaml: write,
    problem,
  };
}

/** A list of steps, each a map of settings. */
export function stepList<V extends object>(
  fields: MapFieldsOf<V>,
  options: MapsOptions,
): Codec<readonly V[]> {
  const one = mapOf(fields, options);
  const expected = `a list of steps, each ${one.expected}`;

  /** The first mistake in the list, with its place; null when there is none. */
  const problem = (value: unknown): Problem => {
    if (!Array.isArray(value) || value.length === 0) {
      return { path: [], message: `expected ${expected}, got ${describeGiven(value)}` };
    }
    for (const [index, step] of value.entries()) {
      if (!isMap(step)) {
        const message = `expected a step (${one.expected}), got ${describeGiven(step)}`;
        return { path: [index], message };
      }
      const wrong = one.problem?.(step);
      if (wrong) return { ...wrong, path: [index, ...wrong.path] };
    }
    return null;
  };

  return {
    ...onlyInFiles,
    expected,
    schema: { type: 'array', minItems: 1, items: one.schema },
    parts: one.parts,
    fromYaml: (value) =>
      problem(value) === null && Array.isArray(value)
        ? value.flatMap((step) => one.fromYaml(step) ?? [])
        : undefined,
    toYaml: (list) => list.map(one.toYaml),
    problem,
  };
}

function schemaOf(table: readonly (readonly [string, MapField<unknown>])[]): JsonSchema {
  return {
    type: 'object',
    additionalProperties: false,
    properties: Object.fromEntries(
      table.map(([, { key, codec, description }]) => [
        key,
        { description, anyOf: [codec.schema, { type: 'null' }] },
      ]),
    ),
  };
}
