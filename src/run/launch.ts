/** Starts one run with this machine's clock, journal and provider. */
import { randomInt } from 'node:crypto';
import type { Plan } from '../model/plan.ts';
import { providerTraits } from '../model/provider-traits.ts';
import { systemClock } from '../platform/clock.ts';
import { keepYoungGenerationSmall } from '../platform/memory.ts';
import type { Where } from '../source/source.ts';
import { chooseProvider, obstacleOf, refuseObstacle } from '../source/target/choose-provider.ts';
import { whereOf } from '../source/target/where.ts';
import { type FailedRun, inputsOf, saveFailedRun } from '../stored/failed-run.ts';
import { usingReportFolder } from '../stored/folder-claim.ts';
import { runPlan } from './run.ts';
import type { RunOptions, RunResult } from './run-options.ts';
import { needsSecondRun, settleByRun, withAttemptsLeft } from './second-run.ts';
import { refuseMissingDisks } from './setup/disks.ts';
import { openProvider } from './setup/open-provider.ts';
import { journalDir } from './undo/journal.ts';

/** `r` and eight characters. It is a valid DNS label, so it fits into names and label values. */
export function newRunId(): string {
  return `r${randomInt(36 ** 8)
    .toString(36)
    .padStart(8, '0')}`;
}

interface LaunchOptions
  extends Omit<RunOptions, 'plan' | 'journalDir' | 'clock' | 'where' | 'openProvider'> {
  /** Holds the journal and the kubeconfigs of created clusters; it must outlive the run. */
  readonly stateDir: string;
  /** The process belongs to a caller of the API. */
  readonly keepsV8Flags?: boolean;
  /** Opens the provider in another way, such as on a cluster that several runs share. */
  readonly openProvider?: typeof openProvider;
  /** Stands in for the manifests' files. */
  readonly read?: Where['read'];
  /** The caller decides whether a stall leads to a second run. */
  readonly leavesStalls?: boolean;
  /** Called before a second run creates anything. Its id also names its journal. */
  readonly onSecondRun?: (runId: string) => void;
}

type LaunchResult = RunResult & Pick<FailedRun, 'reported'>;
export type Launch = typeof launch;

/**
 * The entry of every run. It makes a second run if only stalls left the first without a verdict.
 * @throws UsageError before anything is touched
 */
export function launch(plan: Plan, options: LaunchOptions): Promise<LaunchResult> {
  const { progress, signal } = options;
  const { reportDir } = plan;
  return usingReportFolder(reportDir, async () => {
    const first = await launchOnce(plan, options);
    if (options.leavesStalls || signal.aborted || !needsSecondRun(first)) return first;
    progress.say('only stalls left the run without a verdict: deploying again, once');
    const next = withAttemptsLeft(plan, first.report);
    const { ranAgain, ...result } = await settleByRun(reportDir, first, () => {
      const runId = newRunId();
      options.onSecondRun?.(runId);
      return launchOnce(next, { ...options, runId, secondRun: 'host-stall' });
    });
    if (ranAgain?.decidedBy === 'second-run') return result;
    progress.say('the second run ended without a verdict, so the first one counts');
    return { ...result, failure: signal.aborted ? signal.reason : null };
  });
}

/** Gives `runPlan` this machine's clock, journal and provider. */
async function launchOnce(plan: Plan, options: LaunchOptions): Promise<LaunchResult> {
  const { runId, stateDir, progress, signal, openProvider: open = openProvider } = options;
  const { read, lintSettings } = options;
  if (!options.keepsV8Flags) keepYoungGenerationSmall();
  progress.say(`run ${runId}, seed ${plan.seed}`);
  let inputs: string | null | undefined;
  let reported: FailedRun['reported'] = [];
  const onRendered: Where['onRendered'] = (source) => {
    if (inputs === undefined) inputs = inputsOf(plan, source, runId);
  };
  const result = await runPlan({
    ...options,
    plan,
    journalDir: journalDir(stateDir),
    clock: systemClock,
    lintSettings:
      lintSettings &&
      ((objects, reports, alsoLinted) => {
        reported = reports;
        return lintSettings(objects, reports, alsoLinted);
      }),
    where: {
      ...(await whereOf(plan, runId, signal, { runs: true })),
      ...(read && { read }),
      onRendered,
    },
    // The provider is chosen only now, so that mistakes in the plan or the manifests are reported
    // first.
    openProvider: async (context) => {
      const say = (line: string) => progress.say(line);
      const name = await chooseProvider(plan, signal, context.needs, say);
      context.chose(name);
      progress.say(`provider ${name}`, 'detail');
      if (providerTraits[name].imitatesKubernetes) {
        await refuseObstacle(plan, await obstacleOf(plan, context.needs ?? {}), signal);
      }
      await refuseMissingDisks(plan, name, signal);
      const provider = { ...(context.fitted ?? plan.provider), name: plan.provider.name };
      return open(name, { ...plan, provider }, { runId, stateDir, say }, context);
    },
  });
  progress.end();
  // `fix` makes its own first run with these options.
  const isPlain = lintSettings && !(read || plan.faults.fromBase || options.newImages);
  if (inputs && isPlain && result.failure === null && result.report.verdict === 'fail')
    saveFailedRun(stateDir, result.reportDir, { inputs, reported });
  return { ...result, reported };
}
