/** Tells the failures of a fresh install that the base has too from those that the change brings. */
import { join } from 'node:path';
import { failuresOf } from '../../fix/trial.ts';
import { UsageError } from '../../model/errors.ts';
import type { Report } from '../../model/report.ts';
import type { PlanSource } from '../../plan/plan-source.ts';
import { withBasePlan } from '../base/base-run.ts';
import { doubtAbout } from '../compare/doubts.ts';
import { isOldDefect } from '../compare/same-failure.ts';
import type { Launched, RunningContext } from '../context.ts';
import { findingsWithLossAllowed, reviewed } from './reviewed-report.ts';
import { reviewUpgrade } from './waivers.ts';

/** The report of a failed fresh install, without what a run of the base fails in the same way. */
export async function withoutOldDefects(
  context: RunningContext,
  baseSettings: PlanSource,
  fresh: Launched,
): Promise<Report> {
  const { plan, runner, state, signal } = context;
  const { report } = fresh;
  const failures = failuresOf(fresh);
  const mayBeOld =
    fresh.failure === null &&
    report.verdict === 'fail' &&
    report.faults.length > 0 &&
    !plan.assert.mustFail?.length &&
    failures.length > 0 &&
    failures.every(({ cause }) => cause);
  if (!mayBeOld) return report;
  // What both sides share, such as an image built from the change, would fail the base too.
  const doubt = await doubtAbout(context);
  if (doubt !== null) {
    state.notes.push({
      level: 'notice',
      title: 'no run of the base',
      text: `it could not show that the failure is old, because ${doubt}`,
    });
    return report;
  }
  runner.say('testing the base, to see whether it fails too');
  const base = await withBasePlan(context, baseSettings, join(plan.reportDir, 'base'), (own) =>
    runner.run(own, 'control'),
  ).catch((error: unknown) => {
    if (error instanceof UsageError) return null;
    throw error;
  });
  signal.throwIfAborted();
  const oldFailures = base?.failure === null ? failuresOf(base) : [];
  if (!failures.some((one) => isOldDefect(oldFailures, one))) return report;
  state.oldFailures = oldFailures;
  for (const { id } of base?.report.warnings ?? []) state.warningsOfBase.add(id);
  const review = reviewUpgrade(report, {
    waivers: [],
    untestable: [],
    oldFailures,
    withLossAllowed: () => findingsWithLossAllowed(fresh.reportDir, report),
  });
  return reviewed(report, review, state, 'the fresh install');
}
