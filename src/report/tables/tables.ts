type Row = readonly (string | number)[];

/** The lines of a Markdown table. Cells are Markdown already: others' text needs `escapedCell`. */
export function markdownTable(heads: Row, rows: readonly Row[]): readonly string[] {
  const line = (cells: Row) => `| ${cells.join(' | ')} |`;
  return [line(heads), `|${'---|'.repeat(heads.length)}`, ...rows.map(line)];
}

/** The lines of a table for a terminal, with each column as wide as its widest cell. */
export function terminalTable(
  heads: readonly string[],
  rows: readonly (readonly string[])[],
  indent = '',
): readonly string[] {
  const grid = [heads, ...rows];
  const widths = heads.map((_, column) => Math.max(...grid.map((row) => row[column]?.length ?? 0)));
  return grid.map((row) => {
    const cells = row.map((cell, column) => cell.padEnd(widths[column] ?? 0));
    return `${indent}${cells.join('  ')}`.trimEnd();
  });
}
