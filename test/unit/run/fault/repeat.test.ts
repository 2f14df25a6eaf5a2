import { expect, test } from 'vitest';
import { attemptId } from '../../../../src/model/event/fault.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import { areTogether, type FaultPlan, stepsOf } from '../../../../src/model/fault-step.ts';
import { NoFaultTarget } from '../../../../src/run/context.ts';
import {
  type RepeatContext,
  type Repeats,
  repeatMissedReturn,
  repeatUndecided,
} from '../../../../src/run/fault/repeat.ts';
import { clusterTopology } from '../../../../src/topology/cluster/cluster.ts';
import { plan, victim } from '../../checker/script-plan.ts';

/** @param needs how many repeats each undecided fault needs, by its number */
async function run(
  needs: Readonly<Record<number, number>>,
  faults: Partial<FaultPlan> = { attempts: 3 },
  changed: Partial<Repeats> = {},
  events: EventBody[] = [],
) {
  const injected: string[] = [];
  const context = {
    plan: { ...plan, faults: { ...plan.faults, ...faults } },
    topology: clusterTopology,
    recorder: { events, record: (body: EventBody) => events.push(body) },
    progress: { say: () => {} },
  } as unknown as RepeatContext;
  const repeatsOf = (number: string) =>
    events.filter((one) => one.kind === 'repeat' && one.faultId.startsWith(`f${number}.`)).length;
  await repeatUndecided(context, {
    undecided: async () =>
      Object.entries(needs)
        .filter(([number, count]) => repeatsOf(number) < count)
        .map(([number]) => ({ number: Number(number), targets: [victim], checks: ['promotion'] })),
    obstacle: async () => null,
    targets: () => [{ ...victim, pod: 'redis-3' }],
    failover: async (number) => {
      injected.push(attemptId(events, number));
    },
    ...changed,
  });
  const notes = events.flatMap((event) => (event.kind === 'note' ? event.text : []));
  return { injected, notes, events };
}

test('only an undecided fault is repeated, until it is decided and at most twice', async () => {
  expect((await run({})).injected).toEqual([]);
  const { injected, events } = await run({ 1: 9, 3: 1 });
  expect(injected).toEqual(['f1.2', 'f1.3', 'f3.2']);
  expect(events).toContainEqual({ kind: 'repeat', faultId: 'f1.3', repeats: 'f1.2' });
});

test('one attempt, or a stored plan without any, repeats nothing', async () => {
  expect((await run({ 1: 1 }, { attempts: 1 })).injected).toEqual([]);
  expect((await run({ 1: 1 }, {})).injected).toEqual([]);
});

test('nothing is repeated on an unhealthy set-up, or without a target', async () => {
  const unhealthy = await run({ 1: 1, 2: 1 }, undefined, { obstacle: async () => 'unhealthy' });
  expect(unhealthy.injected).toEqual([]);
  expect(unhealthy.notes).toEqual(['f1 is undecided and is not repeated: unhealthy']);
  const targets = () => {
    throw new NoFaultTarget('no majority');
  };
  const untargeted = await run({ 1: 1 }, undefined, { targets });
  expect(untargeted.notes).toEqual(['f1 is undecided and is not repeated: no majority']);
});

test('a fault whose target is now a replica is left, and the next one is repeated', async () => {
  const { injected, notes } = await run({ 1: 1, 2: 1 }, undefined, {
    targets: (number) => [{ ...victim, role: number === 1 ? 'slave' : 'master' }],
  });
  expect(injected).toEqual(['f2.2']);
  expect(notes).toEqual(['f1 is undecided and is not repeated: its target now has another role']);
});

test('faults that overlap are repeated together, apart from their first attempt', async () => {
  const [step] = stepsOf(plan.faults);
  const faults = { ...plan.faults, attempts: 3, steps: [step, { ...step, overlap: true }] };
  const { injected, events } = await run({ 2: 1 }, faults);
  expect(injected).toEqual(['f1.2']);
  expect(attemptId(events, 2)).toBe('f2.2');
  expect(areTogether(faults, 'f1.2', 'f2.2')).toBe(true);
  expect(areTogether(faults, 'f1.2', 'f2')).toBe(false);
});

test('a crash is repeated only on a container that was not killed before', async () => {
  const after = (uid) =>
    run({ 1: 1, 2: 1 }, { attempts: 3, failovers: null, defaultCrash: true }, {}, [
      { kind: 'fault', faultId: 'f2', name: 'process-kill', targets: [{ ...victim, uid }] },
    ]);
  expect(await after(victim.uid)).toMatchObject({
    injected: ['f1.2'],
    notes: [expect.stringContaining('back-off')],
  });
  expect((await after('other')).injected).toEqual(['f1.2', 'f2.2']);
});

test.each([
  [['f1.2', 'f1.3'], 'always misses', { missed: ['f1', 'f1.2', 'f1.3'] }],
  [['f1.2'], 'misses once', { missed: ['f1'] }],
  [[], 'hits', { missed: [] }],
  [[], 'has failed a check', { missed: ['f1'], hasFailed: true }],
  [[], 'leaves the set-up unhealthy', { missed: ['f1'], obstacle: 'unhealthy' }],
])('%j follow an aimed deletion that %s', async (expected, _, how) => {
  const { missed, hasFailed = false, obstacle = null } = how;
  const events = [
    { kind: 'fault', faultId: 'f1', name: 'master-delete', return: 'during-election' },
    { kind: 'fault', faultId: 'f2', name: 'master-delete' },
  ];
  const ask = async ({ name, args }) =>
    name === 'hasMissedReturn' ? missed.includes(args[0]) : hasFailed;
  const context = {
    plan,
    setup: { topology: 'sentinel' },
    recorder: { events, record: (body) => events.push(body), nowUs: () => 0 },
    history: { size: 0, soFar: () => ({}) },
    state: { judge: { ask } },
    progress: { say() {} },
  };
  const injected = [];
  await repeatMissedReturn(context, {
    obstacle: async () => obstacle,
    failover: async (number) => void injected.push(attemptId(events, number)),
  });
  expect(injected).toEqual(expected);
});
