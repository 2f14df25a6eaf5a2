import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { vi } from 'vitest';
import { changeStep } from '../../../src/action/change-step.ts';
import { beginComment, endComment } from '../../../src/action/comment.ts';
import { readInputs } from '../../../src/action/inputs.ts';
import { stepContext } from '../../../src/action/run-step.ts';
import type { RunEvent } from '../../../src/model/event.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { Report } from '../../../src/model/report.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import type { Order } from '../../../src/trials/jobs/job.ts';
import { kindOf, runnerWith, writeEvents } from '../trials/jobs/scripted-jobs.ts';
import { reportOf } from './report.ts';
import { openRunner } from './runner.ts';

/** Null removes a file. */
export type Files = Readonly<Record<string, string | null>>;

export const base = '.redis-chaos-base';
export const workflow = '.github/workflows/redis-chaos.yml';
/** A server of which lint has no warning. */
export const redis = readFileSync(
  join(import.meta.dirname, '../../fixtures/upgrade/standalone.yaml'),
  'utf8',
).replace('      volumes:', '          resources: {requests: {memory: 64Mi}}\n$&');

interface Options {
  readonly inputs?: Readonly<Record<string, string>>;
  /** What the fresh installs and the upgrades end with; by default they pass, as the base does. */
  readonly reports?: readonly Report[];
  /** In a merge queue: what the pull requests ahead change. */
  readonly ahead?: Files;
  /** The error that ends the upgrade. */
  readonly failure?: Error;
  /** The events of the installs that only try routes, in order. */
  readonly installs?: readonly (readonly RunEvent[])[];
  /** The events of the other runs. */
  readonly events?: readonly RunEvent[];
}

/** Does the step on shallow checkouts of two commits, and records its runs in place of making them. */
export async function pullRequest(before: Files, changes: Files, options: Options = {}) {
  using runner = openRunner();
  const [origin, workspace] = [join(runner.dir, 'origin'), join(runner.dir, 'workspace')];
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  const env = { PATH: process.env.PATH, GIT_CONFIG_GLOBAL: '/dev/null' };
  const git = (...args: string[]) =>
    execFileSync('git', [...identity, ...args], { cwd: origin, env, stdio: 'pipe' });
  const commit = (files: Files) => {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(origin, name)), { recursive: true });
      if (text === null) rmSync(join(origin, name));
      else writeFileSync(join(origin, name), text);
    }
    git('add', '-A');
    git('commit', '-m', 'change');
  };
  mkdirSync(origin);
  git('init', '-b', 'main');
  commit({ [workflow]: 'plan: plan.yaml\n', ...before });
  git('checkout', '-b', 'pull');
  if (options.ahead) commit(options.ahead);
  const ahead = git('rev-parse', 'HEAD').toString().trim();
  if (Object.keys(changes).length > 0) commit(changes);
  git('clone', '--depth=2', '-b', 'pull', `file://${origin}`, workspace);
  git('clone', '--depth=1', '-b', 'main', `file://${origin}`, join(workspace, base));

  vi.stubEnv('GITHUB_EVENT_NAME', options.ahead ? 'merge_group' : 'pull_request');
  if (options.ahead) {
    const event = join(runner.dir, 'event.json');
    writeFileSync(event, JSON.stringify({ merge_group: { base_sha: ahead } }));
    vi.stubEnv('GITHUB_EVENT_PATH', event);
  }
  vi.stubEnv('GITHUB_WORKFLOW_REF', `org/shop/${workflow}@refs/pull/1/merge`);
  runner.with({ plan: 'plan.yaml', base, ...options.inputs });
  const runs: Plan[] = [];
  const installs: Plan[] = [];
  const newImages: [string, readonly string[]][] = [];
  const run = async (order: Order) => {
    const [one, kind] = [order.plan, kindOf(order)];
    newImages.push(...(order.newImages?.brought ?? []));
    writeEvents(one.reportDir, options.events ?? []);
    const ran = { report: reportOf() };
    if (kind === 'control') return ran;
    if (kind === 'routes') {
      const none: RunEvent[] = [{ atUs: 0, kind: 'routes', faultId: null, clients: [] }];
      const events = options.installs?.[installs.length] ?? none;
      installs.push(one);
      writeEvents(one.reportDir, events);
      return ran;
    }
    const report = options.reports?.[Number(kind === 'upgrade')] ?? reportOf();
    runs.push(one);
    return { ...ran, report, failure: (kind === 'upgrade' && options.failure) || null };
  };
  const cwd = process.cwd();
  process.chdir(workspace);
  try {
    const inputs = readInputs();
    const plan = await planFrom(inputs.planPath, inputs.source, 'kind');
    const { signal } = new AbortController();
    beginComment();
    const outcome = await changeStep(inputs.base ?? '', plan, inputs, signal, {
      ...stepContext(signal),
      runner: runnerWith(1, run),
    });
    const faults = runs.map((one) => one.faults.name);
    endComment(outcome);
    const { 'comment-file': _, ...outputs } = runner.values('GITHUB_OUTPUT');
    return {
      outcome,
      runs,
      installs,
      newImages,
      faults,
      log: runner.log(),
      outputs,
      comment: runner.comment(),
      summary: runner.summary(),
    };
  } finally {
    endComment('error');
    process.chdir(cwd);
  }
}
