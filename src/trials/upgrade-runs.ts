/**
 * Runs that separate failures caused by an upgrade from failures that the base already has. Used by
 * `fix` and the required check.
 */
import { relative } from 'node:path';
import { UsageError } from '../model/errors.ts';
import { upgradeFault } from '../model/fault.ts';
import type { Plan } from '../model/plan.ts';
import { type CheckId, checkTraits } from '../model/verdict/checks.ts';
import type { Finding } from '../model/verdict/finding.ts';
import type { PlannedUpgrade } from '../run/upgrade-from-base.ts';
import {
  afterFailover,
  type EarlierRuns,
  hasManagedFailover,
  isOfFailover,
  reachedRollout,
  startsAfterFailover,
  staysBrokenAfterFailover,
  withoutFailover,
} from './failover-first.ts';
import { type NextRun, setAside } from './runs.ts';
import { failuresOf, hasStarted, type RunPlan, type Trial, withoutFindings } from './trial.ts';

interface UpgradeOptions extends EarlierRuns {
  readonly run: RunPlan;
  /** The names of the later runs. An upgrade without one takes the first's name, and sets that run aside. */
  readonly names: Readonly<{ control: string; freshBase?: string; withoutRestart?: string }>;
  /** Whether waivers cover every failure, so that no further run is needed. */
  readonly isAccepted?: (ran: Trial) => boolean;
}

type Waivers = Pick<UpgradeOptions, 'isAccepted'>;
/** `control` is the plain restart of the base, if that was made. */
type Decided = Trial & { readonly warnings: readonly string[]; readonly control?: Trial | null };

/** The run with which `runUpgrade` will most likely begin. */
export function earlyUpgrade(upgrade: PlannedUpgrade | string, before?: Trial): NextRun | null {
  if (typeof upgrade === 'string' || upgrade.appliesNothing) return null;
  const { faults } = upgrade.plan;
  const { foundLogin: _ofEarlierReport, ...named } = faults.toLogin ?? {};
  return ({ foundLogin, freshInstall }) => {
    const toLogin = { ...named, ...(foundLogin && { foundLogin }) };
    const plan = { ...upgrade.plan, faults: { ...faults, toLogin } };
    return firstRun({ ...upgrade, plan }, { before, freshInstall });
  };
}

function firstRun(upgrade: PlannedUpgrade, runs: EarlierRuns): Parameters<RunPlan> {
  const head = { name: upgradeFault, purpose: 'the upgrade', freshInstall: runs.freshInstall };
  return startsAfterFailover(upgrade, runs)
    ? [{ ...head, purpose: 'the upgrade after a failover' }, afterFailover(upgrade.plan)]
    : [head, upgrade.plan];
}

/**
 * The run that decides, and warnings about the base. A failure that the base shares is never just
 * dropped, because it could hide the change's own: a run that avoids the base's defect decides.
 */
export async function runUpgrade(
  upgrade: PlannedUpgrade,
  options: UpgradeOptions,
): Promise<Decided> {
  const first = { ...(await options.run(...firstRun(upgrade, options))), warnings: [] };
  const ran = startsAfterFailover(upgrade, options)
    ? await fromFailover(first, upgrade, options)
    : first;
  const mayBeOurRestart =
    !upgrade.affectsServers && hasStarted(ran) && mayComeFromRestart(ran, options);
  return mayBeOurRestart ? withoutRestart(ran, upgrade.plan, options) : ran;
}

async function fromFailover(
  whole: Decided,
  upgrade: PlannedUpgrade,
  options: UpgradeOptions,
): Promise<Decided> {
  const isRefused = whole.failure instanceof UsageError && !reachedRollout(whole);
  if (!isRefused && (hasError(whole) || !hasStarted(whole))) return whole;

  const { run, names, freshInstall } = options;
  let control: Trial | null = null;
  const startAgain = async (why: string | null): Promise<Decided> => {
    const name = names.freshBase ?? whole.name;
    const { reportDir } = name === whole.name ? setAside(whole, 'after-failover') : whole;
    const warning = `${why}, so the upgrade of a fresh base decides; see ${relative('.', reportDir)}`;
    const head = { name, purpose: 'the upgrade of a fresh base', freshInstall };
    return { ...(await run(head, upgrade.plan)), control, warnings: why === null ? [] : [warning] };
  };
  if (isRefused || !hasManagedFailover(whole.report)) return startAgain(null);
  const losses = lossesInFailover(whole);
  const troubles = whole.report.checks.filter((one) => isOfFailover(one) && one.verdict !== 'pass');
  const ofBase = `the base does not pass a failover${listed([...troubles, ...losses])}`;
  if (!reachedRollout(whole) || staysBrokenAfterFailover(whole) || losses.length > 0) {
    return startAgain(ofBase);
  }

  const ran = withoutFailover(whole);
  if (isBlocking(ran, options)) {
    if (upgrade.affectsServers && !upgrade.isByOperator && mayComeFromRestart(ran, options))
      control = await runControl(names.control, afterFailover(upgrade.restart), run);
    const defect = control && defectInRestart(ran, control, options);
    if (defect !== null) return startAgain(`after a failover, ${defect}`);
  } else if (troubles.some(({ id }) => id !== 'outage-within-budget')) {
    // An app that the failover has broken cannot show what the upgrade does to it.
    return startAgain(ofBase);
  } else if (troubles.length > 0 && ran.report.verdict === 'inconclusive') {
    return startAgain(ofBase);
  }
  const warning = `${ofBase}, which does not count because it came before the upgrade`;
  return { ...ran, control, warnings: ran === whole ? [] : [warning] };
}

async function withoutRestart(ran: Decided, plan: Plan, options: UpgradeOptions): Promise<Decided> {
  const { run, names, freshInstall } = options;
  const name = names.withoutRestart ?? ran.name;
  const { reportDir: aside } = name === ran.name ? setAside(ran, 'with-restart') : ran;
  const head = { name, purpose: 'the upgrade without a restart', freshInstall };
  const next = await run(head, { ...plan, faults: { ...plan.faults, skipsOwnRestart: true } });
  const warning = `Redis fails a restart${listed(failuresOf(ran))}. This change restarts no Redis pod, so the upgrade without a restart decides; see ${relative('.', aside)}`;
  return { ...next, warnings: [...ran.warnings, ...(isBlocking(next, options) ? [] : [warning])] };
}

/** Checks that only an upgrade has. A control run with a plain restart cannot explain their failures. */
const upgradeChecks: readonly CheckId[] = [
  'upgrade-accepted',
  'settings-applied',
  'service-keeps-master',
];

function rolloutFailures(ran: Trial): readonly Finding[] {
  return failuresOf(ran).filter(({ id }) => !upgradeChecks.includes(id));
}

function mayComeFromRestart(ran: Trial, options: UpgradeOptions): boolean {
  return (
    isBlocking(ran, options) && !isBlocking(withoutFindings(ran, rolloutFailures(ran)), options)
  );
}

/** Null for a base that cannot be restarted, which excuses nothing. */
export async function runControl(name: string, restart: Plan, run: RunPlan): Promise<Trial | null> {
  try {
    const control = await run({ name, purpose: 'a plain restart of the old files' }, restart);
    if (control.failure !== null) throw control.failure;
    return control;
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}

/** Says how a plain restart of the base fails, if that explains all that blocks the upgrade. */
export function defectInRestart(upgraded: Trial, control: Trial, options: Waivers): string | null {
  const ofBase = failuresOf(withoutFailover(control));
  const explained = rolloutFailures(upgraded).filter((one) =>
    ofBase.some((other) => areAlike(one, other)),
  );
  return isBlocking(withoutFindings(upgraded, explained), options)
    ? null
    : `the base fails a plain restart${listed(ofBase)}`;
}

/** Which checks one defect fails depends on timing, but not what it breaks. */
function areAlike(one: Finding, other: Finding): boolean {
  const breaksSame = checkTraits[one.id].breaks === checkTraits[other.id].breaks;
  return breaksSame && one.client === other.client && one.probe === other.probe;
}

/**
 * The failed data checks, if the initial failover lost writes. Data checks cover the whole run, so
 * they cannot separate that loss from a later loss.
 */
function lossesInFailover(ran: Trial): readonly Finding[] {
  if (!ran.report.faults[0]?.survivingGap) return [];
  return failuresOf(ran).filter(({ id }) => checkTraits[id].aboutData !== null);
}

function hasError({ failure, report }: Trial): boolean {
  return failure !== null || report.verdict === 'error';
}

function isBlocking(ran: Trial, options: Waivers): boolean {
  return ran.failure === null && ran.report.verdict === 'fail' && !options.isAccepted?.(ran);
}

function listed(findings: readonly Finding[]): string {
  const ids = [...new Set(findings.map(({ id }) => id))];
  return ids.length > 0 ? ` (${ids.join(', ')})` : '';
}
