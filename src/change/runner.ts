import { resolve } from 'node:path';
import { freshInstall } from '../checker/structure/fresh-install.ts';
import * as patchLint from '../lint/proposals.ts';
import { lintSettings } from '../lint/reported.ts';
import { openRunner } from '../run/jobs/runner.ts';
import { launch, newRunId } from '../run/launch.ts';
import type { Progress } from '../run/watch/progress.ts';
import { readEvents } from '../stored/stored-evidence.ts';
import type { Runner } from './context.ts';

type Options = Omit<Parameters<typeof launch>[1], 'runId'> & { readonly runId?: string };

/** `baseline` and `verifyFix` apply to the fresh install alone. */
export function runnerWith(options: Options): Required<Runner> {
  return {
    say: (text) => options.progress.say(text),
    async runBeside(plan, fresh, stop) {
      const { stateDir, signal, invocation, runId: id = newRunId() } = options;
      // The phases on the display stay those of the fresh install.
      const say: Progress['say'] = (text, tone) => options.progress.say(`upgrade: ${text}`, tone);
      const progress = {
        say,
        phase: (label: string) => say(label, 'detail'),
        status() {},
        end() {},
      };
      const jobs = openRunner({ id, jobs: 2, stateDir, progress, signal });
      const task = {
        name: 'upgrade',
        plan,
        freshInstall: fresh,
        invocation,
        writesPatch: true,
        signal: stop,
      };
      try {
        const { report, failure } = await jobs.inTurn(
          () => true,
          (run) => run(task),
        );
        const reportDir = resolve(plan.reportDir);
        return { report, failure, reportDir, events: () => readEvents(reportDir) };
      } finally {
        for (const error of await jobs.close()) say(error);
      }
    },
    async run(plan, kind, fresh, newImages, onFirstFault) {
      const result = await launch(plan, {
        runId: newRunId(),
        ...options,
        ...(kind !== 'fresh-install' && { baseline: null, verifyFix: false }),
        ...(kind === 'routes' ? { triesRoutes: true } : { lintSettings, patchLint }),
        newImages,
        onFirstFault,
        freshInstall: fresh && freshInstall(fresh.events()),
      });
      return { ...result, events: () => readEvents(result.reportDir) };
    },
  };
}
