import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { mainStep } from '../../../src/action/main-step.ts';
import type { Warning } from '../../../src/model/verdict/warning.ts';
import * as launching from '../../../src/run/launch.ts';
import { reportOf } from './report.ts';
import { openRunner } from './runner.ts';

const warning: Warning = { id: 'app-restarted', message: 'The app restarted', evidence: [] };

/** The step after a run that passed with these warnings. */
async function step(inputs: Record<string, string>, warnings: readonly Warning[]) {
  using runner = openRunner();
  writeFileSync(join(runner.dir, 'summary.md'), '');
  runner.with({ provider: 'embedded', 'report-dir': runner.dir, ...inputs });
  const launched = {
    report: reportOf({ warnings }),
    reportDir: runner.dir,
    lastTime: null,
    failure: null,
  };
  // The step's conclusion depends only on the report, so the run is replaced by one. `vi.mock` would
  // miss a step that another file of this worker has loaded.
  vi.spyOn(launching, 'launch').mockResolvedValue(launched);
  const conclusion = await mainStep(new AbortController().signal);
  const errors = runner.log().match(/^::error.*/gm) ?? [];
  return { conclusion, errors, verdict: runner.values('GITHUB_OUTPUT').verdict };
}

const succeeded = { conclusion: 'success', errors: [], verdict: 'pass' };

test('fail-on: warning fails the step, names the warning and keeps the verdict', async () => {
  expect(await step({ 'fail-on': 'warning' }, [warning])).toEqual({
    conclusion: 'failure',
    errors: [expect.stringContaining('the report has warnings: app-restarted')],
    verdict: 'pass',
  });
});

test('fail-on: warning passes a run without warnings', async () => {
  expect(await step({ 'fail-on': 'warning' }, [])).toEqual(succeeded);
});

test('a warning does not fail the step by default', async () => {
  expect(await step({}, [warning])).toEqual(succeeded);
});

test('an unknown fail-on value is an input error', async () => {
  expect(await step({ 'fail-on': 'warn' }, [])).toEqual({
    conclusion: 'failure',
    errors: [expect.stringContaining('input fail-on: expected failure or warning')],
    verdict: 'error',
  });
});
