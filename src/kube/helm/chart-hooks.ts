import { valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { gapRemark, type Remark } from '../../model/remark.ts';
import { argoHookTypes, asArgoHook, phasesOf } from '../sync-annotations.ts';

/** The events at which Helm runs this object as a hook; none for an ordinary object. */
export function hookEvents(object: KubeObject): readonly string[] {
  const hook = valueAt(object, ['metadata', 'annotations', 'helm.sh/hook']);
  return typeof hook === 'string' ? hook.split(',').map((event) => event.trim()) : [];
}

/** The hooks for one event, in the order in which Helm runs them: by weight, then by name. */
export function hooksFor(event: string, objects: readonly KubeObject[]): readonly KubeObject[] {
  const weight = (object: KubeObject) =>
    Number(valueAt(object, ['metadata', 'annotations', 'helm.sh/hook-weight'])) || 0;
  const byName = ({ metadata: a }: KubeObject, { metadata: b }: KubeObject) =>
    Number(a.name > b.name) - Number(a.name < b.name);
  return objects
    .filter((object) => hookEvents(object).includes(event))
    .sort((a, b) => weight(a) - weight(b) || byName(a, b));
}

/**
 * Whether the object is a hook only for a test, an upgrade, a rollback or a deletion, or one that
 * Argo CD leaves out of a successful sync.
 */
export function isLaterHook(object: KubeObject): boolean {
  if (argoHookTypes(object).length > 0) return phasesOf(object).length === 0;
  const events = hookEvents(object);
  // crd-install is Helm 2's name for what is now in crds/.
  return events.length > 0 && !events.some((event) => /^(pre|post|crd)-install$/.test(event));
}

/** Whether only `helm test` creates the object. */
export function isTestHook(object: KubeObject): boolean {
  const events = hookEvents(object);
  return events.length > 0 && events.every((event) => event.startsWith('test'));
}

/** Whether a hook is a Secret or ConfigMap that each release writes anew, which needs no Helm. */
export function isRewrittenHook(object: KubeObject): boolean {
  return (
    isConfiguration(object) && !object.immutable && isForUpgrade(object) && !isLaterHook(object)
  );
}

export function isConfiguration({ kind }: KubeObject): boolean {
  return kind === 'Secret' || kind === 'ConfigMap';
}

export function isForUpgrade(object: KubeObject): boolean {
  return hookEvents(object).some((event) => event.endsWith('-upgrade'));
}

export function skippedHookRemark(hook: KubeObject): string {
  const types = argoHookTypes(hook).join(', ');
  if (types) return `${hook.kind} ${hook.metadata.name} is a ${types} hook of Argo CD: not applied`;
  return `${hook.kind} ${hook.metadata.name} of the chart is a hook for ${hookEvents(hook).join(', ')}: not applied`;
}

/**
 * Names the hooks that an upgrade in production may run, and this one does not.
 * @param applied the objects and later hooks of the new set-up that Helm does not get
 * @param ofHelm those that it gets
 */
export function untestedHookRemarks(
  applied: readonly KubeObject[],
  ofHelm: readonly KubeObject[],
): readonly Remark[] {
  const remark = (hooks: readonly KubeObject[], what: string) => {
    const names = hooks.map(({ kind, metadata }) => `${kind} ${metadata.name}`).join(', ');
    return names === '' ? [] : [gapRemark(`${names} (${what})`, 'untested-hook')];
  };
  return [
    ...remark(
      applied.filter((one) => isForUpgrade(one) && !isRewrittenHook(one)),
      "Helm's upgrade hooks run only where Helm upgrades the chart, as with --chart on kind",
    ),
    ...remark(
      ofHelm.filter((one) => isAlsoSyncHook(one) && !isForUpgrade(one)),
      'Argo CD runs such a hook at every sync, but helm upgrade does not',
    ),
  ];
}

/** Whether a hook of Helm has an annotation for a phase of Argo CD too. */
export function isAlsoSyncHook(object: KubeObject): boolean {
  return hookEvents(object).length > 0 && phasesOf(asArgoHook(object)).length > 0;
}

/**
 * The objects of a rendered chart in the order of an installation: custom resource definitions,
 * `pre-install` hooks by weight, ordinary objects, `post-install` hooks
 * (helm.sh/docs/topics/charts_hooks). Other hooks belong to an upgrade, a deletion or `helm test`;
 * they are left out and listed.
 */
export function byHooks(rendered: readonly KubeObject[]): {
  readonly objects: readonly KubeObject[];
  readonly laterHooks: readonly KubeObject[];
  readonly remarks: readonly string[];
} {
  const laterHooks = rendered.filter(isLaterHook);
  const before = hooksFor('pre-install', rendered);
  // A hook for both events is applied only once, before the objects.
  const after = hooksFor('post-install', rendered).filter((hook) => !before.includes(hook));
  const hooks = new Set([...laterHooks, ...before, ...after]);
  const all = rendered.filter((object) => !hooks.has(object));
  const isDefinition = ({ kind }: KubeObject) => kind === 'CustomResourceDefinition';
  const plain = all.filter((object) => !isDefinition(object));
  return {
    objects: [...all.filter(isDefinition), ...before, ...plain, ...after],
    laterHooks,
    remarks: laterHooks.map(skippedHookRemark),
  };
}
