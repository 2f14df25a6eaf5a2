import { expect, test } from 'vitest';
import { budgetOf } from '../../../src/checker/availability/outage/budget.ts';
import { lossWindows } from '../../../src/checker/data/loss-window.ts';
import { withClaims } from '../../../src/checker/expectations.ts';
import { notInjectedFindings } from '../../../src/checker/guards/landed.ts';
import { ledgerCounter } from '../../../src/checker/loads/ledger-counter/workload.ts';
import type { IndexedFault, RunIndex } from '../../../src/checker/run-index.ts';
import { recoveryMs } from '../../../src/checker/structure/convergence.ts';
import { storageOf } from '../../../src/checker/structure/storage.ts';
import type { RunEvent } from '../../../src/model/event.ts';
import { type FaultStep, stepsOf } from '../../../src/model/fault-step.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { sentinelTopology } from '../../../src/topology/replication/replication.ts';
import { serverView, unreachable, worldOf } from '../topology/replication-world.ts';
import {
  at,
  indexedFault,
  initial,
  lossWindowAt,
  noMoments,
  request,
  runIndexOf,
} from './small-index.ts';
import { bareIndex, overlapPlan, passedFinding, us, viewAt } from './structure/bare-index.ts';

const before = worldOf();
const traits = {
  losses: 'none',
  takeover: 'when-held',
  refusesWrites: false,
  joint: true,
} as const;
const deleted = (id: string, pod: number, seconds: number): IndexedFault =>
  indexedFault({
    id,
    traits,
    before,
    beginUs: us(seconds),
    targets: sentinelTopology.targets(before).slice(pod, pod + 1),
  });
/** A replica goes at 10 s and the master at 15 s. redis-1 survives. */
const first = deleted('f1', 2, 10);
const faults = [first, deleted('f2', 0, 15)];

/** A sample every second; the stream grows by a byte in each, up to `most`. */
const offsets = (pod: number, untilSeconds: number, most = 15, replicationId = 'a'): RunEvent[] =>
  Array.from({ length: untilSeconds + 1 }, (_, second) =>
    at(second * 1000, {
      kind: 'offset',
      uid: `uid-${pod}`,
      role: pod === 0 ? 'master' : 'slave',
      offset: Math.min(second, most),
      replicationId,
    }),
  );
const disks = (persists: boolean, mayForget: boolean): RunEvent[] =>
  faults.flatMap(({ id, targets }) =>
    targets.map(({ pod, uid }) =>
      at(0, {
        kind: 'snapshot',
        stage: 'before',
        faultId: id,
        pod,
        uid,
        persists,
        mayForget,
        diskMyselfIp: null,
        diskNodes: [],
        announceIp: null,
        nodeTimeoutMs: null,
        error: null,
      }),
    ),
  );

function runOf(
  events: readonly RunEvent[],
  assert: Partial<Plan['assert']> = {},
  when: FaultStep['when'] = 'gone',
): RunIndex {
  const steps = stepsOf(overlapPlan.faults).map((step) =>
    step.overlap ? { ...step, when } : step,
  );
  const plan = {
    ...overlapPlan,
    faults: { ...overlapPlan.faults, steps },
    assert: { ...overlapPlan.assert, ...assert },
  };
  const views = [...before.views.values()].map((view) => viewAt(0, view));
  return bareIndex(
    [
      ...views,
      viewAt(15.1, unreachable(serverView(0, null))),
      viewAt(25, serverView(1, null)),
      ...events,
    ],
    { plan, faults },
  );
}
const windowsOf = (run: RunIndex, fault = first) =>
  lossWindows(run, { fault, victims: [], recovery: { recoveredUs: us(30) } });
const ofVictims = [...offsets(0, 15), ...offsets(2, 10)];
const lagging = [...ofVictims, ...offsets(1, 20, 8)];

test.each([
  ['the survivor reached its offset', 12.5, [...ofVictims, ...offsets(1, 20)], 'yes'],
  ['no replica reached its offset', 12.5, lagging, 'no'],
  ['the offset is of another stream', 12.5, [...ofVictims, ...offsets(1, 20, 15, 'b')], 'no'],
  ['it came after the last offset', 15.05, [...ofVictims, ...offsets(1, 20)], 'no'],
  ["the survivor's offsets are missing", 12.5, [...ofVictims, ...offsets(1, 11)], 'unknown'],
  ["the master's offsets are missing", 12.5, [...offsets(0, 9), ...offsets(1, 20)], 'unknown'],
  ['only victims had it, in memory', 9.5, [...lagging, ...disks(false, true)], 'no'],
  ['only victims had it, on claims', 9.5, [...lagging, ...disks(true, false)], 'yes'],
  ['only victims had it, perhaps on disk', 9.5, [...lagging, ...disks(true, true)], 'unknown'],
])('whether a write must stay if %s', (_, seconds, events, copied) => {
  expect(windowsOf(runOf(events))[0]?.copiedAt(us(seconds)).copied).toBe(copied);
});

test('a replica that was ready again before the master went excuses no loss', () => {
  const run = runOf([...lagging, ...disks(false, true)], {}, 'returned');
  expect(windowsOf(run)[0]?.fromUs).toBe(us(13.5));
});

// biome-ignore format: one case in each line
test.each([
  ['a replica, and later another with the master', 13.5, first.targets],
  ['a replica with the master', 8.5, faults.flatMap(({ targets }) => targets)],
])('if a group takes %s, its loss window begins at %d s', (_, seconds, targets) => {
  const run = runOf([], {}, 'returned');
  const steps = [...run.plan.faults.steps, { overlap: true, when: 'gone' }];
  const plan = { ...run.plan, faults: { ...run.plan.faults, steps } };
  const group = [{ ...first, targets }, deleted('f2', 1, 15), deleted('f3', 0, 15.05)];
  expect(windowsOf({ ...run, plan, faultList: { ...run.faultList, steps }, faults: group }, group[0])[0].fromUs).toBe(us(seconds));
});

test('each master has one window until the recovery, and none with --loss strict', () => {
  expect(faults.flatMap((fault) => windowsOf(runOf([]), fault))).toMatchObject([
    { node: 'run-0', fromUs: us(8.5), toUs: us(15.1) },
    { node: 'run-1', fromUs: us(23.5), toUs: us(30) },
  ]);
  expect(windowsOf(runOf([], { loss: 'strict' }))).toEqual([]);
});

test('a failure counts if majority is claimed, and a contradiction always', () => {
  const failed = { ...passedFinding, verdict: 'fail' } as const;
  expect(withClaims(failed, first, ['one-pod']).expectedRed).toBe(true);
  expect(withClaims(failed, first, ['majority']).expectedRed).toBeUndefined();
  expect(
    withClaims({ ...failed, contradiction: 'sure' }, first, ['one-pod']).expectedRed,
  ).toBeUndefined();
});

test("the outage has only the user's budget", () => {
  expect(budgetOf(runOf([]), first, noMoments)).toBeNull();
  expect(budgetOf(runOf([], { outageBudgetMs: 9000 }), first, noMoments)).toBe(9000);
});

test("the deadline allows for a failed election, unless it is the user's", () => {
  const run = runOf([]);
  expect(recoveryMs(run, { ...first, traits: {} })).toBe(30_000);
  expect(recoveryMs(run, first)).toBe(35_000 + run.timing.failedElectionMs);
  expect(recoveryMs(runOf([], { greenWithinMs: 9000 }), first)).toBe(9000);
});

test('a step that was not injected is named, and is no pass', () => {
  expect(notInjectedFindings(runOf([]))).toEqual([]);
  expect(
    notInjectedFindings(runOf([at(0, { kind: 'not-injected', number: 2, reason: 'why' })])),
  ).toMatchObject([
    { verdict: 'inconclusive', observed: 'fault f2 (master-delete) was not injected: why' },
  ]);
});

test.each([
  ['another lost write has the number before it', [1, 2], false],
  ['nobody has the number before it', [2], true],
])('a dead branch where %s', (_, values, isIllegal) => {
  const writes = values.map((value) =>
    request({ id: `w${value}`, value, startUs: 60 * value, node: 'n@a' }),
  );
  const run = {
    ...runIndexOf(
      [
        at(0, initial('hits', 0)),
        at(1, { kind: 'ledger', key: 'hits', owner: 'x', offset: 0, entries: [], last: true }),
      ],
      writes,
    ),
    faults,
  };
  const { findings } = ledgerCounter.analyse(run).check([lossWindowAt()], passedFinding);
  const evidence = findings.find(({ id }) => id === 'linearizable')?.evidence.join();
  expect(evidence?.includes('went to no request')).toBe(isIllegal);
});

test('data that a joint group lost is no contradiction, so it counts only if claimed', () => {
  const run = runIndexOf([at(0, initial('hits', 0))], []);
  expect(storageOf({ ...run, faults }).ofKey('hits')).toBeNull();
  expect(storageOf({ ...run, faults: [indexedFault({})] }).ofKey('hits')).not.toBeNull();
});

const newcomerAt = (seconds: number) => viewAt(seconds, serverView(7, 0));
const survivor = offsets(1, 20, 8);
const changed = (events: RunEvent[], change: object) =>
  events.map((one) => ({ ...one, ...change }));

test.each([
  ['the offsets name no stream', 'unknown', 12.5, changed(lagging, { replicationId: undefined })],
  [
    "the master's offsets are from its time as a replica",
    'unknown',
    12.5,
    changed(lagging, { role: 'slave' }),
  ],
  ['only another master has offsets', 'unknown', 12.5, changed(survivor, { role: 'master' })],
  [
    "the master's offsets begin after the write",
    'no',
    12.5,
    [...offsets(0, 15).slice(13), ...survivor],
  ],
  [
    "the master's only offset is from after its term",
    'unknown',
    15,
    [...offsets(0, 17).slice(17), ...survivor],
  ],
  ["the master's offsets end just before the write", 'no', 12.5, [...offsets(0, 12), ...survivor]],
  [
    "the survivor's next offset comes too late",
    'unknown',
    12.5,
    [...ofVictims, ...survivor.slice(16)],
  ],
  [
    "the master's next offset comes too late",
    'unknown',
    10.5,
    [...offsets(0, 15).slice(14), ...survivor],
  ],
  ['a new replica has no offsets', 'unknown', 12.5, [...lagging, newcomerAt(11)]],
  [
    'the survivor had it all the same',
    'yes',
    12.5,
    [...ofVictims, ...offsets(1, 20), newcomerAt(11)],
  ],
  ['that replica came after the write', 'no', 12.5, [...lagging, newcomerAt(13)]],
  ['that replica had gone before the group', 'no', 12.5, [...lagging, newcomerAt(1)]],
  [
    'that replica never answered',
    'no',
    12.5,
    [...lagging, viewAt(11, unreachable(serverView(7, 0)))],
  ],
  ['only the master had it, on a claim', 'no', 12.5, [...lagging, ...disks(true, false)]],
])('whether a replica had a write if %s: %s', (_, copied, seconds, events) => {
  expect(windowsOf(runOf(events))[0]?.copiedAt(us(seconds)).copied).toBe(copied);
});

test.each([
  ['only paused a replica', { name: 'process-pause' }],
  ['took a master too', { targets: faults.flatMap(({ targets }) => targets) }],
])('the risk begins with a first fault that %s', (_, change) => {
  const [window] = windowsOf(runOf(lagging, {}, 'returned'), { ...first, ...change });
  expect([window?.fromUs, window?.copiedAt(us(12.5)).copied]).toEqual([us(8.5), 'no']);
});

test('a silent master may lose writes until its demotion, and a master after the recovery none', () => {
  const run = runOf([viewAt(27, serverView(0, 1)), viewAt(40, serverView(2, null))]);
  expect(windowsOf(run).map(({ toUs }) => toUs)).toEqual([us(27), us(30)]);
});
