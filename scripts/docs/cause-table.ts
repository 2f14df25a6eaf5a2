import { causes } from '../../src/checker/causes/catalogue.ts';
import { causeFixes } from '../../src/checker/fixes/catalogue.ts';
import { cell, table } from './table.ts';

/** Every cause of the catalogue, in the order in which they are tried. */
export function causeRows(): string {
  return table(
    ['cause', 'checks', 'required evidence', 'explanation and fix'],
    causes.map(({ id, checks, evidence, explanation }) => [
      `\`${id}\``,
      checks.map((check) => `\`${check}\``).join(', '),
      cell(`${evidence}.`),
      cell(`${explanation}. ${causeFixes[id].summary}.`),
    ]),
  );
}
