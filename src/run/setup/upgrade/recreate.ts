import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { refusedChange } from '../../../expectations/refused-change.ts';
import { removableKinds } from '../../../kube/client/resource.ts';
import { hookEvents } from '../../../kube/helm/chart-hooks.ts';
import { runLabel } from '../../../kube/labels.ts';
import { withSourceOf } from '../../../kube/manifest-source.ts';
import { podTemplatePath } from '../../../kube/pod-template.ts';
import { isAlwaysRecreated, isRecreatable, runsAtSync } from '../../../kube/sync-annotations.ts';
import { UsageError } from '../../../model/errors.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { nameOf } from '../../../source/upgrade/rollout.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import type { ChartContext } from '../chart/hooks.ts';

/** A provider deletes only by label, so this one identifies an object. */
const objectLabel = 'redis-k8s-chaos/object';
const removalTimeoutMs = 300_000;

function labelValue(object: KubeObject): string {
  return createHash('sha256').update(nameOf(object)).digest('hex').slice(0, 16);
}

function mayRecreate(object: KubeObject): boolean {
  return isRecreatable(object) && removableKinds.includes(object.kind);
}

/** Labels those of the objects that an upgrade to `next` may have to delete. */
export function labelRecreatable(
  objects: readonly KubeObject[],
  next: readonly KubeObject[],
  deleted: readonly string[] = [],
): readonly KubeObject[] {
  const names = new Set([...next.filter(mayRecreate).map(nameOf), ...deleted]);
  return objects.map((object) => {
    if (!names.has(nameOf(object))) return object;
    const labels = { ...object.metadata.labels, [objectLabel]: labelValue(object) };
    return withSourceOf({ ...object, metadata: { ...object.metadata, labels } }, object);
  });
}

/** Deletes the run's object of this kind and name with its pods, and waits until it is gone. */
export async function removeObject(context: ChartContext, object: KubeObject): Promise<void> {
  const { provider, runId, signal } = context;
  const selector = `${runLabel}=${runId},${objectLabel}=${labelValue(object)}`;
  await provider.remove(selector, signal);
  const wait = { what: `${nameOf(object)} to be gone`, timeoutMs: removalTimeoutMs, everyMs: 200 };
  await waitExcludingStalls(context, wait, async () =>
    (await provider.list(object.kind, selector, signal)).length === 0
      ? { done: true, value: null }
      : { done: false, seen: 'it is still being deleted' },
  );
}

/** Applies the objects, and recreates those whose metadata asks for it. */
export async function applyOrRecreate(
  context: ChartContext,
  objects: readonly KubeObject[],
): Promise<void> {
  const recreated = objects.filter(isAlwaysRecreated);
  const workloads = recreated.filter((object) => podTemplatePath(object) !== null);
  const others = recreated.filter((object) => !workloads.includes(object));
  // As in Argo CD, a Service or Secret is missing only for a moment.
  for (const object of others) {
    await removeObject(context, object);
    await context.provider.apply([object], context.signal);
  }
  // Workloads are created with the rest, so that their pods start with the new configuration.
  await Promise.all(workloads.map((object) => removeObject(context, object)));
  await applyForcing(
    context,
    objects.filter((object) => !others.includes(object)),
  );
}

/** Applies the objects. One that allows it is recreated when an immutable field is refused. */
async function applyForcing(context: ChartContext, objects: readonly KubeObject[]): Promise<void> {
  let candidates = objects.filter(mayRecreate);
  for (;;) {
    try {
      return await context.provider.apply(objects, context.signal);
    } catch (error) {
      const refused = error instanceof UsageError ? refusedChange(error.message) : null;
      const object = candidates.find(
        ({ kind, metadata }) => kind === refused?.kind && metadata.name === refused.name,
      );
      if (!object || !refused?.isImmutable) throw error;
      candidates = candidates.filter((other) => other !== object);
      context.progress.say(`recreating ${nameOf(object)}, because an immutable field changes`);
      await removeObject(context, object);
    }
  }
}

/** The Jobs that are no hooks and run again, at every sync or for a changed pod template. */
export function recreatedJobs(
  before: readonly KubeObject[],
  after: readonly KubeObject[],
  byHelm: boolean,
): readonly KubeObject[] {
  return after.filter((job) => {
    if (job.kind !== 'Job' || !isRecreatable(job) || runsAtSync(job)) return false;
    if (hookEvents(job).length > 0) return false;
    const { template, suspend } = asMap(job.spec);
    const old = before.find((object) => nameOf(object) === nameOf(job));
    if (!old || suspend) return false;
    return (
      (!byHelm && isAlwaysRecreated(job)) || !isDeepStrictEqual(asMap(old.spec).template, template)
    );
  });
}
