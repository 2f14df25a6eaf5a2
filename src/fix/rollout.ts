/** Whether the patch can be rolled out on the old set-up. */
import type { FreshInstallEvent } from '../model/event/settings.ts';
import { upgradeFault } from '../model/fault.ts';
import type { Plan } from '../model/plan.ts';
import type { Finding } from '../model/verdict/finding.ts';
import { endsWithPod } from '../patch/migration/risks.ts';
import {
  afterFailover,
  canFailOver,
  endedWithFailover,
  staysBrokenAfterFailover,
  withoutFailover,
} from './failover-first.ts';
import {
  failuresOf,
  harm,
  type Reported,
  type Review,
  type RunHead,
  type RunPlan,
  requirePass,
  reviewWithObjection,
  type Trial,
} from './trial.ts';

export interface RolloutPlans {
  readonly upgrade: Plan;
  /** A rolling restart of the old files, and one of the new. */
  readonly restartOld: Plan;
  readonly restartNew: Plan;
}

export function hasStarted(trial: Reported): boolean {
  return (
    trial.report.faults.length > 0 || !failuresOf(trial).some(({ id }) => id === 'topology-formed')
  );
}

/** @param freshInstall is all that the upgrade needs of the run of the patched files */
export function upgradeHead(freshInstall: FreshInstallEvent): RunHead {
  return { name: upgradeFault, purpose: 'from your files to the patched ones', freshInstall };
}

const notAfterFailover =
  'the upgrade started from a fresh install, because your files do not recover from a failover. Check that production is healthy before you roll out';

/** @param before the run of the user's own files */
export function startsAfterFailover(before: Trial): boolean {
  return canFailOver(before) && !staysBrokenAfterFailover(before);
}

export async function reviewRollout(
  plans: RolloutPlans,
  before: Trial,
  freshInstall: FreshInstallEvent,
  run: RunPlan,
): Promise<Review> {
  const head = upgradeHead(freshInstall);
  const fromFreshInstall = async (name: string): Promise<Review> => ({
    ...(await reviewUpgrade(await run({ ...head, name }, plans.upgrade), plans, run)),
    notes: canFailOver(before) ? [notAfterFailover] : [],
  });
  if (!startsAfterFailover(before)) return fromFreshInstall(head.name);
  const runAfterFailover: RunPlan = (own, plan) => run(own, afterFailover(plan));
  const whole = await runAfterFailover(head, plans.upgrade);
  if (endedWithFailover(whole) && whole.report.verdict === 'fail')
    return fromFreshInstall('upgrade-fresh');
  if (endedWithFailover(whole))
    return reviewWithObjection(
      'inconclusive',
      'the run upgrade ended after its failover, before the rollout',
    );
  const upgrade = withoutFailover(whole);
  const note =
    'what the run upgrade fails in its failover does not count, because that came before the patch';
  return {
    ...(await reviewUpgrade(upgrade, plans, runAfterFailover)),
    notes: upgrade === whole ? [] : [note],
  };
}

async function reviewUpgrade(upgrade: Trial, plans: RolloutPlans, run: RunPlan): Promise<Review> {
  const { verdict, checks, notJudged = [] } = upgrade.report;
  if (!hasStarted(upgrade))
    return reviewWithObjection(
      'inconclusive',
      'your files started in the first run, but not for the upgrade',
    );
  if (verdict === 'fail') return explainFailure(upgrade, plans, run);
  if (verdict !== 'pass') return requirePass(upgrade);
  const excused = checks.find((one) => one.verdict === 'fail');
  if (excused)
    return reviewWithObjection(
      'pass',
      `the upgrade fails ${excused.id}, and only the plan's claims excuse that`,
    );
  if (!notJudged.some(({ type }) => type === 'loss-of-base')) return {};
  return { risks: [{ kind: 'files-left-behind', reason: endsWithPod, workloads: [] }] };
}

/** The old set-up is to blame only if a plain restart breaks it in the same way, and spares the new one. */
async function explainFailure(upgrade: Trial, plans: RolloutPlans, run: RunPlan): Promise<Review> {
  const failures = failuresOf(upgrade);
  // This check has compared the servers with the fresh install already.
  if (failures.every(({ id, fix }) => id === 'settings-applied' && fix)) {
    return {
      risks: failures.map(({ observed, fix }) => ({
        kind: 'other',
        reason: observed,
        workloads: [],
        ...(fix && { trap: fix.summary }),
      })),
    };
  }
  const old = withoutFailover(
    await run(
      { name: 'restart-before', purpose: 'whether your files fail any rollout' },
      plans.restartOld,
    ),
  );
  const recurs = ({ id, client, probe }: Finding): boolean =>
    failuresOf(old).some((one) => one.id === id && one.client === client && one.probe === probe);
  if (old.report.verdict === 'pass') {
    const { objections = [] } = requirePass(upgrade);
    return {
      objections: [
        harm('your files survive a restart, but not the rollout of the patch'),
        ...objections,
      ],
    };
  }
  if (!failures.every(recurs)) return requirePass(upgrade);
  const next = await run(
    { name: 'restart-after', purpose: 'whether the patched files survive a rollout' },
    plans.restartNew,
  );
  if (next.report.verdict !== 'pass')
    return { objections: [upgrade, next].flatMap((one) => requirePass(one).objections ?? []) };
  const ids = [...new Set(failures.map(({ id }) => id))].join(', ');
  const reason = `the rollout meets the old pods' defect once more: it fails ${ids}, as a plain restart does without the patch and does not with it`;
  return { risks: [{ kind: 'pod-replaced', reason, workloads: [] }] };
}
