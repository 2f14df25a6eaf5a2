import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { beginComment, commentReport, endComment } from '../../../src/action/comment.ts';
import { mainStep } from '../../../src/action/main-step.ts';
import type { Report } from '../../../src/model/report.ts';
import { runComment } from '../../../src/report/comment.ts';
import * as launching from '../../../src/run/launch.ts';
import { findingOf, reportOf } from './report.ts';
import { type FakeRunner, openRunner } from './runner.ts';

let runner: FakeRunner;
beforeEach(() => {
  runner = openRunner();
});
afterEach(() => {
  runner[Symbol.dispose]();
  vi.restoreAllMocks();
});

function store(name: string, report: Report): string {
  const folder = join(runner.dir, name);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'report.json'), JSON.stringify(report));
  writeFileSync(join(folder, 'comment.md'), runComment(report));
  return folder;
}

/** The step around a run that ends with this report. */
function step(report: Report, inputs = {}, failure: Error | null = null) {
  const reportDir = store('report', report);
  runner.with({ provider: 'embedded', 'report-dir': reportDir, ...inputs });
  vi.spyOn(launching, 'launch').mockResolvedValue({ report, reportDir, lastTime: null, failure });
  return mainStep(new AbortController().signal);
}

const outFor = (longestOutageMs: number) =>
  reportOf({ operations: { ...reportOf().operations, longestOutageMs } });
const passed = outFor(9000);
const inReport = () => readFileSync(join(runner.dir, 'report/comment.md'), 'utf8');

function expectFailure(heading: string): void {
  expect(runner.comment().split('\n')[0]).toContain(heading);
  expect(runner.comment()).not.toContain('Pass');
  expect(inReport()).toBe(runner.comment());
}

test("a single run's comment is that of its report", async () => {
  expect(await step(passed)).toBe('success');
  expect(runner.values('GITHUB_OUTPUT')['comment-file']).toBe(
    join(runner.dir, 'report/comment.md'),
  );
  expect(runner.comment()).toBe(runComment(passed));
});

test('the log folds the detail and ends with the result', async () => {
  await step(passed);
  const [detail, result] = runner.log().split('::endgroup::').slice(-2);
  expect(detail).toMatch(/::group::.*Whole run/s);
  expect(result).toMatch(/^PASS /m);
  expect(result).not.toContain('Whole run');
});

test('a pass that is worse than its baseline is a failure', async () => {
  expect(await step(passed, { baseline: store('base', outFor(5000)) })).toBe('failure');
  expectFailure('❌ Fail: The run is worse than its baseline');
});

test('a pass with a warning is a failure under fail-on: warning', async () => {
  const warnings = [{ id: 'app-restarted', message: 'It restarted', evidence: [] }] as const;
  expect(await step({ ...passed, warnings }, { 'fail-on': 'warning' })).toBe('failure');
  expectFailure('❌ Fail: fail-on is warning');
});

test('an error after a pass is an error', async () => {
  expect(await step(passed, {}, new Error('no space'))).toBe('failure');
  expectFailure('💥 Error');
});

test("a wrong input is not quoted, and leaves the folder's comment alone", async () => {
  expect(await step(passed, { rate: 's3cret' })).toBe('failure');
  expect(runner.comment()).toMatch(/^## 💥 Error/);
  expect(runner.comment()).not.toContain('s3cret');
  expect(inReport()).toBe(runComment(passed));
});

test('a passed run waits for the end, a later failure comes first, and both fit', async () => {
  const evidence = Array(20).fill('é'.repeat(100));
  const checks = Array.from({ length: 30 }, (_, at) =>
    findingOf({ verdict: 'fail', faultId: `f${at}`, evidence }),
  );
  const excused = checks.map((check) => ({ ...check, expectedRed: true as const }));
  beginComment();
  await commentReport('Run', 'pass', store('report', reportOf({ checks: excused })));
  expectFailure('The step did not finish');
  await commentReport('Upgrade', 'fail', store('upgrade', reportOf({ verdict: 'fail', checks })));
  endComment('failure');
  expectFailure('❌ Fail');
  const text = runner.comment();
  expect(text).toMatch(/Cut here.*\n## Run\n.*Cut here/s);
  expect(text.split('<details>').length).toBe(text.split('</details>').length);
  expect(Buffer.byteLength(text)).toBeLessThan(61_000);
});
