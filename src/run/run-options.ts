import type { Plan, ProviderName } from '../model/plan.ts';
import type { Report } from '../model/report.ts';
import type { PatchLint } from '../patch/patch.ts';
import type { RunPatched } from '../patch/verify.ts';
import type { Clock } from '../platform/clock.ts';
import type { Provider, ProviderOptions } from '../provider/provider.ts';
import type { Comparison } from '../report/compare/compare.ts';
import type { Where } from '../source/source.ts';
import type { ProviderNeeds } from '../source/target/choose-provider.ts';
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
  readonly runPatched?: RunPatched;
  /** For an upgrade: the report folder of a run that installed the new set-up, to compare with. */
  readonly freshRun?: string | undefined;
  /** Lint's rules for the settings that the servers report; left out: they are not linted. */
  readonly lintSettings?: LintSettings | undefined;
  /** Left out: a failed run writes no fix.patch. */
  readonly patchLint?: PatchLint | undefined;
}

export interface ProviderContext extends ProviderOptions {
  /** Called before the provider opens, so that the report names it even if that fails. */
  readonly chose: (name: ProviderName) => void;
  /** Local images that were built for the clients. */
  readonly clientImages?: readonly string[];
  readonly needs?: ProviderNeeds;
  /** The number of nodes, where the set-up may have raised the plan's. */
  readonly nodes?: number;
}

export interface RunResult {
  readonly report: Report;
  readonly reportDir: string;
  /** The comparison with the baseline or the previous run; null when there is no comparable one. */
  readonly lastTime: Comparison | null;
  /** Whether this tool had to form the cluster, and did. */
  readonly formedByTool?: boolean;
  /** The error that ended the run early; null when it ran to its end or ended with a result. */
  readonly failure: unknown;
}
