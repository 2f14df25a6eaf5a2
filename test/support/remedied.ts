import { lintProposals } from '../../src/lint/proposals.ts';
import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import { applyEdits } from '../../src/patch/edits.ts';
import { readGoal } from '../../src/patch/goals/read-goal.ts';
import type { Correction } from '../../src/remedy/remedy.ts';

/** The objects with the edits of each goal. Throws if there are none, or if they miss their goal. */
export function corrected(
  given: readonly KubeObject[],
  correction: Correction | null | undefined,
): readonly KubeObject[] {
  if (!correction?.goals?.length) throw new Error('no goals');
  return correction.goals.reduce((objects, goal) => {
    const { state, edits } = readGoal(goal, objects);
    if (state !== 'unmet') return objects;
    if (edits === null) throw new Error(`no edits for the ${goal.kind} goal`);
    const edited = applyEdits(objects, edits);
    if (readGoal(goal, edited).state === 'unmet')
      throw new Error(`the edits miss the ${goal.kind} goal`);
    return edited;
  }, given);
}

export function correctionFor(
  objects: readonly KubeObject[],
  rule: string,
): Correction | undefined {
  return lintProposals(objects).find(({ id }) => id === rule)?.correction;
}
