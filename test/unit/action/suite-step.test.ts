import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readInputs } from '../../../src/action/inputs.ts';
import { mainStep } from '../../../src/action/main-step.ts';
import { openRunner } from './runner.ts';

test.each([
  [{ budget: '10m' }, 'input budget: it needs suite: true'],
  [{ suite: 'true', budget: 'soon' }, 'input budget: expected a duration'],
  [{ suite: 'true', fault: 'stall' }, 'input fault: it is for a single run'],
  [{ suite: 'true', baseline: 'base' }, 'input baseline: it is for a single run'],
  [{ suite: 'true', lint: 'true' }, 'give suite its own step'],
])('refuses %j', (inputs, message) => {
  using runner = openRunner();
  runner.with(inputs);
  expect(readInputs).toThrow(message);
});

test('a suite whose rows are all skipped reports them, and fails the step', async () => {
  using runner = openRunner();
  const reportDir = join(runner.dir, 'report');
  runner.with({ suite: 'true', only: 'node-stop\nzone-outage', 'report-dir': reportDir });
  expect(await mainStep(new AbortController().signal)).toBe('failure');
  expect(runner.values('GITHUB_OUTPUT')).toMatchObject({
    verdict: 'inconclusive',
    'summary-file': join(reportDir, 'summary.md'),
  });
  expect(runner.summary()).toMatch(/\| zone-outage \| skipped \|.*--zones 3/);
  const { suite } = JSON.parse(readFileSync(join(reportDir, 'suite.json'), 'utf8'));
  // The post step finds the suite's journal by this id.
  expect(runner.values('GITHUB_STATE').runId).toBe(suite.id);
});
