/** Makes the deployments that a judgement wants, as many at once as there are jobs. */
import { InfrastructureError, InterruptedError, UsageError, WriteError } from '../model/errors.ts';
import type { ServerSettings } from '../model/event/settings.ts';
import { canonicalJson } from '../model/json-value.ts';
import { discardRun, moveOwnFiles } from '../platform/own-files.ts';
import type { Launch } from '../run/launch.ts';
import type { Installed } from '../run/run-options.ts';
import { needsSecondRun } from '../run/second-run.ts';
import { addFreshInstall } from '../run/stages/add-fresh-install.ts';
import { readEvents } from '../stored/stored-evidence.ts';
import { takesCore } from './jobs/capacity.ts';
import { type Repeated, runAgainAlone } from './jobs/run-again.ts';
import type { Runner, Task } from './jobs/runner.ts';
import { type Deployment, type Judgement, type Planned, planned, type Wanted } from './planner.ts';
import { installDigest, type StoredRuns } from './stored-runs.ts';
import type { RunHead, Trial } from './trial.ts';

export interface Workplace {
  readonly runner: Runner;
  readonly signal: AbortSignal;
  /** The runs that other jobs of a pipeline have made. They stand for equal deployments. */
  readonly stored?: StoredRuns | undefined;
  taskOf(deployment: Deployment): Task;
  launchOf(head: RunHead): Launch;
  say(text: string): void;
  onStart(task: Task, head: RunHead): void;
  onRestore(trial: Trial, head: RunHead): void;
  /** A run has counted for a judgement. */
  onUse(trial: Trial, result: Repeated): void;
}

export interface Following<Result = never> {
  readonly jobs: number;
  /** The deployment, if any, that may end after the result, and stays for a later judgement. */
  readonly finishes?: () => Deployment | null;
  /** Gives the result if the judgement wants runs, so that none is made. */
  readonly insteadOfRuns?: (wanted: readonly Deployment[]) => Result;
  /** Called with the names of the runs whenever those change. */
  onWait?(running: readonly string[], waiting: readonly string[]): void;
}

export interface Executor {
  /** Makes runs until the judgement has its result. A run counts for one judgement only. */
  follow<Result>(judge: Judgement<Result>, options: Following<Result>): Promise<Result>;
  /** Removes the reports of the runs that have counted for nothing. */
  discardUnused(): void;
}

interface Wish extends Deployment {
  readonly task: Task;
  readonly key: string;
}

interface Ended {
  readonly name: string;
  reportDir: string;
  outcome: Repeated | { readonly error: unknown };
  /** The digest of the fresh install that its report compares with. */
  comparedWith: string | null;
  /** A stall has left it undecided, and it has not run again yet. */
  readonly isOpen: boolean;
  servers?: readonly ServerSettings[];
}

interface Running extends Wish {
  readonly stop: AbortController;
  readonly done: Promise<void>;
}

export function openExecutor(place: Workplace): Executor {
  const { runner, signal, say, stored } = place;
  const ended = new Map<string, Ended>();
  const running = new Map<string, Running>();
  let endings = 0;

  function wishOf(deployment: Deployment): Wish {
    const task = place.taskOf(deployment);
    // An upgrade can be compared with the fresh install afterwards.
    const { freshInstall: _, ...made } = task;
    return { ...deployment, task, key: canonicalJson(made) };
  }

  function trialOf(one: Ended): Trial {
    const { name, reportDir, outcome } = one;
    if ('error' in outcome) throw outcome.error;
    const { report, failure, reported } = outcome;
    one.servers ??= failure instanceof WriteError ? [] : installedServers(reportDir);
    return { name, reportDir, report, failure, reported, servers: one.servers };
  }

  /** An upgrade may have begun before the run of the fresh install that counts had ended. */
  async function compare(one: Ended, task: Task): Promise<void> {
    const { freshInstall, invocation } = task;
    const { outcome, reportDir } = one;
    const digest = installDigest(task);
    if (!freshInstall || one.comparedWith === digest || 'error' in outcome) return;
    one.comparedWith = digest;
    if (outcome.failure !== null || outcome.report.verdict === 'error') return;
    const report = await addFreshInstall(reportDir, outcome.report, { freshInstall, invocation });
    one.outcome = { ...outcome, report };
  }

  function start(wish: Wish, own: Partial<Task>, isAlone: boolean): Promise<void> {
    const { key, head } = wish;
    const stop = new AbortController();
    const task = { ...wish.task, ...own, signal: stop.signal };
    const { reportDir } = task.plan;
    const first = ended.get(key)?.outcome;
    const isSecond = first !== undefined && !('error' in first);
    if (!isSecond) place.onStart(task, head);
    const result = isSecond
      ? runAgainAlone(runner, task, first, () => {
          if (!signal.aborted) say(`${task.title} again, alone, because the host stalled`);
          return !signal.aborted;
        })
      : runner.inTurn(
          () => isAlone || takesCore(task.plan),
          async (run) => {
            stop.signal.throwIfAborted();
            return run(task);
          },
        );
    const done = result
      .catch((error: unknown) => ({ error: head.isMain ? error : notOfSetup(error) }))
      .then((outcome) => {
        running.delete(key);
        endings++;
        if (signal.aborted) return;
        if (stop.signal.aborted) return head.isMain ? undefined : discardRun(reportDir);
        const isOpen = !isSecond && !('error' in outcome) && needsSecondRun(outcome);
        const comparedWith = installDigest(task);
        ended.set(key, { name: head.name, reportDir, outcome, isOpen, comparedWith });
        if (!isOpen && !('error' in outcome)) say(`${task.title}: ${outcome.report.verdict}`);
      });
    running.set(key, { ...wish, stop, done });
    return done;
  }

  function cancel({ stop, head }: Running): void {
    stop.abort(new InterruptedError(`${head.name} is no longer needed`));
  }

  /** Whether the run may have its folder, which a run that was planned otherwise may hold. */
  function claimFolder({ key, head, task }: Wish, used: ReadonlySet<Ended>): boolean {
    const { reportDir } = task.plan;
    if (running.values().some((one) => one.task.plan.reportDir === reportDir)) return false;
    const held = [...ended].find(([other, one]) => other !== key && one.reportDir === reportDir);
    if (!held) return true;
    const [other, holder] = held;
    if (head.setsAside) holder.reportDir = moveAside(reportDir, head.setsAside);
    else if (used.has(holder)) return false;
    else {
      discardRun(reportDir);
      ended.delete(other);
    }
    return true;
  }

  /** @returns whether a stored run now stands for this one */
  function restore(wish: Wish, used: ReadonlySet<Ended>): boolean {
    const { key, head, task } = wish;
    if (ended.has(key) || !stored?.has(task) || !claimFolder(wish, used)) return false;
    const { reportDir } = task.plan;
    const one = { name: head.name, reportDir, isOpen: false, ...stored.restore(task) };
    ended.set(key, one);
    const verdict = 'error' in one.outcome ? 'error' : one.outcome.report.verdict;
    say(`${task.title}: ${verdict}, in an earlier job`);
    if (!('error' in one.outcome)) place.onRestore(trialOf(one), head);
    return true;
  }

  /** @returns the runs to make, in their order, and how many of them are needed */
  function queueOf({ awaited, needed, helpful }: Wanted): readonly [readonly Wish[], number] {
    const first = wishOf(awaited);
    const wishes = new Map([[first.key, first]]);
    const add = (some: readonly Deployment[]): number => {
      for (const one of some.map(wishOf))
        if (!ended.has(one.key) && !wishes.has(one.key) && !stored?.has(one.task))
          wishes.set(one.key, one);
      return wishes.size;
    };
    const count = add(needed);
    // A second run needs the machine to itself.
    if (!ended.has(first.key)) add(helpful);
    return [[...wishes.values()], count];
  }

  /** Ends what is no longer wanted, and the helpful runs whose jobs a needed one waits for. */
  function makeRoom(queue: readonly Wish[], neededCount: number, jobs: number): void {
    const isKept = ({ key }: Wish, at: number) => at < neededCount || running.has(key);
    const kept = queue.filter(isKept).filter((_, at) => at < Math.max(jobs, neededCount));
    for (const one of running.values()) if (!kept.some(({ key }) => key === one.key)) cancel(one);
  }

  async function follow<Result>(
    judge: Judgement<Result>,
    options: Following<Result>,
  ): Promise<Result> {
    const { jobs } = options;
    let installed: Installed | null = null;
    let firstKey: string | undefined;
    let used = new Set<Ended>();
    let news = Promise.withResolvers<void>();
    const said = new Set<string>();
    const onFirstFault = (learnt: Installed): void => {
      installed ??= learnt;
      news.resolve();
    };
    const find = async (deployment: Deployment): Promise<Trial | null> => {
      const { key, task } = wishOf(deployment);
      const one = ended.get(key);
      if (!one) return null;
      await compare(one, task);
      if (one.isOpen) return null;
      used.add(one);
      return trialOf(one);
    };

    /** Each is tried once, unless it is awaited, so that two cannot take one folder in turns. */
    const restored = new Set<string>();
    function restoreFor(answer: Planned<Result>): boolean {
      if (!stored) return false;
      if ('awaited' in answer && restore(wishOf(answer.awaited), used)) return true;
      // The main run empties the command's folder, so the others must follow it.
      if ('awaited' in answer && answer.awaited.head.isMain) return false;
      const others = 'awaited' in answer ? [...answer.needed, ...answer.helpful] : [];
      return [...others, ...answer.optional]
        .map(wishOf)
        .some((one) => !restored.has(one.key) && restore(one, used) && restored.add(one.key));
    }

    function fill(queue: readonly Wish[]): void {
      firstKey ??= queue[0]?.key;
      for (const wish of queue) {
        if (running.size >= jobs || running.has(wish.key) || !claimFolder(wish, used)) continue;
        // The command follows its first run in its own process. Runs beside that one need their own.
        // So does a first run of the base, because the judgement must keep its working folder.
        const isHere = jobs === 1 || (wish.key === firstKey && wish.head.cwd === undefined);
        const own = isHere ? { launch: place.launchOf(wish.head) } : {};
        const watching = isHere && jobs > 1 ? { onFirstFault } : {};
        const wake = () => news.resolve();
        start(wish, { ...own, ...watching }, jobs === 1).then(wake, wake);
      }
    }

    try {
      for (;;) {
        news = Promise.withResolvers();
        signal.throwIfAborted();
        used = new Set();
        const before = endings;
        const answer = await planned(judge, { installed, trialOf: find });
        // The judgement may have missed a run that ended meanwhile.
        if (endings !== before && !('result' in answer)) continue;
        if (restoreFor(answer)) continue;
        signal.throwIfAborted();
        for (const text of new Set(answer.said).difference(said)) {
          said.add(text);
          say(text);
        }
        if ('result' in answer) {
          const later = options.finishes?.();
          await (later && running.get(wishOf(later).key)?.done);
          return answer.result;
        }
        const [queue, neededCount] = queueOf(answer);
        if (options.insteadOfRuns) return options.insteadOfRuns(queue);
        makeRoom([...queue, ...answer.optional.map(wishOf)], neededCount, jobs);
        fill(queue);
        if (running.size === 0)
          throw new Error(`the folder of ${answer.awaited.head.name} is taken`);
        const names = (isRunning: boolean, some: readonly Wish[]) =>
          some.filter(({ key }) => running.has(key) === isRunning).map(({ head }) => head.name);
        options.onWait?.(names(true, queue), names(false, queue.slice(0, neededCount)));
        await news.promise;
      }
    } finally {
      // An interrupted run ends by itself, and keeps its report.
      if (!signal.aborted) running.forEach(cancel);
      await Promise.allSettled([...running.values()].map(({ done }) => done));
      for (const [key, one] of ended) {
        if (!used.has(one)) continue;
        ended.delete(key);
        if (!('error' in one.outcome)) place.onUse(trialOf(one), one.outcome);
      }
    }
  }

  return {
    follow,
    discardUnused() {
      if (!signal.aborted) for (const { reportDir } of ended.values()) discardRun(reportDir);
      ended.clear();
    },
  };
}

/** A judgement may skip a stage whose set-up cannot be used, but not one that lacks its folder. */
function notOfSetup(error: unknown): unknown {
  if (!(error instanceof UsageError) || error.kind !== 'report-folder') return error;
  return new InfrastructureError(error.message, { cause: error });
}

/** @returns the report's new folder */
export function moveAside(reportDir: string, suffix: string): string {
  const aside = `${reportDir}-${suffix}`;
  discardRun(aside);
  moveOwnFiles(reportDir, aside);
  discardRun(reportDir);
  return aside;
}

export function installedServers(reportDir: string): readonly ServerSettings[] {
  return readEvents(reportDir).find((event) => event.kind === 'server-settings')?.servers ?? [];
}
