/** Names and counts the runs of `fix`, `fix --base` and the required check. */
import { join, resolve } from 'node:path';
import * as patchLint from '../lint/proposals.ts';
import { lintSettings } from '../lint/reported.ts';
import type { Plan } from '../model/plan.ts';
import { sharedCluster } from '../model/provider-traits.ts';
import { ranAgainText } from '../model/suite.ts';
import { checkPlan } from '../run/check-plan.ts';
import { type Launch, launch, newRunId } from '../run/launch.ts';
import type { Installed } from '../run/run-options.ts';
import type { Progress } from '../run/watch/progress.ts';
import type { Source } from '../source/source.ts';
import { chooseProvider } from '../source/target/choose-provider.ts';
import { baseRun, failedRunOf } from '../stored/failed-run.ts';
import { type Following, installedServers, moveAside, openExecutor } from './executor.ts';
import { defaultJobs, takesCore, whyAllAlone } from './jobs/capacity.ts';
import { openRunner, type Runner, type Task } from './jobs/runner.ts';
import type { Deployment, Judgement, Planning } from './planner.ts';
import type { StoredRuns } from './stored-runs.ts';
import type { RunHead, Trial } from './trial.ts';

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
  /** Lets the command add to each run in its own process, which with several jobs is only the first. */
  readonly launchOf?: (head: RunHead) => Launch;
  /** Tells the command of a run that an earlier job has made. */
  readonly onRestore?: (trial: Trial, head: RunHead) => void;
  /** For tests. */
  readonly runner?: Runner;
}

/** The run that would follow if the present one passes. */
export type NextRun = (
  known: Pick<Installed, 'elects' | 'foundLogin'> & Partial<Installed>,
) => Deployment;

/** Its `run` makes the run and waits for it, so nothing is expected early. */
export interface Runs extends Planning {
  /** Makes the runs that a judgement asks for and expects, side by side where there are jobs. */
  follow<Result>(judge: Judgement<Result>, onWait?: Following['onWait']): Promise<Result>;
  /** The runs that a judgement wants beyond the stored ones, the most telling first. It makes none. */
  wanted(judge: Judgement<unknown>): Promise<readonly Deployment[]>;
  /** Makes a run, and leaves its folder as another job can take it. */
  store(deployment: Deployment): Promise<void>;
  /**
   * Makes a round of `fix`. `next` begins at its first fault, and both have ended when this returns.
   * `run` answers with the early result only if it is asked for that very run.
   */
  round(head: RunHead, plan: Plan, next: NextRun | null): Promise<Trial>;
  readonly trials: readonly Trial[];
  /** Says which runs had to be made again. */
  readonly notes: readonly string[];
  /** What `close` could not clean up. */
  readonly leftovers: readonly string[];
  close(): Promise<void>;
}

interface Series {
  readonly folder: string;
  /** The usual number of runs, if there is one. */
  readonly expected?: number;
  readonly jobs?: number;
  readonly writesPatch: boolean;
  /** Stands for the run of its name. */
  readonly taken?: Trial | null;
  readonly stored?: StoredRuns | undefined;
}

/** Each run gets a new deployment. On kind, the runs of one job share a cluster. */
export function openRuns(
  { folder, expected, jobs = 1, writesPatch, taken, stored }: Series,
  options: RunsOptions,
): Runs {
  const { progress, signal, invocation, id = newRunId(), launchOf = () => launch } = options;
  const runner =
    options.runner ??
    openRunner({ ...options, id, jobs, lintSettings, patchLint, joinsAtOnce: true });
  const absolute = resolve(folder);
  const trials = taken ? [taken] : [];
  const notes: string[] = [];
  const leftovers: string[] = [];
  const say = (text: string) => progress.say(text);
  let lastRound: string | null = null;
  let started = trials.length;

  function taskOf({ head: given, plan }: Deployment): Task {
    const { purpose: _, setsAside: __, isMain, ...head } = given;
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

  const { follow, discardUnused } = openExecutor({
    runner,
    signal,
    stored,
    taskOf,
    launchOf,
    say,
    onStart({ name, title, plan }, { purpose }) {
      const total = Math.max(expected ?? 0, ++started + Number(name === lastRound));
      const count = expected ? `run ${started} of about ${total}, ` : '';
      say(`${title} (${count}in ${plan.reportDir}): testing ${purpose}`);
    },
    onRestore: (trial, head) => options.onRestore?.(trial, head),
    onUse(trial, { ranAgain }) {
      trials.push(trial);
      if (ranAgain) notes.push(ranAgainText(trial.name, ranAgain));
    },
  });

  return {
    trials,
    notes,
    leftovers,
    say,
    installed: null,
    expect() {},
    peek: async () => null,
    wanted: (judge) =>
      follow<readonly Deployment[]>((runs) => judge(runs).then(() => []), {
        jobs,
        insteadOfRuns: (wanted) => wanted,
      }),
    async store(deployment) {
      const { head, plan } = deployment;
      const ended = await follow((runs) => runs.run(head, plan), { jobs: 1 }).catch(
        (error: unknown) => ({ error }),
      );
      signal.throwIfAborted();
      stored?.record(taskOf(deployment), ended);
    },
    follow: (judge, onWait) => follow(judge, { jobs, ...(onWait && { onWait }) }),
    async run(head, plan) {
      if (taken?.name === head.name) return taken;
      if (head.setsAside) moveAside(taskOf({ head, plan }).plan.reportDir, head.setsAside);
      return follow((runs) => runs.run(head, plan), { jobs: 1 });
    },
    round(head, plan, next) {
      discardUnused();
      // The runs that followed a round may follow the next too, so they give up their names.
      const at = trials.findIndex(({ name }) => name === lastRound);
      if (at >= 0)
        trials.push(...trials.splice(at + 1).map((one) => setAside(one, `of-${lastRound}`)));
      lastRound = head.name;
      let early: Deployment | null = null;
      const judge: Judgement<Trial> = async ({ installed, expect, run }) => {
        early = next && installed ? next(installed) : null;
        if (early) expect(early, 'needed');
        const trial = await run(head, plan);
        if (trial.report.verdict !== 'pass') early = null;
        return trial;
      };
      // The early run reads files that the caller may change next.
      return follow(judge, { jobs: next ? jobs : 1, finishes: () => early });
    },
    async close() {
      leftovers.push(...(await runner.close()));
      for (const text of leftovers) say(text);
      discardUnused();
    },
  };
}

/** Frees a run's name and folder for another run. */
function setAside(trial: Trial, suffix: string): Trial {
  return {
    ...trial,
    name: `${trial.name}-${suffix}`,
    reportDir: moveAside(trial.reportDir, suffix),
  };
}

/**
 * How many runs of this plan go side by side: as many as were asked for, or else as the machine
 * carries. It is 1 for an invalid plan, which the first run reports.
 */
export async function jobsFor(
  plan: Plan,
  asked: number | null,
  signal: AbortSignal,
): Promise<number> {
  if (asked === 1 || plan.keep !== 'never' || takesCore(plan) || sharedCluster(plan)) return 1;
  try {
    const { setup } = await checkPlan(plan, signal);
    if (whyAllAlone(plan, setup) !== null) return 1;
    return (
      asked ?? defaultJobs(plan, { provider: await chooseProvider(plan, signal, setup), setup })
    );
  } catch {
    return 1;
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
