import { renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { lintSettings } from '../lint/reported.ts';
import { InterruptedError } from '../model/errors.ts';
import type { ServerSettings } from '../model/event/settings.ts';
import type { Plan } from '../model/plan.ts';
import { ranAgainText } from '../model/suite.ts';
import { checkPlan } from '../run/check-plan.ts';
import { defaultJobs, takesCore } from '../run/jobs/capacity.ts';
import { needsSecondRun, runAgainAlone } from '../run/jobs/run-again.ts';
import { openRunner, type Runner, type Task, type TaskResult } from '../run/jobs/runner.ts';
import { newRunId } from '../run/launch.ts';
import type { Installed } from '../run/run-options.ts';
import type { Progress } from '../run/watch/progress.ts';
import type { Source } from '../source/source.ts';
import { chooseProvider } from '../source/target/choose-provider.ts';
import { baseRun, failedRunOf } from '../stored/failed-run.ts';
import { readEvents } from '../stored/stored-evidence.ts';
import type { RunHead, RunPlan, Trial } from './trial.ts';

export interface FixContext {
  readonly stateDir: string;
  readonly progress: Progress;
  readonly signal: AbortSignal;
  /** The process belongs to a caller of the API. */
  readonly keepsV8Flags?: boolean;
}

/** The run that would follow if the present one passes; null when none would. */
export type NextRun = (
  installed: Installed,
) => Promise<{ readonly head: RunHead; readonly plan: Plan } | null>;

export interface Runs {
  readonly run: RunPlan;
  /**
   * Like `run`, but where the machine has room, the next run begins beside it. If `run` is asked for
   * that one before another call of this, it answers with that result.
   */
  runAhead(head: RunHead, plan: Plan, next: NextRun): Promise<Trial>;
  readonly trials: readonly Trial[];
  /** Says which runs had to be made again. */
  readonly notes: readonly string[];
  /** @returns what could not be cleaned up */
  close(): Promise<readonly string[]>;
}

interface Ended {
  readonly task: Task;
  readonly result: TaskResult;
}

/** Each run gets a new deployment and a folder below the plan's. On kind they share one cluster. */
export async function openRuns(
  plan: Plan,
  context: FixContext,
  taken: Trial | null,
): Promise<Runs> {
  const jobs = await jobsFor(plan, context.signal);
  const runner = openRunner({ ...context, id: newRunId(), jobs, lintSettings });
  return runsOn(runner, plan.reportDir, context, taken);
}

/**
 * The number of parallel runs, at most two: a fresh install and its upgrade. An invalid plan gives
 * 1, and the first run reports the error.
 */
export async function jobsFor(plan: Plan, signal: AbortSignal): Promise<number> {
  const { name } = plan.provider;
  if ((name !== 'auto' && name !== 'embedded') || takesCore(plan)) return 1;
  try {
    const { setup } = await checkPlan(plan, signal);
    const provider = await chooseProvider(plan, signal, setup);
    return Math.min(2, defaultJobs(plan, { provider, setup }));
  } catch {
    return 1;
  }
}

/** A round's title in the progress lines. Its folder and its row keep the name `round-N`. */
const titleOf = (name: string) => name.replace(/^round-/, 'patch ');

export function runsOn(
  runner: Runner,
  folder: string,
  { progress, signal }: Pick<FixContext, 'progress' | 'signal'>,
  taken: Trial | null = null,
): Runs {
  const trials = taken ? [taken] : [];
  const notes: string[] = [];
  let ahead: Ended | null = null;
  let lastRound: string | null = null;
  let started = trials.length;

  function start(head: RunHead, plan: Plan, beside?: Partial<Task>): Promise<Ended> {
    const { name, purpose, freshInstall } = head;
    const own = { ...plan, reportDir: join(folder, name) };
    const title = titleOf(name);
    const task = { name, title, plan: own, freshInstall, writesPatch: false };
    return runner.inTurn(
      () => beside === undefined,
      async (run) => {
        started++;
        // An upgrade follows each round.
        const expected = Math.max(3, started + Number(name === lastRound));
        progress.say(
          `fix: ${title} (run ${started} of about ${expected}, in ${own.reportDir}): ${purpose}`,
        );
        return { task, result: await run({ ...task, ...beside }) };
      },
    );
  }

  async function decide({ task, result }: Ended): Promise<TaskResult> {
    if (!needsSecondRun(result)) return result;
    const { ranAgain, ...decided } = await runAgainAlone(runner, task, result, () => {
      if (!signal.aborted) progress.say(`fix: ${task.title} again, alone`);
      return !signal.aborted;
    });
    if (ranAgain) notes.push(ranAgainText(task.name, ranAgain));
    return decided;
  }

  async function trialOf(ended: Ended): Promise<Trial> {
    const { report, reported } = await decide(ended);
    const { name, plan } = ended.task;
    signal.throwIfAborted();
    progress.say(`fix: ${titleOf(name)}: ${report.verdict}`);
    const { reportDir } = plan;
    const trial = { name, reportDir, report, reported, servers: installedServers(reportDir) };
    trials.push(trial);
    return trial;
  }

  function dropAhead(): void {
    if (ahead) rmSync(ahead.task.plan.reportDir, { recursive: true, force: true });
    ahead = null;
  }

  /** The runs that followed a round may follow the next too, so they give up their names. */
  function setAsideAfter(round: string): void {
    const first = trials.findIndex(({ name }) => name === round) + 1;
    for (const trial of trials.splice(first)) {
      const name = `${trial.name}-of-${round}`;
      const reportDir = join(folder, name);
      rmSync(reportDir, { recursive: true, force: true });
      renameSync(trial.reportDir, reportDir);
      trials.push({ ...trial, name, reportDir });
    }
  }

  async function run(head: RunHead, plan: Plan): Promise<Trial> {
    if (taken?.name === head.name) return taken;
    const made = ahead?.task.name === head.name ? ahead : null;
    if (made) ahead = null;
    return trialOf(made ?? (await start(head, plan)));
  }

  return {
    trials,
    notes,
    run,
    async runAhead(head, plan, next) {
      dropAhead();
      if (lastRound !== null) setAsideAfter(lastRound);
      lastRound = head.name;
      if (runner.jobs === 1) return run(head, plan);
      const stop = new AbortController();
      let second: Promise<Ended | null> = Promise.resolve(null);
      const startNext = async (installed: Installed): Promise<Ended | null> => {
        const planned = await next(installed);
        if (planned === null || stop.signal.aborted) return null;
        // An error comes again, and is reported, when the run is asked for.
        const ended = await start(planned.head, planned.plan, { signal: stop.signal }).catch(
          () => null,
        );
        if (ended?.result.failure === null) return ended;
        rmSync(join(folder, planned.head.name), { recursive: true, force: true });
        return null;
      };
      const onFirstFault = (installed: Installed): void => {
        second = startNext(installed).catch(() => null);
      };
      let first: Ended | null = null;
      try {
        first = await start(head, plan, { onFirstFault });
      } finally {
        const mayPass =
          first?.result.report.verdict === 'pass' || (first && needsSecondRun(first.result));
        if (!mayPass) stop.abort(new InterruptedError(`${head.name} did not pass`));
        // It reads the draft, which the caller may change next.
        ahead = await second;
      }
      return trialOf(first);
    },
    async close() {
      dropAhead();
      const errors = await runner.close();
      for (const error of errors) progress.say(error);
      return errors;
    },
  };
}

/**
 * The run `before`, if the plan's report folder has that run already.
 * @param seed the seed that the user asked for, if any
 */
export async function takeOver(
  plan: Plan,
  source: Source,
  seed: number | undefined,
  context: Pick<FixContext, 'stateDir' | 'signal'>,
): Promise<Trial | null> {
  const { reportDir } = plan;
  const failed = await failedRunOf(plan, source, seed, context);
  if (!failed) return null;
  const { wallMs: _, ...takenOver } = failed.report.run;
  return { ...failed, name: baseRun, reportDir, servers: installedServers(reportDir), takenOver };
}

export function takenOverText({ report: { run } }: Trial): string {
  return `${baseRun} is the failed run ${run.id} of ${run.startedAt}, taken over with its seed ${run.seed}`;
}

export function installedServers(reportDir: string): readonly ServerSettings[] {
  return readEvents(reportDir).find((event) => event.kind === 'server-settings')?.servers ?? [];
}
