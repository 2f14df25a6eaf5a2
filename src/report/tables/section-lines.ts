import { type Row, resultCells, type Section } from './section.ts';
import { terminalTable } from './tables.ts';

/** A section for a terminal, indented and without its title. */
export function sectionLines({ heads, rows, note, totals = [] }: Section): readonly string[] {
  const grid = rows.map((row) => [row.name, ...resultCells(row), ...row.cells]);
  const remarks = rows.flatMap(remarkLines);
  return [
    ...(rows.length > 0 ? terminalTable(heads, grid) : []),
    ...(note ? [note] : []),
    ...totals,
    ...(remarks.length > 0 ? ['', ...remarks] : []),
  ].map((line) => indented(line).trimEnd());
}

/** A row that passed gets only its summary. */
function remarkLines({ name, verdict, remark }: Row): readonly string[] {
  if (!remark) return [];
  const code = remark.code.flatMap(({ title, snippet }) => [
    `${title}:`,
    ...snippet.text.split('\n').map(indented),
  ]);
  const details = verdict === 'pass' ? [] : [...remark.details, ...code];
  return [`${name}: ${remark.summary}`, ...details.map(indented)];
}

function indented(line: string): string {
  return `  ${line}`;
}
