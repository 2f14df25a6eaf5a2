import { expect, test } from 'vitest';
import { withSameFaults } from '../../../src/trials/same-faults.ts';
import { checked, knownBadRun } from '../checker/stored/stored-run.ts';

const failed = checked(knownBadRun('standalone-no-persistence'));
const [held, plain, crash] = ['master-delete auto', 'master-delete none', 'process-kill auto'];

function trial(injected, hasCrash) {
  const faults = injected.map((text, at) => {
    const [name, hold] = text.split(' ');
    return { ...failed.faults[0], id: `f${at + 1}`, name, hold };
  });
  const planned = { name: 'master-delete', hold: 'auto', failovers: null, crash: hasCrash };
  return { name: 'run', report: { ...failed, faults, plan: { ...failed.plan, faults: planned } } };
}

test.each([
  [[held, plain, crash], true, [held, plain, crash]],
  [[held, plain], false, [held, plain]],
  [[plain, held, held], false, undefined],
])('repeats %j with steps only if the run added a delete', async (injected, hasCrash, steps) => {
  const before = trial(injected, hasCrash);
  const repeated = [];
  await withSameFaults(before, trial([held], hasCrash), before.report.plan, async (_, plan) => {
    repeated.push(plan.faults.steps?.map(({ fault, hold }) => `${fault} ${hold}`));
    return before;
  });
  expect(repeated).toEqual([steps]);
});
