/** A run with one fault, cheap enough to build for each row of a table. Times are seconds. */

import { acknowledgedTimes } from '../../../../src/checker/acknowledged.ts';
import { historyOf } from '../../../../src/checker/history.ts';
import { inOrder } from '../../../../src/checker/run-index.ts';
import { listOf } from '../../topology/listed-faults.ts';
import { podOf } from '../../topology/replication-world.ts';
import { us } from './outage/requests.ts';
import { masterAt, sentinelFault, sentinelIndex, unseenMoments } from './victim/sentinel-index.ts';

export const master = masterAt(0);
export const replica = masterAt(1, { role: 'slave' });

export const span = (from, to) => ({ fromUs: us(from), toUs: us(to) });
export const times = (count, second) => Array(count).fill(second);
export const steps = (from, to, step = 1) =>
  Array.from({ length: Math.round((to - from) / step) + 1 }, (_, at) => from + at * step);

export const event = (second, kind, body = {}) => ({
  atUs: us(second),
  kind,
  faultId: 'f1',
  ...body,
});
export const view = (second, seen, change = {}) =>
  event(second, 'view', { view: { ...seen, ...change } });
export const pod = (second, index, change = {}, part = 'redis') =>
  event(second, 'pod', { part, pod: podOf(index, change) });
export const gone = (second, index = 0) => event(second, 'pod-gone', { uid: `uid-${index}` });
export const write = (second, ok, key = 'hits') =>
  event(second, 'probe', { key, ok, lastOkUs: us(second - 1) });
export const pressure = (second) => event(second, 'host', { cpuPressure: 1 });

/** The run stops the server, and sees it start again. */
export const restart = (from, to, change = {}) =>
  event(to, 'disk-recovery', { wait: 'restart', fromUs: us(from), ...change });

export const heldUntil = (second) => ({
  held: true,
  releaseUs: us(second),
  releasedUs: us(second),
});

/** One generator pod, which sends the requests of all keys. */
export const generator = (change = {}, clockErrorUs = 0) => ({
  pods: [
    { keys: new Set(['hits', 'k1']), reportedUntilUs: 60e6, unreported: 0, lost: null, ...change },
  ],
  clockErrorUs,
  stalls: [],
});

const empty = sentinelIndex();
const deleted = sentinelFault({ endUs: 60e6 });
const covers = (shard, key) => (shard === 'mymaster') === (key === 'hits');

/**
 * The load runs from 0 to 60 s, and the master of `hits` is deleted at 10 s. Other keys belong to
 * another shard. Sentinels promote within 4 to 7 s, so the default budget is 10 s.
 *
 * `beside` adds an overlapping fault and `next` a later one. `more` adds to `events`. Other fields
 * replace those of the run's index. Later changes win, and those of `fault` and `moments` are merged.
 */
export function scene(...changes) {
  const merged = (field) => Object.assign({}, ...changes.map((change) => change[field]));
  const {
    events = [],
    more = [],
    requests = [],
    budgetMs = null,
    awayMs = null,
    subscribers,
    beside,
    next,
    ...rest
  } = Object.assign({}, ...changes);
  const fault = { ...deleted, ...merged('fault') };
  const second = beside ?? next;
  const history = historyOf(requests.flat().map((one, id) => ({ ...one, id: `${id}` })));
  const plan = {
    ...empty.plan,
    assert: { ...empty.plan.assert, outageBudgetMs: budgetMs, subscribers },
    faults: {
      ...empty.plan.faults,
      awayMs,
      ...(beside && { steps: [{}, { overlap: true }] }),
    },
  };
  const run = {
    ...empty,
    plan,
    faultList: listOf(plan),
    topology: { ...empty.topology, covers },
    covers,
    events: inOrder([...events, ...more]),
    history,
    keys: history.keys,
    slotOf: new Map(history.keys.map((key, slot) => [key, slot])),
    acknowledgedUs: acknowledgedTimes(history),
    load: span(0, 60),
    endUs: 60e6,
    faults: second ? [fault, { ...deleted, id: 'f2', ...second }] : [fault],
    gaps: null,
    historyIncomplete: null,
    ...rest,
  };
  const moments = { ...unseenMoments, ...merged('moments') };
  const victims = fault.targets.map((target) => ({ target, moments }));
  return { run, fault, moments, victims, target: fault.targets[0] };
}
