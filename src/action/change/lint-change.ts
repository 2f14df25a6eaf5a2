import type { IgnoreEntry } from '../../kube/ignore-annotation.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { isComparison } from '../../lint/catalogue.ts';
import { type LintSource, lintSource, readSource } from '../../lint/lint.ts';
import type { LintFinding, LintResult } from '../../lint/result.ts';
import { UsageError } from '../../model/errors.ts';
import type { Plan } from '../../model/plan.ts';
import { allowingHelmfile, isReleaseFile } from '../../model/release-file.ts';
import type { PlanSource } from '../../plan/plan-source.ts';
import { isWorkload } from '../../source/select/source-index.ts';
import type { Source } from '../../source/source.ts';
import { commentVerdict } from '../comment.ts';
import { defaultProvider } from '../input-table.ts';
import type { ActionInputs } from '../inputs.ts';
import { annotateFindings, reportLint } from '../lint-step.ts';
import { setOutputs } from '../outputs.ts';
import { announce } from '../summary.ts';
import { inBase } from './base-checkout.ts';
import type { NotTested } from './not-tested.ts';
import { unselectedChanges } from './second-redis.ts';
import { showSuppressions } from './waiver-line.ts';
import { newWaivers, wholeOf } from './waivers.ts';

interface Change {
  readonly base: string;
  readonly baseSettings: PlanSource | undefined;
  readonly plan: Plan;
  readonly inputs: ActionInputs;
  readonly notTested: NotTested;
}

export interface LintedChange extends LintResult {
  /** What lint read. It holds secrets, so it must not be printed. */
  readonly sides: { readonly head: Source; readonly base: Source | null };
}

/**
 * Lints the pull request's set-up and compares it with the base's. What lint cannot read gives null.
 * That is left to the run, which knows the cluster and fails if it cannot read it either.
 * @throws UsageError for an annotation that names no rule, which must not turn the comparison off
 */
export async function lintChange(
  { base, baseSettings, plan, inputs, notTested }: Change,
  signal: AbortSignal,
): Promise<LintedChange | null> {
  const { runHelmfile } = allowingHelmfile(plan).setup;
  const read = (planPath: string | null, { values, origins }: PlanSource) => {
    const flags = { values: { ...values, ...(runHelmfile && { runHelmfile }) }, origins };
    return readSource(planPath, flags, signal, defaultProvider);
  };
  const skipped = (what: string) => async (error: unknown) => {
    if (!(error instanceof UsageError)) throw error;
    await notTested.skipped(what, error.message, baseSettings ? 'warning' : 'notice');
    return null;
  };
  const head = await read(inputs.planPath, inputs.source).catch(skipped('lint'));
  if (head === null) return null;
  const old =
    baseSettings &&
    (await inBase(base, () => read(null, asSameRelease(baseSettings, head))).catch(
      skipped('comparison with the base'),
    ));
  const unselected = old ? unselectedChanges(head.read, old.read, plan.setup.selector) : [];
  for (const line of unselected) await notTested.part(line);
  const result = old
    ? await lintSource(head, old, signal)
    : await lintSource(head, null, signal).catch(skipped('lint'));
  if (result === null) return null;
  const linted = { ...result, sides: { head: head.read, base: old?.read ?? null } };
  for (const line of hiddenErrors(linted)) await notTested.part(line);
  return linted;
}

/** The entries by which this change accepts what lint predicts or what its upgrade shows. */
export function waiversOf({ sides, suppressed }: LintedChange): readonly IgnoreEntry[] {
  const rules = suppressed.filter(isComparison).map(({ id }) => id);
  return sides.base ? newWaivers(wholeOf(sides.head), wholeOf(sides.base), rules) : [];
}

/** The comparing rules that can explain a failure of the upgrade. A workload that is left out never ran. */
export function predictingRules(
  findings: readonly LintFinding[],
  { objects, leftOut = [] }: Source,
): readonly string[] {
  const deployed = objects.map(objectName);
  const absent = leftOut
    .filter(isWorkload)
    .map(objectName)
    .filter((name) => !deployed.includes(name));
  return findings
    .filter((one) => isComparison(one) && !absent.includes(one.fix.place.object))
    .map(({ id }) => id);
}

/** The errors that an entry of an earlier change hides. A run may not show them, as for a client that is left out. */
function hiddenErrors(linted: LintedChange): readonly string[] {
  const waivers = waiversOf(linted);
  return linted.suppressed
    .filter((one) => one.severity === 'error' && isComparison(one))
    .filter(({ id }) => !waivers.some((waiver) => waiver.id === id))
    .map(
      ({ id, message }) =>
        `${message}. Lint would fail this change, but the base already suppresses ${id}; remove that entry, or give it a new reason`,
    );
}

/** For a change that needs no run: reports only what it breaks in the workloads that are left out. */
export async function gateClients(
  result: LintedChange | null,
  inputs: ActionInputs,
): Promise<'success' | 'failure'> {
  const findings =
    result?.findings.filter(
      (one) => one.isNew ?? (isComparison(one) && one.severity === 'error'),
    ) ?? [];
  if (result === null || findings.length === 0) return 'success';
  annotateFindings(findings);
  return gateChange({ ...result, findings }, inputs);
}

/** A release name that only comes from a chart's folder says nothing about production. */
function asSameRelease(settings: PlanSource, head: LintSource): PlanSource {
  const { chart } = settings.values;
  const releaseName = head.read.chart?.release.name;
  if (!chart || isReleaseFile(chart) || releaseName === undefined) return settings;
  return { ...settings, values: { releaseName, ...settings.values } };
}

/** An error of the comparison fails the step whatever `fail-on` says, because a run may not show it. */
export async function gateChange(
  { sides, ...result }: LintedChange,
  inputs: ActionInputs,
): Promise<'success' | 'failure'> {
  const outcome = await reportLint(result, inputs);
  const errors = result.findings.filter((one) => one.severity === 'error' && isComparison(one));
  await showSuppressions(result, wholeOf(sides.head), inputs.failOn);
  if (errors.length === 0) return outcome;
  setOutputs({ verdict: 'fail' });
  const why = 'lint finds that this change harms the running set-up';
  await announce('error', 'fail', why);
  commentVerdict('fail', why);
  return 'failure';
}
