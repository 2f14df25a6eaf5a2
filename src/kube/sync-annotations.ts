/** What an object's metadata asks of Argo CD and Flux when they apply it. */
import { asText, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { removableKinds } from './client/resource.ts';
import { withSourceOf } from './manifest-source.ts';

const syncPhases = ['PreSync', 'Sync', 'PostSync'] as const;
export type SyncPhase = (typeof syncPhases)[number];
const hookTypes = [...syncPhases, 'Skip', 'SyncFail', 'PreDelete', 'PostDelete'];
const hookKey = 'argocd.argoproj.io/hook';
const expiredKey = 'redis-k8s-chaos/replaces-expired';

function annotationList(object: unknown, key: string): readonly string[] {
  const text = asText(valueAt(object, ['metadata', 'annotations', key])) ?? '';
  return text.split(',').flatMap((item) => item.trim() || []);
}

/** Argo CD's hook types, such as `PostSync` or `Skip`. A hook of Helm has none until `asArgoHook`. */
export function argoHookTypes(object: unknown): readonly string[] {
  const isOfHelm = annotationList(object, 'helm.sh/hook').length > 0;
  return isOfHelm ? [] : annotationList(object, hookKey);
}

/** The object as Argo CD reads it: Helm's hook annotation does not count beside its own. */
export function asArgoHook(object: KubeObject): KubeObject {
  if (!annotationList(object, hookKey).some((type) => hookTypes.includes(type))) return object;
  const { 'helm.sh/hook': ofHelm, ...annotations } = object.metadata.annotations ?? {};
  if (ofHelm === undefined) return object;
  return withSourceOf({ ...object, metadata: { ...object.metadata, annotations } }, object);
}

/** The phases of a successful sync in which Argo CD creates this hook. */
export function phasesOf(object: KubeObject): readonly SyncPhase[] {
  return syncPhases.filter((phase) => argoHookTypes(object).includes(phase));
}

/** Whether it is a hook that runs at every sync, and whose end Argo CD waits for. */
export function runsAtSync(object: KubeObject): boolean {
  return phasesOf(object).length > 0 && (object.kind === 'Job' || object.kind === 'Pod');
}

/** Argo CD takes Helm's weight for the wave of an object that names none. */
export function waveOf(object: KubeObject): number {
  const keys = ['argocd.argoproj.io/sync-wave', 'helm.sh/hook-weight'];
  return keys.map((key) => Number(annotationList(object, key)[0])).find(Number.isInteger) ?? 0;
}

/** The objects of each sync wave, the lowest wave first. */
export function inWaves(objects: readonly KubeObject[]): readonly (readonly KubeObject[])[] {
  return [...Map.groupBy(objects, waveOf)].sort(([a], [b]) => a - b).map(([, wave]) => wave);
}

function hasSyncOption(object: KubeObject, option: string): boolean {
  return annotationList(object, 'argocd.argoproj.io/sync-options').includes(`${option}=true`);
}

/**
 * Whether every sync deletes the object and creates it again, changed or not: Argo CD runs
 * `kubectl replace --force`. Hooks have their own rules.
 */
export function isAlwaysRecreated(object: KubeObject): boolean {
  return (
    hasSyncOption(object, 'Force') &&
    hasSyncOption(object, 'Replace') &&
    removableKinds.includes(object.kind) &&
    !runsAtSync(object) &&
    annotationList(object, 'helm.sh/hook').length === 0
  );
}

/**
 * Whether a change to an immutable field deletes the object and creates it again. `Force=true` alone
 * is `kubectl apply --force`, which kubectl refuses for a server-side apply.
 */
export function isRecreatable(object: KubeObject): boolean {
  return (
    phasesOf(object).length > 0 ||
    replacesExpired(object) ||
    (hasSyncOption(object, 'Force') &&
      (hasSyncOption(object, 'Replace') || !hasSyncOption(object, 'ServerSideApply'))) ||
    asksFlux(object, 'force', 'enabled')
  );
}

/** Whether Flux never updates the object once it exists. */
export function isLeftAlone(object: KubeObject): boolean {
  return (
    asksFlux(object, 'ssa', 'ifnotpresent') ||
    asksFlux(object, 'ssa', 'ignore') ||
    asksFlux(object, 'reconcile', 'disabled')
  );
}

function asksFlux({ metadata }: KubeObject, name: string, value: string): boolean {
  return [metadata.annotations, metadata.labels].some(
    (entries) => entries?.[`kustomize.toolkit.fluxcd.io/${name}`]?.toLowerCase() === value,
  );
}

/** Marks a Job whose predecessor production has deleted by its TTL, long before an upgrade. */
export function asReplacingExpired(job: KubeObject): KubeObject {
  const annotations = { ...job.metadata.annotations, [expiredKey]: 'true' };
  return withSourceOf({ ...job, metadata: { ...job.metadata, annotations } }, job);
}

export function replacesExpired({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[expiredKey] === 'true';
}

/** A Job's name becomes the value of a label. */
const maxNameLength = 63;

/** A fixed name for a hook with `generateName`, so that it can be found again. */
export function generatedHookName(object: unknown): string | undefined {
  const prefix = asText(valueAt(object, ['metadata', 'generateName']));
  const suffix = annotationList(object, hookKey)[0]?.toLowerCase();
  return prefix && suffix ? prefix.slice(0, maxNameLength - suffix.length) + suffix : undefined;
}
