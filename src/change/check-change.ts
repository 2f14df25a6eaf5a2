/** The required check, which the Action, the commands and the API share. */

import { UsageError } from '../model/errors.ts';
import { hasUpgrade, type Plan } from '../model/plan.ts';
import { firstFew } from '../model/text/quantity.ts';
import { isSameFailure } from '../trials/failures.ts';
import { refuseSharedCluster } from '../trials/jobs/capacity.ts';
import type { RunsOptions } from '../trials/runs.ts';
import { comparedSteps } from './before-after.ts';
import type { Change } from './change.ts';
import { writeChangePage, writeUnfinishedPage } from './change-page.ts';
import { atChangedValue, differencesOf } from './compare/differences.ts';
import { noteExcluded } from './compare/excluded.ts';
import { readChange, withGuardsOfBase } from './compare/read-change.ts';
import { editedPrograms } from './compare/render-edits.ts';
import { unconfinedText } from './compare/weaker-plan.ts';
import { type Block, type ChangeContext, type ChangeRequest, ChangeState } from './context.ts';
import { makePart, makeRuns, type PartResult, type Standing } from './make-runs.ts';
import type { ChangeResult, ComparedFailure } from './result.ts';
import { differenceTexts } from './result-text.ts';
import { planOfJob } from './spread.ts';
import { comparisonOf, notesOnFailures } from './standing.ts';
import { openingWithDecided } from './steps/gate.ts';
import { gateLint, lintChange } from './steps/lint-change.ts';

/**
 * No fault for a change that leaves Redis as it is; otherwise lint, the plan's run, the clients'
 * routes and the upgrade from the base, until one of them blocks.
 * @param running null for the static part alone
 */
export async function checkChange(
  request: ChangeRequest,
  given: Plan,
  running: RunsOptions | null,
  signal: AbortSignal,
): Promise<ChangeResult> {
  const { toTest, ofLint, resultOf } = await readAndLint(request, given, running, signal);
  const { plan, state, change, hasNewRoutes } = toTest;
  const soFar = (standing: Standing) => writeUnfinishedPage(plan.reportDir, resultOf(standing));
  const result = resultOf(
    ofLint || !running ? { state, block: ofLint } : await makeRuns(toTest, running, soFar),
  );
  const hasRun = !ofLint && (change.whyRun !== null || hasNewRoutes);
  const page = running && writeChangePage(plan.reportDir, result, hasRun);
  return page ? { ...result, page } : result;
}

/** A job before the deciding one. A change that lint blocks wants no run. */
export async function checkPart(
  request: ChangeRequest,
  given: Plan,
  running: RunsOptions,
  signal: AbortSignal,
): Promise<PartResult> {
  const { toTest, ofLint } = await readAndLint(request, given, running, signal);
  return ofLint ? { wanted: [], made: [] } : makePart(toTest, running);
}

async function readAndLint(
  request: ChangeRequest,
  given: Plan,
  running: RunsOptions | null,
  signal: AbortSignal,
) {
  const seeded = await planOfJob(request, given, signal);
  const plan = await withGuardsOfBase(request, request.permit?.(seeded) ?? seeded, signal);
  refuseSharedCluster(plan, request.jobs ?? null);
  if (hasUpgrade(plan))
    throw new UsageError('a base adds the upgrade itself, so the plan must not name one');
  const state = new ChangeState();
  const context = { ...request, plan, state, signal };
  const change = await readChange(context, running !== null);
  const { weakened = [] } = change;
  const inPlan = request.planPath ? { file: request.planPath } : {};
  if (plan.provider.confine !== false && given.provider.confine === false)
    state.warn('confinement turned off', unconfinedText, inPlan);
  if (weakened.length > 0) {
    // This blocks nothing, because a required check would then forbid any such change to the plan.
    const text = `this change is judged by its own plan, which may allow more than the base's, because it changes ${weakened.join(', ')}`;
    state.warn('plan changed', text, inPlan);
  }
  noteRenderEdits(change, state);
  noteExcluded(plan, change, state);
  const { unappliedEdits = [] } = change;
  for (const file of unappliedEdits)
    state.notTested(`${file} changes, and the test does not apply all that it gives to Redis`);
  const watchedChanges = [...(change.edits?.files ?? []), ...unappliedEdits];
  const linted = await lintChange(context, change, running === null);
  const differences =
    change.base && change.renderings
      ? await differencesOf(change.base.source, change.head.source, change.renderings)
      : [];
  const routes = change.base && change.routes;
  for (const line of routes?.unread ?? []) state.notTested(line);
  const forRoutes = plan.faults.assertOnly ? null : (routes?.test ?? null);
  const hasNewRoutes = forRoutes !== null;
  const whyRun =
    change.whyRun ?? (forRoutes === 'run' ? "a client's new address must follow a failover" : null);
  if (whyRun !== null)
    running?.progress.say(
      [`testing, because ${whyRun}`, ...differenceTexts(differences).slice(0, 1)].join(': '),
    );
  const ofLint = linted && (await gateLint(linted, { ...context, change }));
  const toTest = { ...context, change: { ...change, whyRun }, linted, hasNewRoutes, differences };
  const isUntested = whyRun === null && (change.isUnfollowed === true || unappliedEdits.length > 0);
  const { assumes } = plan.setup;
  const resultOf = ({ state: given, block: stop }: Standing): ChangeResult => {
    const state = given.copy();
    const isKnown = (cure: ComparedFailure) =>
      state.failures.some((one) => isSameFailure(one, cure));
    state.failures.push(...state.cures.filter((one) => !isKnown(one)));
    state.notes.unshift(...notesOnFailures(state.failures, stop !== null));
    const block = stop ?? gateGaps({ ...context, state });
    const { verdict, failures, notes, losesOldWrites } = state;
    const found = {
      verdict,
      blocks: block !== null,
      failures,
      steps: comparedSteps(state.observations),
      notes,
      curedFacts: [...state.curedFacts.difference(state.seenInChange)],
    };
    // Lint alone shows only that a change is worse.
    const isJudged = block?.isBlamed || state.runs.length > 0 || (whyRun === null && !isUntested);
    return {
      ...found,
      comparison: change.base && isJudged ? comparisonOf(found, block?.isBlamed ?? false) : null,
      losesOldWrites,
      reason:
        block?.reason ??
        (isUntested
          ? whyUntested(unappliedEdits)
          : [scopeOfPass(state, whyRun !== null, hasNewRoutes, running !== null), change.harmless]
              .filter(Boolean)
              .join('; ')),
      changed: whyRun !== null || isUntested,
      isCompared: change.base !== null,
      ...(assumes && { assumes }),
      ...((change.edits || watchedChanges.length > 0) && { watchedChanges }),
      upgradeVerdict: state.upgradeVerdict,
      differences,
      lint: linted && {
        ...linted.result,
        findings: linted.result.findings.map((one) => atChangedValue(one, differences)),
      },
      runs: state.runs,
      ...(state.routes && { routes: state.routes }),
      ...(state.failover && { failover: state.failover }),
      warningsOfBase: [...state.warningsOfBase],
      waysThrough: block?.waysThrough ?? [],
    };
  };
  return { toTest, ofLint, resultOf };
}

function whyUntested(unappliedEdits: readonly string[]): string {
  return unappliedEdits.length > 0
    ? `not tested, because the test does not apply the change to ${firstFew(unappliedEdits, 3)}`
    : 'not tested, because watched files change and the rendering of Redis does not';
}

/** No comparison can show that a rendering follows a file, so each changed file is named. */
function noteRenderEdits({ edits, isUnfollowed }: Change, state: ChangeState): void {
  if (!edits) return;
  for (const name of editedPrograms(edits))
    state.warn(
      'render command',
      `${name} changes; check that it still renders what production runs`,
    );
  for (const file of edits.files) {
    if (isUnfollowed) state.notTested(`${file} changes, but the rendering of Redis does not`);
    else state.notes.push({ level: 'notice', title: 'watched file', text: `${file} changes` });
  }
}

/** Whatever cannot be tested is a warning, which only `fail-on: warning` fails. */
function gateGaps({ state, failOn }: ChangeContext): Block | null {
  if (failOn !== 'warning' || !state.notes.some(({ isGap }) => isGap)) return null;
  return {
    reason: 'fail-on is warning, and a part of the change was not tested',
    waysThrough: [{ text: 'Check that part yourself, and set fail-on to error.' }],
  };
}

/** What a check that does not block has shown. */
function scopeOfPass(
  state: ChangeState,
  isChanged: boolean,
  hasNewRoutes: boolean,
  hasRun: boolean,
): string {
  const { verdict, upgradeVerdict, runs } = state;
  if (verdict !== 'pass') {
    const text = 'a run had too little evidence, which is tolerated';
    // What one run decided says nothing about another.
    const [open, other] = runs.filter(({ report }) => report.verdict !== 'pass');
    return open && !other ? openingWithDecided(open, state, text) : text;
  }
  if (!isChanged && !hasNewRoutes) return 'Redis is unchanged';
  if (!hasRun) return 'only lint has read this change, and run --base tests it';
  if (!isChanged) return "Redis is unchanged, so only its clients' routes were tested";
  return upgradeVerdict === 'skipped'
    ? 'only a fresh install was tested'
    : 'a fresh install and the upgrade from the base were tested';
}
