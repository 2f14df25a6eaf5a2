import type { Outcome } from './trial.ts';

export interface Result extends Omit<Outcome, 'output'> {
  readonly group: string;
}

/** For example "healthy: 38 pass, 2 inconclusive; broken: 27 fail", in the order of first appearance. */
export function summarize(results: readonly Result[]): string {
  const groups = [...Map.groupBy(results, ({ group }) => group)].map(([group, members]) => {
    const counts = [...Map.groupBy(members, ({ label }) => label)].map(
      ([label, same]) => `${same.length} ${label}`,
    );
    return `${group && `${group}: `}${counts.join(', ')}${figuresOf(members)}`;
  });
  return groups.join('; ');
}

function figuresOf(results: readonly Result[]): string {
  const figures = results.flatMap((result) => result.figures ?? []);
  if (figures.length === 0) return '';
  const lost = figures.reduce((sum, { lostWrites }) => sum + lostWrites, 0);
  const outagesMs = figures.flatMap(({ outageMs }) => outageMs ?? []);
  const outage =
    outagesMs.length === 0
      ? ''
      : `, longest outage ${(Math.max(...outagesMs) / 1000).toFixed(1)} s`;
  return ` (${lost} writes lost${outage})`;
}

/**
 * Replaces the last two cells, result and host, of the table row whose first cell is `name`.
 * @throws Error when the page has no such row.
 */
export function withRow(page: string, name: string, cells: readonly [string, string]): string {
  const lines = page.split('\n');
  const index = lines.findIndex((line) => line.startsWith(`| \`${name}\` |`));
  const row = lines[index];
  if (row === undefined) throw new Error(`the page has no row for ${name}`);
  const escaped = cells.map((cell) => cell.replaceAll('|', '&#124;'));
  return lines
    .with(index, `${[...row.split(' | ').slice(0, -2), ...escaped].join(' | ')} |`)
    .join('\n');
}
