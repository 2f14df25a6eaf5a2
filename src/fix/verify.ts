/** All the runs of `fix`: first the fresh installs, then the rollout. */
import { UsageError } from '../model/errors.ts';
import { restartFault } from '../model/fault.ts';
import type { Plan } from '../model/plan.ts';
import { planOf } from '../run/suite/choice.ts';
import { upgradeFromBase } from '../run/upgrade-from-base.ts';
import type { FixInput } from './input.ts';
import type { Patching } from './patching.ts';
import { hasStarted, reviewRollout } from './rollout.ts';
import { type Plans, type Rounds, runRounds } from './rounds.ts';
import { type FixContext, openRuns } from './runs.ts';
import { reviewOtherSettings } from './settings.ts';
import { objecting, type Review, type RunPlan, type Trial } from './trial.ts';

export interface Verification extends Rounds {
  /** The last round passed, and answers the earlier ones. */
  readonly hasPassed: boolean;
  readonly trials: readonly Trial[];
}

export async function patchAndVerify(
  input: FixInput,
  patching: Patching,
  context: FixContext,
): Promise<Verification> {
  const plans = { original: input.plan, patched: patching.draft.plan };
  const { run, trials, close } = openRuns(input.plan.reportDir, context);
  const reviews: Review[] = [];
  let rounds: Rounds;
  let hasPassed: boolean;
  try {
    rounds = await runRounds(plans, patching, run);
    hasPassed = rounds.reviews.every(({ objections = [] }) => objections.length === 0);
    const {
      earlier: [before],
      last,
    } = rounds;
    if (before && last)
      reviews.push(reviewOtherSettings(patching.changes, before.servers, last.servers));
    if (before && last && hasPassed && !patching.reviewMigrations().migrations?.length) {
      reviews.push(
        hasStarted(before)
          ? await tryRollout(input, plans, last.reportDir, run, context.signal)
          : {
              notes: [
                'no upgrade was tested, because your files do not become healthy without the patch',
              ],
            },
      );
    }
  } finally {
    for (const error of await close()) reviews.push(objecting('error', error));
  }
  return { ...rounds, hasPassed, trials, reviews: [...rounds.reviews, ...reviews] };
}

async function tryRollout(
  { settings }: FixInput,
  { original, patched }: Plans,
  freshRun: string,
  run: RunPlan,
  signal: AbortSignal,
): Promise<Review> {
  const untested = (why: string): Review =>
    objecting('pass', `the upgrade cannot be tested: ${why}`);
  // The draft spells out the release's default name.
  const { releaseName } = patched.setup;
  const from = { ...original, setup: { ...original.setup, ...(releaseName && { releaseName }) } };
  const to = { ...patched, reportDir: freshRun };
  const upgrade = await upgradeFromBase({ base: '', from, to, settings }, signal);
  if (typeof upgrade === 'string') return untested(upgrade);
  const restart = (plan: Plan): Plan =>
    planOf(plan, { id: restartFault, fault: restartFault, hold: 'auto' }, { failovers: 1 });
  try {
    const plans = {
      upgrade: upgrade.plan,
      restartOld: restart(original),
      restartNew: restart(patched),
    };
    const review = await reviewRollout(plans, freshRun, run);
    return {
      ...review,
      notes: [review.notes, upgrade.note, upgrade.hidden?.assumed].flatMap((one) => one ?? []),
    };
  } catch (error) {
    if (error instanceof UsageError)
      return objecting('inconclusive', `the test of the upgrade was refused: ${error.message}`);
    throw error;
  }
}
