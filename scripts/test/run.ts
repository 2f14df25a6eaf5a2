/**
 * `npm test` runs the quick tier, `test:full` and `test:nightly` the rest (tiers.ts). All take
 * `[PART…] [--changed [REF]] [--no-skip] [--may-skip FILE] [VITEST ARGS]`, which CONTRIBUTING.md
 * explains, and end with the line `N passed, N failed`. A part that this machine cannot run is
 * skipped with the reason.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  existsSync,
  mkdtempSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { getPriority, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { describeError } from '../../src/model/errors.ts';
import { probeEmbedded } from '../../src/provider/embedded/probe.ts';
import { chromiumProgram } from '../../test/browser/chromium-program.ts';
import { turnsVariable } from '../../test/support/machine/turns.ts';
import { readArguments } from './arguments.ts';
import { overBudget } from './budget.ts';
import {
  type Durations,
  durationsFolder,
  durationsVariable,
  keepDurations,
  readDurations,
} from './durations.ts';
import { affectedTests, changedFiles, readModules, slowAfterChange } from './selection.ts';
import { slowUnit } from './slow-unit.ts';
import {
  failuresOf,
  type PartResult,
  skippedFiles,
  slowestFiles,
  timeTable,
  type VitestSummary,
} from './summary.ts';
import { type Part, type PartName, parts, tiers, vitestArguments } from './tiers.ts';

const root = join(import.meta.dirname, '../..');
const { chosen, isNamed, changed, noSkip, maySkip, rest } = readArguments(process.argv.slice(2));
/** Null without `--changed`. */
const change = changed && readChange(changed.ref);
/** Added to the nice value of what runs beside the default run, which then gets nine tenths of a contested processor. */
const lowPriority = 10;
const slowestPerPart = 10;

interface Outcome extends Pick<PartResult, 'passed' | 'failed'> {
  readonly failures?: readonly string[];
  /** How many runs of the product it made, and how many at a time. */
  readonly turns?: string | null;
  /** What it printed, when that was held back. */
  readonly output?: string;
  readonly durations?: Durations;
}

function readChange(ref: string | null) {
  try {
    const files = changedFiles(root, ref);
    return { files, tests: affectedTests(readModules(root), files) };
  } catch (error) {
    console.error(
      `--changed needs a Git clone that has ${ref ?? 'HEAD^'}: ${describeError(error)}`,
    );
    process.exit(64);
  }
}

/** The test files that a part may run; null for all. A part that the user names leaves none out. */
function filesFor(part: PartName): readonly string[] | null {
  if (change === null) return null;
  return part === 'slow' && !isNamed ? slowAfterChange(change.tests, overBudget) : change.tests.all;
}

function check(name: string, commandArgs: readonly string[]): boolean {
  const { status } = spawnSync(process.execPath, commandArgs, { cwd: root, stdio: 'inherit' });
  console.log(`${status === 0 ? 'ok' : 'FAILED'}: ${name}`);
  return status === 0;
}

function lintArguments(): readonly string[] {
  const files = change?.files.filter((file) => existsSync(join(root, file))) ?? [];
  if (files.length === 0 || files.some((file) => file.startsWith('biome.'))) return ['.'];
  return ['--no-errors-on-unmatched', '--files-ignore-unknown=true', ...files];
}

function checks(): Outcome {
  const modules = join(root, 'node_modules');
  // With the cache, tsc checks only the files that an edit can affect.
  const cache = ['--incremental', '--tsBuildInfoFile', join(modules, '.cache', 'types.json')];
  const results = [
    check('format and lint', [
      join(modules, '@biomejs', 'biome', 'bin', 'biome'),
      'check',
      ...lintArguments(),
    ]),
    check('types', [join(modules, 'typescript', 'bin', 'tsc'), '--noEmit', ...cache]),
  ];
  const passed = results.filter(Boolean).length;
  return { passed, failed: results.length - passed };
}

/** Starts vitest before it returns. */
async function vitest(name: PartName, printing: 'live' | 'held' = 'live'): Promise<Outcome> {
  const part: Part = parts[name];
  const { projects } = part;
  const files = filesFor(name);
  if (files?.length === 0) return { passed: 0, failed: 0 };
  const dir = mkdtempSync(join(tmpdir(), 'rkc-test-'));
  const file = join(dir, 'vitest.json');
  const turnsFile = join(dir, 'turns');
  const durationsFile = join(dir, 'durations.json');
  const outputFile = join(dir, 'output');
  // A pipe would fill up while the checks block this process.
  const held = openSync(outputFile, 'w');
  const output = () => readFileSync(outputFile, 'utf8');
  try {
    const child = spawn(
      process.execPath,
      [
        join(modulesOf('vitest'), 'vitest.mjs'),
        'run',
        ...vitestArguments(part),
        '--passWithNoTests',
        '--reporter=minimal',
        // Whole runs say why they are skipped or repeated, also when they pass.
        ...(part.needs ? ['--silent=false'] : []),
        `--reporter=${join(import.meta.dirname, 'progress-reporter.ts')}`,
        '--reporter=json',
        `--outputFile.json=${file}`,
        ...(files ?? []),
        ...rest,
      ],
      {
        cwd: root,
        stdio: printing === 'live' ? 'inherit' : ['ignore', held, held],
        env: { ...process.env, [turnsVariable]: turnsFile, [durationsVariable]: durationsFile },
      },
    );
    const [status] = await once(child, 'close');
    const turns = existsSync(turnsFile) ? readFileSync(turnsFile, 'utf8') : null;
    const summary = JSON.parse(readFileSync(file, 'utf8')) as VitestSummary;
    const durations = readDurations(durationsFile);
    keepDurations(root, name, durations);
    const passed = summary.numPassedTests;
    // a file that did not even load, or an error outside of a test, fails too
    const unclean = summary.numFailedTests === 0 && (!summary.success || status !== 0) ? 1 : 0;
    const failures = failuresOf(summary, root);
    if (failures.length === 0 && unclean > 0)
      failures.push(`${projects.join(', ')}: an error outside of a test; its text is above`);
    const skips = noSkip ? skippedFiles(summary, root, maySkip, part) : [];
    failures.push(...skips.map((path) => `${path}: every test was skipped`));
    return {
      passed,
      failed: summary.numFailedTests + unclean + skips.length,
      failures,
      turns,
      durations,
      output: output(),
    };
  } catch (error) {
    return {
      passed: 0,
      failed: 1,
      failures: [`${projects.join(', ')}: vitest left no summary: ${String(error)}`],
      output: output(),
    };
  } finally {
    closeSync(held);
    rmSync(dir, { recursive: true, force: true });
  }
}

function modulesOf(name: string): string {
  return join(root, 'node_modules', name);
}

function missingForKind(): string | null {
  if (!process.env.KIND_NODE_IMAGE) return 'KIND_NODE_IMAGE is not set';
  for (const [program, ...args] of [
    ['docker', 'info'],
    ['kind', 'version'],
  ] as const) {
    if (spawnSync(program, args, { stdio: 'ignore' }).status !== 0)
      return `${program} does not answer`;
  }
  return null;
}

/**
 * Begins to install what only the tests in a browser need: it is no part of the product's own packages, which
 * everybody waits for at the first start. A registry may take minutes, so this goes on beside the parts before.
 * @returns what ends when it is there, with why it is not; null when it is
 */
async function beginBrowser(): Promise<{ readonly missing: Promise<string | null> }> {
  const already = (missing: string | null) => ({ missing: Promise.resolve(missing) });
  if (chromiumProgram() === null)
    return already('there is no chromium on PATH; on Debian: apt-get install chromium');
  const probed = await probeEmbedded(AbortSignal.timeout(30_000));
  if (!probed.ok) return already(`${probed.reason}; ${probed.remedy}`);
  const folder = join(root, 'test', 'browser');
  const lock = readFileSync(join(folder, 'package-lock.json'), 'utf8');
  const stamp = join(folder, 'node_modules', '.lock');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === lock) return already(null);
  const child = spawn('npm', ['ci', '--no-audit', '--no-fund', '--ignore-scripts'], {
    cwd: folder,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  return {
    missing: new Promise((resolve) => {
      child.on('error', (error) => resolve(`npm did not start: ${error.message}`));
      child.on('close', (status) => {
        if (status === 0) writeFileSync(stamp, lock);
        resolve(status === 0 ? null : `npm ci in test/browser ended with ${status}`);
      });
    }),
  };
}

let begun: ReturnType<typeof beginBrowser> | null = null;
function browserPackages(): ReturnType<typeof beginBrowser> {
  begun ??= beginBrowser();
  return begun;
}

/** Why this machine cannot run a part; null when it can. */
async function missingFor({ needs }: Part): Promise<string | null> {
  if (needs === 'browser') return (await browserPackages()).missing;
  if (needs === 'embedded') {
    const probed = await probeEmbedded(AbortSignal.timeout(30_000));
    return probed.ok ? null : `${probed.reason}; ${probed.remedy}`;
  }
  if (needs === 'kind') {
    const missing = missingForKind();
    return missing === null ? null : `kind, act: ${missing}`;
  }
  return null;
}

/** Runs a part, and adds its duration. */
async function timed(part: PartName, printing?: 'held'): Promise<Outcome & { seconds: number }> {
  const startMs = performance.now();
  const outcome = part === 'checks' ? checks() : await vitest(part, printing);
  return { ...outcome, seconds: (performance.now() - startMs) / 1000 };
}

const startMs = performance.now();
// The default run mostly waits, so the other parts of the quick tier run meanwhile. They inherit a
// lower priority, which keeps them from starving it.
const isBeside =
  chosen.length > 1 &&
  chosen.includes('smoke') &&
  chosen.every((part) => tiers.quick.includes(part));
const smoke = isBeside && (await missingFor(parts.smoke)) === null ? timed('smoke', 'held') : null;
if (smoke) setPriority(Math.min(19, getPriority() + lowPriority));

const results: PartResult[] = [];
const failures: string[] = [];
const skipped: string[] = [];
const notes: string[] = [];
const slowest: string[] = [];
for (const [index, part] of chosen.entries()) {
  // not beside the checks, which read this folder
  if (part !== 'checks' && chosen.includes('browser')) await browserPackages();
  const started = part === 'smoke' ? smoke : null;
  const missing = started ? null : await missingFor(parts[part]);
  if (missing !== null) {
    skipped.push(`skipped ${part}: ${missing}`);
    console.log(`== ${index + 1} of ${chosen.length}: ${part}: skipped: ${missing}`);
    if (noSkip) {
      results.push({ part, passed: 0, failed: 1, seconds: 0 });
      failures.push(`${part}: skipped despite --no-skip: ${missing}`);
    }
    continue;
  }
  console.log(`== ${index + 1} of ${chosen.length}: ${part}`);
  const {
    passed,
    failed,
    seconds,
    failures: messages = [],
    turns,
    output = '',
    durations = {},
  } = await (started ?? timed(part));
  process.stdout.write(output);
  if (turns) notes.push(`${part}: ${turns}`);
  if (!tiers.quick.includes(part) && change === null)
    slowest.push(...slowestFiles(part, durations, slowestPerPart));
  results.push({ part, passed, failed, seconds });
  failures.push(...messages.map((failure) => `${part}: ${failure}`));
}
if (change && !isNamed && chosen.includes('slow')) {
  const { all, direct } = change.tests;
  const left = slowUnit.filter((file) => all.includes(file) && !direct.includes(file));
  const command = `npm test -- slow --changed ${changed?.ref ?? ''}`.trimEnd();
  if (left.length > 0)
    notes.push(`slow: ${left.length} more files reach the change; ${command} runs them`);
}
const passed = results.reduce((sum, result) => sum + result.passed, 0);
const failed = results.reduce((sum, result) => sum + result.failed, 0);
if (slowest.length > 0)
  console.log(`\nThe slowest files; ${durationsFolder} has all:\n${slowest.join('\n')}`);
// at the very end, where a log that was cut still has it
for (const failure of failures) console.log(`\nFAILED ${failure}`);
console.log(`\n${timeTable(results, (performance.now() - startMs) / 1000)}`);
for (const line of [...notes, ...skipped]) console.log(line);
if (passed + failed === 0) console.log('no test was run');
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
