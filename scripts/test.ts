/**
 * `npm test` runs the quick tier, `test:full` and `test:nightly` the rest (test-tiers.ts). All take
 * `[PART…] [--no-skip] [--may-skip FILE] [VITEST ARGS]`, for example `--shard 1/3`, and end with the
 * line `N passed, N failed`. A part that this machine cannot run is skipped with the reason. With
 * `--no-skip`, for CI, a skipped part or test file is a failure; `--may-skip FILE` exempts a file.
 */
import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { probeEmbedded } from '../src/provider/embedded/probe.ts';
import { chromiumProgram } from '../test/browser/chromium-program.ts';
import { turnsVariable } from '../test/support/machine/turns.ts';
import {
  failuresOf,
  type PartResult,
  skippedFiles,
  timeTable,
  type VitestSummary,
} from './test-summary.ts';
import { type Part, type PartName, parts, tiers, vitestArguments } from './test-tiers.ts';

const root = join(import.meta.dirname, '..');
const { chosen, noSkip, maySkip, rest } = readArguments(process.argv.slice(2));

interface Outcome extends Pick<PartResult, 'passed' | 'failed'> {
  readonly failures?: readonly string[];
  /** How many runs of the product it made, and how many at a time. */
  readonly turns?: string | null;
}

function check(name: string, commandArgs: readonly string[]): boolean {
  const { status } = spawnSync(process.execPath, commandArgs, { cwd: root, stdio: 'inherit' });
  console.log(`${status === 0 ? 'ok' : 'FAILED'}: ${name}`);
  return status === 0;
}

function checks(): Outcome {
  const modules = join(root, 'node_modules');
  const results = [
    check('format and lint', [join(modules, '@biomejs', 'biome', 'bin', 'biome'), 'check', '.']),
    check('types', [join(modules, 'typescript', 'bin', 'tsc'), '--noEmit']),
  ];
  const passed = results.filter(Boolean).length;
  return { passed, failed: results.length - passed };
}

function vitest(part: Part): Outcome {
  const { projects } = part;
  const dir = mkdtempSync(join(tmpdir(), 'rkc-test-'));
  const file = join(dir, 'vitest.json');
  const turnsFile = join(dir, 'turns');
  try {
    const { status } = spawnSync(
      process.execPath,
      [
        join(modulesOf('vitest'), 'vitest.mjs'),
        'run',
        ...vitestArguments(part),
        '--passWithNoTests',
        '--reporter=minimal',
        // Whole runs say why they are skipped or repeated, also when they pass.
        ...(part.needs ? ['--silent=false'] : []),
        `--reporter=${join(root, 'scripts', 'progress-reporter.ts')}`,
        '--reporter=json',
        `--outputFile.json=${file}`,
        ...rest,
      ],
      { cwd: root, stdio: 'inherit', env: { ...process.env, [turnsVariable]: turnsFile } },
    );
    const turns = existsSync(turnsFile) ? readFileSync(turnsFile, 'utf8') : null;
    const summary = JSON.parse(readFileSync(file, 'utf8')) as VitestSummary;
    const passed = summary.numPassedTests;
    // a file that did not even load, or an error outside of a test, fails too
    const unclean = summary.numFailedTests === 0 && (!summary.success || status !== 0) ? 1 : 0;
    const failures = failuresOf(summary, root);
    if (failures.length === 0 && unclean > 0)
      failures.push(`${projects.join(', ')}: an error outside of a test; its text is above`);
    const skips = noSkip ? skippedFiles(summary, root, maySkip, part) : [];
    failures.push(...skips.map((name) => `${name}: every test was skipped`));
    return { passed, failed: summary.numFailedTests + unclean + skips.length, failures, turns };
  } catch (error) {
    return {
      passed: 0,
      failed: 1,
      failures: [`${projects.join(', ')}: vitest left no summary: ${String(error)}`],
    };
  } finally {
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

/** Naming parts, of any tier, runs only those. Unknown arguments are vitest's. */
function readArguments(args: readonly string[]) {
  const named = new Set<PartName>();
  const rest: string[] = [];
  const maySkip: string[] = [];
  let tier = tiers.quick;
  let noSkip = false;
  for (let at = 0; at < args.length; at++) {
    const arg = args[at] ?? '';
    if (Object.hasOwn(parts, arg)) named.add(arg as PartName);
    else if (arg === '--full') tier = tiers.full;
    else if (arg === '--nightly') tier = tiers.nightly;
    else if (arg === '--no-skip') noSkip = true;
    else if (arg === '--may-skip') maySkip.push(args[++at] ?? '');
    else rest.push(arg);
  }
  // Arguments for vitest select tests, so lint and types are left out.
  const ofTier = tier.filter((part) => part !== 'checks' || rest.length === 0);
  return { chosen: named.size > 0 ? [...named] : ofTier, noSkip, maySkip, rest };
}

const results: PartResult[] = [];
const failures: string[] = [];
const skipped: string[] = [];
const notes: string[] = [];
for (const [index, part] of chosen.entries()) {
  // not beside the checks, which read this folder
  if (part !== 'checks' && chosen.includes('browser')) await browserPackages();
  const missing = await missingFor(parts[part]);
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
  const startMs = performance.now();
  const {
    passed,
    failed,
    failures: messages = [],
    turns,
  } = part === 'checks' ? checks() : vitest(parts[part]);
  if (turns) notes.push(`${part}: ${turns}`);
  results.push({ part, passed, failed, seconds: (performance.now() - startMs) / 1000 });
  failures.push(...messages.map((failure) => `${part}: ${failure}`));
}
const passed = results.reduce((sum, result) => sum + result.passed, 0);
const failed = results.reduce((sum, result) => sum + result.failed, 0);
// at the very end, where a log that was cut still has it
for (const failure of failures) console.log(`\nFAILED ${failure}`);
console.log(`\n${timeTable(results)}`);
for (const line of [...notes, ...skipped]) console.log(line);
if (passed + failed === 0) console.log('no test was run');
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed === 0 && passed > 0 ? 0 : 1;
