import { expect, test } from 'vitest';
import { asList, asMap } from '../../../src/model/json-value.ts';
import { planField, planFieldIds } from '../../../src/plan/fields.ts';
import { type Reach, usesOf } from '../../../src/plan/reach.ts';

/**
 * Goal: every key of a plan file, at any depth, declares what it can reach.
 * Method: compare the declarations with the keys of the plan's JSON Schema.
 */

function undeclared(schema: unknown, reach: Reach | undefined, path: string): string[] {
  if (reach === undefined) return [path];
  const { properties, items, anyOf } = asMap(schema);
  const parts = typeof reach === 'object' ? reach : {};
  return [
    ...[...asList(anyOf), ...(items ? [items] : [])].flatMap((one) => undeclared(one, reach, path)),
    ...Object.entries(asMap(properties)).flatMap(([key, one]) =>
      undeclared(one, parts[key], `${path}.${key}`),
    ),
  ];
}

test('every key of a plan declares its reach', () => {
  const fields = planFieldIds.map(planField);
  expect(fields.flatMap(({ codec, reach, path }) => undeclared(codec.schema, reach, path))).toEqual(
    [],
  );
});

test('a map cannot declare for its keys, and a key without a declaration counts as a program', () => {
  const { schema } = planField('render').codec;
  expect(undeclared(schema, 'nothing', 'render')).toContain('render.command');
  expect(undeclared(schema, { command: 'program', sha256: 'nothing' }, 'render')).toEqual([
    'render.watch',
  ]);
  expect(usesOf({}, { added: 'text' })).toEqual([{ kind: 'program', text: 'text' }]);
});
