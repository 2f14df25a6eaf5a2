import { asMap } from '../../src/model/json-value.ts';
import type { PlanField } from '../../src/plan/field.ts';
import { planField, planFieldIds } from '../../src/plan/fields.ts';
import { cell, table } from './table.ts';

/** Longer lists of names, such as the faults, stand once, beside their flag. */
const maxNames = 4;

/** Every field of a plan file, then the keys of each list of steps. */
export function planTables(): string {
  const fields = planFieldIds.map(planField);
  const rows = fields.map((field) => [
    `\`${field.path}\``,
    field.flag === null ? '' : `\`--${field.flag}\``,
    cell(valueText(field)),
  ]);
  // These steps have the keys of setup.steps.
  const lists = fields.filter(({ path }) => path !== 'faults.toSteps');
  return [table(['field', 'flag', 'value'], rows), ...lists.flatMap(stepTable)].join('\n');
}

function valueText({ codec }: PlanField<unknown>): string {
  const { expected, names, schema } = codec;
  if (names !== null && names.length > maxNames) {
    return schema.type === 'array' ? "a list of the flag's values" : "one of the flag's values";
  }
  return expected.replace(/^a duration .*/, 'a duration').replace('a list, each text', 'a list');
}

function stepTable({ path, description, codec }: PlanField<unknown>): string[] {
  const keys = Object.entries(asMap(asMap(codec.schema.items).properties));
  if (keys.length === 0) return [];
  const rows = keys.map(([key, schema]) => [`\`${key}\``, cell(String(asMap(schema).description))]);
  const sentence = `${description.charAt(0).toUpperCase()}${description.slice(1)}.`;
  return [`### ${path}\n\n${sentence}\n\n${table(['key', 'meaning'], rows)}`];
}
