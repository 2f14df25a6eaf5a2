import { spawnSync } from 'node:child_process';
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { writeScaledReport } from '../../../bench/scaled-report.ts';
import { benchmarks } from '../../../scripts/bench.cjs';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { explainText } from '../../../src/cli/explain-command.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { toolProgram } from '../../support/tool-program.ts';
import { unpackReleased } from '../cli/released-fixture.ts';

/**
 * Goal: no command of README and docs/ is one that does not work. Method: each is taken out of the text. A cheap
 * one is run, and any other of ours is parsed and planned. That of another program names its test below.
 */
const root = join(import.meta.dirname, '../../..');
const read = (file: string) => readFileSync(join(root, file), 'utf8');
const pages = globSync(
  ['README.md', 'docs/*.md', 'docs/reference/*.md', 'bench/{results,trials,charts}.md'],
  {
    cwd: root,
  },
);
const program = /^(?:redis-k8s-chaos|npm|npx|node|act|docker|git|\S+\.sh) /;

/** The commands of a page: lines of fences without a language, and code in the text. */
function commandsOf(text: string): string[] {
  const fences = [...text.matchAll(/^```(\w*)\n([\s\S]*?)^```/gm)].flatMap(
    ([, language = '', body = '']) => (/^(sh)?$/.test(language) ? body.split('\n') : []),
  );
  const inline = [...text.replaceAll(/^```[\s\S]*?^```/gm, '').matchAll(/`([^`\n]+)`/g)];
  return [...fences, ...inline.map(([, code = '']) => code)]
    .map((line) => line.trim().replace('npm start -- ', 'redis-k8s-chaos run '))
    .filter((line) => program.test(line) && !/\b(COMMAND|FLAGS)\b/.test(line));
}

/** The test of each command of another program: its file, and the words in it. */
const tested: Readonly<Record<string, readonly [string, string]>> = {
  'npm start': ['test/integration/fresh-clone.test.ts', "'npm', 'start'"],
  'npm test': ['test/unit/scripts/test-tiers.test.ts', 'tier'],
  'git clone https://github.com/org/redis-k8s-chaos': [
    'test/integration/fresh-clone.test.ts',
    'clone',
  ],
  'git apply report/fix.patch': ['test/unit/patch/repository.ts', "'apply'"],
  'npm install --global .': ['test/bundle/pack.test.ts', "'--global'"],
  'npx redis-k8s-chaos': ['test/bundle/pack.test.ts', "'npx', ['--offline', 'redis-k8s-chaos'"],
  'npm run measure -- NAME': ['test/unit/scripts/measure.test.ts', 'can be planned'],
  'npm run measure -- causes --seed 200001 --jobs 4': [
    'test/unit/scripts/measure.test.ts',
    "'causes', '--seed'",
  ],
  'npm run measure -- charts': ['test/unit/scripts/measure-charts.test.ts', 'measureCharts('],
  'npm run measure -- fixes --clones DIR --jobs 3 -- --provider embedded --rate 60': [
    'test/unit/scripts/measure-fixes.test.ts',
    'measureRealFixes(',
  ],
  'npm run measure -- clients': ['test/unit/scripts/measure.test.ts', 'clientRuns('],
  'npm run measure -- mutations': ['test/unit/scripts/mutations.test.ts', 'measureMutations('],
  'npm run measure -- restarts': ['test/integration/faults/crash-race.test.ts', 'restartTimesMs('],
  'npm run measure -- examples': ['test/unit/scripts/examples.test.ts', 'exampleFlags('],
  'npm run measure -- variations --balanced': [
    'test/unit/scripts/measure.test.ts',
    "'variations', '--balanced'",
  ],
  'docker build -t example-celery:1 .': ['examples/celery/app.yaml', 'image: example-celery:1'],
  'npm run test:known-bad': ['test/integration/faults/known-bad.test.ts', 'testKnownBad'],
  'act push -P ubuntu-latest=-self-hosted': ['test/e2e/action-copy.ts', "'push'"],
  'act push -P ubuntu-latest=catthehacker/ubuntu:act-latest': ['test/e2e/action-copy.ts', "'push'"],
  'git switch --detach main && git merge --no-ff BRANCH': [
    'test/e2e/act-check.test.ts',
    "'--no-ff'",
  ],
  'act pull_request --eventpath event.json -P ubuntu-latest=-self-hosted': [
    'test/e2e/act-check.test.ts',
    "'pull_request'",
  ],
  'git init -b main': ['test/support/tutorial.ts', "'git init'"],
};

const cheap = new Set(['--help', '--version', 'help', 'schema', 'manifests', 'doctor', 'clean']);
const ofReports = new Set(['check', 'compare', 'merge', 'trend']);
const commands = [...new Set(pages.flatMap((page) => commandsOf(read(page))))];
const words = (command: string) => command.split(' ').slice(1);
const own = commands.filter((command) => command.startsWith('redis-k8s-chaos '));
const parsed = own.filter((command) => ![...cheap, ...ofReports].includes(words(command)[0] ?? ''));
const installs = commands.filter((command) => command.startsWith('../install-local.sh '));
const flagsOfTables = read('docs/choose-faults.md').match(/(?<=\| `)--[^`]+/g) ?? [];

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'rkc-docs-'));
  writeFileSync(join(dir, 'plan.yaml'), 'setup: {manifests: deploy, onlyRedis: true}');
  writeScaledReport(join(dir, 'report'), 4000);
  // A run's report.json has all that the schema asks for; `check` makes it anew from the evidence.
  const whole = cli('check', 'report', '--json').stdout;
  writeFileSync(join(dir, 'report/report.json'), whole);
  for (const folder of ['baseline', 'reports/a', 'reports/b']) {
    mkdirSync(join(dir, folder), { recursive: true });
    cpSync(join(dir, 'report'), join(dir, folder), { recursive: true });
  }
  for (const folder of ['suites/a', 'suites/b'])
    unpackReleased('107f281d-suite', join(dir, folder));
  expect(whole).toContain('"verdict": "pass"');
}, 120_000);
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const cli = (...args: string[]) =>
  spawnSync(process.execPath, [toolProgram(), ...args], {
    cwd: dir,
    encoding: 'utf8',
    env: {
      ...process.env,
      XDG_STATE_HOME: join(dir, 'state'),
      // `doctor` must not reach this machine's container daemons.
      DOCKER_HOST: `unix://${join(dir, 'none.sock')}`,
      CONTAINER_HOST: `unix://${join(dir, 'none.sock')}`,
    },
  });

describe('every command of README and docs/', () => {
  test('is run here, or has a test that runs it', () => {
    const known = (command: string) => {
      // A benchmark takes minutes, so only its name is checked.
      const benchmark = /^npm run bench -- (\S+)/.exec(command)?.[1];
      if (benchmark !== undefined) return Object.hasOwn(benchmarks, benchmark);
      return own.includes(command) || installs.includes(command) || command in tested;
    };
    expect(commands.filter((command) => !known(command))).toEqual([]);
    expect(Object.keys(tested).filter((command) => !commands.includes(command))).toEqual([]);
  });

  test.each(Object.entries(tested))('%s is tested where it is said to be', (_, [file, needle]) => {
    expect(read(file)).toContain(needle);
  });

  test.each(parsed)('%s is accepted', async (command) => {
    const invocation = parseArguments(words(command));
    expect(invocation.command).toBe(words(command)[0]);
    if (invocation.command === 'explain') expect(explainText(invocation.id)).not.toBe('');
    if (invocation.command === 'run' || invocation.command === 'suite') {
      const path = invocation.planPath === null ? null : join(dir, 'plan.yaml');
      await expect(planFrom(path, invocation.flags, 'auto')).resolves.toHaveProperty('seed');
    }
  });

  // Libraries need a registry, so the example here has none.
  test.each(installs)('%s prints the value for --image', (command) => {
    const cwd = mkdtempSync(join(dir, 'example-'));
    cpSync(join(root, 'examples/cached-page'), cwd, { recursive: true });
    writeFileSync(join(cwd, 'package.json'), '{}');
    const args = words(command).map((word) => word.replace(/^\/tmp/, dir));
    const { stdout, stderr } = spawnSync(join(root, 'examples/install-local.sh'), args, {
      cwd,
      encoding: 'utf8',
      env: { ...process.env, npm_config_offline: 'true', npm_config_update_notifier: 'false' },
    });
    expect(stdout, stderr).toBe(`example-cached-page=${args[1]}/node\n`);
  });

  test.each(flagsOfTables)('run %s can be planned', async (flags) => {
    const invocation = parseArguments(['run', ...flags.split(' ')]);
    if (invocation.command !== 'run') throw new Error(`${flags} is no run`);
    await expect(planFrom(null, invocation.flags, 'auto')).resolves.toHaveProperty('seed');
  });

  test.each(own.filter((command) => cheap.has(words(command)[0] ?? '')))('%s', (command) => {
    const { status, stdout, stderr } = cli(...words(command));
    expect(stdout).not.toBe('');
    // `doctor` says with 3 that this machine can run nothing
    expect(command.includes('doctor') ? [0, 3] : [0], stderr).toContain(status);
  });

  test.each(own.filter((command) => ofReports.has(words(command)[0] ?? '')))('%s', (command) => {
    const args = words(command).flatMap((word) =>
      word.endsWith('/*') ? ['a', 'b'].map((name) => word.replace('*', name)) : [word],
    );
    const { status, stderr } = cli(...args);
    expect(status, stderr).toBe(0);
  });
});

test('an unknown command is detected', () => {
  const text = 'See `redis-k8s-chaos nonsense` and\n\n```\nnpm run nothing\n  out\n```\n';
  expect(commandsOf(text)).toEqual(['npm run nothing', 'redis-k8s-chaos nonsense']);
});
