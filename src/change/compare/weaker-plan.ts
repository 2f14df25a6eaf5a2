import { killsAsCrash } from '../../model/fault-step.ts';
import type { AssertPlan, Plan } from '../../model/plan.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import { faultListOf } from '../../topology/fault-list.ts';

export const strictestFirst = ['strict', 'window', 'any'];

export const unconfinedText =
  'this change weakens the plan: with provider.confine: false, the pods of later tests can reach production. Its own runs stay confined, as the base is. If the set-up needs the network, first merge a change that only turns the field off, which needs no run';

/** How a pull request loosens the assertions by which it is judged, one clause each. */
export function weakenedAssertions(old: AssertPlan, next: AssertPlan): readonly string[] {
  const allowsMoreLoss = strictestFirst.indexOf(next.loss) > strictestFirst.indexOf(old.loss);
  const [oldChannels, channels] = [old.subscribers ?? [], next.subscribers ?? []];
  const checksFewer =
    !oldChannels.includes('none') &&
    (channels.includes('none') || oldChannels.some((one) => !channels.includes(one)));
  return [
    ...(allowsMoreLoss ? [`assert.loss goes from ${old.loss} to ${next.loss}`] : []),
    ...raisedLimit('assert.outageBudget', old.outageBudgetMs, next.outageBudgetMs),
    ...raisedLimit('assert.greenWithin', old.greenWithinMs, next.greenWithinMs),
    ...((next.restoreLossMs ?? -1) > (old.restoreLossMs ?? -1)
      ? [`assert.restoreLoss is ${old.restoreLossMs === undefined ? 'added' : 'raised'}`]
      : []),
    ...(next.mustFail ?? [])
      .filter((id) => !old.mustFail?.includes(id))
      .map((id) => `assert.mustFail adds ${id}`),
    ...(old.blockRegressions && !next.blockRegressions
      ? ['assert.blockRegressions is turned off, which counts only for later changes']
      : []),
    ...(checksFewer ? ['assert.subscribers drops a channel'] : []),
  ];
}

export function weakenedFaults(old: Plan, next: Plan): readonly string[] {
  const crashes = (plan: Plan) =>
    faultListOf(plan, topologyOf('unknown'), []).steps.some(killsAsCrash);
  if (!crashes(old) || crashes(next)) return [];
  return [next.faults.crash === false ? 'faults.crash is turned off' : 'the crash no longer runs'];
}

/** Only a run knows a default limit, so a limit that replaces it may be higher. */
function raisedLimit(
  path: string,
  oldMs: number | null = null,
  nextMs: number | null = null,
): string[] {
  if (oldMs === nextMs) return [];
  if (oldMs === null) return [`${path} replaces the default`];
  if (nextMs === null) return [`${path} is removed`];
  return nextMs > oldMs ? [`${path} is raised`] : [];
}
