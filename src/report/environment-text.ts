import type { Report } from '../model/report.ts';

/** `cluster on kind, Redis 7.4.1, Kubernetes v1.33.1`, without what the run never found out. */
export function environmentText({ environment }: Report): string {
  const { topology, provider, redis, kubernetes } = environment;
  const known = (value: string) => value !== 'unknown';
  return [
    [topology, provider].filter(known).join(' on '),
    known(redis) ? `Redis ${redis}` : '',
    known(kubernetes) ? `Kubernetes ${kubernetes}` : '',
  ]
    .filter((part) => part !== '')
    .join(', ');
}
