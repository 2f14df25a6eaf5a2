import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import {
  chartPlans,
  measureCharts,
  plansWithValues,
  planWithCopy,
} from '../../../scripts/measure/charts.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { openWorkspace } from '../../support/run-tool.ts';

const read = (file) => readFileSync(join(import.meta.dirname, '../../..', file), 'utf8');
const planText = (name) => read(`bench/charts/${name}.yaml`);
const chartOf = ({ setup }) => setup.steps?.[0] ?? setup;

function loggingCli(dir, ofSuite) {
  const [cli, log, keep] = ['cli.cjs', 'log', 'keep'].map((name) => join(dir, name));
  writeFileSync(
    cli,
    `require('fs').appendFileSync(${JSON.stringify(log)}, process.argv.slice(2).join(' ') + '\\n');
    process.exit(process.argv[2] === 'suite' ? ${ofSuite} : 0);`,
  );
  return { cli, log, keep };
}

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

test.each([
  [1, 0],
  [2, 1],
])('a suite that exits with %i gives %i, and each call adds a repeat', (ofSuite, expected) => {
  using workspace = openWorkspace();
  const { cli, log, keep } = loggingCli(workspace.dir, ofSuite);
  const name = 'groundhog2k-redis-sentinel';
  const args = [name, '--cli', cli, '--keep', keep];
  expect(measureCharts(args)).toBe(expected);
  expect(measureCharts([...args, '--', '--only', 'partition'])).toBe(expected);
  measureCharts(['spotahome-operator-sentinel', ...args.slice(1)]);
  const [first, table, second, , ofOperator] = readFileSync(log, 'utf8').split('\n');
  expect(first).toMatch(/^suite \S+ --only plain-delete,\S+,all-delete --report-dir \S+\/1$/);
  expect(second).toMatch(/^suite \S+ --only partition --report-dir \S+\/2$/);
  expect([first, ofOperator].map((line) => line.includes('rolling-restart'))).toEqual([
    true,
    false,
  ]);
  expect(table).toContain(`compare ${join(keep, name)} --side-by-side`);
});

test('a plan with its values gets a row of its own, below that of its defaults', () => {
  using workspace = openWorkspace();
  const { cli, log, keep } = loggingCli(workspace.dir, 0);
  const name = 'valkey-io-valkey-replicas';
  const flags = ['--cli', cli, '--keep', keep];
  expect(measureCharts(['spotahome-operator-sentinel', '--with-values', ...flags])).toBe(64);
  expect(measureCharts([name, ...flags])).toBe(0);
  expect(measureCharts([name, '--with-values', ...flags])).toBe(0);
  const [byDefault, , withValues, table] = readFileSync(log, 'utf8').split('\n');
  const row = join(keep, name);
  expect(byDefault).not.toContain('--values');
  expect(withValues).toContain(`/${name}.values.yaml --report-dir ${row}-values/1`);
  expect(table).toContain(`compare ${row} ${row}-values --side-by-side`);
});

test.each(plansWithValues())(
  'the manual links the values of %s, and has a run of each fault',
  (name) => {
    expect(read('docs/reference/charts.md')).toContain(`(../../bench/charts/${name}.values.yaml)`);
    const lines = read('bench/charts.md').split('\n');
    const row = lines.find((line) => line.startsWith(`| ${name}-values |`));
    expect(row?.match(/ 0 of [1-9] failed/g)).toHaveLength(6);
  },
);
