import { markdownTable } from '../../src/report/tables/tables.ts';

/** A Markdown table; the cells are Markdown already. */
export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return `${markdownTable(head, rows).join('\n')}\n`;
}

/** Plain text as the content of a cell. */
export function cell(text: string): string {
  return text.replaceAll('|', '\\|');
}
