/** A JSON Schema node (2020-12), limited to what we use. */
export type SchemaNode = Readonly<Record<string, unknown>>;

export const text = (description: string): SchemaNode => ({ type: 'string', description });

/** A name from a list that later versions may extend, so other names are valid too. */
export const oneOf = (values: readonly string[], description: string): SchemaNode => ({
  type: 'string',
  examples: values,
  description,
});

/** A name from a list that never grows within a `schemaVersion`. */
export const closedSet = (values: readonly string[], description: string): SchemaNode => ({
  type: 'string',
  enum: values,
  description,
});

export const flag = (description: string): SchemaNode => ({ type: 'boolean', description });

export const count = (description: string): SchemaNode => ({
  type: 'integer',
  minimum: 0,
  description,
});

export const number = (description: string): SchemaNode => ({ type: 'number', description });

export const list = (items: SchemaNode, description: string): SchemaNode => ({
  type: 'array',
  items,
  description,
});

/**
 * The same node, or null: what did not happen or is not known is never written as 0 and never left
 * out.
 */
export const orNull = (node: SchemaNode): SchemaNode => {
  const { description, ...rest } = node;
  return { anyOf: [rest, { type: 'null' }], description };
};

/**
 * All properties are required except the named ones. Further properties are allowed, because later
 * versions may add some. A property that is added must be optional, or stored reports become invalid.
 */
export const object = (
  description: string,
  properties: Readonly<Record<string, SchemaNode>>,
  optional: readonly string[] = [],
): SchemaNode => ({
  type: 'object',
  description,
  properties,
  required: Object.keys(properties).filter((name) => !optional.includes(name)),
});
