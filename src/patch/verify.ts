import { join } from 'node:path';
import { describeError, InterruptedError, UsageError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import type { Report } from '../model/report.ts';
import type { Verification } from '../model/verdict/fix.ts';
import { manifestsOf, type Where } from '../source/source.ts';
import type { Draft } from './ports.ts';

/** Runs a plan on manifests that were read already. */
export type RunPatched = (
  plan: Plan,
  read: NonNullable<Where['read']>,
) => Promise<{ readonly report: Pick<Report, 'verdict' | 'reasons'>; readonly failure: unknown }>;

/** Below the folder of the first run. */
const reportDir = 'verify-fix';

/** @throws UsageError for a plan whose second run would meet the first one's set-up */
export function requireVerifiable({ keep }: Plan): void {
  if (keep !== 'never')
    throw new UsageError(
      `verify-fix deploys the set-up again, so it needs keep never, not ${keep}`,
    );
}

/**
 * Runs the same plan with the same seed on the patched copy of its files. Never throws: the first
 * run's result must stand.
 */
export async function verifyPatch(
  plan: Plan,
  { draft }: { readonly draft: Pick<Draft, 'plan'> },
  run: RunPatched,
  signal: AbortSignal,
): Promise<Verification> {
  const { manifests, onlyRedis } = plan.setup;
  const { setup } = draft.plan;
  try {
    // The second report names the user's manifests, because the copy does not last.
    const given =
      setup.manifests === null
        ? null
        : await manifestsOf(setup.manifests, { signal }, onlyRedis, undefined, setup.dropFields);
    const remarks = [...(given?.remarks ?? []), 'the manifests ran with ../fix.patch applied'];
    const { report, failure } = await run(
      { ...plan, setup: { ...setup, manifests }, reportDir: join(plan.reportDir, reportDir) },
      new Map(given && manifests ? [[manifests, { ...given, remarks }]] : []),
    );
    const verdict = failure instanceof InterruptedError ? 'error' : report.verdict;
    return { verdict, reasons: report.reasons, reportDir };
  } catch (error) {
    return { verdict: 'error', reasons: [describeError(error)] };
  }
}
