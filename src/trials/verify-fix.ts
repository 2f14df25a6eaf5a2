import { join } from 'node:path';
import { describeError, InterruptedError, UsageError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import type { Report } from '../model/report.ts';
import type { Verification } from '../model/verdict/fix.ts';
import { type Launch, newRunId } from '../run/launch.ts';
import { manifestsOf } from '../source/source.ts';
import { compareRuns } from './same-faults.ts';
import { worstOf } from './trial.ts';

/** Below the folder of the first run. */
const reportDir = 'verify-fix';

/**
 * Adds `--verify-fix` to a launch: a failed run's plan runs again on the patched copy of its files.
 * An error in that second run leaves the first run's result as it is.
 */
export function verifyingFix(launch: Launch): Launch {
  return async (plan, options) => {
    if (plan.keep !== 'never')
      throw new UsageError(
        `verify-fix deploys the set-up again, so it needs keep never, not ${plan.keep}`,
      );
    async function verify({ setup }: Plan, failed: Report): Promise<Verification> {
      const { manifests, onlyRedis } = plan.setup;
      const { signal } = options;
      // The second report names the user's manifests, because the copy does not last.
      const given =
        setup.manifests === null
          ? null
          : await manifestsOf(setup.manifests, { signal }, onlyRedis, undefined, setup.dropFields);
      const remarks = [...(given?.remarks ?? []), 'the manifests ran with ../fix.patch applied'];
      const read = new Map(given && manifests ? [[manifests, { ...given, remarks }]] : []);
      const { report, failure } = await launch(
        { ...plan, setup: { ...setup, manifests }, reportDir: join(plan.reportDir, reportDir) },
        {
          ...options,
          runId: newRunId(),
          baseline: null,
          onFirstFault: undefined,
          secondRun: undefined,
          read,
        },
      );
      const verdict = failure instanceof InterruptedError ? 'error' : report.verdict;
      const first = { name: 'the first run', report: failed };
      const gap = verdict === 'pass' && worstOf(compareRuns(first, { name: reportDir, report }));
      if (gap) return { verdict: gap.verdict, reasons: [gap.reason], reportDir };
      return { verdict, reasons: report.reasons, reportDir };
    }
    return launch(plan, {
      ...options,
      verifyPatch: ({ draft }, failed) => verify(draft.plan, failed).catch(notVerified),
    });
  };
}

function notVerified(error: unknown): Verification {
  return { verdict: 'error', reasons: [describeError(error)] };
}
