import { warningCatalogue } from '../../src/checker/warnings/catalogue.ts';
import { cell, table } from './table.ts';

/** Every warning of this version. */
export function warningRows(): string {
  return table(
    ['warning', 'what the run saw'],
    Object.entries(warningCatalogue).map(([id, { summary }]) => [`\`${id}\``, cell(summary)]),
  );
}
