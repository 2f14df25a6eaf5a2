import { expect, test } from 'vitest';
import { crashStep, withReturn } from '../../../src/model/fault-step.ts';
import { stepsOfRollout } from '../../../src/trials/failover-first.ts';
import { failuresIn, stepsOfList, withOpenRaces } from '../../../src/trials/failures.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';

const held = { ...crashStep, fault: 'master-delete' };
const aimed = withReturn(held, 'during-election');
const faultList = { steps: [aimed, held, held, crashStep], repetitions: 1, minutes: null };
const fault = (id, more = {}) => ({ ...faultOf({}), id, ...more });
const reportWith = (failures, faults = [fault('f1'), fault('f2')]) =>
  reportOf({
    faultList,
    faults,
    checks: failures.map((one) => findingOf({ verdict: 'fail', faultId: undefined, ...one })),
  });
const named = (report, stepOf) =>
  failuresIn(report, stepOf).map(({ check, rank, subject }) => `${check} ${rank} ${subject}`);

// biome-ignore format: one case in each line
test.each([
  [{ id: 'topology-formed' }, ['topology-formed 0 null']],
  [{ id: 'topology-formed', isDown: true }, ['topology-formed 0 null', 'topology-formed 0 no ready master']],
  [{ id: 'promotion', faultId: 'f1.2' }, ['promotion 1 null']],
  [{ id: 'promotion', faultId: 'f3' }, ['promotion 2 null']],
  [{ id: 'data-kept', faultIds: ['f2', 'f4'] }, ['data-kept 2 null', 'data-kept 3 null']],
  [{ id: 'client-survives', client: 'jedis' }, ['client-survives 2 jedis']],
  [{ id: 'routes-kept', faultId: 'f1', subjects: [{ kind: 'workload', name: 'web' }, { kind: 'channel', name: 'drawn' }] }, ['routes-kept 1 web', 'routes-kept 1 channel']],
  [{ id: 'single-master', faultId: 'f1', isTemporary: true }, ['single-master 1 null']],
  [{ id: 'single-master', faultId: 'f1' }, ['single-master 1 null', 'single-master 1 to the end']],
  [{ id: 'promotion', faultId: 'f1', expectedRed: true }, []],
])('%j has the check, step and subject %j', (finding, expected) => {
  expect(named(reportWith([finding]))).toEqual(expected);
});

test('an open race fails three checks after a deletion, and none after a kill', () => {
  const open = { return: { isRaceOpen: true } };
  const after = (record) => named(withOpenRaces(reportWith([], [record]), stepsOfList(faultList)));
  expect(after(fault('f1', open))).toEqual([
    'counter-continuity 1 null',
    'linearizable 1 null',
    'single-master 1 null',
  ]);
  expect(after(fault('f4', { ...open, name: 'process-kill' }))).toEqual([]);
});

test('a second master that was seen is an open race after a kill too', () => {
  const report = reportWith([], [fault('f4', { name: 'process-kill', isRaceOpen: true })]);
  expect(named(withOpenRaces(report, stepsOfList(faultList)))).toContain('single-master 3 null');
});

test("a rollout's race counts, and the failover before it does not", () => {
  const stepsIn = (...faults) => {
    const report = reportWith([{ id: 'promotion', faultId: 'f1' }], faults);
    const stepOf = stepsOfRollout({ report });
    return failuresIn(withOpenRaces(report, stepOf), stepOf).map(({ step }) => step);
  };
  const failover = fault('f1', { return: { isRaceOpen: true } });
  expect(stepsIn(failover, fault('f2', { name: 'upgrade' }))).toEqual([]);
  expect(stepsIn(failover, fault('f2', { name: 'upgrade', isRaceOpen: true }))).toEqual(
    Array(3).fill('rollout'),
  );
});
