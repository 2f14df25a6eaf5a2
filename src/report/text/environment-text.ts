import type { Report } from '../../model/report.ts';
import { formatBytes } from '../../model/size.ts';
import { plural } from './plural.ts';

/** `cluster on kind, Redis 7.4.1, Kubernetes v1.33.1`, without what the run never found out. */
export function environmentText(report: Report, form: 'short' | 'whole' = 'whole'): string {
  const isWhole = form === 'whole';
  const { kubernetes, redisService } = report.environment;
  return [
    serversText(report),
    isWhole && known(kubernetes) ? `Kubernetes ${kubernetes}` : '',
    confinementText(report),
    isWhole && redisService ? `load through Service ${redisService.name}` : '',
    isWhole ? dataText(report) : dataText(report).split(' (')[0],
    generatorsText(report),
  ]
    .filter((part) => part !== '')
    .join(', ');
}

const known = (value: string) => value !== 'unknown';

/** `cluster on kind, Redis 7.4.1`. */
export function serversText({ environment: { topology, provider, redis } }: Report): string {
  const version = known(redis) ? `Redis ${redis}`.replaceAll(/(Redis )?valkey/g, 'Valkey') : '';
  return [[topology, provider].filter(known).join(' on '), version].filter(Boolean).join(', ');
}

/** Names the gaps of which no warning tells, without their advice. */
function confinementText({ confinement, warnings }: Report): string {
  if (!confinement || warnings?.some(({ id }) => id === 'not-confined')) return '';
  const gaps = confinement.gaps.map((gap) => gap.split('; ')[0]);
  return confinement.confined ? 'confined' : `not confined (${gaps.join('; ')})`;
}

function generatorsText({ operations: { generators } }: Report): string {
  if (!generators) return '';
  const { count, clockErrorMs, lost } = generators;
  const errorMs = Math.ceil(clockErrorMs * 10) / 10;
  return `${plural(count, 'generator')} (clock error up to ${errorMs} ms${lost > 0 ? `; ${lost} lost` : ''})`;
}

/** How much data was tested; nothing for a run that ended before, or one of an earlier version. */
function dataText({ data, plan }: Report): string {
  if (!data) return plan.faults.assertOnly ? 'no test data' : '';
  const details = [
    ...(data.keys > 0 ? [`${data.keys.toLocaleString('en')} keys`] : []),
    ...(data.churnedKeys ? [`${data.churnedKeys.toLocaleString('en')} rewrites`] : []),
    ...(data.reason ? [data.reason] : []),
  ];
  return `${data.keys > 0 ? `${formatBytes(data.bytes)} of` : 'no'} test data (${details.join('; ')})`;
}
