import { formatMs } from '../../model/duration.ts';
import type { Silence, StopModeComparison } from '../../model/report.ts';

/** Compares a graceful shutdown with an abrupt one. */
export function stopModeLines({
  graceful,
  abrupt,
  hooks,
  hookMs,
}: StopModeComparison): readonly string[] {
  const more =
    graceful.totalMs === null || abrupt.totalMs === null ? null : graceful.totalMs - abrupt.totalMs;
  const difference =
    more === null
      ? 'one of the two outages was too short to measure'
      : more === 0
        ? 'both outages are equally long'
        : `with a graceful shutdown the outage is ${formatMs(Math.abs(more))} ${more > 0 ? 'longer' : 'shorter'} than with an abrupt one`;
  return [
    outageLine('graceful shutdown', graceful),
    outageLine('abrupt shutdown', abrupt),
    difference,
    ...(hookMs === null
      ? []
      : [
          `the preStop hook of ${hooks.join(', ')} makes it longer: with it writes stop ${formatMs(hookMs)} earlier before the exit`,
        ]),
  ];
}

function outageLine(how: string, silence: Silence): string {
  const { faults, modes, count, totalMs, beforeMs } = silence;
  const times = count > 1 ? `, mean of ${count}` : '';
  const before = beforeMs === null ? '' : `, ${formatMs(beforeMs)} of it before the exit`;
  return `${how} (${faults.join(', ')}; ${modes.join(', ')}${times}): write outage ${totalMs === null ? '–' : formatMs(totalMs)}${before}`;
}
