import { existsSync, readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { createLinter } from 'actionlint';
import { expect, onTestFinished, vi } from 'vitest';
import { parse } from 'yaml';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { init } from '../../../src/init/init.ts';
import { initText } from '../../../src/init/init-text.ts';
import type { Advisers } from '../../../src/init/plan/complete-plan.ts';
import { nightlyPath, workflowPath } from '../../../src/init/workflow-file.ts';
import { UsageError } from '../../../src/model/errors.ts';
import { emptySource } from '../../../src/plan/plan-source.ts';
import { checkPlan } from '../../../src/run/check-plan.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { type Files, folderWith } from '../cli/searched-repository.ts';

const git = (process.env.PATH ?? '')
  .split(':')
  .map((folder) => join(folder, 'git'))
  .find((path) => existsSync(path));

/** A repository for one test of `init`. PATH has only git and these `programs`. */
export function repository(files: Files, programs: Files = {}, ask?: Advisers['ask']) {
  const root = folderWith(files);
  const bin = folderWith(programs);
  if (git !== undefined) symlinkSync(git, join(bin, 'git'));
  vi.stubEnv('PATH', bin);
  // The next file looks for helm while it loads, which is before vitest restores PATH.
  onTestFinished(() => void vi.unstubAllEnvs());
  const read = (path: string) => readFileSync(join(root, path), 'utf8');
  const run = (args: readonly string[] = [], folder = '.') => {
    const invocation = parseArguments(['init', ...args]);
    if (invocation.command !== 'init') throw new Error('not init');
    return init(
      join(root, folder),
      { ...invocation, checkPlan, ask },
      new AbortController().signal,
    );
  };
  /** What it wrote, with its first plan, once the plans have been parsed and the workflows linted. */
  const written = async (...args: string[]) => {
    const result = await run(args);
    for (const { path } of result.plans) await planFrom(join(root, path), emptySource, 'kind');
    const workflow = read(workflowPath);
    const lint = await createLinter();
    for (const path of [workflowPath, nightlyPath]) expect(lint(read(path), path)).toEqual([]);
    const [first] = result.plans;
    if (first === undefined) throw new Error('no plan');
    const planText = read(first.path);
    const plan = parse(planText);
    return {
      ...result,
      status: first.status,
      problem: first.problem,
      output: initText(result),
      planText,
      plan,
      setup: plan.setup,
      jobs: parse(workflow).jobs,
    };
  };
  const refusal = async (...args: string[]) => {
    const error = await run(args).catch((thrown: unknown) => thrown);
    expect(error).toBeInstanceOf(UsageError);
    expect(existsSync(join(root, '.github'))).toBe(false);
    return String(error);
  };
  return { root, read, run, written, refusal };
}

export function chart(name: string, more = ''): string {
  return `apiVersion: v2\nname: ${name}\nversion: 1.0.0\n${more}`;
}
