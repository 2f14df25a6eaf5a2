import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { readInputs } from '../../../src/action/inputs.ts';
import { mainStep } from '../../../src/action/main-step.ts';
import type { Report } from '../../../src/model/report.ts';
import { nightReport, nightReports } from '../report/trend/nights.ts';
import { type FakeRunner, openRunner } from './runner.ts';

let runner: FakeRunner;
beforeEach(() => {
  runner = openRunner();
});
afterEach(() => runner[Symbol.dispose]());

const at = (path: string) => join(runner.dir, path);
function store(folder: string, report: Report): void {
  mkdirSync(at(folder), { recursive: true });
  writeFileSync(at(`${folder}/report.json`), JSON.stringify(report));
}
function trendStep(inputs: Readonly<Record<string, string>> = {}) {
  runner.with({ trend: at('history'), 'report-dir': at('trend'), ...inputs });
  return mainStep(new AbortController().signal);
}

describe('the input trend', () => {
  test.each([{ fault: 'stall' }, { plan: 'p.yaml' }, { suite: 'true' }, { lint: 'true' }])(
    'refuses %j',
    (inputs) => {
      runner.with({ trend: 'history', ...inputs });
      expect(readInputs).toThrow(`input ${Object.keys(inputs)[0]}: trend only reads reports`);
    },
  );

  test('fails the step for a confirmed move, with summary and outputs', async () => {
    const reports = [...nightReports(1, 5), ...nightReports(6, 8, { promotionsMs: [9000] })];
    for (const report of reports) store(`history/${report.run.id}`, report);
    expect(await trendStep()).toBe('failure');
    expect(runner.summary()).toContain('Worse since 2026-01-06');
    expect(runner.log()).toMatch(/^::error .*::Worse since 2026-01-06/m);
    expect(runner.values('GITHUB_OUTPUT')).toEqual({
      verdict: 'fail',
      'report-dir': at('trend'),
      'summary-file': at('trend/summary.md'),
      'comment-file': at('trend/comment.md'),
    });
    expect(runner.comment()).toMatch(/^## ❌ Fail: Worse since 2026-01-06/);
  });

  test('follows fail-on-inconclusive', async () => {
    store('history', nightReport(1, { verdict: 'inconclusive' }));
    expect(await trendStep()).toBe('failure');
    expect(await trendStep({ 'fail-on-inconclusive': 'false' })).toBe('success');
  });
});
