/** A cure must pass a rollout, so where the old pods fail one, a run that avoids their defect decides. */
import { UsageError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import { afterFailover, stepsOfRollout, withoutFailover } from '../trials/failover-first.ts';
import { failuresIn, isSameFailure, upgradeChecks, withOpenRaces } from '../trials/failures.ts';
import { failuresOf, hasStarted, idsOf, type RunPlan, type Trial } from '../trials/trial.ts';
import type { PlannedUpgrade } from '../trials/upgrade-from-base.ts';
import {
  inPlaceOf,
  onFreshBase,
  type Upgraded,
  type UpgradeOptions,
} from '../trials/upgrade-runs.ts';

interface Options extends UpgradeOptions {
  readonly controlName: string;
  /** As `freshBaseName`, for an upgrade without a restart. */
  readonly withoutRestartName?: string;
}

/** `control` is the plain restart of the old files, if that was made. */
export async function avoidingOldPods(
  ran: Upgraded,
  upgrade: PlannedUpgrade,
  options: Options,
): Promise<Upgraded & { readonly control?: Trial | null }> {
  const failures = failuresOf(ran);
  const mayComeFromRestart =
    ran.failure === null &&
    ran.report.verdict === 'fail' &&
    hasStarted(ran) &&
    !failures.some(({ id }) => upgradeChecks.includes(id));
  if (!mayComeFromRestart) return ran;
  if (!upgrade.affectsServers) return withoutRestart(ran, upgrade.plan, options);
  if (!ran.isAfterFailover || upgrade.isByOperator) return ran;
  const control = await runControl(
    options.controlName,
    afterFailover(upgrade.restart),
    options.run,
  );
  const defect = control && defectInRestart(ran, control);
  if (!defect) return { ...ran, control };
  return { ...(await onFreshBase(ran, upgrade, options, `after a failover, ${defect}`)), control };
}

async function withoutRestart(ran: Upgraded, plan: Plan, options: Options): Promise<Upgraded> {
  const { run, freshInstall, withoutRestartName: name = ran.name } = options;
  const head = { name, purpose: 'the upgrade without a restart', freshInstall };
  const own = { ...plan, faults: { ...plan.faults, skipsOwnRestart: true } };
  const [next, aside] = await inPlaceOf(ran, 'with-restart', { head, plan: own }, run);
  const warning = `Redis fails a restart (${idsOf(failuresOf(ran))}). This change restarts no Redis pod, so the upgrade without a restart decides; see ${aside}`;
  const warnings = [...ran.warnings, ...(next.report.verdict === 'fail' ? [] : [warning])];
  return { ...next, isAfterFailover: false, warnings };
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

/** Says how a plain restart of the old files fails, if it has every failure of the upgrade. */
export function defectInRestart(upgraded: Trial, control: Trial): string | null {
  const inRollout = (trial: Trial, report = trial.report) =>
    failuresIn(report, stepsOfRollout(trial));
  const ofBase = inRollout(control, withOpenRaces(control.report, stepsOfRollout(control)));
  const isExplained = inRollout(upgraded).every((one) =>
    ofBase.some((other) => isSameFailure(one, other)),
  );
  const ids = idsOf(failuresOf(withoutFailover(control)));
  return isExplained && ofBase.length > 0
    ? `the base fails a plain restart (${ids || 'an open race'})`
    : null;
}
