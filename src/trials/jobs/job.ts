import type { Plan } from '../../model/plan.ts';
import type { Report } from '../../model/report.ts';
import type { ReportedSettings } from '../../model/setting-rules.ts';
import type { UndoLog } from '../../provider/provider.ts';
import { type Launch, launch, newRunId } from '../../run/launch.ts';
import type { RunOptions } from '../../run/run-options.ts';
import type { Progress } from '../../run/watch/progress.ts';
import { shareProvider } from './shared-provider.ts';

/** What a job needs to make one run. It can be sent to another process. */
export interface Order
  extends Pick<
    RunOptions,
    'freshInstall' | 'invocation' | 'newImages' | 'secondRun' | 'triesRoutes'
  > {
  readonly plan: Plan;
  /** Whether a failed run writes fix.patch. */
  readonly writesPatch: boolean;
  /** The working folder during the run; left out: the command's. */
  readonly cwd?: string;
}

/** The caller's hooks for following a run's progress and for aborting the run. */
export interface Watchers extends Pick<RunOptions, 'onFirstFault'> {
  readonly progress: Progress;
  readonly signal: AbortSignal;
  /** Stands in for `launch`. Such a run stays in the command's process. */
  readonly launch?: Launch | undefined;
}

export interface JobResult {
  readonly report: Report;
  /** The error that ended the run early; null when it ran to its end or ended with a result. */
  readonly failure: unknown;
  /** What lint's rules were applied to. */
  readonly reported: readonly ReportedSettings[];
  /** The time spent on creating the job's cluster, which its later runs do not need again. */
  readonly oneOffMs: number;
}

/** Makes runs one after the other, each on a new deployment. On kind they share the job's cluster. */
export interface Job {
  /** @throws UsageError for a plan or a set-up that cannot be used */
  run(order: Order, watchers: Watchers): Promise<JobResult>;
  /** False once it can make no further run. */
  isUsable(): boolean;
  close(): Promise<void>;
}

export interface JobOptions {
  /** Names the job's cluster. */
  readonly id: string;
  readonly stateDir: string;
  /** The journal that all jobs of a command share. */
  readonly undo: UndoLog;
}

/** Lint's part in a run. `run/` cannot import it, so the entry points pass it in. */
export type RunLint = Pick<RunOptions, 'lintSettings' | 'patchLint'>;

/** A job in this process. */
export function openLocalJob(
  { id, stateDir, undo }: JobOptions,
  { lintSettings, patchLint, keepsV8Flags = false }: RunLint & { readonly keepsV8Flags?: boolean },
): Job {
  const shared = shareProvider(id, undo);
  return {
    async run({ plan, writesPatch, cwd, ...order }, { launch: start = launch, ...watchers }) {
      using _ = cwd === undefined ? null : enterFolder(cwd);
      const createdBeforeMs = shared.creationMs();
      const { report, failure, reported } = await start(plan, {
        ...order,
        ...watchers,
        runId: newRunId(),
        stateDir,
        keepsV8Flags,
        leavesStalls: true,
        openProvider: shared.open,
        patchLint: writesPatch ? patchLint : undefined,
        lintSettings: order.triesRoutes ? undefined : lintSettings,
      });
      return { report, failure, reported, oneOffMs: shared.creationMs() - createdBeforeMs };
    },
    isUsable: () => true,
    close: shared.dispose,
  };
}

function enterFolder(folder: string): Disposable {
  const home = process.cwd();
  process.chdir(folder);
  return { [Symbol.dispose]: () => process.chdir(home) };
}
