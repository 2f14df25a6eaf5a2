import { escapedCell, joinBlocks } from '../markdown.ts';
import { snippetMarkdown } from '../text/fix-text.ts';
import { markedVerdict } from '../verdict-marks.ts';
import { type Row, resultCells, type Section } from './section.ts';
import { markdownTable } from './tables.ts';

export function sectionMarkdown({ title, heads, rows, note = '', totals = [] }: Section): string {
  const grid = rows.map((row) => [
    escapedCell(row.name),
    ...resultCells(row, markedVerdict),
    ...row.cells.map(escapedCell),
  ]);
  return joinBlocks([
    `### ${title}`,
    rows.length > 0 ? markdownTable(heads.map(escapedCell), grid).join('\n') : '',
    note,
    [...totals.map((total) => `- ${total}`), ...rows.flatMap(listItem)].join('\n'),
  ]);
}

function listItem({ name, reason, remark }: Row): readonly string[] {
  const text = remark?.summary ?? reason;
  if (text === undefined) return [];
  const { details = [], code = [] } = remark ?? {};
  return [
    `- **${escapedCell(name)}**: ${escapedCell(text)}`,
    ...details.map((detail) => `  - ${escapedCell(detail)}`),
    ...code.flatMap(({ title, snippet }) => [
      `  - ${title}:`,
      ...snippetMarkdown(snippet).map((line) => `    ${line}`),
    ]),
  ];
}
