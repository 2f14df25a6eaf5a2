import type { RouteResult } from '../../model/application/routes.ts';
import { formatMs } from '../../model/duration.ts';
import { firstFew } from '../../model/text/quantity.ts';
import type { Section } from './section.ts';

/** report.json has all rows. */
const maxRows = 8;

/** Clients with equal routes share a row, and changed routes come first. */
export function routeTable(routes: readonly RouteResult[]): Section {
  const isTimed = routes.some(({ outage }) => outage);
  const cellsOf = (route: RouteResult) => [
    route.isLoginAssumed ? `${route.setting} (login not judged)` : route.setting,
    `${route.service ?? '–'}${route.needsClusterClient ? ' (needs a cluster client)' : ''}`,
    route.before,
    route.after ?? '–',
    ...(isTimed ? [routeOutageText(route.outage), keptOutageText(route.keptOutage)] : []),
  ];
  const orderOf = ({ before, after }: RouteResult): number =>
    (after ?? before) === before ? Number(before === 'writes') : -1;
  const worstMs = ({ outage, keptOutage }: RouteResult): number =>
    Math.max(outage?.ms ?? 0, keptOutage?.ms ?? 0);
  const sorted = routes.toSorted((a, b) => orderOf(a) - orderOf(b) || worstMs(b) - worstMs(a));
  const rows = [...Map.groupBy(sorted, (route) => cellsOf(route).join()).values()].map((same) => {
    const [first, ...more] = new Set(same.map(({ workload }) => workload));
    const who = `${first}${more.length > 0 ? ` and ${more.length} more` : ''}`;
    return { name: who, cells: same.slice(0, 1).flatMap(cellsOf) };
  });
  const rest =
    rows.length > maxRows ? `${rows.length - maxRows} more rows are in report.json.` : '';
  const timed = isTimed
    ? 'The outages are those of new connections, and of one that is kept without a timeout. The second is a lower bound, because a library may retry more slowly. '
    : '';
  const policies = [...new Set(routes.flatMap(({ unreadPolicies = [] }) => unreadPolicies))];
  const unread =
    policies.length > 0
      ? `A route is unknown under a policy whose rules are not read: ${firstFew(policies, 3)}. `
      : '';
  const none = 'The manifests show no client of this Redis, so no route was tried.';
  return {
    id: 'routes',
    title: "Your clients' routes",
    caption: `Each route before the first fault, and at its worst after a recovery. ${timed}${unread}${rest}`,
    note: rows.length === 0 ? none : `${unread}${rest}`.trim(),
    heads: [
      'client',
      'setting',
      'Service',
      'before',
      'after',
      ...(isTimed ? ['outage', 'if kept'] : []),
    ],
    rows: rows.slice(0, maxRows),
  };
}

export function routeOutageText(outage: RouteResult['outage']): string {
  if (!outage) return '–';
  return outage.ms === 0 ? 'none' : `${outage.ended ? '' : 'at least '}${formatMs(outage.ms)}`;
}

/** Always a lower bound, because the observer reconnects at once and a library may wait longer. */
export function keptOutageText(outage: RouteResult['keptOutage']): string {
  return routeOutageText(outage && { ...outage, ended: false });
}
