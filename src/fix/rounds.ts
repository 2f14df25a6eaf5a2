/** Runs the plan, patches what it finds, and runs again. */

import { settingProposals } from '../lint/proposals.ts';
import { UsageError } from '../model/errors.ts';
import type { Plan } from '../model/plan.ts';
import { lossRuleIds } from '../model/setting-rules.ts';
import { moreFaultsAdvice } from '../model/text/flag-advice.ts';
import { runProposals } from '../patch/run-proposals.ts';
import { serverWorkloads } from '../source/parts/workloads.ts';
import { factsOfServers } from '../source/server-facts.ts';
import { withSameFaults } from '../trials/same-faults.ts';
import {
  failuresOf,
  harm,
  type Review,
  type RunPlan,
  requirePass,
  reviewWithObjection,
  type Trial,
} from '../trials/trial.ts';
import { addresses } from './changes.ts';
import type { Patching, RunFindings } from './patching.ts';
import { reviewRace } from './race.ts';
import type { Rollout } from './rollout.ts';

const maxRounds = 3;

export interface Rounds {
  /** The runs with less of the patch. The first has none of it. */
  readonly earlier: readonly Trial[];
  /** The run of the files as the patch leaves them; null when there was none. */
  readonly last: Trial | null;
  /** The reviews have no objection if the patched files pass on a fresh install. */
  readonly reviews: readonly Review[];
  /** The review of the last round's rollout. */
  readonly rollout?: Review;
}

/** The same plan on the user's files and on the draft. */
export interface Plans {
  readonly original: Plan;
  readonly patched: Plan;
}

type GrowingPatch = Pick<Patching, 'extend' | 'changes'>;

export type PassedRound = Pick<Rollout, 'before' | 'last' | 'extendPatch'>;

/**
 * @param runPatched makes the run of each round
 * @param rollOut answers as `reviewRollout` does
 * @throws UsageError when a run refuses the user's own files
 */
export async function runRounds(
  plans: Plans,
  patch: GrowingPatch,
  run: RunPlan,
  runPatched: RunPlan = run,
  rollOut: (round: PassedRound) => Promise<Review | null> = async () => ({}),
): Promise<Rounds> {
  const earlier: Trial[] = [];
  let last = await run({ name: 'before', purpose: 'your files as they are' }, plans.original);
  const extend = async (trial: Trial): Promise<boolean> => {
    if (earlier.length >= maxRounds) return false;
    for (const one of [trial, ...withNextCauses(trial, patch)])
      if (await patch.extend(findingsOf(one))) return true;
    return false;
  };
  const upgrades: Trial[] = [];
  const extendPatch = async (upgrade: Trial): Promise<boolean> => {
    upgrades.push(upgrade);
    // An upgrade's warnings and settings may be those of the old pods.
    const report = { ...upgrade.report, warnings: [] };
    return report.verdict === 'fail' && extend({ ...last, report });
  };
  const lostRaces: Trial[] = [];
  /** @returns null when a further run has extended the patch */
  const finish = async (): Promise<Rounds | null> => {
    const [before] = earlier;
    const ofRound = await reviewRound(earlier, last, plans, patch, run);
    if (!before || ofRound.some(({ objections }) => objections?.length))
      return { earlier, last, reviews: ofRound };
    const { failed, ...race } = await reviewRace(earlier, last, plans.patched, run);
    const reviews = [...ofRound, race];
    if (failed) {
      if (failed.report.verdict !== 'fail') return { earlier, last, reviews };
      lostRaces.push(failed);
      return (await extend(failed)) ? null : { earlier, last: failed, reviews };
    }
    if (race.objections) return { earlier, last, reviews };
    const rollout = await rollOut({ before, last, extendPatch });
    // Only an upgrade that passes shows that the failures of the earlier ones are gone.
    const cured = upgrades.at(-1)?.report.verdict === 'pass' ? upgrades.slice(0, -1) : [];
    return rollout && { earlier: [...earlier, ...lostRaces, ...cured], last, reviews, rollout };
  };
  while (true) {
    const rounds = (await extend(last)) ? null : await finish();
    if (rounds) return rounds;
    earlier.push(last);
    // An error of lint may be why the user's own files got no verdict.
    const mayBeCured =
      earlier.length === 1 &&
      patch.changes.some(({ proposals }) => proposals.some((one) => one.isError));
    if (last.report.verdict === 'error' && !mayBeCured)
      return { earlier, last: null, reviews: [requirePass(last)] };
    try {
      last = await runPatched(
        { name: `round-${earlier.length}`, purpose: 'a patched copy' },
        plans.patched,
      );
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      return {
        earlier,
        last: null,
        reviews: [reviewWithObjection('fail', `a run refuses the patched files: ${error.message}`)],
      };
    }
  }
}

async function reviewRound(
  earlier: readonly Trial[],
  last: Trial,
  plans: Plans,
  patch: GrowingPatch,
  run: RunPlan,
): Promise<readonly Review[]> {
  const [before] = earlier;
  if (!before || last.report.verdict !== 'pass') {
    const isWorse = before?.report.verdict === 'pass' && last.report.verdict === 'fail';
    const objections = isWorse ? [harm('your files pass without the patch, and fail with it')] : [];
    return [{ objections }, requirePass(last)];
  }
  const reviews: Review[] = [];
  for (const trial of earlier) reviews.push(await withSameFaults(trial, last, plans.patched, run));
  reviews.push(await ruleOutChance(earlier, plans.original, patch, run));
  return reviews;
}

/** The trial with each further cause of the failures that came again in spite of their remedy. */
function withNextCauses(trial: Trial, { changes }: GrowingPatch): readonly Trial[] {
  return failuresOf(trial)
    .filter((failure) => changes.some((change) => addresses(change, failure)))
    .flatMap((failure) =>
      (failure.cause?.alternatives ?? []).map(({ id, explanation, fix }) => {
        const next = { ...failure, cause: { id }, explanation: `A guess: ${explanation}`, fix };
        return { ...trial, report: { ...trial.report, checks: [next] } };
      }),
    );
}

function findingsOf(trial: Trial): RunFindings {
  const { report, reported } = trial;
  const { plan } = report;
  const accepted: readonly string[] = plan.assert.loss === 'any' ? lossRuleIds : [];
  const propose: RunFindings['propose'] = (objects) => [
    ...runProposals(
      report,
      factsOfServers(
        { objects, selector: serverWorkloads(objects, plan.setup.selector).selector },
        reported,
      ),
      plan.assert.outageBudgetMs,
    ),
    // The report omits warnings that would repeat a cause.
    ...settingProposals(objects, reported).filter(({ id }) => !accepted.includes(id)),
  ];
  return { propose, causes: failuresOf(trial).flatMap(({ cause }) => cause?.id ?? []) };
}

/** A failure that no change was made for may have gone by chance, so it has to come a second time. */
async function ruleOutChance(
  earlier: readonly Trial[],
  original: Plan,
  { changes }: GrowingPatch,
  run: RunPlan,
): Promise<Review> {
  const unexplained = earlier.filter(
    (trial) =>
      trial.report.verdict === 'fail' &&
      !failuresOf(trial).some((one) => changes.some((change) => addresses(change, one))),
  );
  if (unexplained.length === 0) return {};
  const again = await run(
    { name: 'before-again', purpose: 'whether your files fail each time' },
    original,
  );
  const recurring = failuresOf(again).map(({ id }) => id);
  const once = unexplained.find(
    (trial) => !failuresOf(trial).some(({ id }) => recurring.includes(id)),
  );
  return once
    ? reviewWithObjection(
        'inconclusive',
        `the failure of the run ${once.name} may have gone by chance: no change was made for its cause, and ${again.name} does not have it; ${moreFaultsAdvice(original)}`,
      )
    : {
        notes: [
          'your files failed twice and the patched ones passed, but the runs do not tell which change did it',
        ],
      };
}
