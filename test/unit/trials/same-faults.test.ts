import { expect, test } from 'vitest';
import { withSameFaults } from '../../../src/trials/same-faults.ts';
import { checked, knownBadRun } from '../checker/stored/stored-run.ts';
import { listedFaults } from '../topology/listed-faults.ts';

const failed = checked(knownBadRun('standalone-no-persistence'));
const [held, plain, crash] = ['master-delete auto', 'master-delete none', 'process-kill auto'];

function trial(listed) {
  const steps = listed.map((text) => {
    const [fault, hold] = text.split(' ');
    return { ...failed.faultList.steps[0], fault, hold };
  });
  const faults = steps.map(({ fault, hold }, at) => ({
    ...failed.faults[0],
    id: `f${at + 1}`,
    name: fault,
    hold,
  }));
  return { name: 'run', report: { ...failed, faults, faultList: { ...failed.faultList, steps } } };
}

test.each([[[held, plain, crash]], [[held, plain]], [[plain, held, held]]])(
  'a patch that met other faults meets the list %j',
  async (listed) => {
    const before = trial(listed);
    const repeated = [];
    await withSameFaults(before, trial([held]), before.report.plan, async (_, plan) => {
      repeated.push(listedFaults(plan).map(({ fault, hold }) => `${fault} ${hold}`));
      return before;
    });
    expect(repeated).toEqual([listed]);
  },
);
