import { execFile } from 'node:child_process';
import { cpSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { describe, expect, onTestFinished, test } from 'vitest';
import { measuredExamples, withMeasuredExamples } from '../../../scripts/measure/example-table.ts';
import { exampleFlags, examplePlans, examplesFolder } from '../../../scripts/measure/examples.ts';
import type { Report } from '../../../src/model/report.ts';
import { toolProgram } from '../../support/tool-program.ts';
import { clientsRun, scriptClient } from '../checker/clients/script-client.ts';

const run = promisify(execFile);
const cli = toolProgram();
const plans = examplePlans();

test('each example has its defaults, and all but Sidekiq a cure', () => {
  const withPlan = (name: string) =>
    plans.filter(({ file }) => file === name).map(({ example }) => example);
  const cured = ['bullmq', 'cached-page', 'celery', 'lock', 'rq'];
  expect(withPlan('plan-cure.yaml')).toEqual(cured);
  expect(withPlan('plan.yaml')).toEqual([...cured, 'sidekiq']);
});

test.each(plans)(
  '`plan` accepts a copy of $example/$file',
  { timeout: 60_000 },
  async ({ example, file }) => {
    const copy = mkdtempSync(join(tmpdir(), 'rkc-example-'));
    onTestFinished(() => rmSync(copy, { recursive: true, force: true }));
    cpSync(join(examplesFolder, example), copy, { recursive: true });
    const flags = exampleFlags(`example-${example}=/bin/sh`, ['--rate', '40']);
    const { stdout } = await run(process.execPath, [cli, 'plan', file, ...flags, '--json'], {
      cwd: copy,
    });
    const { plan, objects } = JSON.parse(stdout);
    expect(plan.load.rate).toBe(40);
    expect(plan.faults.name).toBe(example === 'lock' ? 'failover' : 'blackhole');
    expect(objects).toContain('StatefulSet/sentinel');
    expect(objects.includes('ConfigMap/cure')).toBe(file === 'plan-cure.yaml');
  },
);

test.each(['events.py', 'sentinel.yaml', 'cure.yaml'])('all copies of %s are equal', (name) => {
  const texts = globSync([name, `*/${name}`], { cwd: examplesFolder }).map((path) =>
    readFileSync(join(examplesFolder, path), 'utf8'),
  );
  expect(new Set(texts).size).toBe(1);
});

describe('the table of the docs', () => {
  const { report } = clientsRun([scriptClient({})]);
  const runOf = (example: string, manifests: string, results: Partial<Report>): Report => {
    const images = [{ from: `example-${example}`, to: '/bin/sh' }];
    const setup = { ...report.plan.setup, images, manifests };
    return { ...report, plan: { ...report.plan, setup }, ...results };
  };
  const stuck = runOf('celery', 'app.yaml', {
    verdict: 'fail',
    eventLines: {
      lines: 150,
      complete: true,
      jobs: { enqueued: 80, done: 70, notDone: 10, notDoneInLossWindow: 0, doneTwice: 0 },
      locks: null,
      work: [
        {
          workload: 'deployment/worker',
          role: 'worker',
          faultId: 'f1',
          verdict: 'fail',
          outageMs: 49_000,
          waitedMs: 45_000,
          resumed: false,
          redisOutageMs: 4100,
          budgetMs: 20_000,
        },
      ],
    },
  });

  test('sets an outage that did not end beside that of Redis', () => {
    expect(measuredExamples([stuck], [])).toContain(
      '| celery | defaults | `master-delete` | **fail** | 4.1s | worker at least 49.0s | 10 of 80 jobs not done |',
    );
  });

  test('keeps a cure apart from the defaults, and the later of two runs of one plan', () => {
    const cure = runOf('celery', 'app.yaml\ncure.yaml', { verdict: 'pass' });
    const text = measuredExamples([cure, stuck, { ...stuck, verdict: 'inconclusive' }], ['rq']);
    expect(text).toMatch(/\| defaults \|.*\| inconclusive \|.*\n\| celery \| cure \|.*\| pass \|/);
    expect(text).not.toContain('**fail**');
    expect(text).toContain('not run: rq');
  });

  test('refuses the report of another run', () => {
    expect(() => measuredExamples([report], [])).toThrow('is not a run of an example');
  });

  test('replaces only what is between the markers', () => {
    const page = (text: string) =>
      `a\n<!-- measured:examples -->\n\n${text}\n\n<!-- /measured:examples -->\nb`;
    expect(withMeasuredExamples(page('old'), 'new')).toBe(page('new'));
    expect(withMeasuredExamples('a', 'new')).toBeNull();
  });
});
