import { spawnSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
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

const hasJq = spawnSync('jq', ['--version'], { stdio: 'ignore' }).status === 0;
if (!hasJq) console.log('skipped: jq is not on PATH');

describe.skipIf(!hasJq)('the shell steps of nightly.yml', () => {
  const text = readFileSync(join(import.meta.dirname, '../../../workflows/nightly.yml'), 'utf8');
  const steps: readonly { id?: string; run?: string }[] = parse(text).jobs.trend.steps;

  /** @returns the step's outputs; null when it failed */
  function runStep(id: string): string | null {
    writeFileSync(at('outputs'), '');
    const env = {
      PATH: `${runner.dir}:${process.env.PATH}`,
      GITHUB_OUTPUT: at('outputs'),
      GITHUB_REF_NAME: 'main',
    };
    const script = steps.find((step) => step.id === id)?.run ?? 'false';
    const { status } = spawnSync('bash', ['-e', '-c', script], {
      cwd: runner.dir,
      env,
      stdio: 'ignore',
    });
    return status === 0 ? readFileSync(at('outputs'), 'utf8') : null;
  }
  const fakeGh = (script: string) =>
    writeFileSync(at('gh'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });

  test('find the newest history of this branch, none on the first night, and stop at an error', () => {
    const artifact = (id: number, run: object = {}, expired = false) => ({
      expired,
      created_at: `2026-01-0${id}T03:00:00Z`,
      workflow_run: { id, repository_id: 1, head_repository_id: 1, head_branch: 'main', ...run },
    });
    const artifacts = [
      ...[artifact(1), artifact(3), artifact(2), artifact(4, {}, true)],
      ...[artifact(5, { head_branch: 'other' }), artifact(6, { head_repository_id: 2 })],
    ];
    fakeGh(`echo '${JSON.stringify({ artifacts })}'`);
    expect(runStep('previous')).toBe('run-id=3\n');
    fakeGh(`echo '{"artifacts":[]}'`);
    expect(runStep('previous')).toBe('run-id=\n');
    fakeGh('exit 1');
    expect(runStep('previous')).toBeNull();
  });

  test('build a history that the Action reads, from the first night on', async () => {
    expect(runStep('history')).toBe('days=0\n');
    for (const [day, verdict, outcome] of [
      [1, 'pass', 'success'],
      [2, 'fail', 'failure'],
    ] as const) {
      rmSync(at('tonight'), { recursive: true });
      const report = nightReport(day, { verdict });
      store('tonight/redis/held', report);
      store('tonight/redis/held/first-run', nightReport(day, { seed: 9 }));
      store('tonight/redis/skipped', nightReport(day, { seed: 2, verdict: 'error' }));
      const rows = [
        { report: 'held', outcome: verdict, claimed: true },
        { report: 'skipped', outcome: 'skipped', claimed: true },
      ];
      writeFileSync(at('tonight/redis/suite.json'), JSON.stringify({ suite: report.run, rows }));
      expect(runStep('history')).toBe(`days=${day}\n`);
      expect(await trendStep()).toBe(outcome);
    }
    expect(readdirSync(at('history/2026-01-02/r2s1/held'))).toEqual(['report.json']);
    expect(runner.summary()).toMatch(/2026-01-02.* Worse: verdict pass → fail/);
  });

  test('keep the latest 180 days', () => {
    for (const { run } of nightReports(1, 182)) {
      mkdirSync(at(`history/${run.startedAt.slice(0, 10)}`), { recursive: true });
    }
    expect(runStep('history')).toBe('days=180\n');
    expect(readdirSync(at('history'))[0]).toBe('2026-01-03');
  });
});
