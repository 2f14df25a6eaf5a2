import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { actionInputs } from '../../../src/action/input-table.ts';
import { helpText } from '../../../src/cli/help.ts';
import { checkLimits } from '../../../src/cli/limits.ts';
import { schemaText } from '../../../src/cli/schema-command.ts';
import { builtFaults } from '../../../src/fault/catalogue.ts';
import { faultLimits } from '../../../src/fault/limits.ts';
import { topologyNames } from '../../../src/model/plan.ts';
import { checkIds } from '../../../src/model/verdict/finding.ts';

/** Goal: what exists in this version is explained, and what does not is not offered. */

const read = (page: string) =>
  readFileSync(join(import.meta.dirname, '../../../docs/reference', page), 'utf8');
const sectionsOf = (page: string) =>
  [...read(page).matchAll(/^## (.+)$/gm)].map(([, name]) => name);

test.each([
  ['faults.md', faultLimits],
  ['checks.md', checkLimits],
])('%s keeps no limits that the source has dropped', (page, table) => {
  const owners = [...read(page).matchAll(/<!-- limits of (\S+):/g)].map(([, id]) => id);
  expect(owners.sort()).toEqual(Object.keys(table).sort());
});

test('docs/reference/checks.md has a section for every check, in the report’s order, and for no other', () => {
  expect(sectionsOf('checks.md')).toEqual([...checkIds]);
});

test('docs/reference/faults.md has a section for every fault, in the order of the help, and for no other', () => {
  expect(sectionsOf('faults.md').slice(1)).toEqual(builtFaults);
});

test('help, inputs and the plan’s schema offer every fault and topology', () => {
  const offers = {
    help: helpText('run', { all: true }),
    inputs: actionInputs.map(({ description }) => description).join('\n'),
    schema: schemaText('plan'),
  };
  for (const [where, text] of Object.entries(offers)) {
    const missing = (name: string) => !new RegExp(`(?<![\\w-])${name}(?![\\w-])`).test(text);
    expect([...builtFaults, ...topologyNames].filter(missing), `${where} lacks`).toEqual([]);
  }
});
