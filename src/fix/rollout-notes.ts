/** What the objects show of a patch's rollout, apart from its migration. */
import { isDeepStrictEqual } from 'node:util';
import { rolloutObstacle } from '../fault/pods/rolling-restart.ts';
import { UsageError } from '../model/errors.ts';
import { valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { type Comparison, changedWorkloads, hazardOfRule } from '../patch/migration/risks.ts';
import type { MadeChange } from '../patch/ports.ts';
import { beforeRecreate } from '../remedy/workload.ts';
import { nameOf, rolloutBetween } from '../source/upgrade/rollout.ts';
import { harm, type Review } from '../trials/trial.ts';

/** The findings of lint's comparison that no migration answers. */
export function reviewComparisons(comparisons: readonly Comparison[]): Review {
  const texts = (areErrors: boolean): readonly string[] =>
    comparisons
      .filter(({ id, isError }) => !(id in hazardOfRule) && isError === areErrors)
      .map(({ id, message }) => `when the patch is rolled out, ${message} (${id})`);
  return { objections: texts(true).map(harm), notes: texts(false) };
}

/** The runs accept a change to the strategy Recreate, as `kubectl apply` does, but not every tool does. */
export function strategyNotes(
  before: readonly KubeObject[],
  after: readonly KubeObject[],
  releaseNamespace?: string,
): readonly string[] {
  const recreates = (one: KubeObject): boolean =>
    valueAt(one, ['spec', 'strategy', 'type']) === 'Recreate';
  return after
    .filter(
      (one) =>
        recreates(one) && before.some((old) => nameOf(old) === nameOf(one) && !recreates(old)),
    )
    .map(({ metadata }) => beforeRecreate(metadata.name, metadata.namespace ?? releaseNamespace));
}

/** A server reads its configuration only when it starts. */
export function restartNotes(
  changes: readonly MadeChange[],
  before: readonly KubeObject[],
  after: readonly KubeObject[],
  replaced: readonly string[],
): readonly string[] {
  const workloads = changes.flatMap(changedWorkloads).filter((name) => !replaced.includes(name));
  if (workloads.length === 0) return [];
  const templateOf = (object?: KubeObject): unknown => valueAt(object, ['spec', 'template']);
  const heldBack = after.filter(
    (one) =>
      one.kind !== 'DaemonSet' &&
      rolloutObstacle(one) !== null &&
      !isDeepStrictEqual(
        templateOf(one),
        templateOf(before.find((old) => nameOf(old) === nameOf(one))),
      ),
  );
  try {
    const { deferred = [], notRestarted = [] } = rolloutBetween(before, after);
    return [...[...deferred, ...heldBack].map(nameOf), ...notRestarted]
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
