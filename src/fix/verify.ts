/** All the runs of `fix`: the fresh installs, and the rollout of the last one's patch. */
import { join } from 'node:path';
import { freshInstall } from '../checker/upgrade-facts.ts';
import { UsageError } from '../model/errors.ts';
import { cureId } from '../patch/build.ts';
import { upgradeRefusal } from '../source/upgrade/render-upgrade.ts';
import { baseRun } from '../stored/failed-run.ts';
import { readEvents } from '../stored/stored-evidence.ts';
import { type CommandContext, jobsFor, openRuns, takenOverText, takeOver } from '../trials/runs.ts';
import {
  hasStarted,
  type Review,
  type RunPlan,
  reviewWithObjection,
  type Trial,
  worstOf,
} from '../trials/trial.ts';
import { type PlannedUpgrade, upgradeFromBase } from '../trials/upgrade-from-base.ts';
import { earlyUpgrade } from '../trials/upgrade-runs.ts';
import type { FixInput } from './input.ts';
import type { Patching } from './patching.ts';
import { offerReplacement, replaceable, replacementRun, type Save } from './replacement/offer.ts';
import type { OldSetup } from './replacement/old-setup.ts';
import type { FixReplacement } from './result.ts';
import { reviewRollout } from './rollout.ts';
import { type PassedRound, type Plans, type Rounds, runRounds } from './rounds.ts';
import { reviewOtherSettings } from './settings.ts';
import { replacementTexts, replacementTitle } from './text.ts';

export interface Verification extends Rounds {
  /** The last round passed, and answers the earlier ones. */
  readonly hasPassed: boolean;
  readonly trials: readonly Trial[];
  readonly replacement?: FixReplacement;
}

export async function patchAndVerify(
  input: FixInput,
  patching: Patching,
  context: CommandContext,
  save: Save,
): Promise<Verification> {
  const refusal = await upgradeRefusal(input.source.read, context.signal);
  if (refusal !== null) {
    context.progress.say(
      `fix: the chart refuses an upgrade with these values, so a patch may stay unverified; add what it asks for with --set or --values. Helm says: ${patching.redact(refusal)}`,
    );
  }
  context.progress.say(
    'fix: expecting 3 runs: your files, a patched copy and the upgrade to it; what they find may add or save some',
  );
  const own = { ...input.plan, reportDir: join(input.plan.reportDir, baseRun) };
  const taken = await takeOver(own, input.source.read, input.settings.values.seed, context);
  if (taken) context.progress.say(`fix: ${takenOverText(taken)}`);
  const { seed } = taken?.report.run ?? input.plan;
  const plans = { original: { ...input.plan, seed }, patched: { ...patching.draft.plan, seed } };
  const jobs = await jobsFor(input.plan, null, context.signal);
  const series = { folder: input.plan.reportDir, expected: 3, jobs, writesPatch: false, taken };
  const { run, round, trials, notes, leftovers, close } = openRuns(series, context);
  const needsMigration = (): boolean =>
    patching.migration({ observed: [], isRolloutTested: true }) !== null;
  // Any round may be the last, so its upgrade begins as soon as its fresh install stands.
  const runRound: RunPlan = async (head, plan) => {
    const [before] = trials;
    const isJudged = before && before.report.verdict !== 'error';
    const isEarly = jobs > 1 && isJudged && hasStarted(before) && !needsMigration();
    const upgrade = isEarly && (await upgradeToDraft(input, plans, context.signal));
    return round(head, plan, upgrade ? earlyUpgrade(upgrade, before) : null);
  };
  const rollOut = async (round: PassedRound): Promise<Review | null> => {
    if (round.before.report.verdict === 'error')
      return reviewWithObjection(
        'pass',
        'your own files got no verdict, so their upgrade was not tested',
      );
    if (needsMigration()) return {};
    if (hasStarted(round.before)) return tryRollout(input, plans, round, run, context.signal);
    return {
      notes: ['no upgrade was tested, because your files do not become healthy without the patch'],
    };
  };
  const reviews: Review[] = taken ? [{ notes: [takenOverText(taken)] }] : [];
  const runAll = async () => {
    const made = await runRounds(plans, patching, run, runRound, rollOut);
    const old = lacksCure(input, made) && replaceable(input);
    const withSeed = { ...input, plan: plans.original };
    return { rounds: made, offer: old ? await offerReplacement(withSeed, old, run, save) : null };
  };
  const { rounds, offer } = await runAll().finally(close);
  if (typeof offer === 'string') reviews.push({ notes: [offer] });
  const hasPassed = rounds.reviews.every(({ objections = [] }) => objections.length === 0);
  const [before] = rounds.earlier;
  if (before && rounds.last)
    reviews.push(reviewOtherSettings(patching.changes, before.servers, rounds.last.servers));
  if (rounds.rollout) reviews.push(rounds.rollout);
  for (const text of leftovers) reviews.push(reviewWithObjection('error', text));
  return {
    ...rounds,
    hasPassed,
    trials: trials.filter(({ name }) => name !== replacementRun),
    reviews: [...rounds.reviews, ...reviews, { notes }],
    ...(offer && typeof offer !== 'string' && { replacement: offer }),
  };
}

/** Whether a fresh install passes neither without the whole cure nor with it. */
function lacksCure({ only }: FixInput, { earlier, last, reviews }: Rounds): boolean {
  const before = earlier[0] ?? last;
  return (
    (only === null || only.includes(cureId)) &&
    (before?.report.verdict === 'fail' || before?.report.verdict === 'error') &&
    reviews.some((one) => worstOf(one)?.verdict === 'fail')
  );
}

/** The refusal of a set-up whose configuration is missing, with the replacement that needs none. */
export async function refusalWithOffer(
  refusal: UsageError,
  input: FixInput,
  old: OldSetup,
  context: CommandContext,
  save: Save,
): Promise<UsageError> {
  context.progress.say(`fix: ${refusal.message}`);
  const series = { folder: input.plan.reportDir, expected: 1, writesPatch: false };
  const { run, close } = openRuns(series, context);
  const offer = await offerReplacement(input, old, run, save).finally(close);
  const lines =
    typeof offer === 'string' ? [offer] : [replacementTitle, ...replacementTexts(offer)];
  return new UsageError([refusal.message, ...lines].join('\n  '));
}

/** @returns why the upgrade is refused, instead */
function upgradeToDraft(
  { settings }: FixInput,
  { original, patched }: Plans,
  signal: AbortSignal,
): Promise<PlannedUpgrade | string> {
  // The draft spells out the release's default name.
  const { releaseName } = patched.setup;
  const from = { ...original, setup: { ...original.setup, ...(releaseName && { releaseName }) } };
  return upgradeFromBase({ base: '', from, to: patched, settings }, signal);
}

async function tryRollout(
  input: FixInput,
  { original, patched }: Plans,
  round: PassedRound,
  run: RunPlan,
  signal: AbortSignal,
): Promise<Review | null> {
  const freshRun = round.last.reportDir;
  const untested = (why: string): Review =>
    reviewWithObjection('pass', `the upgrade cannot be tested: ${why}`);
  const upgrade = await upgradeToDraft(
    input,
    { original, patched: { ...patched, reportDir: freshRun } },
    signal,
  );
  if (typeof upgrade === 'string') return untested(upgrade);
  try {
    const review = await reviewRollout(
      { ...round, upgrade, patched, freshInstall: freshInstall(readEvents(freshRun)) },
      run,
    );
    if (review === null) return null;
    return {
      ...review,
      notes: [review.notes, upgrade.note, upgrade.hidden?.assumed].flatMap((one) => one ?? []),
    };
  } catch (error) {
    if (error instanceof UsageError)
      return reviewWithObjection(
        'inconclusive',
        `the test of the upgrade was refused: ${error.message}`,
      );
    throw error;
  }
}
