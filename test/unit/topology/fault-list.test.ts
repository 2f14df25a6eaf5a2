import { expect, test } from 'vitest';
import type { RunEvent } from '../../../src/model/event.ts';
import type { FaultPlan } from '../../../src/model/fault-step.ts';
import { clusterTopology } from '../../../src/topology/cluster/cluster.ts';
import {
  sentinelTopology,
  standaloneTopology,
} from '../../../src/topology/replication/replication.ts';
import { plan } from '../checker/script-plan.ts';
import { listedFaults, listOf } from './listed-faults.ts';

const snapshot = (mayForget: boolean | null, persists = true) =>
  ({ kind: 'snapshot', stage: 'before', faultId: 'f1', uid: 'a', mayForget, persists }) as RunEvent;
const usual = {
  ...plan,
  setup: { ...plan.setup, topology: null },
  faults: { ...plan.faults, failovers: null },
};

const deletionsOf = (given, topology = sentinelTopology) =>
  listedFaults(given, topology).map((step) => step.return ?? step.hold);

/** The number of the deletion that has lost the plan's hold. */
const plainDelete = (given, topology, events) =>
  listedFaults(given, topology, events).findIndex(({ hold }) => hold !== given.faults.hold) + 1 ||
  null;

test('with Sentinels, the master returns during the election, at once and after the promotion', () => {
  expect(deletionsOf(usual)).toEqual(['during-election', 'none', 'auto']);
  expect(deletionsOf(usual, clusterTopology)).toEqual(['auto']);
});

test.each([
  [{ faults: { ...usual.faults, named: true } }, ['none', 'auto', 'auto']],
  [{ provider: { ...usual.provider, name: 'kubeconfig' } }, ['none', 'auto', 'auto']],
  [{ setup: { ...usual.setup, existing: true } }, ['auto', 'auto', 'auto']],
  [{ faults: { ...usual.faults, failovers: 2 } }, ['auto', 'auto']],
  [{ faults: { ...usual.faults, hold: 'none' } }, ['none', 'none', 'none']],
])('no return is aimed in plan %#', (change, expected) => {
  expect(deletionsOf({ ...usual, ...change })).toEqual(expected);
});

test('is the second fault with Sentinels and an extra one in a cluster', () => {
  const events = [snapshot(false), snapshot(true)];
  expect(plainDelete(usual, sentinelTopology, events)).toBe(2);
  expect(plainDelete(usual, clusterTopology, events)).toBe(2);
});

test.each([false, null])('is one of the three with Sentinels when mayForget is %s', (mayForget) => {
  expect(plainDelete(usual, sentinelTopology, [snapshot(mayForget)])).toBe(2);
  expect(listedFaults(usual, sentinelTopology, [snapshot(mayForget)]).length).toBe(3);
});

test('is skipped in a cluster with persistence or unknown settings, and without failover', () => {
  expect(plainDelete(usual, clusterTopology, [snapshot(false)])).toBeNull();
  expect(plainDelete(usual, clusterTopology, [snapshot(null)])).toBeNull();
  expect(plainDelete(usual, standaloneTopology, [snapshot(true)])).toBeNull();
});

test('is skipped when the plan chooses its faults', () => {
  const given: readonly Partial<FaultPlan>[] = [
    { failovers: 3 },
    { minutes: 5 },
    { name: 'process-kill' },
    { hold: 'none' },
  ];
  for (const one of given) {
    expect(
      plainDelete({ ...usual, faults: { ...usual.faults, ...one } }, sentinelTopology, [
        snapshot(true),
      ]),
    ).toBeNull();
  }
});

test('is skipped on an existing set-up, whose data is real', () => {
  const existing = { ...usual, setup: { existing: true } };
  expect(plainDelete(existing, sentinelTopology, [snapshot(true)])).toBeNull();
});

test('is not required of reports from versions that always held', () => {
  const { mayForget: _, ...old } = snapshot(null, false) as RunEvent & { mayForget: null };
  expect(listedFaults(usual, clusterTopology, [old as RunEvent]).length).toBe(1);
  expect(listedFaults(usual, clusterTopology, [snapshot(true)]).length).toBe(2);
});

test('a default deletion is listed with the hold that its pod allowed', () => {
  const plain = { kind: 'fault', stage: 'inject', faultId: 'f1', hold: 'none' } as RunEvent;
  const [first] = listOf(usual, sentinelTopology, [plain]).steps;
  expect([first?.hold, first?.return]).toEqual(['none', undefined]);
});

test.each([
  ['the default faults', {}, true],
  ['a named fault', { faults: { ...usual.faults, named: true } }, false],
  ['an existing set-up', { setup: { ...usual.setup, existing: true } }, false],
  ['an expected failure', { assert: { ...usual.assert, mustFail: ['no-ghosts'] } }, false],
])('a Sentinel with a pod of its own is deleted with %s: %j', (_, change, isDeleted) => {
  const given = { ...usual, faults: { ...usual.faults, defaultCrash: true }, ...change };
  const deletes = (events) =>
    listedFaults(given, sentinelTopology, events).at(-2)?.fault === 'sentinel-delete';
  expect([deletes([{ kind: 'sentinel-pods' }]), deletes([])]).toEqual([isDeleted, false]);
});
