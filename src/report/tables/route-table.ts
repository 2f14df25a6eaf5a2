import type { RouteResult } from '../../model/application/routes.ts';
import type { Section } from './section.ts';

/** report.json has all rows. */
const maxRows = 8;

/** Clients with equal routes share a row, and changed routes come first. */
export function routeTable(routes: readonly RouteResult[]): Section {
  const cellsOf = (route: RouteResult) => [
    route.isLoginAssumed ? `${route.setting} (login not judged)` : route.setting,
    route.service ?? '–',
    route.before,
    route.after ?? '–',
  ];
  const orderOf = ({ before, after }: RouteResult): number =>
    (after ?? before) === before ? Number(before === 'writes') : -1;
  const sorted = routes.toSorted((a, b) => orderOf(a) - orderOf(b));
  const rows = [...Map.groupBy(sorted, (route) => cellsOf(route).join()).values()].map((same) => {
    const [first, ...more] = new Set(same.map(({ workload }) => workload));
    const who = `${first}${more.length > 0 ? ` and ${more.length} more` : ''}`;
    return { name: who, cells: same.slice(0, 1).flatMap(cellsOf) };
  });
  const rest =
    rows.length > maxRows ? `${rows.length - maxRows} more rows are in report.json.` : '';
  const none = 'The manifests show no client of this Redis, so no route was tried.';
  return {
    id: 'routes',
    title: "Your clients' routes",
    caption: `Each route before the first fault, and at its worst after a recovery. ${rest}`,
    note: rows.length === 0 ? none : rest,
    heads: ['client', 'setting', 'Service', 'before', 'after'],
    rows: rows.slice(0, maxRows),
  };
}
