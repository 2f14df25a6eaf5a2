import type { Report } from '../../model/report.ts';

/** Says that the load's RTO and RPO are not those of a client that lost its route; null without one. */
export function lostRouteCaveat({ checks, routes = [], plan }: Report): string | null {
  const [client] = checks
    .filter(({ id, verdict }) => id === 'routes-kept' && verdict === 'fail')
    .flatMap(({ subjects = [] }) => subjects);
  if (!client) return null;
  const service = routes.find(
    (one) => one.workload === client.name && one.isPlain && one.before === 'writes',
  )?.service;
  if (service && service === plan.load.through) return null;
  const hint = service ? ` (--through ${service} measures its route)` : '';
  return `for the run's load only, not for ${client.name}${hint}`;
}
