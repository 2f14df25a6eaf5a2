import { type History, outcomeCodes } from './history.ts';
import type { RunIndex } from './run-index.ts';

/**
 * The end times of each key's acknowledged requests, sorted once for each key because every fault
 * asks for them.
 */
export function acknowledgedTimes(history: History): RunIndex['acknowledgedUs'] {
  const known = new Map<string, Float64Array>();
  return (name) => {
    const ready = known.get(name);
    if (ready) return ready;
    const { size, outcome, key, endUs } = history;
    const code = history.keys.indexOf(name);
    const counts = (index: number) => outcome[index] === outcomeCodes.ok && key[index] === code;
    let count = 0;
    for (let index = 0; index < size; index++) if (counts(index)) count++;
    const times = new Float64Array(count);
    let at = 0;
    for (let index = 0; index < size; index++) {
      if (counts(index)) times[at++] = endUs[index] ?? 0;
    }
    known.set(name, times.sort());
    return times;
  };
}
