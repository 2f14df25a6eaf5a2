import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { filesSet, withoutReplaced } from '../kube/helm/chart-values.ts';
import { textsByKey } from '../kube/resolved/objects.ts';
import { isCustomResource } from '../kube/scope.ts';
import { UsageError } from '../model/errors.ts';
import type { HiddenChanges } from '../model/event/fault.ts';
import { restartFault, upgradeFault } from '../model/fault.ts';
import { textsIn } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { isShipped, type Plan, type SetupStep } from '../model/plan.ts';
import { expectsElection } from '../model/redundancy.ts';
import { isReleaseFile } from '../model/release-file.ts';
import { planField } from '../plan/fields.ts';
import type { PlanSource } from '../plan/plan-source.ts';
import type { PlanFieldId, PlanValues } from '../plan/plan-values.ts';
import { appliesToSuite } from '../plan/suite-fields.ts';
import { pathKind } from '../platform/files.ts';
import { checkPlan } from '../run/check-plan.ts';
import { asUpgradeFromBase } from '../run/setup/upgrade/from-base.ts';
import { planFrom } from '../source/plan-from.ts';
import { releaseName } from '../source/render/chart.ts';
import { declaredRedundancy } from '../source/server-facts.ts';
import type { Setup } from '../source/setup.ts';
import { untestedImages } from '../source/target/choose-provider.ts';
import { planOf } from './suite/choice.ts';

export interface UpgradeSides {
  /** The base's checkout; empty when both sides are in the working folder. */
  readonly base: string;
  /** With paths from the base's root. */
  readonly from: Plan;
  readonly to: Plan;
  /** The plan file and the inputs that gave `to`. */
  readonly settings: PlanSource;
}

export interface PlannedUpgrade {
  readonly plan: Plan;
  /** The changes that the upgrade's run cannot make as production would. */
  readonly hidden: HiddenChanges | undefined;
  /** A plain restart of the base under the same load, which shows what fails without the change. */
  readonly restart: Plan;
  /** Whether the base elects a new master; null when only its running servers can tell. */
  readonly expectsElection: boolean | null;
  /** False when production would leave every Redis pod as it is. */
  readonly affectsServers: boolean;
  /** An operator rolls the pods in its own way, so a plain restart explains nothing. */
  readonly isByOperator?: boolean;
  /** True when an operator's set-up has nothing to roll out. */
  readonly appliesNothing?: boolean;
  /** For the log: what the upgrade leaves out of the plan. */
  readonly note?: string;
}

/** Plan fields that the old and new set-ups of an upgrade share. */
const sharedIds = [
  'repo',
  'setString',
  'setFile',
  'releaseName',
  'namespace',
  'site',
  'helmfileEnvironment',
  'images',
] as const;

/**
 * The plan that deploys the base's set-up and rolls out the pull request's, with the load and the
 * limits of the pull request's plan.
 * @returns why the upgrade is refused, instead
 */
export async function upgradeFromBase(
  sides: UpgradeSides,
  signal: AbortSignal,
): Promise<PlannedUpgrade | string> {
  const { to, settings } = sides;
  const obstacle = await obstacleTo(sides);
  if (obstacle !== null) return obstacle;
  const given = {
    ...Object.fromEntries(
      Object.entries(settings.values).filter(([id]) => appliesToSuite(id as PlanFieldId)),
    ),
    ...(await sourceValues(sides)),
    ...(await stepValues(sides)),
    runHelmfile: to.setup.runHelmfile ?? sides.from.setup.runHelmfile,
    runRender: to.setup.runRender ?? sides.from.setup.runRender,
    fault: upgradeFault,
    restoreLossMs: undefined,
    // A second time would only restart what the first has upgraded.
    failovers: 1,
    seed: to.seed,
    keep: to.keep,
    reportDir: join(to.reportDir, upgradeFault),
  };
  const values: PlanValues = Object.fromEntries(
    Object.entries(given).filter(([, value]) => value !== undefined),
  );
  const defaultProvider = to.provider.name === 'auto' ? 'auto' : 'kind';
  const checked = async (
    some: PlanValues,
  ): Promise<{ plan: Plan; setup: Setup; provider: Plan['provider'] }> => {
    const source = { values: some, origins: settings.origins };
    const plan = asUpgradeFromBase(await planFrom(null, source, defaultProvider), sides);
    const { setup, plan: fitted } = await checkPlan(plan, signal);
    return { plan, setup, provider: fitted.provider };
  };
  const { clients, ...withoutClients } = values;
  try {
    const { plan, setup, provider } = await checked(withoutClients);
    const { undecided = [], assumed = [] } = setup.upgrade?.hidden ?? {};
    const hidden = { undecided, assumed: [...assumed, ...(await untestedImages(plan, setup))] };
    const planned = (own: Plan): PlannedUpgrade => ({
      plan: own,
      hidden,
      // The base alone may need fewer nodes than the upgrade gets.
      restart: restartOfBase({ ...own, provider }, sides),
      expectsElection: expectsElection(declaredRedundancy(sides.from.setup, setup)),
      affectsServers: setup.upgrade?.affectsServers !== false,
      isByOperator: setup.upgrade?.byOperator !== undefined,
      appliesNothing: appliesNothing(setup),
    });
    if (!clients?.length) return planned(plan);
    if (!mayChangePassword(setup)) return planned((await checked(values)).plan);
    const note =
      "the upgrade runs without the plan's clients, which could not follow a new password";
    return { ...planned(plan), note };
  } catch (error) {
    if (error instanceof UsageError) return error.message;
    throw error;
  }
}

/** Only an upgrade shows that a client's host no longer leads to the operator's Services. */
function appliesNothing({ objects, leftOut, upgrade }: Setup): boolean {
  if (upgrade?.byOperator?.steps.length !== 0) return false;
  const names = objects.filter(isCustomResource).map(({ metadata }) => metadata.name);
  const mentionsIn = (clients: readonly KubeObject[] = []): readonly string[] =>
    clients
      .flatMap((one) => [...textsIn(one.spec), ...textsByKey(one).values()])
      .filter((text) => names.some((name) => text.includes(name)));
  return isDeepStrictEqual(mentionsIn(leftOut), mentionsIn(upgrade.byOperator.next.leftOut));
}

function restartOfBase({ probes = [], ...upgrade }: Plan, { from, to }: UpgradeSides): Plan {
  // The base may lack the target of a new probe.
  const old = probes.filter(({ name }) => from.probes?.some((one) => one.name === name));
  const base = { ...upgrade, ...(old.length > 0 && { probes: old }), reportDir: to.reportDir };
  const row = { id: 'base-restart', fault: restartFault, hold: 'auto' } as const;
  const restart = planOf(base, row, { failovers: 1 });
  return { ...restart, faults: { ...restart.faults, isControl: true } };
}

/** Without `auth`, only the running servers tell which Secret has the password. */
function mayChangePassword({ objects, password, upgrade }: Setup): boolean {
  if (upgrade?.password !== password) return true;
  const valuesIn = (some: readonly KubeObject[]): unknown[] =>
    some.filter(({ kind }) => kind === 'Secret').flatMap((one) => [...textsByKey(one).values()]);
  const old = valuesIn(objects);
  return valuesIn(upgrade?.objects ?? []).some((value) => !old.includes(value));
}

/** A difference that the `to-*` settings cannot express, so that another upgrade would be tested. */
async function obstacleTo({ base, from, to }: UpgradeSides): Promise<string | null> {
  if (to.faults.assertOnly) return 'an assert-only plan injects no fault';
  const [old, next] = [from.setup, to.setup];
  if (isShipped(old) || isShipped(next)) return 'one of the two set-ups is a shipped one';
  if (!old.chart !== !next.chart || !old.manifests !== !next.manifests) {
    return 'the set-up moves between manifests and a chart';
  }
  // The user has agreed to the commands of this plan, and not to those of an older one.
  const commandsOf = ({ steps = [] }: Plan['setup']) => steps.map(({ command }) => command);
  if (!isDeepStrictEqual(commandsOf(old), commandsOf(next))) {
    return 'an upgrade cannot add or remove one of setup.steps, or change its command';
  }
  const sources = [next, ...(next.steps ?? [])];
  const differing = sharedIds.find(
    (id) => !isDeepStrictEqual(planField(id).of(from), planField(id).of(to)),
  );
  if (differing) return `an upgrade cannot change ${planField(differing).path}`;
  if (base !== '' && sources.some(({ repo }) => repo?.startsWith('file://')))
    return 'an upgrade has one file:// repository for both sides';
  if (withoutReplaced(old.set ?? [], next.set ?? []).length > 0) {
    return 'an upgrade cannot take a value out of setup.set';
  }
  if (old.chartVersion !== undefined && next.chartVersion === undefined) {
    return 'an upgrade cannot take setup.chartVersion out';
  }
  for (const file of sources.flatMap(({ setFile }) => filesSet(setFile))) {
    const before = await readFile(join(base, file)).catch(() => null);
    if (!before?.equals(await readFile(file)))
      return `an upgrade cannot change the set-file ${file}`;
  }
  return null;
}

/** An undefined value takes the pull request's setting out of the first set-up. */
async function sourceValues({ base, from, to }: UpgradeSides): Promise<Record<string, unknown>> {
  const [old, next] = [from.setup, to.setup];
  const manifests = {
    manifests: old.manifests === null || old.render ? undefined : pathsIn(base, old.manifests),
    render: old.render,
    assumes: (old.assumes ?? next.assumes) && [
      ...new Set([...(next.assumes ?? []), ...(old.assumes ?? [])]),
    ],
    ...(old.dropFields && {
      dropFields: [...new Set([...old.dropFields, ...(next.dropFields ?? [])])],
    }),
    toManifests: next.manifests ?? undefined,
  };
  if (old.chart === null || next.chart === null) return manifests;
  return {
    ...manifests,
    ...(await chartInBase(base, { ...old, chart: old.chart })),
    toChart: next.chart,
    chartVersion: old.chartVersion,
    toChartVersion: next.chartVersion,
    toValues: next.values,
    set: old.set,
    toSet: isDeepStrictEqual(old.set, next.set) ? undefined : next.set,
  };
}

async function stepValues({ base, from, to }: UpgradeSides): Promise<Record<string, unknown>> {
  const inBase = async (step: SetupStep): Promise<SetupStep> => ({
    ...step,
    ...(step.manifests && { manifests: pathsIn(base, step.manifests) }),
    ...(step.chart && (await chartInBase(base, { ...step, chart: step.chart }))),
  });
  const { steps } = from.setup;
  return { setupSteps: steps && (await Promise.all(steps.map(inBase))), toSteps: to.setup.steps };
}

function pathsIn(base: string, paths: string): string {
  return paths
    .split('\n')
    .map((path) => join(base, path))
    .join('\n');
}

async function chartInBase(
  base: string,
  {
    chart,
    repo,
    values = [],
    releaseName: given,
  }: Omit<SetupStep, 'manifests'> & { readonly chart: string },
): Promise<SetupStep> {
  const isDeclared = isReleaseFile(chart);
  const isLocal =
    isDeclared || (repo === undefined && (await pathKind(join(base, chart))) !== 'missing');
  // Otherwise a chart at the root would be named after the base's folder.
  const name = given ?? (isDeclared ? undefined : releaseName(chart));
  return {
    chart: isLocal ? join(base, chart) : chart,
    values: values.map((path) => join(base, path)),
    ...(name && { releaseName: name }),
  };
}
