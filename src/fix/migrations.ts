import { isComparison } from '../lint/catalogue.ts';
import type { LintResult } from '../lint/result.ts';
import { UsageError } from '../model/errors.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { MadeChange } from '../patch/ports.ts';
import type { Goal } from '../remedy/goal.ts';
import { nameOf, rolloutBetween } from '../source/upgrade/rollout.ts';
import type { Review } from './trial.ts';

const movesData = ({ kind }: Goal): boolean => kind === 'claim';

/** The rules that find a migration, each with the goals whose remedy has the steps for it. */
const migrationRules: Readonly<Record<string, (goal: Goal) => boolean>> = {
  'immutable-field-changed': (goal) => goal.kind === 'claim' && goal.size !== null,
  'data-folder-changed': movesData,
  'claims-left-behind': () => false,
  'appendonly-switched-on': (goal) => goal.kind === 'setting' && goal.name === 'appendonly',
};

/** What the remedies, and lint's comparison of the old objects with the new, say of a rollout. */
export function reviewMigrations(
  changes: readonly MadeChange[],
  { findings, suppressed }: LintResult,
): Review {
  const stated = changes.flatMap(({ proposals: [{ workload }], correction: { migration } }) =>
    migration ? { ...migration, reason: `${workload}: ${migration.reason}` } : [],
  );
  const goals = changes.flatMap(
    ({ correction }) => (correction.migration && correction.goals) ?? [],
  );
  // An annotation was written for an earlier change, so it does not excuse this one.
  const compared = [...findings, ...suppressed].filter(isComparison);
  const shown = compared.flatMap(({ id, message, fix }) => {
    const hasSteps = migrationRules[id];
    return hasSteps && !goals.some(hasSteps) ? { reason: message, steps: [fix.summary] } : [];
  });
  const others = (severity: string): readonly string[] =>
    compared
      .filter((one) => !(one.id in migrationRules) && one.severity === severity)
      .map(({ id, message }) => `when the patch is rolled out, ${message} (${id})`);
  return {
    migrations: [...stated, ...shown],
    objections: others('error').map((reason) => ({ verdict: 'fail', reason })),
    notes: others('warning'),
  };
}

/** A server reads its configuration only when it starts. */
export function restartNotes(
  changes: readonly MadeChange[],
  before: readonly KubeObject[],
  after: readonly KubeObject[],
): readonly string[] {
  const workloads = changes.map(({ proposals: [{ workload }] }) => workload);
  try {
    const { deferred = [], notRestarted = [] } = rolloutBetween(before, after);
    return [...deferred.map(nameOf), ...notRestarted]
      .filter((name) => workloads.some((workload) => name.endsWith(` ${workload}`)))
      .map(
        (name) =>
          `restart the pods of ${name} after you deploy the patch: it changes their configuration, and nothing replaces them`,
      );
  } catch (error) {
    if (error instanceof UsageError)
      return ['no rolling update replaces the servers’ pods, so replace them yourself'];
    throw error;
  }
}
