import { formatMs } from '../model/duration.ts';
import type { Silence, StopModeComparison } from '../model/report.ts';

/** Compares a graceful end with an abrupt one, for people. */
export function besideLines({
  graceful,
  abrupt,
  hooks,
  hookMs,
}: StopModeComparison): readonly string[] {
  const more =
    graceful.totalMs === null || abrupt.totalMs === null ? null : graceful.totalMs - abrupt.totalMs;
  const difference =
    more === null
      ? 'one of the two silences was too short to be seen'
      : more === 0
        ? 'both silences are equally long'
        : `when told to stop, writes stop for ${formatMs(Math.abs(more))} ${more > 0 ? 'longer' : 'less'} than without a shutdown`;
  return [
    silenceLine('told to stop', graceful),
    silenceLine('without a shutdown', abrupt),
    difference,
    ...(hookMs === null
      ? []
      : [
          `the preStop hook of ${hooks.join(', ')} makes it longer: with it writes stop ${formatMs(hookMs)} earlier before the exit`,
        ]),
  ];
}

function silenceLine(how: string, silence: Silence): string {
  const { faults, modes, count, totalMs, beforeMs } = silence;
  const times = count > 1 ? `, mean of ${count}` : '';
  const before = beforeMs === null ? '' : `, ${formatMs(beforeMs)} of it before the exit`;
  return `${how} (${faults.join(', ')}; ${modes.join(', ')}${times}): silent for ${totalMs === null ? '–' : formatMs(totalMs)}${before}`;
}
