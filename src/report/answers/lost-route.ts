import type { Report } from '../../model/report.ts';

/** Says that the load's RTO and RPO are not those of a client that lost its route; null without one. */
export function lostRouteCaveat({ checks, routes = [], plan }: Report): string | null {
  const failed = checks.find(({ id, verdict }) => id === 'routes-kept' && verdict === 'fail');
  const [client] = failed?.subjects ?? [];
  if (!client) return null;
  const service = routes.find(
    (one) => one.workload === client.name && one.isPlain && one.before === 'writes',
  )?.service;
  // The load keeps its own login and database, whichever Service it takes.
  const helps = service && service !== plan.load.through && failed?.cause?.id !== 'route-refused';
  const hint = helps ? ` (--through ${service} measures its route)` : '';
  return `for the run's load only, not for ${client.name}${hint}`;
}
