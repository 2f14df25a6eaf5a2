/**
 * The package's API. It runs in the caller's process, so it never ends it, prints, handles signals or
 * sets V8's flags. The commands' code is loaded on first use, as in cli.ts.
 */

import type { CureResult } from './change/cure/result.ts';
import type { ChangeResult } from './change/result.ts';
import { planFlags } from './cli/commands.ts';
import type { FixResult } from './fix/result.ts';
import type { LintResult, LiveResult } from './lint/result.ts';
import { ChaosError, InfrastructureError, InterruptedError, UsageError } from './model/errors.ts';
import type { FaultName } from './model/fault.ts';
import { isMap } from './model/json-value.ts';
import type { ProviderName, TopologyName } from './model/plan.ts';
import { allowingPrograms } from './model/release-file.ts';
import type { Report } from './model/report.ts';
import { printable } from './model/text/printable.ts';
import { didYouMean } from './model/text/suggestion.ts';
import { defaultFailOn, type FailOn, parseFailOn } from './model/verdict/warning.ts';
import { type PlanOption, type PlanSource, readPlanOptions } from './plan/plan-source.ts';
import { shown, shownCall } from './platform/outlet.ts';
import { filterOf } from './redact/filter.ts';
import type { Progress } from './run/watch/progress.ts';
import type { CommandContext } from './trials/runs.ts';

export type { LintFinding, Severity } from './lint/result.ts';
export type { Position } from './model/errors.ts';
export type { CheckId } from './model/verdict/finding.ts';
export type { Verdict } from './model/verdict/verdict.ts';
export type { Warning } from './model/verdict/warning.ts';
export type { ChangeResult, CureResult, FaultName, FixResult, LintResult, LiveResult, Report };
export { ChaosError, InfrastructureError, InterruptedError, UsageError };

/** The result of one check. */
export type CheckResult = Report['checks'][number];

/** A flag's value. A list stands for a repeated flag. */
export type FlagValue = string | number | boolean | readonly string[];

export interface AbortOptions {
  /** Aborting it rejects the call with an InterruptedError; a run heals and cleans up first. */
  readonly signal?: AbortSignal | undefined;
}

/** What is tested. Each option is the flag of its name; paths start at the working folder. */
export interface SetupOptions extends AbortOptions {
  /** The path of a plan file, which the other options override. Without a set-up, the only plan. */
  readonly plan?: string | undefined;
  readonly topology?: TopologyName | undefined;
  readonly manifests?: string | readonly string[] | undefined;
  readonly chart?: string | undefined;
  readonly repo?: string | undefined;
  readonly chartVersion?: string | undefined;
  readonly values?: string | readonly string[] | undefined;
  readonly set?: string | readonly string[] | undefined;
  /** Any other flag of the plan, without its dashes: `{ 'node-timeout': '2s' }`. */
  readonly flags?: Readonly<Record<string, FlagValue | undefined>> | undefined;
}

export interface RunOptions extends SetupOptions {
  readonly provider?: ProviderName | 'auto' | undefined;
  readonly fault?: FaultName | undefined;
  readonly failovers?: number | undefined;
  /** Requests per second. */
  readonly rate?: number | undefined;
  readonly loss?: 'window' | 'strict' | 'any' | undefined;
  /** A duration with its unit, such as `10s`. */
  readonly outageBudget?: string | undefined;
  readonly seed?: number | undefined;
  /** By default `report`. Runs at the same time need a folder each. */
  readonly reportDir?: string | undefined;
  /** Gets each line of progress. If it throws, the run is stopped. */
  readonly onProgress?: ((line: string) => void) | undefined;
}

/**
 * Runs a test and writes its report folder. Resolves with the report, whatever its verdict.
 * Rejects with a UsageError for bad input.
 */
export async function run(options: RunOptions = {}): Promise<Report> {
  const { onProgress: _, ...setup } = checked(options);
  return withProgress(options, async (progress, signal) => {
    const { launch, newRunId } = await import('./run/launch.ts');
    const { lintSettings } = await import('./lint/reported.ts');
    const { stateDir } = await import('./platform/state-dir.ts');
    const { planFrom } = await import('./source/plan-from.ts');
    const planPath = await planPathOf(setup, signal);
    const plan = await planFrom(planPath, flagsOf(setup), 'auto', signal);
    (await import('./source/render/command.ts')).forgetRendering(plan.setup);
    const { report, failure } = await launch(allowingPrograms(plan), {
      runId: newRunId(),
      stateDir: stateDir(),
      progress,
      signal,
      keepsV8Flags: true,
      lintSettings,
      patchLint: await import('./lint/proposals.ts'),
      invocation: { planPath, flags: flagsOf(setup).values },
    });
    if (failure instanceof InterruptedError) throw failure;
    return report;
  });
}

/**
 * Judges the evidence in a report folder again, offline.
 * Rejects with a UsageError when the folder holds no report.
 */
export async function check(reportDir: string, options: AbortOptions = {}): Promise<Report> {
  if (typeof reportDir !== 'string')
    throw new UsageError('check needs the path of a report folder');
  return abortable(checked(options), async (signal) => {
    const { judgeStored } = await import('./cli/check-command.ts');
    signal.throwIfAborted();
    return judgeStored(reportDir);
  });
}

/**
 * Finds Redis mistakes in manifests or a chart, without a cluster.
 * Rejects with a UsageError for bad input, and when no workload runs a Redis server.
 */
export async function lint(options: SetupOptions = {}): Promise<LintResult> {
  return abortable(checked(options), async (signal) => {
    const linter = await import('./lint/lint.ts');
    signal.throwIfAborted();
    return linter.lint(await planPathOf(options, signal), flagsOf(options), signal);
  });
}

/** Each option is the flag of its name. */
export interface LiveOptions extends AbortOptions {
  readonly kubeconfig?: string | undefined;
  readonly context?: string | undefined;
  readonly namespace?: string | undefined;
  readonly selector?: string | undefined;
  readonly auth?: string | undefined;
  readonly authUser?: string | undefined;
  readonly sentinelAuth?: string | undefined;
  readonly stateOnly?: boolean | undefined;
}

/**
 * Says whether each Redis of a cluster can fail over now, as `lint --live`. Changes nothing.
 * Rejects with a UsageError for bad input, and when it finds no Redis.
 */
export async function lintLive(options: LiveOptions = {}): Promise<LiveResult> {
  return abortable(checked(options), async (signal) => {
    if ('plan' in options) throw new UsageError('option plan: lintLive reads only the cluster');
    const { stateOnly = false, ...others } = options;
    if (typeof stateOnly !== 'boolean')
      throw new UsageError('option stateOnly: expected a boolean');
    const live = await import('./lint/live/lint-live.ts');
    return live.lintLive(flagsOf(others), signal, { stateOnly });
  });
}

export interface FixOptions extends RunOptions {
  /** Edits the files, if the patch is verified and needs no migration. */
  readonly write?: boolean | undefined;
  /** Patches only lint's findings, and runs nothing. */
  readonly lintOnly?: boolean | undefined;
  /** Patches only these: `cure`, and the ids of lint rules, causes and warnings. */
  readonly only?: readonly string[] | undefined;
}

/**
 * Patches what lint and a run find, verifies the patch and writes it to the report folder.
 * Resolves whatever the verdict, and rejects with a UsageError for bad input.
 */
export async function fix(options: FixOptions): Promise<FixResult> {
  const {
    onProgress: _,
    write = false,
    lintOnly = false,
    only = null,
    ...setup
  } = checked(options);
  if (typeof write !== 'boolean' || typeof lintOnly !== 'boolean')
    throw new UsageError('options write and lintOnly: expected a boolean');
  if (only !== null && !(Array.isArray(only) && only.every((id) => typeof id === 'string')))
    throw new UsageError('option only: expected a list of strings');
  return withProgress(options, async (progress, signal) => {
    const fixer = await import('./fix/fix.ts');
    const { stateDir } = await import('./platform/state-dir.ts');
    const planPath = await planPathOf(setup, signal);
    const request = { planPath, flags: flagsOf(setup), write, lintOnly, only };
    return fixer.fix(request, { stateDir: stateDir(), progress, signal, keepsV8Flags: true });
  });
}

export interface ChangeOptions extends RunOptions {
  /** A folder with the base's files, or a Git revision whose merge base with HEAD is taken. */
  readonly base: string;
  readonly failOn?: FailOn | undefined;
  /** As `lint --base`: runs nothing. */
  readonly lintOnly?: boolean | undefined;
}

/**
 * The check of a pull request, as `run --base`. Resolves whatever the verdict.
 * It changes the working folder while it reads the base, so no other call may overlap it.
 */
export async function checkChange(options: ChangeOptions): Promise<ChangeResult> {
  const { onProgress: _, base, failOn, lintOnly = false, ...setup } = checked(options);
  if (typeof base !== 'string')
    throw new UsageError('option base: expected a folder or a Git revision');
  if (typeof lintOnly !== 'boolean') throw new UsageError('option lintOnly: expected a boolean');
  const request = {
    base,
    source: flagsOf(setup),
    failOn: parseFailOn('option failOn', failOn ?? defaultFailOn(lintOnly), true),
    ...(!lintOnly && { permit: allowingPrograms }),
  };
  return alone(options, async (context) => {
    const { checkAgainstRef } = await import('./change/against-ref.ts');
    const planPath = await planPathOf(setup, context.signal);
    return checkAgainstRef({ ...request, planPath }, lintOnly ? null : context, context.signal);
  });
}

export interface EditsOptions extends RunOptions, Pick<ChangeOptions, 'base'> {
  /** The names of the objections that a person accepts. */
  readonly accept?: readonly string[] | undefined;
}

/**
 * Judges the edits in the work tree, as `fix --base`. Resolves whatever the answer.
 * As with `checkChange`, no other call may overlap it.
 */
export async function judgeEdits(options: EditsOptions): Promise<CureResult> {
  const { onProgress: _, base, accept: accepted = [], ...setup } = checked(options);
  if (typeof base !== 'string')
    throw new UsageError('option base: expected a folder or a Git revision');
  if (!Array.isArray(accepted) || accepted.some((name) => typeof name !== 'string'))
    throw new UsageError('option accept: expected a list of strings');
  const request = { base, source: flagsOf(setup), accepted };
  return alone(options, async (context) => {
    const judge = await import('./change/cure/judge-edits.ts');
    const planPath = await planPathOf(setup, context.signal);
    return judge.judgeEdits({ ...request, planPath }, context);
  });
}

async function planPathOf(setup: SetupOptions, signal: AbortSignal): Promise<string | null> {
  const { onlyPlanHere } = await import('./init/plan/only-plan.ts');
  return setup.plan ?? onlyPlanHere(flagsOf(setup).values, signal);
}

function alone<Result>(
  options: RunOptions,
  work: (context: CommandContext) => Promise<Result>,
): Promise<Result> {
  return withProgress(options, async (progress, signal) => {
    if (calls.running > 1) throw new UsageError(overlap);
    calls.isExclusive = true;
    try {
      const { stateDir } = await import('./platform/state-dir.ts');
      return await work({ stateDir: stateDir(), progress, signal, keepsV8Flags: true });
    } finally {
      calls.isExclusive = false;
    }
  });
}

/** A call beside one with a base could read the base's files in place of its own. */
const calls = { running: 0, isExclusive: false };
const overlap = 'checkChange and judgeEdits cannot overlap another call; await each one';

function withProgress<Result>(
  { onProgress, signal }: RunOptions,
  work: (progress: Progress, signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  const stop = new AbortController();
  const say = (line: string) => {
    try {
      if (!stop.signal.aborted) onProgress?.(printable(shown(line)));
    } catch (cause) {
      stop.abort(new InterruptedError('stopped because onProgress threw', { cause }));
    }
  };
  return abortable({ signal }, (given) =>
    work({ phase: say, say, status() {}, end() {} }, AbortSignal.any([given, stop.signal])),
  );
}

/** JavaScript callers have no compiler to tell them. */
function checked<Options extends AbortOptions>(options: Options): Options {
  if (!isMap(options)) throw new UsageError('expected an object of options');
  const { signal, plan, flags, onProgress } = options as RunOptions;
  const expect = (name: string, value: unknown, what: string, isRight: boolean) => {
    if (value !== undefined && !isRight) throw new UsageError(`option ${name}: expected ${what}`);
  };
  expect('signal', signal, 'an AbortSignal', typeof signal?.addEventListener === 'function');
  expect('plan', plan, 'the path of a plan file', typeof plan === 'string');
  expect('flags', flags, 'an object', isMap(flags));
  expect('onProgress', onProgress, 'a function', typeof onProgress === 'function');
  return options;
}

/** Our code tells an interruption from a failure by the type of the signal's reason. */
async function abortable<Result>(
  { signal }: AbortOptions,
  work: (signal: AbortSignal) => Promise<Result>,
): Promise<Result> {
  if (calls.isExclusive) throw new UsageError(overlap);
  const own = new AbortController();
  const abort = () => own.abort(new InterruptedError('aborted', { cause: signal?.reason }));
  if (signal?.aborted) abort();
  own.signal.throwIfAborted();
  signal?.addEventListener('abort', abort);
  calls.running++;
  try {
    return await shownCall(filterOf, () => work(own.signal));
  } catch (error) {
    throw own.signal.aborted ? own.signal.reason : error;
  } finally {
    calls.running--;
    signal?.removeEventListener('abort', abort);
  }
}

function flagsOf({ plan: _plan, signal: _signal, flags = {}, ...named }: SetupOptions): PlanSource {
  const given = [...Object.entries(named), ...Object.entries(flags)]
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => planOption(key, value));
  const repeated = given.find(({ id }, index) => given.findIndex((one) => one.id === id) < index);
  if (repeated) throw new UsageError(`${repeated.label}: given twice; give it once`);
  return readPlanOptions(given.filter(({ texts }) => texts.length > 0));
}

function planOption(key: string, value: unknown): PlanOption {
  const name = key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
  const id = planFlags.find((flag) => flag.name === name)?.plan;
  if (!id) {
    const names = planFlags.map((flag) => flag.name);
    throw new UsageError(`unknown option ${key}${didYouMean(name, names)}`);
  }
  const items = [value].flat();
  if (!items.every((item) => ['string', 'number', 'boolean'].includes(typeof item))) {
    throw new UsageError(`option ${key}: expected text, a number, a boolean or a list of texts`);
  }
  // Without a source the shipped manifests would be tested, and pass.
  if (id === 'manifests' && items.length === 0) throw new UsageError(`option ${key}: is empty`);
  return { id, label: `option ${key}`, texts: items.map(String) };
}
