import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { chartPlans, planWithCopy } from '../../../scripts/measure/charts.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { openWorkspace } from '../../support/run-tool.ts';

const read = (file) => readFileSync(join(import.meta.dirname, '../../..', file), 'utf8');
const planText = (name) => read(`bench/charts/${name}.yaml`);
const chartOf = ({ setup }) => setup.steps?.[0] ?? setup;

test.each(chartPlans())('%s pins its chart, claims all pods and has a node to lose', (name) => {
  expect(() => parsePlan(planText(name), name)).not.toThrow();
  const plan = parse(planText(name));
  expect(chartOf(plan).chartVersion).toMatch(/^\d+\.\d+\.\d+$/);
  expect(plan.faults.claims).toEqual(['one-pod', 'all']);
  expect(plan.provider.nodes).toBeGreaterThanOrEqual(4);
});

test('the workflow runs every plan', () => {
  const { matrix } = parse(read('.github/workflows/charts.yml')).jobs.suite.strategy;
  expect(matrix.plan).toEqual(chartPlans());
});

test.each([
  ['groundhog2k-redis-sentinel', '2.4.4'],
  ['valkey-io-operator-cluster', '0.4.0'],
])('a local copy replaces the chart of %s only in the pinned version', (name, version) => {
  using workspace = openWorkspace();
  const writeChart = (own) =>
    writeFileSync(join(workspace.dir, 'Chart.yaml'), `name: cache\nversion: ${own}\n`);
  writeChart(version);
  const chart = chartOf(JSON.parse(planWithCopy(planText(name), workspace.dir)));
  expect(chart).toMatchObject({ chart: workspace.dir, releaseName: 'cache' });
  expect(chart).not.toHaveProperty('repo');
  expect(chart).not.toHaveProperty('chartVersion');
  writeChart('9.9.9');
  expect(() => planWithCopy(planText(name), workspace.dir)).toThrow(`the plan pins ${version}`);
});
