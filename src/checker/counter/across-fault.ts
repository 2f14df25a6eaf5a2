/** The counter's values on both sides of a fault, which show a reader whether the count went on. */

import { firstFrom } from '../../model/ascending.ts';
import { type FaultRecord, masteredShard } from '../../model/fault.ts';
import { hasJobs } from '../../model/schema/workloads.ts';
import { acknowledgedBy } from '../data/loss-window.ts';
import { isAcknowledged, type OpIndex } from '../history.ts';
import type { RunIndex } from '../run-index.ts';

/** The load's last write before a fault is at most this old, µs. */
const leadUs = 2_000_000;
/** Requests overlap, so an answer that arrives later may have an earlier value. */
const maxOverlap = 16;

/**
 * Left out unless a key of the victim's shard had acknowledged values on both sides.
 * @param podOf the pod of the server that acknowledges writes under this id
 * @param hasLoss the run lost writes, so a step back matters more than the first change of master
 */
export function counterAcross(
  run: RunIndex,
  { id, target }: FaultRecord,
  podOf: (node: string | undefined) => string | undefined,
  hasLoss = false,
): Pick<FaultRecord, 'counter'> {
  const { history, keys } = run;
  const [fault, shard] = [run.faults.find((one) => one.id === id), masteredShard(target)];
  if (!fault || shard === null || hasJobs(run.plan.load.workload)) return {};
  const key = ['hits', ...keys].find((one) => keys.includes(one) && run.covers(shard, one));
  if (key === undefined) return {};
  const [code, writes] = [history.keys.indexOf(key), [] as OpIndex[]];
  const end = firstFrom(history.startUs, fault.endUs);
  for (let at = firstFrom(history.startUs, fault.beginUs - leadUs); at < end; at++) {
    const hasValue = isAcknowledged(history, at) && !Number.isNaN(history.value[at]);
    if (history.key[at] === code && hasValue) writes.push(at);
  }
  const endOf = (index: OpIndex | undefined) => history.endUs[index ?? -1] ?? Number.NaN;
  writes.sort((a, b) => endOf(a) - endOf(b));
  // The sides meet where another server answers, or else at the longest pause.
  const servers = writes.map((index) => acknowledgedBy(history, index));
  const pausesUs = writes.map((index, at) => endOf(index) - endOf(writes[at - 1]) || 0);
  const changed = servers.findIndex((server) => server !== servers[0]);
  const turn =
    changed > 0 ? changed : pausesUs.indexOf(pausesUs.reduce((a, b) => Math.max(a, b), 0));
  if (turn <= 0 || endOf(writes[turn]) < fault.beginUs) return {};
  // If writes never resumed, the longest pause between two of them is not the outage.
  const silentUs = Math.min(fault.endUs, run.load?.toUs ?? 0) - endOf(writes.at(-1));
  if (changed <= 0 && silentUs > (pausesUs[turn] ?? 0)) return {};
  const side = (at: number, from: number, pick: (...values: number[]) => number) => {
    const near = writes.slice(Math.max(0, from), from + maxOverlap);
    const own = near.filter((index) => acknowledgedBy(history, index) === servers[at]);
    const pod = podOf(servers[at]);
    return { value: pick(...own.map((index) => history.value[index] ?? 0)), ...(pod && { pod }) };
  };
  const before = side(turn - 1, turn - maxOverlap, Math.max);
  const after = side(turn, turn, Math.min);
  const drop = hasLoss && after.value > before.value && firstDrop(history, writes);
  if (!drop) return { counter: { key, before, after } };
  const sideOf = (index: OpIndex) => {
    const pod = podOf(acknowledgedBy(history, index));
    return { value: history.value[index] ?? 0, ...(pod && { pod }) };
  };
  return { counter: { key, before: sideOf(drop[0]), after: sideOf(drop[1]) } };
}

/** The highest write so far, and the first that began after its answer and got a lower value. */
function firstDrop(
  { value, startUs, endUs }: RunIndex['history'],
  writes: readonly OpIndex[],
): readonly [OpIndex, OpIndex] | null {
  let highest = writes[0] ?? 0;
  for (const index of writes) {
    if ((value[index] ?? 0) >= (value[highest] ?? 0)) highest = index;
    else if ((startUs[index] ?? 0) > (endUs[highest] ?? 0)) return [highest, index];
  }
  return null;
}
