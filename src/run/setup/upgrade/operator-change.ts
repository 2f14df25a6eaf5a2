/** What an upgrade applies where an operator creates the servers. Only a run shows what then rolls. */

import { isDeepStrictEqual } from 'node:util';
import { chartFiles, filesDigest, releaseParts } from '../../../kube/helm/chart-files.ts';
import { isRecreatable, runsAtSync } from '../../../kube/sync-annotations.ts';
import { UsageError } from '../../../model/errors.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Plan } from '../../../model/plan.ts';
import { operatorsIn, serverWorkloads } from '../../../source/parts/workloads.ts';
import { isRedisResource } from '../../../source/select/select-redis.ts';
import { secretUses } from '../../../source/stand-ins/secret-uses.ts';
import type { PreparedSteps } from '../../../source/stand-ins/stand-ins.ts';
import type { OperatorChange, PreparedStep, StepChange, StepChart } from '../../../source/step.ts';
import { hiddenImages } from '../../../source/upgrade/image-changes.ts';
import { isOfArgoCd } from '../../../source/upgrade/render-upgrade.ts';
import {
  type DescribedRollout,
  firstStepOf,
  nameOf,
  rolloutBetween,
} from '../../../source/upgrade/rollout.ts';
import { hiddenChanges } from './hidden-changes.ts';

/** @throws UsageError for a change that the run could not follow */
export async function operatorChange(
  plan: Plan,
  first: PreparedSteps,
  next: PreparedSteps,
  signal: AbortSignal,
): Promise<OperatorChange> {
  refuseDeclaredServers(plan, [...first.setup.objects, ...next.setup.objects]);
  refuseChangedResources(first.setup.objects, next.setup.objects);
  const pairs = paired(first.steps, next.steps);
  const steps = (await Promise.all(pairs.map((pair) => withoutSameChart(pair, signal)))).filter(
    (one) =>
      one.next.chart ||
      one.old.command !== one.next.command ||
      rolloutOfStep(one).changes.length > 0,
  );
  const ofStandIns =
    first.completed && next.completed && hiddenChanges(plan, first.completed, next.completed);
  const assumed = [
    ...(ofStandIns?.assumed ?? []),
    ...pairs.flatMap((one) => hiddenImages(plan, one.old.unmapped, one.next.unmapped)),
    ...pairs.flatMap((one) => (plan.faults.fromBase ? sharedCommand(one) : [])),
    ...steps.flatMap(differencesFromProduction),
  ];
  return { steps, next: next.setup, hidden: { undecided: ofStandIns?.undecided ?? [], assumed } };
}

/** The rollout of one step's own objects, which restarts only what production would. */
export function rolloutOfStep({ old, next }: StepChange): DescribedRollout {
  const ofHelm = next.chart?.rendered.isLive
    ? (old.chart?.rendered.objects.map(nameOf) ?? [])
    : null;
  const rollout = rolloutBetween(old.objects, next.objects, ofHelm);
  const notRestarted = [...rollout.restarted, ...(rollout.notRestarted ?? [])];
  return { ...firstStepOf(rollout), notRestarted };
}

/** The steps' rollouts as one. The operator decides about the servers, so none is listed as rolled. */
export function rolloutOfChange(change: OperatorChange): DescribedRollout {
  const { steps, hidden } = change;
  const rollouts = steps.map(rolloutOfStep);
  const untested = [...hidden.undecided, ...hidden.assumed];
  const commands = steps.flatMap(({ next }) =>
    next.command === null ? [] : `${next.called} runs`,
  );
  return {
    byOperator: change,
    objects: rollouts.flatMap(({ objects }) => objects),
    rolled: [],
    rolledOthers: rollouts.flatMap(({ rolledOthers }) => rolledOthers),
    resize: { addedServers: [], addedSentinels: [], removed: [] },
    changes: [...untested, ...commands, ...rollouts.flatMap(({ changes }) => changes)],
    restarted: [],
    notRestarted: rollouts.flatMap(({ notRestarted = [] }) => notRestarted),
    ...(untested.length > 0 && { hidden }),
  };
}

/** The objects of a step that are new or differ. */
export function changedObjects(old: PreparedStep, objects: readonly KubeObject[]): KubeObject[] {
  return objects.filter((object) => !old.objects.some((one) => isDeepStrictEqual(one, object)));
}

/** Whether the object has run already, and only Flux or Argo CD would create it again. */
export function isRepeatedTask(old: PreparedStep, object: KubeObject): boolean {
  const isTask = object.kind === 'Job' && isRecreatable(object);
  return (
    (isTask || runsAtSync(object)) && old.objects.some((one) => nameOf(one) === nameOf(object))
  );
}

function refuseDeclaredServers({ setup }: Plan, objects: readonly KubeObject[]): void {
  const [server] = serverWorkloads(objects, setup.selector, operatorsIn(objects), setup).redis;
  if (server === undefined) return;
  throw new UsageError(
    `with setup.steps, fault upgrade follows only servers that an operator creates, and the set-up declares ${nameOf(server)}; name the steps' files among the manifests instead`,
  );
}

/** Our pods get their logins before the rollout, and only the operator knows what a Secret is for. */
function refuseChangedResources(before: readonly KubeObject[], after: readonly KubeObject[]): void {
  const secretsOf = (resource: KubeObject): readonly string[] =>
    secretUses([], resource).map(({ name, keys }) => [name, ...keys].join('/'));
  for (const old of before.filter(isRedisResource)) {
    const next = after.find((one) => nameOf(one) === nameOf(old));
    if (next === undefined) {
      throw new UsageError(
        `fault upgrade changes a resource in place, and the new set-up has no ${nameOf(old)}; its data would not move to another resource`,
      );
    }
    const sides = [secretsOf(old), secretsOf(next)];
    const secret = sides.flat().find((one) => !sides.every((side) => side.includes(one)));
    if (secret !== undefined) {
      throw new UsageError(
        `fault upgrade cannot follow ${nameOf(old)} to another login or certificate, and only one of the two set-ups names Secret ${secret} there; check yourself that every client follows`,
      );
    }
  }
}

/** A step under another name or in another namespace would install a second operator. */
function paired(before: readonly PreparedStep[], after: readonly PreparedStep[]): StepChange[] {
  const identityOf = ({ namespace, chart, command }: PreparedStep): string =>
    [namespace, chart?.rendered.release.name, command === null].join();
  return before.map((old, index) => {
    const next = before.length === after.length ? after[index] : undefined;
    if (next && identityOf(old) === identityOf(next)) return { old, next };
    const why = next
      ? `${next.called} has another form, release or namespace than before`
      : 'the number of steps changes';
    throw new UsageError(`fault upgrade changes each step in place, and ${why}`);
  });
}

/** Inputs decide, because a chart may draw new certificates at every rendering. */
async function withoutSameChart(pair: StepChange, signal: AbortSignal): Promise<StepChange> {
  const { old, next } = pair;
  if (!old.chart || !next.chart) return pair;
  const context = { base: '', signal };
  const inputsOf = async ({ rendered: { release } }: StepChart): Promise<unknown> => [
    filesDigest(await chartFiles(release, context)),
    await releaseParts(release, context),
  ];
  if (!isDeepStrictEqual(await inputsOf(old.chart), await inputsOf(next.chart))) return pair;
  const { chart: _, ...rest } = next;
  const ofChart = old.objects.filter((one) => !besideChart(old).includes(one));
  return { old, next: { ...rest, objects: [...besideChart(next), ...ofChart] } };
}

/** The manifests and stand-ins of a step. */
export function besideChart({ objects, chart }: PreparedStep): readonly KubeObject[] {
  const ofChart = new Set(chart?.rendered.objects.map(nameOf));
  return objects.filter((one) => !ofChart.has(nameOf(one)));
}

function sharedCommand({ next }: StepChange): readonly string[] {
  return next.command === null
    ? []
    : [
        `${next.called} runs once, on the changed files, so a change to what it installs is not rolled out`,
      ];
}

function differencesFromProduction({ old, next }: StepChange): readonly string[] {
  const lines = next.objects
    .filter((one) => isRepeatedTask(old, one))
    .map((one) => `${nameOf(one)} does not run again in an operator's upgrade`);
  const chart = next.chart?.rendered;
  if (chart && !isOfArgoCd(chart) && !isDeepStrictEqual(old.chart?.rendered.crds, chart.crds)) {
    lines.push(
      `the run updates the definitions in crds/ of release ${chart.release.name}, which helm upgrade leaves as they are; check that production updates them too`,
    );
  }
  return lines;
}
