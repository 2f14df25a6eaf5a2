import type { RunIndex } from '../../../../../src/checker/run-index.ts';
import type { HostStall } from '../../../../../src/expectations/host-stall.ts';
import type { Span } from '../../../../../src/model/duration.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { FaultTarget } from '../../../../../src/model/fault.ts';
import type { Operation } from '../../../../../src/model/operation.ts';
import type { Finding } from '../../../../../src/model/verdict/finding.ts';
import { loadKeys, ranges, victim } from '../../script-plan.ts';
import { at, initial, request, runIndexOf } from '../../small-index.ts';

/** The tests of this folder give their times in seconds. */
export const us = (seconds: number) => Math.round(seconds * 1e6);

const span = (from: number, to: number): Span => ({ fromUs: us(from), toUs: us(to) });

export const still = (from: number, to: number): HostStall => ({ ...span(from, to), share: 1 });

/** The master of `k1`. `victim` has `hits` and `k0`, and a third one has `k2`. */
export const secondVictim: FaultTarget = {
  ...victim,
  pod: 'redis-1',
  uid: 'uid-1',
  slots: [ranges[1]],
};

export const passed: Finding = {
  id: 'outage-within-budget',
  verdict: 'pass',
  expected: '',
  observed: 'short',
  evidence: [],
};

/** Requests that are acknowledged at once. */
export const served = (key: string, seconds: readonly number[]): Operation[] =>
  seconds.map((second) => request({ key, startUs: us(second), endUs: us(second) }));

export const refused = (key: string, error: string, seconds: readonly number[]): Operation[] =>
  served(key, seconds).map((one) => ({ ...one, outcome: 'rejected', value: null, error }));

/** Served twice a second from 0 to 60 s, except between two moments. */
export function silent(key: string, from: number, to: number): Operation[] {
  const all = Array.from({ length: 120 }, (_, half) => half / 2);
  return served(key, [from, to, ...all.filter((second) => second < from || second > to)]);
}

export const probe = (key: string, ok: boolean) => {
  const slot = loadKeys.find((one) => one.key === key)?.slot ?? 0;
  return { kind: 'probe', key, slot, ok, node: null, error: null, lastOkUs: null } as const;
};

/** A load of these requests that ends at 60 s. */
export function loadOf(
  requests: readonly Operation[],
  events: readonly RunEvent[] = [],
  rate = 40,
): RunIndex {
  const keys = loadKeys.filter(({ key }) => requests.some((one) => one.key === key));
  const drain = at(60_000, { kind: 'phase', name: 'drain', edge: 'begin' });
  return runIndexOf(
    [...keys.map(({ key, slot }) => at(0, initial(key, slot))), ...events, drain],
    requests.map((one, index) => ({ ...one, id: String(index) })),
    (plan) => ({ ...plan, load: { ...plan.load, rate } }),
  );
}
