import { lintRules } from '../lint/catalogue.ts';
import { type LintSource, readSource } from '../lint/lint.ts';
import { UsageError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import { shellWord } from '../model/text/shell-word.ts';
import { didYouMean } from '../model/text/suggestion.ts';
import { cureId } from '../patch/build.ts';
import { emptySource, originError, type PlanSource } from '../plan/plan-source.ts';
import type { PlanFieldId } from '../plan/plan-values.ts';
import { ownSource, waysToSetup } from '../plan/source-fields.ts';
import { targetFieldIds } from '../plan/upgrade.ts';
import { standardInput } from '../platform/input-text.ts';
import { planFrom, readPlan } from '../source/plan-from.ts';
import { checkReportFolder } from '../stored/report-folder.ts';

export interface FixRequest {
  readonly planPath: string | null;
  readonly flags: PlanSource;
  readonly lintOnly: boolean;
  readonly write: boolean;
  /** `cure`, and ids of rules, causes and warnings; null patches all findings. */
  readonly only: readonly string[] | null;
}

export interface FixInput extends Pick<FixRequest, 'only'> {
  /** The plan file with the flags on top. */
  readonly settings: PlanSource;
  readonly source: LintSource;
  /** With --lint-only, the plan has only the set-up and the report folder. */
  readonly plan: Plan;
}

/** @throws UsageError for a plan that has no files to patch, or whose pass would not verify a patch */
export async function readInput(
  { planPath, flags, lintOnly, write, only }: FixRequest,
  signal: AbortSignal,
): Promise<FixInput> {
  if (lintOnly && write) {
    throw new UsageError(
      '--write needs a verified patch, and --lint-only verifies none; apply its fix.patch with git apply',
    );
  }
  if (only) await checkIds(only);
  const file = planPath === null ? emptySource : await readPlan(planPath, signal);
  const values = { ...file.values, ...flags.values };
  const settings = { values, origins: { ...file.origins, ...flags.origins } };
  if (values.render) {
    throw originError(
      settings.origins.render,
      `fix cannot patch a command's output; edit the files that the command reads, and judge the edits with redis-k8s-chaos fix ${shellWord(planPath ?? '')} --base HEAD --run-render`,
    );
  }
  refuseUnverifiable(settings, lintOnly);
  const source = await readSource(null, settings, signal, 'auto');
  const reportDir = values.reportDir ?? source.plan.reportDir;
  checkReportFolder(reportDir, source.plan.setup);
  // A deployment that is kept would be in the way of the next run.
  const plan: Plan = lintOnly
    ? { ...source.plan, reportDir }
    : { ...(await planFrom(null, settings, 'auto')), keep: 'never' };
  return { only, settings, source: { ...source, planPath, file, flags }, plan };
}

/** @throws UsageError for a plan that has no files, or whose pass would not verify a patch */
export function refuseUnverifiable({ values, origins }: PlanSource, lintOnly: boolean): void {
  const refuse = (id: PlanFieldId, message: string): void => {
    if ([values[id]].flat().some(Boolean)) throw originError(origins[id], message);
  };
  const nameFiles = 'name your files with --manifests or --chart';
  refuse('existing', `fix patches files, not a running set-up; ${nameFiles}`);
  if (values.manifests?.split('\n').includes(standardInput))
    refuse('manifests', `fix cannot patch standard input; ${nameFiles}`);
  if (ownSource(values) === null)
    throw new UsageError(`fix needs a set-up of your own; ${waysToSetup}`);
  for (const id of targetFieldIds)
    refuse(id, 'fix patches one set-up and tests its own upgrade; use a plan without an upgrade');
  if (!lintOnly) {
    refuse('mustFail', 'a plan that must fail cannot verify a patch; remove this setting');
    refuse('assertOnly', 'a plan without load cannot verify a patch; use --lint-only');
  }
}

async function checkIds(ids: readonly string[]): Promise<void> {
  const { causes } = await import('../checker/causes/catalogue.ts');
  const { warningCatalogue } = await import('../checker/warnings/catalogue.ts');
  const known = [
    cureId,
    ...[...lintRules, ...causes].map(({ id }) => id),
    ...Object.keys(warningCatalogue),
  ];
  const unknown = ids.length === 0 ? '' : ids.find((id) => !known.includes(id));
  if (unknown === undefined) return;
  throw new UsageError(
    `--only: expected ${cureId} or the ids of lint rules, causes and warnings, got ${JSON.stringify(unknown)}${didYouMean(unknown, known)}`,
  );
}
