import { expect, test } from 'vitest';
import { masterReturn } from '../../../../src/checker/availability/master-return.ts';
import { budgetOf } from '../../../../src/checker/availability/outage/budget.ts';
import { beyondTheRun } from '../../../../src/report/text/projection-text.ts';
import { sentinelTiming } from '../../../../src/topology/replication/timing.ts';
import { serverView, worldOf } from '../../topology/replication-world.ts';
import { plan } from '../script-plan.ts';
import { at, indexedFault, noMoments, runIndexOf } from '../small-index.ts';

const elected = { failedUs: 12e6, promotedUs: 12.3e6, switchedUs: 13e6 };
const noElection = { failedUs: null, promotedUs: null, switchedUs: null };

/** The master is killed at 10 s. */
function returned(atMs, moments, { silenceMs = 1500, name = 'process-kill', runId = 'new' } = {}) {
  const old = serverView(0, null);
  const events = [at(atMs, { kind: 'view', view: { ...old, server: { ...old.server, runId } } })];
  const run = { events, plan, timing: sentinelTiming({ silenceMs, known: true }) };
  const fault = indexedFault({ name, before: worldOf(0) });
  return masterReturn(run, fault, { uid: old.uid, role: 'master' }, moments);
}

test.each([
  [10_500, 'before-election', noElection],
  [10_500, 'before-election', elected],
  [11_400, 'during-election', elected],
  [12_800, 'during-election', elected],
  [12_800, 'during-election', { ...noElection, failedUs: 12e6 }],
  [13_100, 'after-election', elected],
])('an answer at %d ms is %s', (atMs, when, moments) => {
  expect(returned(atMs, moments)).toMatchObject({ when, afterMs: atMs - 10_000, asMaster: true });
});

test('only a new process after a kill is a return', () => {
  expect(returned(10_500, elected, { runId: 'run-0' })).toBeNull();
  expect(returned(10_500, elected, { name: 'master-delete' })).toBeNull();
});

test('the result calls the race open only with a short detection time', () => {
  const lines = (silenceMs) =>
    beyondTheRun({ faults: [{ id: 'f1', return: returned(10_500, noElection, { silenceMs }) }] })[0]
      .lines;
  const sentence = 'the master returned before any election (f1 after 500ms)';
  expect(lines(30_000)).toEqual([sentence]);
  expect(lines(1500)).toEqual([
    sentence,
    expect.stringMatching(/^the race is open.*return: during-election/),
  ]);
});

test('the result says when the master missed the time of its step', () => {
  const late = { ...returned(14_000, elected), planned: 'during-election' };
  expect(beyondTheRun({ faults: [{ id: 'f1', return: late }] })[0].lines[0]).toContain(
    'after the election, although the step has return: during-election',
  );
});

test.each([null, 2000])(
  'a budget of %s grows by the time that the step kept the master down',
  (outageBudgetMs) => {
    const run = runIndexOf([], [], (one) => ({
      ...one,
      assert: { ...one.assert, outageBudgetMs },
    }));
    const budget = (more) => {
      const fault = indexedFault({ name: 'process-kill', ...more });
      return budgetOf({ ...run, faults: [fault] }, fault, noMoments);
    };
    expect(budget({ keptDownMs: 2500 }) - budget({})).toBe(2500);
  },
);
