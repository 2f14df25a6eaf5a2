import { describe, expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { parsePart } from '../../../../src/model/suite-part.ts';
import type { PlanValues } from '../../../../src/plan/plan-values.ts';
import { resolvePlan } from '../../../../src/plan/resolve.ts';
import { chooseRows } from '../../../../src/trials/suite/choice.ts';
import { assignRows, rowsOfPart } from '../../../../src/trials/suite/parts.ts';
import { runSuite } from '../../../../src/trials/suite/suite.ts';

const planOf = (values: PlanValues = {}, seed = 7) =>
  resolvePlan(null, { values, origins: {} }, { seed, provider: 'embedded', traits: {} });

const object = (kind: string): KubeObject => ({
  apiVersion: 'apps/v1',
  kind,
  metadata: { name: 'redis' },
  spec: {},
});

const rowsOf = (values: PlanValues, failovers: number) =>
  chooseRows(
    planOf(values),
    { provider: 'embedded', servers: [object('StatefulSet')], objects: [], failovers },
    null,
  );

describe('the split', () => {
  const suites = [
    ['a cluster', rowsOf({}, 1)],
    ['Sentinels', rowsOf({}, 3)],
    ['a cluster in zones', rowsOf({ nodes: 7, zones: 3 }, 1)],
  ] as const;

  test.each(suites)(
    'of %s runs each row once, and lists a skipped one in every part',
    (_, rows) => {
      const assigned = assignRows(rows, 3);
      const all = [1, 2, 3].flatMap((index) => rowsOfPart(rows, { index, rows: assigned }));
      for (const row of rows) {
        expect(
          all.filter((one) => one === row),
          row.id,
        ).toHaveLength(row.obstacle === null ? 1 : 3);
      }
    },
  );

  test.each(suites)('of %s leaves no part of three more than 0.45 of the cost', (_, rows) => {
    const assigned = assignRows(rows, 3);
    const costOf = (some: typeof rows) =>
      some.reduce((sum, { cost, obstacle }) => sum + (obstacle === null ? cost : 0), 0);
    const costs = [1, 2, 3].map((index) => costOf(rowsOfPart(rows, { index, rows: assigned })));
    expect(Math.max(...costs) / costOf(rows)).toBeLessThanOrEqual(0.45);
  });

  test('refuses more parts than rows that can run', () => {
    const rows = rowsOf({}, 1).slice(0, 2);
    expect(assignRows(rows, 2).map(({ part }) => part)).toEqual([1, 2]);
    expect(() => assignRows(rows, 3)).toThrow("2 of the suite's rows can run here");
  });
});

describe('--part', () => {
  test('is I/N', () => {
    expect(parsePart('--', '2/3')).toEqual({ index: 2, count: 3 });
  });

  test.each(['0/3', '4/3', '1/0', '2', '1.5/3', '/3', ''])('refuses %j', (text) => {
    expect(() => parsePart('--', text)).toThrow('--part: expected I/N');
  });

  test('refuses an existing set-up before it asks the cluster', async () => {
    const plan = planOf();
    const suite = runSuite(
      { ...plan, setup: { ...plan.setup, existing: true } },
      {
        suiteId: 's',
        stateDir: '',
        only: null,
        budgetMs: null,
        part: { index: 1, count: 2 },
        progress: { say() {}, phase() {}, status() {}, end() {} },
        signal: AbortSignal.abort(),
      },
    );
    await expect(suite).rejects.toThrow('--part cannot be used with --existing');
  });
});
