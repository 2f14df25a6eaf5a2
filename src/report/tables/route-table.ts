import type { RouteResult } from '../../model/application/routes.ts';
import { escapedCell } from '../markdown.ts';
import { markdownTable, terminalTable } from './tables.ts';

export const routesTitle = "Your clients' routes";
export const routeHeads = ['client', 'setting', 'Service', 'before', 'after'];
/** report.json has all rows. */
const maxRows = 8;

/** Clients with equal routes share a row, and changed routes come first. The text is not escaped. */
export function routeTable(routes: readonly RouteResult[]): {
  readonly rows: readonly (readonly string[])[];
  readonly note: string;
} {
  const cellsOf = (one: RouteResult) => [
    one.isLoginAssumed ? `${one.setting} (login not judged)` : one.setting,
    one.service ?? '–',
    one.before,
    one.after ?? '–',
  ];
  const orderOf = ({ before, after }: RouteResult): number =>
    (after ?? before) === before ? Number(before === 'writes') : -1;
  const sorted = routes.toSorted((a, b) => orderOf(a) - orderOf(b));
  const rows = [...Map.groupBy(sorted, (one) => cellsOf(one).join()).values()].map((same) => {
    const [first, ...more] = new Set(same.map(({ workload }) => workload));
    const who = `${first}${more.length > 0 ? ` and ${more.length} more` : ''}`;
    return [who, ...same.slice(0, 1).flatMap(cellsOf)];
  });
  const rest =
    rows.length > maxRows ? `${rows.length - maxRows} more rows are in report.json.` : '';
  const none = 'The manifests show no client of this Redis, so no route was tried.';
  return { rows: rows.slice(0, maxRows), note: rows.length === 0 ? none : rest };
}

/** For a terminal, without the title. */
export function routeLines(routes?: readonly RouteResult[]): readonly string[] {
  if (!routes) return [];
  const { rows, note } = routeTable(routes);
  return [
    ...(rows.length > 0 ? terminalTable(routeHeads, rows, '  ') : []),
    ...(note ? [`  ${note}`] : []),
  ];
}

export function routesMarkdown(routes?: readonly RouteResult[]): string {
  if (!routes) return '';
  const { rows, note } = routeTable(routes);
  const cells = rows.map((row) => row.map((cell) => escapedCell(cell)));
  const table = rows.length > 0 ? markdownTable(routeHeads, cells).join('\n') : '';
  return [`### ${routesTitle}`, table, note].filter(Boolean).join('\n\n');
}
