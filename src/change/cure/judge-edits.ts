/** `fix --base`: judges the edits in the work tree as a cure of the base's failure. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { refuseUnverifiable } from '../../fix/input.ts';
import { UsageError } from '../../model/errors.ts';
import type { PlanSource } from '../../plan/plan-source.ts';
import { emptySource } from '../../plan/plan-source.ts';
import { isOutside } from '../../platform/files.ts';
import { shownIn } from '../../platform/outlet.ts';
import { overviewFile } from '../../report/html/overview-page.ts';
import { planFrom, readPlan } from '../../source/plan-from.ts';
import { openKeepingFailedRun } from '../../stored/failed-run.ts';
import { writeOverview } from '../../stored/overview.ts';
import { checkReportFolder } from '../../stored/report-folder.ts';
import type { RunsOptions } from '../../trials/runs.ts';
import { invocationOf, withBase } from '../against-ref.ts';
import { inBase } from '../base/base-checkout.ts';
import { differencesOf } from '../compare/differences.ts';
import { planFile, readChange, settingsOf } from '../compare/read-change.ts';
import { type ChangeRequest, ChangeState } from '../context.ts';
import { lintChange } from '../steps/lint-change.ts';
import { type Findings, objected, runEdits, storedText } from './cure-runs.ts';
import { judgingSettings, planObjections, scriptObjections } from './judging-plan.ts';
import { changesNothing, isAboutOldData, objectionsToFiles } from './objections.ts';
import type { CureResult } from './result.ts';
import { cureFiles, cureOverview } from './text.ts';

export interface EditsRequest extends Pick<ChangeRequest, 'base' | 'planPath' | 'source'> {
  /** The names of the objections that a person accepts. */
  readonly accepted: readonly string[];
}

/** @throws UsageError for input that `fix` would refuse, and for a base without this set-up */
export function judgeEdits(given: EditsRequest, options: RunsOptions): Promise<CureResult> {
  const { signal, stateDir } = options;
  const running = { ...options, invocation: invocationOf('fix', given) };
  return withBase({ ...given, failOn: 'failure' }, signal, async (request) => {
    const { edited, ofBase } = await planFiles(request, signal);
    const file = judgingSettings(ofBase ?? edited, edited);
    const source = settingsOf(file, request);
    refuseUnverifiable(source, false);
    const plan = { ...(await planFrom(null, source, 'auto')), keep: 'never' } as const;
    checkReportFolder(plan.reportDir, plan.setup);
    const state = new ChangeState();
    const context = { ...request, planPath: null, source, plan, state, signal };
    const change = await readChange(context, true, settingsOf(ofBase ?? file, request));
    const { renderings, from } = change;
    const linted = change.base && (await lintChange(context, change, false));
    if (!change.base || !linted) {
      const why = 'why' in from ? from.why : '';
      throw new UsageError(
        `--base ${given.base}: ${why}; the base must hold the set-up that fails, with all its files`,
      );
    }
    const { selector } = plan.setup;
    const sides = { base: change.base.source, head: change.head.source, selector };
    const toFiles = objectionsToFiles(sides, linted.result.findings);
    const found: Findings = {
      accepted: given.accepted,
      objections: [
        ...planObjections((ofBase ?? edited).values, edited.values),
        ...scriptObjections(change.edits?.scripts ?? []),
        ...toFiles.filter((one) => !isAboutOldData(one)),
      ],
      aboutOldData: toFiles.filter(isAboutOldData),
      runs: [],
      failures: [],
      faults: null,
      warnings: [],
      notes: ofBase
        ? []
        : [
            `the base lacks ${request.planPath}, so nothing shows whether the edits changed the plan; commit it first`,
          ],
    };
    const isIdle = changesNothing(sides, change);
    const early =
      objected(found) ??
      (isIdle
        ? ({
            answer: 'not-cured',
            verdict: 'fail',
            reason: 'the edits change nothing that is deployed, apart from comments',
          } as const)
        : null);
    // An answer without a run must not cost the evidence of the run that failed.
    const keepsRun =
      early && ['report.json', 'suite.json'].some((name) => existsSync(join(plan.reportDir, name)));
    const folder = keepsRun ? null : openKeepingFailedRun(stateDir, plan.reportDir);
    folder?.useReserve();
    const outcome = early ?? (await runEdits({ ...context, change }, linted, found, running));
    const objections = [...Map.groupBy(found.objections, ({ name }) => name).values()].flatMap(
      ([one]) => (one ? { ...one, isAccepted: given.accepted.includes(one.name) } : []),
    );
    for (const { title, text, quotesInput } of state.notes)
      if (quotesInput) options.progress.say(`${title}: ${text}`);
    const said = [...found.warnings, ...objections.map(({ message }) => message)];
    const warnings = [
      ...found.warnings,
      ...linted.result.findings
        .filter(
          ({ isInBase, message }) => !isInBase && !said.some((text) => text.endsWith(message)),
        )
        .map(({ id, severity, message }) => `new lint ${severity} ${id}: ${message}`),
      ...state.notes.filter(({ level }) => level === 'warning').map(storedText),
    ];
    const result: CureResult = {
      brief: null,
      ...outcome,
      ...(plan.setup.assumes && { assumes: plan.setup.assumes }),
      objections,
      failures: found.failures,
      faults: found.faults,
      differences: renderings ? await differencesOf(sides.base, sides.head, renderings) : [],
      runs: found.runs,
      notes: [
        ...found.notes,
        ...(change.edits?.files ?? []).map((name) => `the watched file ${name} changes`),
        ...given.accepted
          .filter((name) => !objections.some((one) => one.name === name))
          .map((name) => `there was no objection ${name} to accept`),
        ...warnings,
        ...state.notes.filter(({ level }) => level === 'notice').map(storedText),
      ],
      warnings,
      ...(folder && { page: join(plan.reportDir, overviewFile) }),
    };
    for (const [name, text] of cureFiles(shownIn(result))) folder?.write(name, text);
    if (folder) writeOverview(plan.reportDir, cureOverview(result));
    return result;
  });
}

async function planFiles(
  { base, planPath }: ChangeRequest,
  signal: AbortSignal,
): Promise<{ readonly edited: PlanSource; readonly ofBase: PlanSource | null }> {
  if (planPath === null) return { edited: emptySource, ofBase: emptySource };
  const edited = await readPlan(planPath, signal);
  const ofBase = isOutside(planPath) ? null : await inBase(base, () => planFile(planPath, signal));
  return { edited, ofBase };
}
