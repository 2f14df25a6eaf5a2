/** The upgrade's run, after a failover where the base survives one. For `fix` and the required check. */
import { relative } from 'node:path';
import { UsageError } from '../model/errors.ts';
import { upgradeFault } from '../model/fault.ts';
import { checkTraits } from '../model/verdict/checks.ts';
import {
  afterFailover,
  type EarlierRuns,
  hasManagedFailover,
  isOfFailover,
  reachedRollout,
  startsAfterFailover,
} from './failover-first.ts';
import type { Deployment } from './planner.ts';
import type { NextRun } from './runs.ts';
import { failuresOf, hasStarted, idsOf, type RunPlan, type Trial } from './trial.ts';
import type { PlannedUpgrade } from './upgrade-from-base.ts';

export interface UpgradeOptions extends EarlierRuns {
  readonly run: RunPlan;
  /** The name of an upgrade of a fresh base. Without one, it takes the first run's, which is set aside. */
  readonly freshBaseName?: string;
}

export interface Upgraded extends Trial {
  readonly isAfterFailover: boolean;
  /** About the base. */
  readonly warnings: readonly string[];
  /** The run whose failover the base did not pass. */
  readonly ofFailover?: Trial;
}

/** The run with which `runUpgrade` will most likely begin. */
export function earlyUpgrade(upgrade: PlannedUpgrade | string, before?: Trial): NextRun | null {
  if (typeof upgrade === 'string' || upgrade.appliesNothing) return null;
  const { faults } = upgrade.plan;
  const { foundLogin: _ofEarlierReport, ...named } = faults.toLogin ?? {};
  return ({ foundLogin, freshInstall, elects }) => {
    const toLogin = { ...named, ...(foundLogin && { foundLogin }) };
    const plan = { ...upgrade.plan, faults: { ...faults, toLogin } };
    return firstRun({ ...upgrade, plan }, { before, freshInstall, elects });
  };
}

function firstRun(upgrade: PlannedUpgrade, runs: EarlierRuns): Deployment {
  const head = { name: upgradeFault, purpose: 'the upgrade', freshInstall: runs.freshInstall };
  if (!startsAfterFailover(upgrade, runs)) return { head, plan: upgrade.plan };
  return {
    head: { ...head, purpose: 'the upgrade after a failover' },
    plan: afterFailover(upgrade.plan, false),
  };
}

/** A failover that fails ends its run, because its damage could hide that of the rollout. */
export async function runUpgrade(
  upgrade: PlannedUpgrade,
  options: UpgradeOptions,
): Promise<Upgraded> {
  const isAfterFailover = startsAfterFailover(upgrade, options);
  const { head, plan } = firstRun(upgrade, options);
  const ran = {
    ...(await options.run(head, plan)),
    isAfterFailover,
    warnings: [],
  };
  const { failure, report } = ran;
  const isRefused = failure instanceof UsageError && !reachedRollout(ran);
  const hasEnded = failure !== null || report.verdict === 'error' || !hasStarted(ran);
  if (!isAfterFailover || (hasEnded && !isRefused)) return ran;
  if (isRefused || !hasManagedFailover(report)) return onFreshBase(ran, upgrade, options, null);
  // Data is checked once for the whole run, so a loss in the failover spoils that of the rollout.
  const losses = report.faults[0]?.survivingGap
    ? failuresOf(ran).filter(({ id }) => checkTraits[id].aboutData !== null)
    : [];
  const troubles = report.checks.filter((one) => isOfFailover(one) && one.verdict !== 'pass');
  const ids = idsOf([...troubles, ...losses]);
  if (ids === '' && reachedRollout(ran)) return ran;
  const why = `the base does not pass a failover${ids && ` (${ids})`}`;
  return { ...(await onFreshBase(ran, upgrade, options, why)), ofFailover: ran };
}

export async function onFreshBase(
  ran: Trial,
  { plan }: PlannedUpgrade,
  { run, freshInstall, freshBaseName: name = ran.name }: UpgradeOptions,
  why: string | null,
): Promise<Upgraded> {
  const head = { name, purpose: 'the upgrade of a fresh base', freshInstall };
  const [next, aside] = await inPlaceOf(ran, 'after-failover', { head, plan }, run);
  const warning = `${why}, so the upgrade of a fresh base decides; see ${aside}`;
  return { ...next, isAfterFailover: false, warnings: why === null ? [] : [warning] };
}

/**
 * Makes a run that decides instead of `ran`, which gets the suffix if both have one name.
 * @returns that run, and the folder of `ran`
 */
export async function inPlaceOf(
  ran: Trial,
  suffix: string,
  { head, plan }: Deployment,
  run: RunPlan,
): Promise<readonly [Trial, string]> {
  if (head.name !== ran.name) return [await run(head, plan), relative('.', ran.reportDir)];
  const next = await run({ ...head, setsAside: suffix }, plan);
  return [next, relative('.', `${next.reportDir}-${suffix}`)];
}
