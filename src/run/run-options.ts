import type { FreshInstallEvent } from '../model/event/settings.ts';
import type { FaultList } from '../model/fault-step.ts';
import type { Plan, ProviderName, SetupPlan } from '../model/plan.ts';
import type { Report } from '../model/report.ts';
import type { Verification } from '../model/verdict/fix.ts';
import type { Patch, PatchLint } from '../patch/patch.ts';
import type { PlanValues } from '../plan/plan-values.ts';
import type { Clock } from '../platform/clock.ts';
import type { Provider, ProviderOptions } from '../provider/provider.ts';
import type { Comparison } from '../report/compare/compare.ts';
import type { Setup } from '../source/setup.ts';
import type { Where } from '../source/source.ts';
import type { ProviderNeeds } from '../source/target/choose-provider.ts';
import type { NewImages } from '../source/upgrade/image-changes.ts';
import type { LintSettings } from './profile/lint-settings.ts';
import type { Progress } from './watch/progress.ts';

export interface RunOptions {
  readonly plan: Plan;
  readonly runId: string;
  readonly journalDir: string;
  readonly clock: Clock;
  readonly progress: Progress;
  readonly signal: AbortSignal;
  readonly openProvider: (context: ProviderContext) => Promise<Provider>;
  readonly where: Where;
  /**
   * A report folder, or a folder of several, to compare this run with; null for the previous run in
   * the same folder.
   */
  readonly baseline?: string | null;
  /** Given when a patch is to be verified by a second run. */
  readonly verifyPatch?: ((patch: Patch, failed: Report) => Promise<Verification>) | undefined;
  /** For an upgrade: another run's observations of a fresh install of the new set-up, for comparison. */
  readonly freshInstall?: FreshInstallEvent | undefined;
  /** For a fresh install of a pull request: the images that its base lacks. */
  readonly newImages?: NewImages | undefined;
  /** Has an assert-only run try the clients' routes, for a pull request's comparison. */
  readonly triesRoutes?: boolean | undefined;
  /** Why this is the plan's second run. The first is in the report folder's `first-run`. */
  readonly secondRun?: Report['environment']['secondRun'];
  /** Called right before the first fault is injected. */
  readonly onFirstFault?: ((installed: Installed) => void) | undefined;
  /** Gets the set-up as the run found it in the end. That holds secrets. */
  readonly onEnd?: ((setup: Setup) => void) | undefined;
  /** Lint's rules for the settings that the servers report; left out: they are not linted. */
  readonly lintSettings?: LintSettings | undefined;
  /** Left out: a failed run writes no fix.patch. */
  readonly patchLint?: PatchLint | undefined;
  /** Left out: brief.md names the plan in the report folder. */
  readonly invocation?: Invocation | undefined;
}

/** How the user named the plan, so that brief.md can give the command that judges a patch. */
interface Invocation {
  readonly planPath: string | null;
  readonly flags: PlanValues;
  /** For a run that is a part of a command with a base: that command and that base. */
  readonly judge?: readonly [command: 'run' | 'fix', base: string];
}

/** What other runs of a set-up depend on. */
export interface Assumed extends Pick<SetupPlan, 'foundLogin'> {
  readonly provider: ProviderName;
  /** Whether Sentinels or a cluster would elect a replica. */
  readonly elects: boolean;
  /** The run may still add the forced election. */
  readonly faultList: FaultList;
}

/** What a run has learnt by its first fault. */
export interface Installed extends Assumed {
  /** Whether this tool had to form the cluster. */
  readonly formedByTool: boolean;
  readonly freshInstall: FreshInstallEvent;
}

export interface ProviderContext extends ProviderOptions {
  /** Called before the provider opens, so that the report names it even if that fails. */
  readonly chose: (name: ProviderName) => void;
  /** Local images that were built for the clients. */
  readonly clientImages?: readonly string[];
  readonly needs?: ProviderNeeds;
  /** The plan's settings, which the set-up may have changed, as by needing more nodes. */
  readonly fitted?: Plan['provider'];
}

export interface RunResult {
  readonly report: Report;
  readonly reportDir: string;
  /** The comparison with the baseline or the previous run; null when there is no comparable one. */
  readonly lastTime: Comparison | null;
  /** The error that ended the run early; null when it ran to its end or ended with a result. */
  readonly failure: unknown;
}
