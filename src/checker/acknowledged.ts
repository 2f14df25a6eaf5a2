import { sortNearlySorted, type Times } from '../model/ascending.ts';
import { type History, outcomeCodes } from './history.ts';
import type { RunIndex } from './run-index.ts';

/**
 * The end times of each key's acknowledged requests, sorted once for each key because every fault
 * asks for them.
 */
export function acknowledgedTimes(history: History): RunIndex['acknowledgedUs'] {
  let byKey: readonly Times[] | null = null;
  return (name) => {
    byKey ??= timesByKey(history);
    return byKey[history.keys.indexOf(name)] ?? new Float64Array(0);
  };
}

function timesByKey({ size, outcome, key, keys, endUs }: History): readonly Times[] {
  const counts = new Uint32Array(keys.length);
  for (let index = 0; index < size; index++) {
    const code = key[index] ?? 0;
    if (outcome[index] === outcomeCodes.ok) counts[code] = (counts[code] ?? 0) + 1;
  }
  const List = endUs instanceof Uint32Array ? Uint32Array : Float64Array;
  const lists = keys.map((_, code) => new List(counts[code] ?? 0));
  counts.fill(0);
  for (let index = 0; index < size; index++) {
    if (outcome[index] !== outcomeCodes.ok) continue;
    const code = key[index] ?? 0;
    const place = counts[code] ?? 0;
    (lists[code] as Times)[place] = endUs[index] ?? 0;
    counts[code] = place + 1;
  }
  return lists.map(sortNearlySorted);
}
