/** What the owner should answer before reading the patch. */

import { reportedPersistence } from '../model/directives.ts';
import { changedWorkloads } from '../patch/migration/risks.ts';
import { likelyValue } from '../source/server/likely.ts';
import { hasDataVolume } from '../source/server/persistence.ts';
import type { Trial } from '../trials/trial.ts';
import type { Patching } from './patching.ts';

/**
 * A server that nobody set up to keep its data may be a cache, whose cure is a line of the plan.
 * @param before the run of the user's own files, whose servers tell what a script hides
 */
export function disposableQuestions(patching: Patching, before?: Trial): readonly string[] {
  if (patching.mayLoseData) return [];
  const proposals = [
    ...patching.changes.flatMap((change) => change.proposals),
    ...patching.left.map(({ proposal }) => proposal),
  ];
  const toPersist = proposals.filter(({ correction: { goals = [] } }) =>
    goals.some(
      (goal) => goal.kind === 'claim' || (goal.kind === 'setting' && goal.name === 'appendonly'),
    ),
  );
  return patching.servers().flatMap(({ name, isAlone, before: { server, facts } }) => {
    if (!isAlone || facts.hasClaim || hasDataVolume(server)) return [];
    const reported = before?.servers.find(({ workload }) => workload === name)?.settings;
    const { appendOnly, snapshots } = reportedPersistence(reported ?? {});
    const asksToPersist =
      (appendOnly ?? likelyValue(server, 'appendonly')) ||
      (snapshots !== false && likelyValue(server, 'save'));
    return asksToPersist || !toPersist.some(({ workload }) => workload === name)
      ? []
      : `Is the data of ${name} disposable, as in a cache? It has no claim, and none of its settings asks for persistence. If so, it needs no volume: pass --loss any, or add this line to the plan:\nassert: { loss: any }`;
  });
}

/** A new claim goes in without a user id, which only some disks need and some clusters refuse. */
export function newClaimQuestions({ changes, left }: Patching): readonly string[] {
  const workloads = changes
    .filter(({ correction }) => correction.goals?.some(({ kind }) => kind === 'claim'))
    .flatMap(changedWorkloads);
  const questions = left.flatMap(({ proposal: { id, workload, reason, correction } }) =>
    correction.doubt && workloads.includes(workload)
      ? `Does the new claim of ${workload} work on your disks? No run has shown that, and ${reason}. If that applies, also make the change for ${id} under "Left". If not, suppress that rule.`
      : [],
  );
  return [...new Set(questions)];
}
