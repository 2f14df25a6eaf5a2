import { join } from 'node:path';
import { objectName } from '../kube/manifest-source.ts';
import { parseManifests } from '../kube/manifest-text.ts';
import { placeOf } from '../kube/place.ts';
import { describeError, InterruptedError, UsageError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import type { Report } from '../model/report.ts';
import type { Verification } from '../model/verdict/fix.ts';
import { manifestsOf, type Where } from '../source/source.ts';
import type { Patch } from './patch.ts';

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
 * Runs the same plan with the same seed on a patched copy of the manifests. The copy is only in
 * memory, because it has the user's Secrets. Never throws: the first run's result must stand.
 */
export async function verifyPatch(
  plan: Plan,
  { texts }: Pick<Patch, 'texts'>,
  run: RunPatched,
  signal: AbortSignal,
): Promise<Verification> {
  const paths = plan.setup.manifests ?? '';
  try {
    const { onlyRedis = false } = plan.setup;
    const parsing = onlyRedis ? 'lenient' : 'strict';
    const given = await manifestsOf(paths, { signal }, onlyRedis);
    const patched = new Map(
      [...texts].map(([file, text]) => [file, parseManifests(text, file, parsing)]),
    );
    const objects = given.objects.map(
      (object) =>
        patched
          .get(placeOf(object).file ?? '')
          ?.find(
            (one) =>
              objectName(one) === objectName(object) &&
              one.metadata.namespace === object.metadata.namespace,
          ) ?? object,
    );
    const remarks = [...given.remarks, 'the manifests ran with ../fix.patch applied'];
    const { report, failure } = await run(
      { ...plan, reportDir: join(plan.reportDir, reportDir) },
      new Map([[paths, { objects, remarks }]]),
    );
    const verdict = failure instanceof InterruptedError ? 'error' : report.verdict;
    return { verdict, reasons: report.reasons, reportDir };
  } catch (error) {
    return { verdict: 'error', reasons: [describeError(error)] };
  }
}
