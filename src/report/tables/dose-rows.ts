import { formatMs } from '../../model/duration.ts';
import type { FaultRecord } from '../../model/fault.ts';

export const doseHeads = ['requests', 'acknowledged', 'p50', 'p99'] as const;

type DoseRow = readonly [period: string, acknowledged: string, p50: string, p99: string];

/** The load before the faults and during this one; empty for a fault without a dose. */
export function doseRows({ dose }: Pick<FaultRecord, 'dose'>): readonly DoseRow[] {
  if (!dose) return [];
  const planned = `${dose.strength ? `${dose.strength} for ` : ''}${formatMs(dose.durationMs)}`;
  const ms = (us: number | null) => (us === null ? '–' : `${(us / 1000).toFixed(1)}ms`);
  const row = (
    period: string,
    { requests, acknowledged, p50Us, p99Us }: typeof dose.during,
  ): DoseRow => [
    period,
    // Rounded down, so that 100 % means all.
    requests === 0
      ? 'none'
      : `${Math.floor((1000 * acknowledged) / requests) / 10} % of ${requests}`,
    ms(p50Us),
    ms(p99Us),
  ];
  return [row('baseline', dose.baseline), row(`in the fault (${planned})`, dose.during)];
}
