import type { Advice } from '../../src/checker/fixes/advice.ts';
import { fixOf } from '../../src/checker/fixes/fix.ts';
import { lintObjects } from '../../src/lint/findings.ts';
import { lintProposals } from '../../src/lint/proposals.ts';
import type { KubeObject } from '../../src/model/kube/kube-object.ts';
import type { Fix } from '../../src/model/verdict/fix.ts';
import { applyEdits } from '../../src/patch/edits.ts';
import { readGoal } from '../../src/patch/goals/read-goal.ts';
import { runProposals } from '../../src/patch/run-proposals.ts';
import { type FixTask, renderedFix } from '../../src/patch/written-fix.ts';
import { redactor } from '../../src/redact/redact.ts';
import { secretsOf } from '../../src/redact/secrets.ts';
import type { Correction } from '../../src/remedy/remedy.ts';
import { factsOfServers } from '../../src/source/server-facts.ts';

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

const redactorFor = (objects: readonly KubeObject[]) => redactor(secretsOf(objects, []));

/** The fix of lint's finding, with the snippet for plain manifests. */
export function lintFix(objects: readonly KubeObject[], rule: string): Fix | undefined {
  const tasks = new Map<unknown, FixTask>();
  const { findings } = lintObjects(objects, { onFinding: (one, task) => tasks.set(one, task) });
  const finding = findings.find(({ id }) => id === rule);
  const task = tasks.get(finding);
  return task ? renderedFix(task, objects, redactorFor(objects)) : finding?.fix;
}

/** The same for the advice of a cause or a warning. */
export function runFix(
  objects: readonly KubeObject[],
  advice: Advice,
  ...victimWorkloads: string[]
): Fix {
  const servers = factsOfServers({ objects, selector: null });
  const fix = fixOf(advice, {
    servers,
    victimWorkloads,
    places: [],
    hasPassword: false,
    hasJobs: false,
    topologyVariant: null,
  });
  const warnings = [{ id: 'any', message: '', evidence: [], fix }];
  const proposals = runProposals({ checks: [], warnings }, servers, null, victimWorkloads);
  return proposals.length > 0
    ? renderedFix({ fix, proposals }, objects, redactorFor(objects))
    : fix;
}
