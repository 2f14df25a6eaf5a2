import { lintRules } from '../../src/lint/catalogue.ts';
import { cell, table } from './table.ts';

/** Every lint rule of this version. */
export function lintRows(): string {
  return table(
    ['rule', 'what it finds', 'fix', 'flags of the run that confirms it'],
    lintRules.map(({ id, description, fix, confirm }) => [
      `\`${id}\``,
      cell(description),
      cell(fix.summary),
      `\`${confirm}\``,
    ]),
  );
}
