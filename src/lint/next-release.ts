/** Compares a release with the one that the `--to-…` settings name. */

import { builtFaults, findFault } from '../fault/catalogue.ts';
import { mapImages, mappedImage } from '../kube/images.ts';
import { objectName, withSourceOf } from '../kube/manifest-source.ts';
import { withImages } from '../kube/pod-template.ts';
import { upgradeFault } from '../model/fault.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { hasUpgrade, type Plan } from '../model/plan.ts';
import { shellWord } from '../model/text/shell-word.ts';
import type { PlanValues } from '../plan/plan-values.ts';
import { targetFieldIds } from '../plan/upgrade.ts';
import { prepareSteps } from '../source/prepare-steps.ts';
import type { Setup } from '../source/setup.ts';
import { objectsOf, type Source, type Where } from '../source/source.ts';
import { blameNextSetup, upgradedPlan } from '../source/upgrade/render-upgrade.ts';
import { objectsAfter } from '../source/upgrade/rollout.ts';
import { isComparison, isOfRelease } from './catalogue.ts';
import { comparisonContext, type LintContext, lintObjects } from './findings.ts';
import type { LintFinding, LintResult } from './result.ts';
import { bySeverity } from './result.ts';
import { quotaRule } from './rules/quota.ts';
import { lintWithFixes } from './with-fixes.ts';

/** The fault that applies --to-image. */
const imageFault = builtFaults.find((name) => findFault(name).rollsTo === 'to-images');

/** The settings that name the next release, with the fault that a plan needs for them. */
export function targetValues(given: PlanValues): PlanValues {
  const ids: readonly string[] = targetFieldIds;
  const named = Object.entries(given).filter(([id]) => ids.includes(id));
  if (named.length > 0) return { ...Object.fromEntries(named), fault: upgradeFault };
  // After --image, which lint does not apply, --to-image speaks of other images than the manifests.
  const { toImages, images } = given;
  return toImages && imageFault && images === undefined ? { toImages, fault: imageFault } : {};
}

/** The first release, as lint has read it. */
export interface FirstRelease {
  readonly plan: Plan;
  readonly source: Source;
  readonly where: Where;
  /**
   * The command that runs this release with further flags, without the secrets of either release.
   */
  commandWith(flags: string, next: readonly KubeObject[]): string;
  readonly result: LintResult;
}

/**
 * Adds to the first release's findings those of the comparison, and the errors that only the next
 * release has. What the next release fixes is only a note, so that it cannot block its own repair.
 * @throws UsageError for a next release that cannot be read
 */
export async function withNextRelease(
  first: FirstRelease,
  locatorOf: (plan: Plan) => NonNullable<LintContext['locate']>,
  signal: AbortSignal,
): Promise<LintResult> {
  const { plan, source, result } = first;
  const next = await readNext(first, signal);
  if (next === null) return result;
  const context = {
    ...comparisonContext(next, source),
    selector: plan.setup.selector,
    locate: locatorOf(next.plan),
  };
  const files = next.chart ? { plan: next.plan, where: first.where, signal } : undefined;
  const compared = await lintWithFixes(next, context, files, (one) => one.severity === 'error');
  const names = compared.servers.map(({ workload }) => workload);
  const gone = result.servers.find(({ workload }) => !names.includes(workload));
  const rehearsal = gone ? ' # a replaced server needs the steps of docs/replace-a-chart.md' : '';
  const confirm = first.commandWith(rolloutFlags(plan), next.objects) + rehearsal;
  const present = new Set([...next.objects, ...(next.leftOut ?? [])].map(objectName));
  const fixed = fixedBy(compared, result, present);
  const kept = result.findings.filter(
    (one) => !fixed.includes(one) && present.has(one.fix.place.object),
  );
  const known = new Set([...kept, ...result.suppressed].map(defectOf));
  // A quota stops the rollout itself, so that warning is not left to a lint of the next release.
  const shownIds = [quotaRule, ...result.findings.filter((one) => !kept.includes(one))].map(
    ({ id }) => id,
  );
  const added = (findings: readonly LintFinding[]) =>
    findings
      .filter(
        (one) =>
          isComparison(one) ||
          ((one.severity === 'error' || shownIds.includes(one.id)) && !known.has(defectOf(one))),
      )
      .map((one) => (isOfRelease(one) ? one : { ...one, confirm }));
  const findings = [...kept, ...added(compared.findings)];
  const note = gone
    ? `compared with the next release, which has no ${gone.workload} with a server; lint that release alone for its other warnings`
    : 'compared with the next release; lint that one alone for its other warnings';
  return {
    ...result,
    findings: findings.toSorted(bySeverity),
    suppressed: [...result.suppressed, ...added(compared.suppressed)],
    notes: [
      ...new Set([...(result.notes ?? []), ...(compared.notes ?? [])]),
      ...new Set(
        fixed.map(({ id, severity }) => `only the current release has the ${severity} ${id}`),
      ),
      note,
    ],
  };
}

/** Findings are matched by rule, because an object's name may hold a hash of its content. */
function fixedBy(
  next: LintResult,
  first: LintResult,
  present: ReadonlySet<string>,
): readonly LintFinding[] {
  // Silence about a server that lint can no longer read proves no repair.
  const isRead = first.servers.every((old) => {
    const heirs = next.servers.filter(
      ({ workload, kind }) =>
        kind === old.kind && (workload === old.workload || !present.has(old.workload)),
    );
    return heirs.length > 0 && (old.settingsHidden || heirs.every((one) => !one.settingsHidden));
  });
  const remains = ({ id, severity }: LintFinding) =>
    next.findings.some((one) => one.id === id && [severity, 'error'].includes(one.severity));
  return first.findings.filter(
    (one) => (isRead || !present.has(one.fix.place.object)) && !remains(one),
  );
}

function defectOf({ id, fix }: LintFinding): string {
  return `${id} ${fix.place.object}`;
}

async function readNext(
  { plan, source, where }: FirstRelease,
  signal: AbortSignal,
): Promise<(Source & { plan: Plan }) | null> {
  const { toImages = [] } = plan.faults;
  if (!hasUpgrade(plan)) {
    return toImages.length === 0
      ? null
      : { ...source, plan, objects: mapImages(source.objects, toImages).objects };
  }
  const release = source.chart?.release;
  const namespace = plan.provider.namespace ?? release?.namespace ?? where.namespace;
  const nextPlan = upgradedPlan(plan, namespace, release?.name);
  const previous = { ...source, isOnlyCompared: true } as const;
  const reading = plan.setup.steps
    ? prepareSteps({ ...plan, setup: nextPlan.setup }, 'r0', where, { signal }).then(
        ({ setup }) => setup,
      )
    : objectsOf(nextPlan, { ...where, previous }, { signal });
  return { ...(await reading.catch(blameNextSetup)), plan: nextPlan };
}

/** The flags of the run that rolls out the next release. `commandWith` adds those of an upgrade. */
function rolloutFlags(plan: Plan): string {
  if (hasUpgrade(plan)) return `--fault ${upgradeFault}`;
  const pairs = (plan.faults.toImages ?? []).map(({ from, to }) => shellWord(`${from}=${to}`));
  return [`--fault ${imageFault}`, ...pairs].join(' --to-image ');
}

/** What the comparison finds in a prepared set-up, for `plan`; one line each. */
export function upgradeWarnings({ faults, setup }: Plan, { objects, upgrade }: Setup): string[] {
  const { toImages = [] } = faults;
  if (!upgrade && toImages.length === 0) return [];
  const next = upgrade
    ? objectsAfter(objects, upgrade)
    : objects.map((one) =>
        withSourceOf(
          withImages(one, (image) => mappedImage(toImages, image)),
          one,
        ),
      );
  return (
    lintObjects(next, { previous: objects, selector: setup.selector })
      // A prepared set-up has stand-ins and keeps dropped objects, so it is not the whole release.
      .findings.filter((one) => isComparison(one) && !isOfRelease(one))
      .map(({ id, message, fix }) => `${fix.place.object}: ${message} (${id}; lint prints the fix)`)
  );
}
