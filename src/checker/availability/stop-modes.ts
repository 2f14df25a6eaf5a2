import { isAbrupt, isGraceful } from '../../fault/catalogue.ts';
import type { FaultRecord } from '../../model/fault.ts';
import type { Silence, StopModeComparison } from '../../model/report.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

/**
 * Shorter differences come from the way in which a server stops and from the observer's interval of
 * 100 ms, ms.
 */
const noticeableMs = 500;

/**
 * Compares masters that were told to stop with masters that were not, in the same run: how long
 * their slots took no writes, and how much of that time passed before the exit. Null unless
 * the run has both.
 */
export function compareStopModes(
  { events }: Pick<RunIndex, 'events'>,
  faults: readonly FaultRecord[],
): StopModeComparison | null {
  const masters = faults.filter(
    ({ id, target }, place) =>
      target.role === 'master' && faults.findIndex((one) => one.id === id) === place,
  );
  const graceful = silenceOf(masters.filter((fault) => isGraceful(fault)));
  const abrupt = silenceOf(masters.filter(({ name }) => isAbrupt(name)));
  if (graceful === null || abrupt === null) return null;
  const hooks = [...new Set(ofKind(events, 'pre-stop').flatMap(({ containers }) => containers))];
  const moreMs = (graceful.beforeMs ?? 0) - (abrupt.beforeMs ?? 0);
  const longer = hooks.length > 0 && moreMs > noticeableMs;
  return { graceful, abrupt, hooks, hookMs: longer ? moreMs : null };
}

function silenceOf(faults: readonly FaultRecord[]): Silence | null {
  if (faults.length === 0) return null;
  const mean = (of: (times: FaultRecord['timeline']) => number | null) => {
    const values = faults.flatMap(({ timeline }) => of(timeline) ?? []);
    return values.length === 0
      ? null
      : Math.round(values.reduce((sum, value) => sum + value, 0) / values.length);
  };
  return {
    faults: [...new Set(faults.map(({ name }) => name))],
    modes: [...new Set(faults.map(({ mode }) => mode))],
    count: faults.length,
    totalMs: mean(({ lastAckMs, firstAckMs }) => between(lastAckMs, firstAckMs)),
    beforeMs: mean(({ lastAckMs, firstAckMs, stoppedMs }) =>
      // A master that hands over first can be written to again before it stops.
      stoppedMs === null
        ? null
        : between(lastAckMs, firstAckMs === null ? stoppedMs : Math.min(stoppedMs, firstAckMs)),
    ),
    farewellMs: mean(({ injectedMs, stoppedMs }) => between(injectedMs, stoppedMs)),
  };
}

/** Never below 0, because the two clocks may differ slightly. */
function between(fromMs: number | null, toMs: number | null): number | null {
  return fromMs === null || toMs === null ? null : Math.max(0, toMs - fromMs);
}
