import { expect, test } from 'vitest';
import { comparedSteps, observationsOf, stepTable } from '../../../src/change/before-after.ts';
import { stepsOfList } from '../../../src/trials/failures.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';

/** Goal: a cell says what its runs showed, and no more. */

function run(side, impact, failed = [], more = {}) {
  const checks = failed.map((id) => findingOf({ id, verdict: 'fail', faultId: 'f1' }));
  const report = reportOf({ checks, faults: [{ ...faultOf({}), impact, ...more }] });
  return observationsOf(side, report, stepsOfList(report.faultList));
}
const tableOf = (...runs) => stepTable(comparedSteps(runs.flat()));
const clean = { lostWrites: 0, outageMs: 4100 };
const lossy = { lostWrites: 212, outageMs: 31_000 };

test('a repair has the figures of both sides, each of one run', () => {
  expect(tableOf(run('change', clean), run('base', lossy, ['counter-continuity']))).toMatchObject({
    rows: [
      [
        'master deleted',
        'fails; 212 writes lost, 31.0s without writes',
        'no write lost, 4.1s without writes',
      ],
    ],
    note: 'Each cell is from one run.',
  });
});

// biome-ignore format: one case in each line
test.each([
  ['runs that differ', [run('change', lossy, ['no-ghosts']), run('change', clean)], 'fails in 1 of 2 runs: a Sentinel kept stale entries; 0 to 212 writes lost, 4.1s to 31.0s without writes (2 runs)'],
  ['losses that are not known', [run('change', { ...clean, lostWrites: null })], 'losses not counted, 4.1s without writes'],
  ['an outage without an end', [run('change', { ...clean, isOngoing: true })], 'no write lost, 4.1s without writes, and still down'],
  ['a hold', [run('change', { ...clean, heldMs: 3000 })], 'no write lost, 4.1s without writes, 3.0s of it while the test held the fault'],
  ['a handover', [run('change', clean, [], { handover: true })], 'handed over; no write lost, 4.1s without writes'],
])('%s', (_, runs, cell) => {
  expect(tableOf(...runs).rows).toEqual([['master deleted', 'not run', cell]]);
});

test("another stage's run of the base shows only where the base has none of its own", () => {
  const incidental = run('base', lossy).map((one) => ({ ...one, isIncidental: true }));
  const baseOf = (...runs) => tableOf(run('change', clean), incidental, ...runs).rows[0][1];
  expect(baseOf()).toContain('212 writes lost');
  expect(baseOf(run('base', clean))).toBe('no write lost, 4.1s without writes');
  expect(tableOf(incidental)).toBe(null);
});
