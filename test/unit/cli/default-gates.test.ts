import { execFile } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readInputs } from '../../../src/action/inputs.ts';
import { mainStep } from '../../../src/action/main-step.ts';
import { checkChange, fix, lint } from '../../../src/api.ts';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { chooseRows } from '../../../src/trials/suite/choice.ts';
import { readFacts } from '../../../src/trials/suite/facts.ts';
import { pullRequest, redis } from '../action/pull-request.ts';
import { type FakeRunner, openRunner } from '../action/runner.ts';

/** Goal: with no setting, no gate passes a repository whose Redis refuses every client. */

const root = join(import.meta.dirname, '../../..');
const plan = '.github/redis-chaos.yaml';
const planText = 'setup: {manifests: redis.yaml}';
const withLine = (line: string, text: string) => text.replace(/^ +appendonly/m, `    ${line}\n$&`);
const broken = withLine('bind 127.0.0.1', redis);
const edited = withLine('hz 20', broken);
const { signal } = new AbortController();

describe('in a repository with a plan', () => {
  let runner: FakeRunner;
  beforeEach(() => {
    runner = openRunner();
    for (const side of ['base', 'work']) {
      mkdirSync(join(runner.dir, side, '.github'), { recursive: true });
      mkdirSync(join(runner.dir, side, '.git'));
      process.chdir(join(runner.dir, side));
      writeFileSync(plan, planText);
      writeFileSync('redis.yaml', broken);
    }
    return () => {
      process.chdir(root);
      runner[Symbol.dispose]();
    };
  });

  const command = (...args: string[]) =>
    new Promise((resolve) =>
      execFile(process.execPath, [join(root, 'src/cli.ts'), ...args], (error, stdout) =>
        resolve({ code: error?.code ?? 0, stdout }),
      ),
    );

  test('a bare lint without a terminal exits with 1, unless it opts out', async () => {
    const stdout = expect.stringContaining('bound-to-loopback (error)');
    expect(await command('lint')).toEqual({ code: 1, stdout });
    expect(await command('lint', '--fail-on', 'failure')).toEqual({ code: 0, stdout });
  });

  test.each([
    [{ manifests: '' }, 'fail'],
    [{ 'fail-on': 'failure' }, 'pass'],
    [{ topology: 'cluster' }, 'pass'],
  ])("the Action's lint with %j answers %s", async (inputs, verdict) => {
    runner.with({ lint: 'true', ...inputs });
    expect(await mainStep(signal)).toBe(verdict === 'pass' ? 'success' : 'failure');
    expect(runner.values('GITHUB_OUTPUT').verdict).toBe(verdict);
  });

  test('without a plan, lint and fix point to init in the CLI, the API and the Action', async () => {
    rmSync(plan);
    expect(await command('lint')).toEqual({ code: 64, stdout: '' });
    const init = 'write a plan with redis-k8s-chaos init';
    await expect(lint()).rejects.toThrow(init);
    await expect(checkChange({ base: '.', lintOnly: true })).rejects.toThrow(init);
    await expect(fix({ lintOnly: true })).rejects.toThrow(init);
    runner.with({ lint: 'true' });
    expect(await mainStep(signal)).toBe('failure');
    expect(runner.summary()).toContain(init);
    expect((await lint({ topology: 'cluster' })).servers).not.toEqual([]);
  });

  test('the Action and the API refuse to choose among plans', async () => {
    cpSync(plan, '.github/redis-chaos/other.yaml');
    await expect(lint()).rejects.toThrow('several plans');
    expect(await mainStep(signal)).toBe('failure');
    expect(runner.summary()).toMatch(/not run.*pass plan: .*topology: cluster/s);
  });

  test('the API takes the plan, and refuses a folder from which its paths do not start', async () => {
    expect((await lint()).findings).toMatchObject([{ id: 'bound-to-loopback' }]);
    process.chdir('.github');
    await expect(lint()).rejects.toThrow('work in that folder');
  });

  const second = broken.replaceAll('store', 'other');
  test.each([
    ['a new error', redis, broken, undefined, true],
    ['a new error that is opted out of', redis, broken, 'failure', false],
    ['an old error', broken, edited, undefined, false],
    [
      'an old error that a further server repeats',
      broken,
      `${edited}---\n${second}`,
      undefined,
      true,
    ],
    ['an old error under fail-on warning', broken, edited, 'warning', true],
  ] as const)('lint with a base, for %s', async (_, before, after, failOn, blocks) => {
    writeFileSync('../base/redis.yaml', before);
    writeFileSync('redis.yaml', after);
    const result = await checkChange({ base: '../base', lintOnly: true, failOn });
    expect(result).toMatchObject({ changed: true, blocks });
    const errors = result.lint?.findings.filter(({ id }) => id === 'bound-to-loopback') ?? [];
    expect(errors).not.toEqual([]);
    expect(errors.filter((one) => one.blocks)).toHaveLength(Number(blocks));
  });

  test("release 1.8.0's nightly still claims a full restart of its plan", async () => {
    const released = join(root, 'test/fixtures/released-init/4fc3ec93');
    cpSync(join(root, 'examples/guide/shop'), '.', { recursive: true });
    cpSync(join(released, 'redis-chaos.yaml'), plan);
    const workflow = readFileSync(join(released, 'redis-chaos-nightly.yml'), 'utf8');
    const { steps, strategy } = parse(workflow, { schema: 'failsafe' }).jobs.suite;
    const { name: _, ...ofMatrix } = strategy.matrix.include[0];
    runner.with({ ...steps[1].with, ...ofMatrix, seed: '' });
    const { planPath, source, suite } = readInputs();
    const context = { runId: 'r', stateDir: runner.dir, progress: null as never, signal };
    const facts = await readFacts(await planFrom(planPath, source, 'kind'), context);
    expect(chooseRows(facts.plan, facts, suite?.only ?? null)).toContainEqual(
      expect.objectContaining({ id: 'all-delete', claimed: true, obstacle: null }),
    );
  });
});

test.each([
  ['lint', 'error'],
  ['lint --live', 'error'],
  ['lint --base main', 'error'],
  ...['run', 'run --base main', 'suite', 'check a', 'merge a', 'trend a'].map((line) => [
    line,
    'failure',
  ]),
])('%s fails on %s by default', (line, failOn) => {
  expect(parseArguments(line.split(' '))).toMatchObject({ failOn });
});

test.each([{}, { 'fail-on': 'error' }])(
  'the required check with %j goes on to its runs despite an error of the base',
  async (inputs) => {
    const before = { 'plan.yaml': planText, 'redis.yaml': broken };
    const { outcome, runs } = await pullRequest(before, { 'redis.yaml': edited }, { inputs });
    expect([outcome, runs.length]).toEqual(['success', 2]);
  },
);
