import { join } from 'node:path';
import { lintSettings } from '../lint/reported.ts';
import { describeError } from '../model/errors.ts';
import type { ServerSettings } from '../model/event/settings.ts';
import type { Plan } from '../model/plan.ts';
import type { ReportedSettings } from '../model/setting-rules.ts';
import { launch, newRunId } from '../run/launch.ts';
import { shareProvider } from '../run/suite/shared-provider.ts';
import { journalDir, openJournal } from '../run/undo/journal.ts';
import type { Progress } from '../run/watch/progress.ts';
import { readEvents } from '../stored/stored-evidence.ts';
import type { RunPlan, Trial } from './trial.ts';

export interface FixContext {
  readonly stateDir: string;
  readonly progress: Progress;
  readonly signal: AbortSignal;
  /** The process belongs to a caller of the API. */
  readonly keepsV8Flags?: boolean;
}

export interface Runs {
  readonly run: RunPlan;
  readonly trials: readonly Trial[];
  /** @returns what could not be cleaned up */
  close(): Promise<readonly string[]>;
}

/** Each run gets a new deployment and a folder below `folder`. On kind they share one cluster. */
export function openRuns(folder: string, context: FixContext): Runs {
  const { stateDir, progress, signal } = context;
  const id = newRunId();
  const journal = openJournal(journalDir(stateDir), id);
  const shared = shareProvider(id, journal, (line) => progress.say(line));
  const trials: Trial[] = [];
  return {
    trials,
    async run({ name, purpose, freshRun }, plan: Plan) {
      progress.say(`fix: ${name}: ${purpose}`);
      const reportDir = join(folder, name);
      let reported: readonly ReportedSettings[] = [];
      const { report } = await launch(
        { ...plan, reportDir },
        {
          ...context,
          runId: newRunId(),
          freshRun,
          openProvider: shared.open,
          lintSettings(objects, reports) {
            reported = reports;
            return lintSettings(objects, reports);
          },
        },
      ).finally(() => progress.end());
      signal.throwIfAborted();
      progress.say(`fix: ${name}: ${report.verdict}`);
      const trial = { name, reportDir, report, reported, servers: installedServers(reportDir) };
      trials.push(trial);
      return trial;
    },
    async close() {
      const errors: string[] = [];
      await shared.dispose().catch((error: unknown) => errors.push(describeError(error)));
      if (journal.pending().length > 0) errors.push('cannot clean up; run `redis-k8s-chaos clean`');
      journal.close();
      for (const error of errors) progress.say(error);
      return errors;
    },
  };
}

function installedServers(reportDir: string): readonly ServerSettings[] {
  return readEvents(reportDir).find((event) => event.kind === 'server-settings')?.servers ?? [];
}
