import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { InterruptedError } from '../../../src/model/errors.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { Report } from '../../../src/model/report.ts';
import { resultText } from '../../../src/report/result-text.ts';
import { summaryMarkdown } from '../../../src/report/summary-markdown.ts';
import { launch } from '../../../src/run/launch.ts';
import * as running from '../../../src/run/run.ts';
import type { RunResult } from '../../../src/run/run-options.ts';
import { needsSecondRun } from '../../../src/run/second-run.ts';
import { openReportFolder } from '../../../src/stored/report-folder.ts';
import { faultOf, findingOf } from '../action/report.ts';
import { calmContext, failed, passed, stalled } from '../trials/jobs/scripted-jobs.ts';

const { plan, environment } = passed;
const planned = (change: Partial<Plan>): Report => ({ ...stalled(), plan: { ...plan, ...change } });
const withFaults = (change: Partial<Plan['faults']>) =>
  planned({ faults: { ...plan.faults, ...change } });
const attempted = (...ids: string[]): Report => ({
  ...stalled(),
  faults: ids.map((id) => ({ ...faultOf({}), id })),
});
const unobserved = findingOf({ verdict: 'inconclusive', doubt: 'unobserved' });

// biome-ignore format: one case in each line
test.each<[string, boolean, Report]>([
  ['only a stall', true, stalled()],
  ['an attempt to spare', true, attempted('f1', 'f1', 'f2', 'f1.2')],
  ['all attempts used', false, attempted('f1', 'f1.2', 'f1.3')],
  ['--attempts 1', false, withFaults({ attempts: 1 })],
  ['another doubt beside the stall', false, { ...stalled(), checks: [...stalled().checks, unobserved] }],
  ['a possible loss', false, stalled({ id: 'counter-continuity' })],
  ['a failure', false, { ...stalled(), verdict: 'fail' }],
  ['--existing', false, planned({ setup: { ...plan.setup, existing: true } })],
  ['--minutes', false, withFaults({ minutes: 5 })],
  ['a kept deployment', false, planned({ keep: 'on-failure' })],
  ['--keep where nothing is kept', true, { ...planned({ keep: 'always' }), environment: { ...environment, provider: 'embedded' } }],
  ['leftovers', false, { ...stalled(), leftovers: ['a namespace'] }],
])('a run with %s gets a second: %s', (_, gets, report) => {
  expect(needsSecondRun({ report, failure: null })).toBe(gets);
});

test('a second run gets no third, even beside others', () => {
  const report = {
    ...stalled(),
    environment: { ...environment, secondRun: 'early-probes' },
  } as const;
  expect(needsSecondRun({ report, failure: null, wasBesideOthers: true })).toBe(false);
  expect(resultText(report, 'report')).toContain('This is a second run');
  expect(summaryMarkdown(report)).toContain('This is a second run');
});

/** Launches a plan whose runs end as given. An interruption among them aborts the command. */
async function launched(ends: Partial<RunResult>[], options = {}) {
  const reportDir = mkdtempSync(join(tmpdir(), 'rkc-second-'));
  const abort = new AbortController();
  const spy = vi.spyOn(running, 'runPlan').mockImplementation(async ({ secondRun }) => {
    const end = { report: passed, reportDir, lastTime: null, failure: null, ...ends.shift() };
    const folder = openReportFolder(reportDir, undefined, secondRun && ['first-run']);
    folder.write('junit.xml', '');
    folder.write('verdict', end.report.verdict);
    if (end.failure) abort.abort(end.failure);
    return end;
  });
  onTestFinished(() => {
    spy.mockRestore();
    rmSync(reportDir, { recursive: true });
  });
  const announced: string[] = [];
  const { report, failure } = await launch(
    { ...plan, reportDir },
    {
      ...calmContext,
      runId: 'rfirst',
      stateDir: reportDir,
      signal: abort.signal,
      keepsV8Flags: true,
      onSecondRun: (runId) => announced.push(runId),
      ...options,
    },
  );
  const calls = spy.mock.calls.map(([given]) => given);
  expect(calls.map(({ runId }) => runId)).toEqual(['rfirst', ...announced]);
  expect(globSync('**/junit.xml', { cwd: reportDir })).toEqual(['junit.xml']);
  const stored = globSync('**/verdict', { cwd: reportDir })
    .sort()
    .map((file) => `${file} ${readFileSync(join(reportDir, file))}`);
  const runs = calls.map((one) => `${one.secondRun ?? 'first'} ${one.plan.faults.attempts}`);
  return { verdict: report.verdict, failure, stored, runs };
}

test('a stalled run deploys again once, with the attempts that are left', async () => {
  expect(await launched([{ report: stalled() }, { report: stalled() }])).toMatchObject({
    runs: ['first 3', 'host-stall 2'],
    stored: ['first-run/verdict inconclusive', 'verdict inconclusive'],
  });
});

test.each([
  ['a failure', failed, {}],
  ['a stall that the caller handles', stalled(), { leavesStalls: true }],
])('%s is not tried again', async (_, report, options) => {
  expect((await launched([{ report }], options)).runs).toEqual(['first 3']);
});

const interrupted = {
  report: { ...passed, verdict: 'error' },
  failure: new InterruptedError('stopped'),
} as const;

test('an interrupted second run leaves the first report in place', async () => {
  expect(await launched([{ report: stalled() }, interrupted])).toMatchObject({
    verdict: 'inconclusive',
    failure: interrupted.failure,
    stored: ['verdict inconclusive'],
  });
});
