import { causes } from '../../src/checker/causes/catalogue.ts';
import { cell, table } from './table.ts';

/** Every cause of the catalogue, in the order in which they are tried. */
export function causeRows(): string {
  return table(
    ['cause', 'checks', 'required evidence', 'explanation'],
    causes.map(({ id, checks, evidence, explanation, remedy }) => [
      `\`${id}\``,
      checks.map((check) => `\`${check}\``).join(', '),
      cell(`${evidence}.`),
      cell(remedy === undefined ? `${explanation}.` : `${explanation}. ${remedy}.`),
    ]),
  );
}
