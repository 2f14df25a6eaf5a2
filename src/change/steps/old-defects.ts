/** Tells the failures of a fresh install that the base has too from those that the change brings. */

import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../model/errors.ts';
import { killsAsCrash, withList } from '../../model/fault-step.ts';
import type { Report } from '../../model/report.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { planField } from '../../plan/fields.ts';
import { failsOnlyInCrash, hasCrashed } from '../../report/text/crash-text.ts';
import { openReturnText } from '../../report/text/return-text.ts';
import { type Inventory, inventoryOf, safeguardsOf } from '../../source/safeguards.ts';
import { hasDataVolume, mayPersist } from '../../source/server/persistence.ts';
import { serverProgram, shells } from '../../source/server/trace.ts';
import { failuresOf, type Trial } from '../../trials/trial.ts';
import { withBasePlan } from '../base/base-run.ts';
import { doubtAbout } from '../compare/doubts.ts';
import { isOldDefect } from '../compare/same-failure.ts';
import type { RunningContext } from '../context.ts';
import { factsOf } from './failover-step.ts';
import type { LintedChange } from './lint-change.ts';
import { findingsWithLossAllowed, reviewed } from './reviewed-report.ts';
import { applyWaivers } from './waivers.ts';

/** The report of a failed fresh install, without what a run of the base fails in the same way. */
export async function withoutOldDefects(
  context: RunningContext,
  fresh: Trial,
  linted: LintedChange,
): Promise<Report> {
  const { plan, runs, state, signal } = context;
  const { report } = fresh;
  const failures = failuresOf(fresh);
  const mayBeOld =
    fresh.failure === null &&
    report.verdict === 'fail' &&
    report.faults.length > 0 &&
    !plan.assert.mustFail?.length &&
    failures.length > 0 &&
    // One sample of each side cannot show that the change leaves a long outage as it was.
    failures.every(({ cause, neededBudgetMs }) => cause && neededBudgetMs === undefined);
  if (!mayBeOld) return report;
  // What both sides share, such as an image built from the change, would fail the base too.
  const doubt =
    (await doubtAbout(context)) ?? sharedFlag(context) ?? hiddenHarm(failures, linted, context);
  if (doubt !== null) {
    state.notes.push({
      level: 'notice',
      title: 'no run of the base',
      text: `it could not show that the failure is old, because ${doubt}`,
    });
    return report;
  }
  const head = { name: 'base', purpose: 'the base, to see whether it fails too' };
  const base = await withBasePlan(context, (own) =>
    // A change that adds a fault has not caused what that fault finds.
    runs.run(head, { ...own, faults: withList(own.faults, report.faultList) }),
  ).catch((error: unknown) => {
    if (error instanceof UsageError) return null;
    throw error;
  });
  signal.throwIfAborted();
  const oldFailures = base?.failure === null ? failuresOf(base) : [];
  state.factsOfBase = base && factsOf(base);
  if (!failures.some((one) => isOldDefect(oldFailures, one))) {
    const open = base && openReturnText(base.report.faults);
    if (open) state.warn('the base may have this failure too', `in its run, ${open}`);
    return report;
  }
  // What the base loses only in a crash excuses no loss in a deletion or in the rollout.
  const isOfCrash = base !== null && failsOnlyInCrash(base.report);
  if (isOfCrash && !failsOnlyInCrash(report)) return report;
  state.oldFailures = oldFailures;
  for (const { id } of base?.report.warnings ?? []) state.warningsOfBase.add(id);
  const review = applyWaivers(report, {
    waivers: [],
    untestable: [],
    oldFailures,
    withLossAllowed: () => findingsWithLossAllowed(fresh.reportDir, report),
  });
  const excused = reviewed(report, review, state, 'the fresh install');
  if (isOfCrash) state.oldFailures = [];
  if (report.faultList.steps.some(killsAsCrash) && !hasCrashed(report))
    state.notTested('a crash, because the old failure ended the run; faults.keepGoing runs it');
  return excused;
}

/** Unlike a path, which each side reads from its own files, these flags give both sides one value. */
const valueFlags = ['repo', 'chartVersion', 'set', 'setString', 'images'] as const;

/** The Action's inputs need no such rule, because `doubtAbout` compares the two workflows. */
function sharedFlag({ source, workflowInputs }: RunningContext): string | null {
  const id = workflowInputs
    ? undefined
    : valueFlags.find((one) => source.values[one] !== undefined);
  return id ? `a flag gives ${planField(id).path} to both sides; put it into the plan file` : null;
}

/** Why a new defect may fail the same check, where the old one would hide it; null without a reason. */
function hiddenHarm(
  failures: readonly Finding[],
  linted: LintedChange,
  { change, plan: { setup } }: RunningContext,
): string | null {
  const error = linted.result.findings.find(
    ({ severity, isInBase }) => severity === 'error' && !isInBase,
  );
  if (error) return `lint has the new error ${error.id}`;
  const base = inventoryOf(change.base.source, setup.selector);
  const head = inventoryOf(change.head.source, setup.selector);
  // A short run loses all its writes on both sides, although production's base has older ones on disk.
  const mayLoseMore =
    failures.some(({ id }) => checkTraits[id].aboutData !== null) &&
    base.servers.some((server) => hasDataVolume(server) && mayPersist(server));
  if (!mayLoseMore) return null;
  const lost = safeguardsOf(base).find(
    (one) => /^(claim|persistence):/.test(one.name) && !one.holdsIn(head),
  );
  if (lost) return `the change takes away ${lost.text}`;
  return isDeepStrictEqual(commandsAround(base), commandsAround(head))
    ? null
    : "the change edits the scripts in the servers' pods, which can reach their data";
}

/** What the servers' pods run besides the servers, and the shells that only spell that out. */
function commandsAround({ servers }: Inventory): readonly string[] {
  return servers
    .flatMap(({ inPod }) => inPod.steps)
    .filter(({ program }) => !serverProgram.test(program) && !shells.test(program))
    .map(({ words, output }) => [...words, output].join(' '));
}
