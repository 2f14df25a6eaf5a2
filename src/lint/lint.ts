import { basename, dirname, join } from 'node:path';
import { withConfinedSchemas } from '../kube/helm/schema-references.ts';
import { kustomizationNames } from '../kube/kustomize/words.ts';
import { objectName, positionOf } from '../kube/manifest-source.ts';
import { operatorOwner } from '../kube/owned-workloads.ts';
import { isFile } from '../kube/place.ts';
import { UsageError } from '../model/errors.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { isInFiles, isShipped, type Plan } from '../model/plan.ts';
import { emptySource, type PlanSource } from '../plan/plan-source.ts';
import { ownSource, requireSetupToLint, sourceFieldIds } from '../plan/source-fields.ts';
import { hideChartSecrets, undeployedSecrets } from '../redact/chart-secrets.ts';
import { hiding } from '../redact/filter.ts';
import { releaseHint } from '../source/gitops/find-releases.ts';
import { requireConfigMaps } from '../source/login/secret-references.ts';
import { serverWorkloads } from '../source/parts/workloads.ts';
import { planFrom, readPlan } from '../source/plan-from.ts';
import { prepareSteps } from '../source/prepare-steps.ts';
import { releaseRemarks } from '../source/render/chart.ts';
import { forgetRendering } from '../source/render/command.ts';
import { selectionRemarks } from '../source/select/plan-selection.ts';
import { bringsOperator, isRedisResource } from '../source/select/select-redis.ts';
import {
  refuseUnsupported,
  unsupportedRemarks,
  unsupportedServers,
} from '../source/server/unsupported.ts';
import { objectsOf, type Source, type Where } from '../source/source.ts';
import type { PreparedStep } from '../source/step.ts';
import { withFluxForce } from '../source/upgrade/refused-updates.ts';
import { withAllowedLoss } from './allowed-loss.ts';
import { capabilitiesFor } from './capabilities.ts';
import { isComparison, isOfRelease } from './catalogue.ts';
import type { LintInput } from './confirm-command.ts';
import { confirmWriter } from './confirm-fit.ts';
import { comparisonContext, ignoredRules, type LintContext } from './findings.ts';
import { targetValues, withNextRelease } from './next-release.ts';
import { findingsOfBase, withOldErrors } from './old-errors.ts';
import type { LintFinding, LintResult } from './result.ts';
import { misplacedValueRule, misplacedValues } from './rules/misplaced-values.ts';
import { lintWithFixes } from './with-fixes.ts';

/**
 * Lints what `run` would deploy with this plan file and these flags. It asks no cluster, runs no
 * step of the plan, prints nothing and leaves the process as it is.
 * @throws UsageError for input that `run` would refuse as well, and for an existing set-up;
 * InfrastructureError when helm or kustomize is needed and cannot be run
 */
export async function lint(
  planPath: string | null,
  flags: PlanSource,
  signal: AbortSignal = new AbortController().signal,
  defaultProvider: 'auto' | 'kind' = 'auto',
): Promise<LintResult> {
  requireSetupToLint(planPath, flags.values);
  return withConfinedSchemas(async () => {
    const source = await readSource(planPath, flags, signal, defaultProvider);
    const { assumes } = source.plan.setup;
    return { ...(await lintSource(source, null, signal)), ...(assumes && { assumes }) };
  });
}

/** A set-up as lint reads it, with the settings that name it. */
export interface LintSource {
  readonly planPath: string | null;
  readonly file: PlanSource;
  readonly flags: PlanSource;
  readonly plan: Plan;
  readonly where: Where;
  readonly read: Source;
  /** The plan's steps, with the set-up itself as the last. */
  readonly steps?: readonly PreparedStep[];
}

/**
 * The part of `lint` that reads files.
 * @param run the whole plan, whose load, probes and login keep further objects, and its cluster
 */
export async function readSource(
  planPath: string | null,
  flags: PlanSource,
  signal: AbortSignal,
  defaultProvider: 'auto' | 'kind',
  run?: { readonly plan: Plan; readonly capabilities: Where['capabilities'] },
): Promise<LintSource> {
  const file = planPath === null ? emptySource : await readPlan(planPath, signal);
  const plan = await sourcePlan(file, flags);
  const given = { ...file.values, ...flags.values };
  const known = run?.capabilities
    ? { capabilities: run.capabilities }
    : await capabilitiesFor(plan, given, defaultProvider, signal);
  const where = { namespace: 'default', clusterScoped: 'allow', ...known } as const;
  const whole =
    run && !isShipped(plan.setup)
      ? { ...run.plan, setup: { ...run.plan.setup, images: [] } }
      : plan;
  forgetRendering(whole.setup);
  const source = { planPath, file, flags, plan, where };
  if (!plan.setup.steps) return { ...source, read: await objectsOf(whole, where, { signal }) };
  const { setup: read, steps } = await prepareSteps(whole, 'r0', where, { signal });
  return { ...source, read, steps };
}

/**
 * Applies the rules; with a `base`, also those that compare the set-up with it.
 * @param isShown whether a finding's fix is worth writing for the user's files, which is slow
 */
export async function lintSource(
  { planPath, file, flags, plan, where, read }: LintSource,
  base: LintSource | null,
  signal: AbortSignal,
  isShown?: (finding: LintFinding) => boolean,
): Promise<LintResult> {
  const { setup } = plan;
  const { remarks, leftOut = [] } = read;
  const objects = withFluxForce(read.objects, base?.read.objects, setup.manifests);
  const input = {
    planPath,
    ofPlan: file.values,
    ofFlags: flags.values,
    shown: shownValues(plan, objects, leftOut),
  };
  // A plain manifest has its own lines, and a pipe or a rendering has no file to edit.
  const isBuilt =
    setup.chart !== null ||
    setup.steps?.some(({ chart }) => chart) ||
    kustomizationsOf(plan).length > 0;
  const canWrite = isBuilt && isInFiles(setup);
  const files = canWrite ? { plan, where, signal } : undefined;
  const context: LintContext = {
    runCommand: '',
    locate: locatorOf(plan),
    selector: setup.selector,
    rest: { leftOut, namespace: read.chart?.release.namespace },
    ...(base && {
      ...comparisonContext(read, base.read),
      hasBase: true,
      previousSelector: base.plan.setup.selector,
    }),
  };
  const linted = await lintWithFixes({ ...read, objects }, context, files, isShown);
  const commandFor = confirmWriter(input, plan, objects);
  const withCommand = (finding: LintFinding) => {
    if (isOfRelease(finding)) return finding;
    // Only the required check compares with a base.
    const flags = isComparison(finding) ? '--base REF' : finding.confirm.trim();
    return { ...finding, confirm: commandFor(flags) };
  };
  const server = read.chart?.objects.find((one) =>
    linted.servers.some(({ workload }) => workload === objectName(one)),
  );
  const ofValues = read.chart && server ? await misplacedValues(read.chart, server) : [];
  const isIgnored = server && ignoredRules(server).includes(misplacedValueRule.id);
  const ofBase = () => (base ? findingsOfBase(base.read, base.plan.setup.selector) : []);
  const result = {
    ...linted,
    findings: [
      ...withOldErrors(linted.findings, ofBase).map(withCommand),
      ...(isIgnored ? [] : ofValues),
    ],
    suppressed: [...linted.suppressed.map(withCommand), ...(isIgnored ? ofValues : [])],
  };
  // After a plan's steps an operator may create the servers. A comparison needs none.
  if (
    base === null &&
    result.servers.length === 0 &&
    !setup.steps &&
    !bringsOperator(objects) &&
    serverWorkloads(objects, setup.selector).redis.length === 0
  ) {
    if (setup.selector === null) refuseUnsupported([...objects, ...leftOut]);
    const wanted = setup.selector === null ? '' : ` whose pods match ${setup.selector}`;
    const source = setup.manifests?.replaceAll('\n', ', ') ?? setup.chart;
    const hint =
      releaseHint(setup.manifests) ?? 'only a run can see the pods that an operator creates';
    throw new UsageError(`${source}: no workload${wanted} runs a Redis server; ${hint}`);
  }
  const isNamed =
    !isShipped(setup) || (flags.values.topology ?? file.values.topology) !== undefined;
  const unsupported =
    unsupportedServers(objects).length === 0
      ? []
      : unsupportedRemarks(objects, serverWorkloads(objects, setup.selector).redis);
  const notes = [
    ...releaseRemarks(read),
    ...selectionRemarks(remarks),
    ...unsupported,
    ...operatorNotes(objects),
    ...missingConfigMapNotes(plan, objects),
    ...(result.notes ?? []),
  ];
  const whole: LintResult = {
    ...result,
    ...(notes.length > 0 && { notes }),
    ...(!isNamed && { isDefaultSource: true }),
  };
  const commandWith = (ruleFlags: string, next: readonly KubeObject[]) =>
    confirmWriter(
      { ...input, shown: shownValues(plan, [...objects, ...next], leftOut) },
      plan,
      objects,
    )(ruleFlags);
  const first = { plan, source: read, where, result: whole, commandWith };
  const compared = await withNextRelease(first, locatorOf, signal);
  const mayLose = (one: Pick<LintSource, 'file' | 'flags'>) =>
    (one.flags.values.loss ?? one.file.values.loss) === 'any';
  // A change cannot give up the base's data by editing its own plan.
  const applies = (one: LintFinding) => mayLose(base && isComparison(one) ? base : { file, flags });
  return compared.findings.some(applies) ? withAllowedLoss(compared, applies) : compared;
}

function operatorNotes(objects: readonly KubeObject[]): string[] {
  const names = objects.filter(isRedisResource).map(objectName).join(', ');
  // The export of a namespace has those objects.
  return names === '' || objects.some(operatorOwner)
    ? []
    : [
        `only a run can see the objects that an operator creates for ${names}; it applies these rules to them`,
      ];
}

/** Only a note, because the namespace that these manifests are meant for may have it already. */
function missingConfigMapNotes({ setup }: Plan, objects: readonly KubeObject[]): string[] {
  try {
    requireConfigMaps(objects, { steps: setup.steps, mayExist: false });
    return [];
  } catch (error) {
    if (error instanceof UsageError) return [error.message];
    throw error;
  }
}

/** The sources of both releases. The demands of providers and faults do not apply where nothing runs. */
async function sourcePlan(file: PlanSource, flags: PlanSource) {
  const given = { ...file.values, ...flags.values };
  const isOwn = ownSource(given) !== null;
  if (given.existing ?? (given.assertOnly && given.provider === 'kubeconfig' && !isOwn)) {
    throw new UsageError(
      'lint asks no cluster, so it cannot read an existing set-up; use lint --live without the plan, or pipe kubectl get -o yaml into lint --manifests -',
    );
  }
  const kept: readonly string[] = [...sourceFieldIds, 'setupSteps'];
  const sources = Object.entries(given).filter(([id]) => kept.includes(id));
  const values = { ...Object.fromEntries(sources), ...targetValues(given) };
  return planFrom(null, { values, origins: { ...file.origins, ...flags.origins } }, 'kind');
}

function shownValues(
  plan: Plan,
  objects: readonly KubeObject[],
  leftOut: readonly KubeObject[],
): LintInput['shown'] {
  const { set = [], setString = [] } = plan.setup;
  if ([set, setString, plan.faults.toSet ?? []].flat().length === 0) return {};
  const redact = hiding(objects, undeployedSecrets(plan, objects, leftOut));
  const { setup, faults } = hideChartSecrets(plan, redact);
  return { set: setup.set ?? [], setString: setup.setString ?? [], toSet: faults.toSet ?? [] };
}

function kustomizationsOf({ setup }: Plan): readonly { folder: string; file: string }[] {
  const paths = [setup, ...(setup.steps ?? [])].flatMap(
    ({ manifests }) => manifests?.split('\n') ?? [],
  );
  return paths.flatMap((path) => {
    const folder = kustomizationNames.includes(basename(path)) ? dirname(path) : path;
    const file = kustomizationNames.map((name) => join(folder, name)).find(isFile);
    return file === undefined ? [] : { folder, file };
  });
}

/** A shipped manifest is named by its path in the package. */
function locatorOf(plan: Plan): NonNullable<LintContext['locate']> {
  return ({ object, path, line }) => {
    const position = isShipped(plan.setup) ? positionOf(object, path, line) : null;
    return position && { file: position.file, line: position.line };
  };
}
