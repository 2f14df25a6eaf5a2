import * as z from 'zod/mini';

/**
 * The building blocks of report.json. Each part is declared once, and gives its TypeScript type, its
 * JSON Schema and its validation. Outside this folder, import types with `import type`: the pod's
 * bundle must stay free of zod.
 */
type Node<Value = unknown> = z.ZodMiniType<Value>;

export type TypeOf<Schema extends Node> = z.infer<Schema>;

function described<Value>(node: Node<Value>, meta: z.core.GlobalMeta): Node<Value> {
  z.globalRegistry.add(node, meta);
  return node;
}

export const text = (description: string) => described(z.string(), { description });

export const flag = (description: string) => described(z.boolean(), { description });

export const number = (description: string) => described(z.number(), { description });

export const count = (description: string) =>
  described(z.int().check(z.nonnegative()), { description });

export const constant = <const Value extends number>(value: Value, description: string) =>
  described(z.literal(value), { description });

/** A name from a list that later versions may extend, so other names are valid too. */
export const oneOf = <const Name extends string>(names: readonly Name[], description: string) =>
  described(z.string(), { examples: [...names], description }) as Node<Name>;

/** A name from a list that never grows within a `schemaVersion`. */
export const closedSet = <const Name extends string>(names: readonly Name[], description: string) =>
  described(z.enum(names), { description }) as Node<Name>;

export const list = <Item>(item: Node<Item>, description: string): Node<readonly Item[]> =>
  described(z.array(item), { description });

/** What did not happen or is not known is null, never 0 and never left out. */
export const orNull = <Value>(node: Node<Value>): Node<Value | null> =>
  described(z.nullable(node), { description: z.globalRegistry.get(node)?.description });

/** Further properties are allowed, because later versions may add some. */
export const object = <Shape extends Readonly<Record<string, Node>>>(
  description: string,
  shape: Shape,
): Node<Readonly<z.infer<z.ZodMiniObject<Shape>>>> => described(z.object(shape), { description });

/** An object whose property names and values are not ours. */
export const dictionary = (description: string): Node<Readonly<Record<string, unknown>>> =>
  described(z.record(z.string(), z.unknown()), { description });

/** A new property must be optional, or stored reports become invalid. */
export const optional = z.exactOptional;

/** Missing in the first release's reports, but required in the type: `migrateReport` fills it in. */
export const migrated = <Value>(node: Node<Value>) => optional(node) as Node as Node<Value>;

/** A list that the first release stored as one value or null; `migrateReport` makes a list of those. */
export const migratedList = <Item>(item: Node<Item>, description: string) =>
  described(z.union([z.array(item), item, z.null()]), { description }) as Node<readonly Item[]>;

/**
 * A tagged union that later versions may extend. The schema has only what `node` declares, and the
 * type has today's variants.
 */
export const openUnion = <Union extends { readonly kind: string }>(
  node: Node<{ readonly kind: string }>,
) => node as Node<Union>;

/** The JSON Schema (2020-12) of a node. */
export function jsonSchemaOf(node: Node, title: string): Readonly<Record<string, unknown>> {
  const { $schema, ...schema } = z.toJSONSchema(node, {
    io: 'input', // allows further properties
    override: ({ jsonSchema }) => {
      const [first] = jsonSchema.anyOf ?? [];
      if (first && first.description === jsonSchema.description) delete first.description;
      if (jsonSchema.maximum === Number.MAX_SAFE_INTEGER) delete jsonSchema.maximum;
    },
  });
  return { $schema, title, ...schema };
}

/** Where a value first violates a schema, as in `/operations/latencyUs is missing`; null if valid. */
export function firstViolation(node: Node, value: unknown): string | null {
  const issue = z.safeParse(node, value, { reportInput: true }).error?.issues[0];
  if (!issue) return null;
  const place = issue.path.map((key) => `/${String(key)}`).join('') || 'the report';
  if (issue.input === undefined) return `${place} is missing`;
  if (issue.code === 'invalid_value') return `${place} must be one of ${issue.values.join(', ')}`;
  if (issue.code === 'too_small') return `${place} must be at least ${issue.minimum}`;
  if (issue.code !== 'invalid_type') return `${place} is not valid`;
  return `${place} must be of type ${issue.expected === 'int' ? 'integer' : issue.expected}`;
}
