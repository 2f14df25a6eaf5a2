import { describe, expect, test } from 'vitest';
import { weakenedFields } from '../../../src/change/compare/weaker-plan.ts';
import { planObjections } from '../../../src/change/cure/judging-plan.ts';
import { withList } from '../../../src/model/fault-step.ts';
import { flagWords, formatPlan } from '../../../src/plan/format.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { emptySource } from '../../../src/plan/plan-source.ts';
import { resolvePlan } from '../../../src/plan/resolve.ts';
import { runComment } from '../../../src/report/comment.ts';
import { incomparable } from '../../../src/report/compare/differences.ts';
import { resultText } from '../../../src/report/result-text.ts';
import { crashNotes } from '../../../src/report/text/crash-text.ts';
import { buildTrend } from '../../../src/report/trend/trend.ts';
import { factsOf, trendRunOf } from '../../../src/report/trend/trend-run.ts';
import { trendMarkdown } from '../../../src/report/trend/trend-table.ts';
import { clusterTopology } from '../../../src/topology/cluster/cluster.ts';
import { sentinelTopology } from '../../../src/topology/replication/replication.ts';
import { planOf } from '../../../src/trials/suite/choice.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';
import { nightReport } from '../report/trend/nights.ts';
import { listedFaults, listOf } from '../topology/listed-faults.ts';

/** Goal: the default faults end with one kill, no chosen fault gets milder by that, and every result says whether it ran. */

const defaults = { seed: 1, provider: 'embedded', traits: {} };
const planWith = (values = {}) => resolvePlan(null, { values: values, origins: {} }, defaults);
const [held, plain, kill] = ['master-delete auto', 'master-delete none', 'process-kill auto'];
const ownCluster = { provider: 'kubeconfig', allowContext: 'test', namespace: 'shop' };

function sequenceOf(plan, topology = clusterTopology, events = []) {
  return listedFaults(plan, topology, events).map(({ fault, hold }) => `${fault} ${hold}`);
}

test.each([
  [{}, [held, kill]],
  [{ clients: [{ name: 'none', tuned: false }] }, [held, kill]],
  [{ hold: 'none' }, [plain, kill]],
  [{ crash: true }, [held, kill]],
  [{ crash: false }, [held]],
  [{ mustFail: ['promotion'] }, [held]],
  [{ mustFail: ['promotion'], crash: true }, [held, kill]],
  [{ fault: 'master-delete', crash: true }, [held]],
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
  expect(plan.faults.crash).toBe(values.crash);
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

describe('the allowance of a crash', () => {
  const allowed = (plan) => listedFaults(plan).map(({ crash = false }) => crash);
  const replayed = (plan) =>
    resolvePlan(parsePlan(formatPlan(plan), 'plan.yaml'), emptySource, defaults);

  test.each([
    [{}, [false, true]],
    [{ clients: [{ name: 'ioredis', tuned: true }] }, [false, false, false, true]],
    [{ steps: [{ fault: 'process-kill', crash: true }, { fault: 'process-kill' }] }, [true, false]],
  ])('belongs to one step of %j, in its replay too', (values, expected) => {
    expect([planWith(values), replayed(planWith(values))].map(allowed)).toEqual([
      expected,
      expected,
    ]);
  });

  test.each([
    { fault: 'process-kill' },
    { fault: 'container-restart' },
    { beside: 'process-kill' },
    { steps: [{ fault: 'process-kill' }] },
  ])('reaches %j only where it is written', (values) => {
    expect(allowed(planWith(values))).not.toContain(true);
    expect(allowed(planWith({ ...values, crash: true })).at(-1)).toBe(true);
  });

  test.each([undefined, true])(
    "reaches a suite's row as faults.crash %s says, and adds no fault",
    (crash) => {
      const row = (fault) =>
        planOf(planWith({ crash }), { id: 'row', fault, hold: 'auto' }, { failovers: 1 });
      expect(allowed(row('process-kill'))).toEqual([crash === true]);
      expect(sequenceOf(row('master-delete'))).toEqual([held]);
    },
  );
});

test.each([
  { fault: 'master-delete' },
  { crash: false },
  { failovers: 1 },
  { fault: 'partition', crash: true },
])('a plan with %j can meet the list of another, on any topology', (values) => {
  const list = listOf(planWith({ topology: 'sentinel' }), sentinelTopology);
  const own = planWith(values);
  expect(listOf({ ...own, faults: withList(own.faults, list) })).toEqual(list);
});

test('a repeated command keeps the opt-out', () => {
  expect(flagWords('crash', false)).toEqual(['--crash=false']);
});

test.each([{}, { crash: true }])(
  'turning off or overriding the crash of %j weakens a plan',
  (values) => {
    const off = { crash: false };
    expect(weakenedFields(values, off)).toEqual(['crash']);
    expect(weakenedFields(values, { ...values, failovers: 1 })).toEqual(['failovers']);
    expect([weakenedFields(off, values), weakenedFields(values, {})]).toEqual([[], []]);
  },
);

test.each(['crash', 'confine'])('edits may drop %s or turn it on, but not off', (id) => {
  for (const old of [{}, { [id]: true }])
    expect(planObjections(old, { [id]: false })).toHaveLength(1);
  expect(planObjections({}, { [id]: true })).toEqual([]);
  expect(planObjections({ [id]: true }, {})).toEqual([]);
  expect(planObjections({ [id]: false }, {})).toEqual([]);
});

describe('a series', () => {
  const confined = { confinement: { confined: true, gaps: [], refused: [] } };
  const crashing = (day) => nightReport(day, { faults: { defaultCrash: true } });
  const trendOf = (...reports) =>
    trendMarkdown(
      buildTrend(
        reports.map((one) => trendRunOf(one)),
        { thresholdPercent: 20, nightGapMs: 1000 },
      ),
    );

  test.each([
    ['faults.crash', crashing(2)],
    ['provider.confine', { ...nightReport(2), ...confined }],
  ])('begins anew with the default of %s, and says so', (field, later) => {
    expect(incomparable(nightReport(1), later)).toContain(`unless ${field} is false`);
    expect(trendOf(nightReport(1), later)).toMatch(new RegExp(`begins anew, because .*${field}`));
  });

  test('blames no default for another fault, or for confinement on embedded', () => {
    const other = nightReport(2, { faults: { name: 'partition' } });
    expect(incomparable(crashing(1), other)).not.toContain('unless');
    expect(trendOf(crashing(1), other)).not.toContain('anew');
    const embedded = nightReport(1, { environment: { provider: 'embedded' } });
    expect(incomparable(embedded, { ...embedded, ...confined })).toBeNull();
  });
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
    expect(text).toMatch(/Master \S+ deleted: pass.*\n +Master \S+ killed: fail/);
    expect(text).toContain('assert.loss: any');
  });

  test.each([
    [{ crash: true, failovers: 1 }, 'override'],
    [ownCluster, 'your own cluster'],
    [{}, '--keep-going'],
  ])('of %j says once why no crash was tested', (values, why) => {
    expect(crashNotes(resultOf(values))).toEqual([expect.stringContaining(why)]);
    expect(runComment(resultOf(values))).toContain('No crash was tested');
  });

  test('has no such note after a kill, or for a plan that wants none', () => {
    expect(crashNotes(resultOf({}, { faults: [deleted, killed] }))).toEqual([]);
    expect(crashNotes(resultOf({ crash: false }))).toEqual([]);
    expect(crashNotes(resultOf({ failovers: 1 }))).toEqual([]);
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
