/** Gives the runs of `runUpgrade` their names in `fix`, and turns its decision into a review. */
import type { FreshInstallEvent } from '../model/event/settings.ts';
import { restartFault } from '../model/fault.ts';
import type { Plan } from '../model/plan.ts';
import { endsWithPod } from '../patch/migration/risks.ts';
import {
  afterFailover,
  startsAfterFailover,
  withoutFailover,
  wouldElect,
} from '../trials/failover-first.ts';
import { planOf } from '../trials/suite/choice.ts';
import {
  failuresOf,
  harm,
  hasStarted,
  idsOf,
  type Review,
  type RunPlan,
  requirePass,
  reviewWithObjection,
  type Trial,
} from '../trials/trial.ts';
import type { PlannedUpgrade } from '../trials/upgrade-from-base.ts';
import { runUpgrade } from '../trials/upgrade-runs.ts';
import { avoidingOldPods, defectInRestart, runControl } from './old-pods.ts';

export interface Rollout {
  readonly upgrade: PlannedUpgrade;
  readonly patched: Plan;
  /** The runs of the user's own files and of the patched ones. */
  readonly before: Trial;
  readonly last: Trial;
  readonly freshInstall: FreshInstallEvent;
  /** Gets the upgrade that decides, and answers whether the patch has grown by it. */
  extendPatch(decided: Trial): Promise<boolean>;
}

export type RolloutReview = Review & { readonly restartAfter?: Trial };

const names = {
  controlName: 'restart-before',
  freshBaseName: 'upgrade-fresh',
  withoutRestartName: 'upgrade-without-restart',
};

/** An error in a run must not cost the patch, so the report's verdict alone speaks for it. */
function byReport(run: RunPlan): RunPlan {
  return async (head, plan) => ({ ...(await run(head, plan)), failure: null });
}

const notAfterFailover =
  'the upgrade started from a fresh install, because your files do not recover from a failover. Check that production is healthy before you roll out';

/** @returns null if a failure has extended the patch, which then needs another round */
export async function reviewRollout(rollout: Rollout, run: RunPlan): Promise<Review | null> {
  const { upgrade, before, freshInstall } = rollout;
  const options = { ...names, run: byReport(run), before, freshInstall };
  const decided = await avoidingOldPods(await runUpgrade(upgrade, options), upgrade, options);
  if (hasStarted(decided) && (await rollout.extendPatch(decided))) return null;
  const notes = [
    ...(wouldElect(before) && !startsAfterFailover(upgrade, rollout) ? [notAfterFailover] : []),
    ...decided.warnings.map((text) => `with your files as the upgrade's base, ${text}`),
  ];
  const review =
    reviewUpgrade(decided) ?? (await reviewFailedRollout(decided, rollout, run, decided.control));
  return { ...review, notes };
}

/**
 * The old pods are to blame if a plain restart of the old files fails as the rollout did, and one of
 * the new files passes. The review then has a risk, for which a migration helps, and no objection.
 * @param made that restart of the old files, if it has been made
 */
export async function reviewFailedRollout(
  failed: Trial,
  sides: Omit<Rollout, 'last' | 'freshInstall' | 'extendPatch'>,
  run: RunPlan,
  made?: Trial | null,
): Promise<RolloutReview> {
  const { objections = [] } = requirePass(failed);
  const control =
    made ?? (await runControl(names.controlName, sides.upgrade.restart, byReport(run)));
  if (!control || defectInRestart(failed, control) === null) {
    const isHarm = control && withoutFailover(control).report.verdict === 'pass';
    const reason = 'your files survive a restart, but not the rollout of the patch';
    return { objections: [...(isHarm ? [harm(reason)] : []), ...objections] };
  }
  const restart = { id: restartFault, fault: restartFault, hold: 'auto' } as const;
  const plain = planOf(sides.patched, restart, { failovers: 1 });
  const restartAfter = await run(
    { name: 'restart-after', purpose: 'whether the patched files survive a rollout' },
    startsAfterFailover(sides.upgrade, sides) ? afterFailover(plain) : plain,
  );
  const { objections: ofRestart } = requirePass(restartAfter);
  if (ofRestart) return { objections: [...objections, ...ofRestart], restartAfter };
  const ids = idsOf(failuresOf(failed));
  const reason = `the rollout meets the old pods' defect once more: it fails ${ids}, as a plain restart does without the patch and does not with it`;
  return { risks: [{ kind: 'pod-replaced', reason, workloads: [] }] };
}

/** Null for a failure that the run does not explain by itself. */
function reviewUpgrade(upgrade: Trial): Review | null {
  const { verdict, checks, notJudged = [] } = upgrade.report;
  if (!hasStarted(upgrade))
    return reviewWithObjection(
      'inconclusive',
      'your files started in the first run, but not for the upgrade',
    );
  if (verdict === 'fail') return unappliedSettings(upgrade);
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

function unappliedSettings(upgrade: Trial): Review | null {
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
  return null;
}
