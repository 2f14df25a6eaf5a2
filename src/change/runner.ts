import { freshInstall } from '../checker/structure/fresh-install.ts';
import * as patchLint from '../lint/proposals.ts';
import { lintSettings } from '../lint/reported.ts';
import { launch, newRunId } from '../run/launch.ts';
import { readEvents } from '../stored/stored-evidence.ts';
import type { Runner } from './context.ts';

type Options = Omit<Parameters<typeof launch>[1], 'runId'> & { readonly runId?: string };

/** `baseline` and `verifyFix` apply to the fresh install alone. */
export function runnerWith(options: Options): Runner {
  return {
    say: (text) => options.progress.say(text),
    async run(plan, kind, fresh, newImages) {
      const result = await launch(plan, {
        runId: newRunId(),
        ...options,
        ...(kind !== 'fresh-install' && { baseline: null, verifyFix: false }),
        ...(kind === 'routes' ? { triesRoutes: true } : { lintSettings, patchLint }),
        newImages,
        freshInstall: fresh && freshInstall(fresh.events()),
      });
      return { ...result, events: () => readEvents(result.reportDir) };
    },
  };
}
