/** Shares a command's jobs among its runs. */
import { describeError } from '../../model/errors.ts';
import type { PhaseName } from '../../model/event/lifecycle.ts';
import { newRunId } from '../../run/launch.ts';
import { journalDir, openJournal } from '../../run/undo/journal.ts';
import type { Progress } from '../../run/watch/progress.ts';
import type { Job, JobResult, Order, RunLint, Watchers } from './job.ts';
import { openLocalJob } from './job.ts';
import { openJobProcess } from './job-process.ts';
import { shareDisplay } from './shared-display.ts';

export interface Task extends Order, Pick<Watchers, 'onFirstFault' | 'launch'> {
  readonly name: string;
  /** Stands before its lines while other runs print theirs; left out: the name. */
  readonly title?: string;
  /** Stops this run only. */
  readonly signal?: AbortSignal;
}

export interface TaskResult extends JobResult {
  /** Whether another run used the machine at any time during this one. */
  readonly wasBesideOthers: boolean;
}

/** @throws UsageError for a plan or a set-up that cannot be used */
export type RunTask = (task: Task) => Promise<TaskResult>;

export interface Runner {
  readonly jobs: number;
  /**
   * Calls `work` when its turn has come, in the order of the calls. It may then make one run.
   * @param isAlone whether it needs the machine to itself; asked when it is the next
   */
  inTurn<T>(isAlone: () => boolean, work: (run: RunTask) => Promise<T>): Promise<T>;
  /** @returns what could not be cleaned up */
  close(): Promise<readonly string[]>;
}

interface Surroundings {
  readonly progress: Progress;
  readonly signal: AbortSignal;
  /** Other runs are of use even if the first cannot start, so they need not wait for its fault. */
  readonly joinsAtOnce?: boolean;
}

export interface RunnerOptions extends Surroundings, RunLint {
  /** Names the journal of all runs, and the first job's kind cluster. */
  readonly id: string;
  readonly jobs: number;
  readonly stateDir: string;
  /** The process belongs to a caller of the API. */
  readonly keepsV8Flags?: boolean;
}

/** A single job stays in this process. All jobs write their undos to the journal `id`. */
export function openRunner(options: RunnerOptions): Runner {
  const { id, jobs, stateDir } = options;
  const undo = openJournal(journalDir(stateDir), id);
  let opened = 0;
  const openJob = (isLocal: boolean): Job => {
    const own = { id: opened++ === 0 ? id : newRunId(), stateDir, undo };
    return isLocal ? openLocalJob(own, options) : openJobProcess(own);
  };
  const runner = runnerOn(jobs, openJob, options);
  return {
    ...runner,
    async close() {
      const errors = await runner.close();
      const left = undo.pending().length > 0;
      undo.close();
      return left ? [...errors, 'cannot clean up; run `redis-k8s-chaos clean`'] : errors;
    },
  };
}

/** A start takes most of a run's CPU time. One that lasts longer is waiting for probes or a cluster. */
const busyStartMs = 4000;

interface Turn {
  readonly isAlone: boolean;
  /** While it is set, no other run begins. */
  isStarting: boolean;
  wasBesideOthers: boolean;
}

/**
 * Runs start one after the other. That spreads their CPU time, and keeps two from rendering the same
 * files at once. Until one has reached its fault, the set-up may be unable to start, so none joins it.
 */
export function runnerOn(
  jobs: number,
  openJob: (isLocal: boolean) => Job,
  given: Surroundings,
): Runner {
  const display = shareDisplay(given.progress);
  const waiting: { readonly isAlone: () => boolean; begin(turn: Turn): void }[] = [];
  const turns = new Set<Turn>();
  const [idleHere, idleElsewhere]: [Job[], Job[]] = [[], []];
  const errors: string[] = [];
  let takesOthers = given.joinsAtOnce ?? false;

  function admit(): void {
    const [next] = waiting;
    if (!next) return;
    const isAlone = jobs === 1 || next.isAlone();
    const others = [...turns];
    const mayJoin =
      !isAlone &&
      takesOthers &&
      others.length < jobs &&
      others.every((other) => !other.isAlone && !other.isStarting);
    if (others.length > 0 && !mayJoin) return;
    const turn = { isAlone, isStarting: true, wasBesideOthers: false };
    turns.add(turn);
    waiting.shift();
    next.begin(turn);
  }

  async function run(turn: Turn, task: Task): Promise<TaskResult> {
    const { name, title = name, signal, onFirstFault, launch, ...order } = task;
    if (turns.size > 1) for (const one of turns) one.wasBesideOthers = true;
    const hasStarted = (): void => {
      turn.isStarting = false;
      admit();
    };
    const shown = turn.isAlone ? given.progress : display.join(title);
    let timer: NodeJS.Timeout | undefined;
    const phase = (label: string, phaseName?: PhaseName): void => {
      shown.phase(label, phaseName);
      timer ??= setTimeout(hasStarted, busyStartMs);
      if (phaseName === 'load-before') hasStarted();
    };
    const isLocal = jobs === 1 || launch !== undefined;
    const idle = isLocal ? idleHere : idleElsewhere;
    const job = idle.pop() ?? openJob(isLocal);
    // On kind each job holds a cluster, so one that would wait beyond the number of jobs ends.
    const spare = isLocal ? idleElsewhere : idleHere;
    const closing = spare.length + idle.length + turns.size > jobs ? spare.splice(0, 1) : [];
    try {
      for (const one of closing) await close(one);
      const result = await job.run(order, {
        launch,
        progress: { ...shown, phase },
        signal: signal ? AbortSignal.any([given.signal, signal]) : given.signal,
        onFirstFault(installed) {
          onFirstFault?.(installed);
          takesOthers = true;
          hasStarted();
        },
      });
      return { ...result, wasBesideOthers: turn.wasBesideOthers };
    } finally {
      clearTimeout(timer);
      // A run that threw has left its last phase open.
      shown.end();
      if (job.isUsable()) idle.push(job);
      else await close(job);
    }
  }

  function close(job: Job): Promise<unknown> {
    return job.close().catch((error: unknown) => errors.push(describeError(error)));
  }

  return {
    jobs,
    async inTurn(isAlone, work) {
      const turn = await new Promise<Turn>((begin) => {
        waiting.push({ isAlone, begin });
        admit();
      });
      try {
        return await work((task) => run(turn, task));
      } finally {
        turns.delete(turn);
        admit();
      }
    },
    async close() {
      await Promise.all([...idleHere.splice(0), ...idleElsewhere.splice(0)].map(close));
      return errors;
    },
  };
}
