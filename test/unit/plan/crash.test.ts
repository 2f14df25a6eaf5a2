import { describe, expect, test } from 'vitest';
import { weakenedFaults } from '../../../src/change/compare/weaker-plan.ts';
import { planObjections } from '../../../src/change/cure/judging-plan.ts';
import { formatPlan } from '../../../src/plan/format.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { emptySource } from '../../../src/plan/plan-source.ts';
import { resolvePlan } from '../../../src/plan/resolve.ts';
import { runComment } from '../../../src/report/comment.ts';
import { incomparable } from '../../../src/report/compare/differences.ts';
import { resultText } from '../../../src/report/result-text.ts';
import { crashNotes } from '../../../src/report/text/crash-text.ts';
import { factsOf } from '../../../src/report/trend/trend-run.ts';
import { planOf } from '../../../src/run/suite/choice.ts';
import { clusterTopology } from '../../../src/topology/cluster/cluster.ts';
import { faultSequence } from '../../../src/topology/fault-list.ts';
import { sentinelTopology } from '../../../src/topology/replication/replication.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';

/** Goal: `faults.crash` adds one kill to the default faults, and every result says whether it ran. */

const defaults = { seed: 1, provider: 'embedded', traits: {} };
const planWith = (values = {}) =>
  resolvePlan(null, { values: { crash: true, ...values }, origins: {} }, defaults);
const [held, plain, kill] = ['master-delete auto', 'master-delete none', 'process-kill auto'];
const ownCluster = { provider: 'kubeconfig', allowContext: 'test', namespace: 'shop' };

function sequenceOf(plan, topology = clusterTopology, events = []) {
  const { length, stepOf } = faultSequence(plan, topology, events);
  return Array.from({ length }, (_, at) => stepOf(at + 1)).map(
    ({ fault, hold }) => `${fault} ${hold}`,
  );
}

test.each([
  [{}, [held, kill]],
  [{ clients: [{ name: 'none', tuned: false }] }, [held, kill]],
  [{ hold: 'none' }, [plain, kill]],
  [{ crash: false }, [held]],
  [{ fault: 'master-delete' }, [held]],
  [{ fault: 'process-kill' }, [kill]],
  [{ failovers: 2 }, [held, held]],
  [{ steps: [{ hold: 'none' }] }, [plain]],
  [{ assertOnly: true }, []],
  [ownCluster, [held]],
  [{ ...ownCluster, existing: true }, [held]],
])('%j gives %j, and so does its replay', (values, expected) => {
  const plan = planWith(values);
  expect(sequenceOf(plan)).toEqual(expected);
  expect(plan.faults.crash ?? false).toBe(values.crash ?? true);
  expect(resolvePlan(parsePlan(formatPlan(plan), 'plan.yaml'), emptySource, defaults)).toEqual(
    plan,
  );
});

test('the crash follows every default fault', () => {
  const forgets = { kind: 'snapshot', stage: 'before', faultId: 'f1', mayForget: true };
  expect(sequenceOf(planWith({ topology: 'sentinel' }), sentinelTopology)).toEqual([
    held,
    plain,
    held,
    kill,
  ]);
  expect(sequenceOf(planWith(), clusterTopology, [forgets])).toEqual([held, plain, kill]);
  expect(sequenceOf(planWith({ clients: [{ name: 'ioredis', tuned: true }] })).at(-1)).toBe(kill);
});

test("a suite's row keeps the field, and gets no further fault", () => {
  const row = planOf(
    planWith(),
    { id: 'held', fault: 'master-delete', hold: 'auto' },
    { failovers: 1 },
  );
  expect([row.faults.crash, sequenceOf(row)]).toEqual([true, [held]]);
});

test('turning the crash off or overriding it weakens a plan, and turning it on does not', () => {
  const [on, off] = [planWith(), planWith({ crash: false })];
  expect(weakenedFaults(on, off)).toHaveLength(1);
  expect(weakenedFaults(on, planWith({ failovers: 1 }))).toHaveLength(1);
  expect(weakenedFaults(off, on)).toEqual([]);
  expect(planObjections({ crash: true }, {})).toMatchObject([{ name: 'plan:faults.crash' }]);
  expect(planObjections({}, { crash: true })).toEqual([]);
});

describe('the result', () => {
  const deleted = {
    ...faultOf({}),
    id: 'f1',
    name: 'master-delete',
    hold: 'auto',
    verdict: 'pass',
  };
  const killed = { ...deleted, id: 'f2', name: 'process-kill', hold: 'none' };
  const resultOf = (values, more = {}) =>
    reportOf({
      plan: planWith({ manifests: 'k8s', ...values }),
      verdict: 'pass',
      faults: [deleted],
      ...more,
    });

  test('lists each fault, names the one that failed, and advises a cache', () => {
    const report = resultOf(
      {},
      {
        verdict: 'fail',
        faults: [deleted, { ...killed, verdict: 'fail' }],
        checks: [findingOf({ id: 'counter-continuity', verdict: 'fail' })],
        operations: { ...reportOf({}).operations, lost: 9 },
      },
    );
    const text = resultText(report, 'report');
    expect(text).toMatch(/^FAIL .*\(process-kill\)$/m);
    expect(text).toMatch(/f1 master-delete of .*: pass.*\n +f2 process-kill of .*: fail/);
    expect(text).toContain('assert.loss: any');
  });

  test.each([
    [{ crash: false }, 'faults.crash: true'],
    [{ failovers: 1 }, 'override'],
    [ownCluster, 'your own cluster'],
    [{}, '--keep-going'],
  ])('of %j says once why no crash was tested', (values, why) => {
    expect(crashNotes(resultOf(values))).toEqual([expect.stringContaining(why)]);
    expect(runComment(resultOf(values))).toContain('No crash was tested');
  });

  test('has no such note after a kill, or for a shipped set-up', () => {
    expect(crashNotes(resultOf({}, { faults: [deleted, killed] }))).toEqual([]);
    expect(crashNotes(resultOf({ crash: false, manifests: undefined }))).toEqual([]);
  });

  test('differs in its faults for compare and trend', () => {
    const crashed = resultOf({}, { faults: [deleted, killed] });
    expect(incomparable(resultOf({ crash: false }), crashed)).toContain('process-kill here');
    expect(factsOf(crashed).question).toMatchObject({
      fault: ['master-delete, process-kill'],
      hold: ['held'],
    });
  });
});
