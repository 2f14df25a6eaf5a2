/** Names, counts, repeats and sets aside the runs of `fix`, `fix --base` and the required check. */
import { join, resolve } from 'node:path';
import * as patchLint from '../lint/proposals.ts';
import { lintSettings } from '../lint/reported.ts';
import { InterruptedError, WriteError } from '../model/errors.ts';
import type { ServerSettings } from '../model/event/settings.ts';
import { canonicalJson } from '../model/json-value.ts';
import type { Plan } from '../model/plan.ts';
import { ranAgainText } from '../model/suite.ts';
import { discardRun, moveOwnFiles } from '../platform/own-files.ts';
import { checkPlan } from '../run/check-plan.ts';
import { defaultJobs, takesCore } from '../run/jobs/capacity.ts';
import { runAgainAlone } from '../run/jobs/run-again.ts';
import { openRunner, type Runner, type Task, type TaskResult } from '../run/jobs/runner.ts';
import { needsSecondRun } from '../run/jobs/second-run.ts';
import { type Launch, launch, newRunId } from '../run/launch.ts';
import type { Installed } from '../run/run-options.ts';
import type { Progress } from '../run/watch/progress.ts';
import type { Source } from '../source/source.ts';
import { chooseProvider } from '../source/target/choose-provider.ts';
import { baseRun, failedRunOf } from '../stored/failed-run.ts';
import { readEvents } from '../stored/stored-evidence.ts';
import type { RunHead, RunPlan, Trial } from './trial.ts';

export interface CommandContext {
  readonly stateDir: string;
  readonly progress: Progress;
  readonly signal: AbortSignal;
  /** The process belongs to a caller of the API. */
  readonly keepsV8Flags?: boolean;
}

export interface RunsOptions extends CommandContext, Pick<Task, 'invocation'> {
  /** Names the shared journal and kind cluster. */
  readonly id?: string;
  /** Lets the command add to each run in its own process, which is every run that is made alone. */
  readonly launchOf?: (head: RunHead) => Launch;
  /** For tests. */
  readonly runner?: Runner;
}

/** The run that would follow if the present one passes. */
export type NextRun = (installed: Installed) => Parameters<RunPlan>;

export interface Runs {
  readonly run: RunPlan;
  /**
   * Makes a run that an upgrade follows. `next` begins early, at the first fault, and both have ended
   * when this returns. `run` answers with the early result only if it is asked for that very run.
   */
  runAhead(head: RunHead, plan: Plan, next: NextRun | null): Promise<Trial>;
  say(text: string): void;
  readonly trials: readonly Trial[];
  /** Says which runs had to be made again. */
  readonly notes: readonly string[];
  /** What `close` could not clean up. */
  readonly leftovers: readonly string[];
  close(): Promise<void>;
}

interface Series {
  readonly folder: string;
  /** The usual number of runs. */
  readonly expected: number;
  readonly writesPatch: boolean;
  /** Stands for the run of its name. */
  readonly taken?: Trial | null;
}

/** Each run gets a new deployment. On kind they share one cluster. */
export function openRuns(
  { folder, expected, writesPatch, taken }: Series,
  options: RunsOptions,
): Runs {
  const { progress, signal, invocation, id = newRunId(), launchOf = () => launch } = options;
  const runner = options.runner ?? openRunner({ ...options, id, jobs: 2, lintSettings, patchLint });
  const absolute = resolve(folder);
  const trials = taken ? [taken] : [];
  const notes: string[] = [];
  const leftovers: string[] = [];
  let early: { readonly task: Task; readonly result: Promise<TaskResult | null> } | null = null;
  let lastRound: string | null = null;
  let started = trials.length;

  function taskOf({ purpose: _, isMain, isBeside: __, ...head }: RunHead, plan: Plan): Task {
    // A base's run has another working folder.
    const root = resolve(head.cwd ?? '.', folder) === absolute ? folder : absolute;
    return {
      ...head,
      title: head.name.replace(/^round-/, 'patch '),
      plan: { ...plan, reportDir: isMain ? root : join(root, head.name) },
      writesPatch: writesPatch && !head.triesRoutes,
      invocation,
    };
  }

  function start(task: Task, purpose: string, beside?: Partial<Task>): Promise<TaskResult> {
    const total = Math.max(expected, ++started + Number(task.name === lastRound));
    progress.say(
      `${task.title} (run ${started} of about ${total}, in ${task.plan.reportDir}): testing ${purpose}`,
    );
    return runner.inTurn(
      () => beside === undefined,
      (run) => run({ ...task, ...beside }),
    );
  }

  async function startWithNext(task: Task, purpose: string, next: NextRun): Promise<TaskResult> {
    const stop = new AbortController();
    const onFirstFault = (installed: Installed): void => {
      const [head, plan] = next(installed);
      const own = taskOf(head, plan);
      // An error comes again, and is reported, when the run is asked for.
      const result = start(own, head.purpose, { signal: stop.signal }).catch(() => null);
      early = { task: own, result };
    };
    let first: TaskResult | undefined;
    try {
      first = await start(task, purpose, { onFirstFault });
      return first;
    } finally {
      if (first?.report.verdict !== 'pass')
        stop.abort(new InterruptedError(`${task.name} did not pass`));
      // The early run reads files that the caller may change next.
      if ((await early?.result)?.failure !== null || stop.signal.aborted) dropEarly();
    }
  }

  function dropEarly(): void {
    if (early) discardRun(early.task.plan.reportDir);
    early = null;
  }

  function takeEarly(task: Task): Promise<TaskResult | null> | null {
    if (early?.task.name !== task.name) return null;
    const same = canonicalJson(early.task) === canonicalJson(task) ? early.result : null;
    if (!same) dropEarly();
    early = null;
    return same;
  }

  async function decide(task: Task, result: TaskResult): Promise<TaskResult> {
    if (!needsSecondRun(result)) return result;
    const { ranAgain, ...decided } = await runAgainAlone(runner, task, result, () => {
      if (!signal.aborted) progress.say(`${task.title} again, alone, because the host stalled`);
      return !signal.aborted;
    });
    if (ranAgain) notes.push(ranAgainText(task.name, ranAgain));
    return decided;
  }

  async function run(head: RunHead, plan: Plan, next: NextRun | null = null): Promise<Trial> {
    const { name, purpose, isBeside } = head;
    if (taken?.name === name) return taken;
    const task = { ...taskOf(head, plan), ...(!isBeside && { launch: launchOf(head) }) };
    const result =
      (await takeEarly(taskOf(head, plan))) ??
      (await (next
        ? startWithNext(task, purpose, next)
        : start(task, purpose, isBeside ? {} : undefined)));
    const { report, failure, reported } = await decide(task, result);
    signal.throwIfAborted();
    progress.say(`${task.title}: ${report.verdict}`);
    const { reportDir } = task.plan;
    const servers = failure instanceof WriteError ? [] : installedServers(reportDir);
    const trial = { name, reportDir, report, failure, reported, servers };
    trials.push(trial);
    return trial;
  }

  return {
    trials,
    notes,
    leftovers,
    run,
    say: (text) => progress.say(text),
    runAhead(head, plan, next) {
      dropEarly();
      // The runs that followed a round may follow the next too, so they give up their names.
      const at = trials.findIndex(({ name }) => name === lastRound);
      if (at >= 0)
        trials.push(...trials.splice(at + 1).map((one) => setAside(one, `of-${lastRound}`)));
      lastRound = head.name;
      return run(head, plan, next);
    },
    async close() {
      leftovers.push(...(await runner.close()));
      for (const text of leftovers) progress.say(text);
      dropEarly();
    },
  };
}

/** Frees a run's name and folder for another run. */
export function setAside(trial: Trial, suffix: string): Trial {
  const reportDir = `${trial.reportDir}-${suffix}`;
  discardRun(reportDir);
  moveOwnFiles(trial.reportDir, reportDir);
  discardRun(trial.reportDir);
  return { ...trial, name: `${trial.name}-${suffix}`, reportDir };
}

/** Whether the machine carries two runs. False for an invalid plan, which the first run reports. */
export async function hasRoomForTwo(plan: Plan, signal: AbortSignal): Promise<boolean> {
  const { name } = plan.provider;
  if ((name !== 'auto' && name !== 'embedded') || takesCore(plan)) return false;
  try {
    const { setup } = await checkPlan(plan, signal);
    return defaultJobs(plan, { provider: await chooseProvider(plan, signal, setup), setup }) > 1;
  } catch {
    return false;
  }
}

/**
 * The run `before`, if the plan's report folder has that run already.
 * @param seed the seed that the user asked for, if any
 */
export async function takeOver(
  plan: Plan,
  source: Source,
  seed: number | undefined,
  context: Pick<CommandContext, 'stateDir' | 'signal'>,
): Promise<Trial | null> {
  const { reportDir } = plan;
  const failed = await failedRunOf(plan, source, seed, context);
  if (!failed) return null;
  const { wallMs: _, ...takenOver } = failed.report.run;
  const servers = installedServers(reportDir);
  return { ...failed, name: baseRun, reportDir, failure: null, servers, takenOver };
}

export function takenOverText({ report: { run } }: Trial): string {
  return `${baseRun} is the failed run ${run.id} of ${run.startedAt}, taken over with its seed ${run.seed}`;
}

function installedServers(reportDir: string): readonly ServerSettings[] {
  return readEvents(reportDir).find((event) => event.kind === 'server-settings')?.servers ?? [];
}
