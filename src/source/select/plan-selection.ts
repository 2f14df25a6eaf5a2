/**
 * Applies `--only-redis` to a plan's source, keeps the other objects that the plan needs, and
 * writes the remarks.
 */

import { findFault } from '../../fault/catalogue.ts';
import { hookEvents, skippedHookRemark } from '../../kube/helm/chart-hooks.ts';
import { objectName, withSourceOf } from '../../kube/manifest-source.ts';
import { isWorkload } from '../../kube/resolved/objects.ts';
import { checkedObjects } from '../../kube/validate.ts';
import { UsageError } from '../../model/errors.ts';
import { stepsOf } from '../../model/fault-step.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import { type Remark, remarksOfKind } from '../../model/remark.ts';
import { closestName } from '../../model/text/suggestion.ts';
import { probedObjects } from '../probe-targets.ts';
import type { RenderedChart } from '../render/chart.ts';
import { refuseUnsupported } from '../server/unsupported.ts';
import { hasUpgrade } from '../upgrade/upgraded-plan.ts';
import { isCalled } from './closure.ts';
import { podReferences } from './named-objects.ts';
import { groupOf, textsIn } from './object-facts.ts';
import { type SelectOptions, selectRedis } from './select-redis.ts';

/** What exists before a set-up is applied. */
export interface Surroundings {
  /** When selecting for an upgrade's new set-up: the source of the old set-up. */
  readonly previous?: {
    readonly objects: readonly KubeObject[];
    readonly leftOut?: readonly KubeObject[];
    readonly chart?: RenderedChart;
    /** Lint applies nothing, so it also reads a chart that refuses the upgrade. */
    readonly isOnlyCompared?: true;
  };
  /** The objects of the plan's steps, which are applied whole. */
  readonly ofSteps?: readonly KubeObject[];
}

interface PlanSelection {
  readonly beside: readonly KubeObject[];
  readonly chart: RenderedChart | null;
  readonly leftOut: readonly KubeObject[];
  readonly remarks: readonly Remark[];
}

/**
 * The manifests and the chart with only what Redis needs.
 * @throws UsageError for an invalid object that is kept, and for an `--include` that matches nothing
 */
export function selectForPlan(
  plan: Plan,
  manifests: readonly KubeObject[],
  rendered: RenderedChart | null,
  surroundings: Surroundings,
): PlanSelection {
  const chart = rendered && { ...rendered, ...rendered.whole };
  const { previous, ofSteps = [] } = surroundings;
  const own = [...manifests, ...(chart?.objects ?? [])];
  const hooks = chart?.laterHooks ?? [];
  // In an upgrade, an included object may be in either set-up, so validate once both are known.
  if (previous !== undefined || !hasUpgrade(plan)) {
    const before = [...ofSteps, ...(previous?.objects ?? []), ...(previous?.leftOut ?? [])];
    requireIncluded(plan.setup.include ?? [], [...own, ...hooks, ...before]);
  }
  const mayRun = hooks.filter((hook) =>
    hookEvents(hook).some((event) => !event.startsWith('test')),
  );
  const selection = selectRedis([...ofSteps, ...own, ...mayRun], optionsOf(plan, surroundings));
  // Without steps, the caller reports the missing server. With steps, the run would wait for a
  // server, so fail here.
  if (plan.setup.steps && selection.kept.length === 0 && own.length > 0) {
    refuseUnsupported(own);
    throw new UsageError(
      "only-redis: neither the steps nor the set-up have a Redis server or an operator's resource for one, so all would be left out; name the objects to deploy with --include KIND/NAME",
    );
  }
  const kept = new Set(selection.kept);
  const isKept = (object: KubeObject): boolean => kept.has(object);
  const leftOut = [...own, ...mayRun].filter((object) => !isKept(object));
  const inherited = inheritedObjects(own, selection.kept, previous?.leftOut ?? [], chart);
  const others = new Set(own.filter((object) => !isKept(object)).map(objectName));
  const beside = checkedObjects([...inherited, ...manifests.filter(isKept)]);
  const needsNamespace = chart === null && plan.provider.namespace === null && !plan.setup.steps;
  const hookRemarks: readonly Remark[] = hooks
    .filter((hook) => !isKept(hook))
    .map(skippedHookRemark);
  const label = previous === undefined ? '' : ', of the set-up to upgrade to,';
  const isSame = leftOutText(previous?.leftOut ?? []) === leftOutText(leftOut);
  return {
    beside: needsNamespace ? inAddressedNamespace(beside, leftOut) : beside,
    chart: chart && {
      ...chart,
      whole: { objects: chart.objects, crds: chart.crds, laterHooks: hooks },
      objects: checkedObjects(chart.objects.filter(isKept)),
      crds: chart.crds.filter((definition) => !others.has(objectName(definition))),
      laterHooks: hooks.filter(isKept),
      remarks: chart.remarks.filter((remark) => !hookRemarks.includes(remark)),
    },
    leftOut,
    remarks: [
      ...(isSame && previous
        ? []
        : [`a test of Redis alone leaves out${label} ${leftOutText(leftOut)}`]),
      ...selection.remarks,
    ].map((text) => ({ kind: 'selection', text })),
  };
}

/** The manifests beside a chart that `--only-redis` keeps. Namespaces are ignored. */
export function keptBeside(
  plan: Plan,
  manifests: readonly KubeObject[],
  chart: RenderedChart | null,
): readonly KubeObject[] {
  const options = { ...optionsOf(plan, {}), ignoresNamespaces: true };
  const { kept } = selectRedis([...manifests, ...(chart?.objects ?? [])], options);
  return kept.filter((object) => manifests.includes(object));
}

/** What `--only-redis` would leave out of a plan that does not have it. */
export function wouldLeaveOut(plan: Plan, objects: readonly KubeObject[]): readonly KubeObject[] {
  return selectRedis(objects, optionsOf(plan, {})).leftOut;
}

/** The remarks that describe which objects were selected. */
export function selectionRemarks(remarks: readonly Remark[]): readonly string[] {
  return remarksOfKind(remarks, 'selection');
}

function optionsOf(
  { setup, load, faults, provider, probes }: Plan,
  { previous, ofSteps = [] }: Surroundings,
): SelectOptions {
  const secrets = [setup.auth, setup.sentinelAuth, setup.tls, setup.tlsClient].flatMap((source) =>
    source?.kind === 'secret' ? `Secret/${source.name}` : [],
  );
  const served = ofSteps
    .filter(({ kind }) => kind === 'CustomResourceDefinition')
    .map(({ spec }) => asMap(spec).group);
  const inSteps = (name: unknown): boolean =>
    typeof name === 'string' && textsIn(ofSteps).some((text) => text.includes(name));
  return {
    selector: setup.selector,
    container: setup.container,
    namespace: provider.namespace,
    include: [
      ...(setup.include ?? []),
      ...(load.service === null ? [] : [`Service/${load.service}`]),
      ...probedObjects(probes),
      ...(setup.drill?.held ?? []),
    ],
    keep: [
      ...secrets,
      ...(load.through === undefined ? [] : [`Service/${load.through}`]),
      ...(faults.operator ? [`Deployment/${faults.operator}`] : []),
      // What runs already gets its new version, even if that no longer has to do with Redis.
      ...(previous?.objects ?? []).map(({ kind, metadata }) => `${kind}/${metadata.name}`),
    ],
    evicts: stepsOf(faults).some(({ fault }) => findFault(fault).evictsPods),
    isServed: (resource) =>
      isUsersCluster(provider.name) ||
      served.includes(groupOf(resource)) ||
      inSteps(resource.provisioner),
  };
}

/**
 * The manifests may name their namespace only in objects that were left out. Redis still has to run
 * there if its host names contain it.
 */
function inAddressedNamespace(
  kept: readonly KubeObject[],
  leftOut: readonly KubeObject[],
): readonly KubeObject[] {
  if (kept.some(({ metadata }) => metadata.namespace !== undefined)) return kept;
  const text = textsIn(kept).join('\n');
  const named = new Set(leftOut.flatMap(({ metadata }) => metadata.namespace ?? []));
  const services = kept.filter(({ kind }) => kind === 'Service');
  const [namespace, ...more] = [...named].filter((one) =>
    services.some(({ metadata }) => text.includes(`${metadata.name}.${one}`)),
  );
  if (namespace === undefined || more.length > 0) return kept;
  return kept.map((object) =>
    isWorkload(object)
      ? withSourceOf({ ...object, metadata: { ...object.metadata, namespace } }, object)
      : object,
  );
}

/** New manifests may use a ConfigMap or a Secret of the old ones, which the old Redis did not need. */
function inheritedObjects(
  own: readonly KubeObject[],
  kept: readonly KubeObject[],
  leftOutBefore: readonly KubeObject[],
  chart: RenderedChart | null,
): readonly KubeObject[] {
  // Helm deletes what the new release lacks.
  if (chart !== null) return [];
  const present = new Set(own.map(objectName));
  const wanted = new Set(
    kept
      .filter(isWorkload)
      .flatMap(podReferences)
      .map(({ kind, name }) => `${kind} ${name}`),
  );
  return leftOutBefore.filter(
    (object) => wanted.has(objectName(object)) && !present.has(objectName(object)),
  );
}

function requireIncluded(include: readonly string[], objects: readonly KubeObject[]): void {
  const unknown = include.find((one) => !objects.some((object) => isCalled(object, one)));
  if (unknown === undefined) return;
  const [kind = '', name = ''] = unknown.split('/');
  const referenceOf = (object: KubeObject): string => `${object.kind}/${object.metadata.name}`;
  const ofKind = objects.filter((object) => object.kind.toLowerCase() === kind.toLowerCase());
  const names = ofKind.map(({ metadata }) => metadata.name);
  // A chart puts the release's name in front.
  const near = closestName(name, names) ?? names.find((one) => one.endsWith(`-${name}`));
  const sameName = objects.filter(({ metadata }) => metadata.name === name);
  const meant =
    ofKind.find(({ metadata }) => metadata.name === near) ??
    sameName.find(isWorkload) ??
    sameName[0];
  const workloads = objects.filter(isWorkload);
  const listed = (ofKind.length > 0 ? ofKind : workloads).map(referenceOf);
  const hint = meant
    ? `; did you mean ${referenceOf(meant)}?`
    : listed.length > 0
      ? `; it has ${[...new Set(listed)].join(', ')}`
      : '';
  throw new UsageError(`include ${unknown}: the set-up has no such object${hint}`);
}

/** The objects by kind, workloads first. */
function leftOutText(leftOut: readonly KubeObject[]): string {
  if (leftOut.length === 0) return 'nothing';
  const ordered = leftOut.toSorted((a, b) => Number(isWorkload(b)) - Number(isWorkload(a)));
  const kinds = [...Map.groupBy(ordered, ({ kind }) => kind)].map(
    ([kind, group]) =>
      `${kind} ${[...new Set(group.map(({ metadata }) => metadata.name))].join(', ')}`,
  );
  return `${kinds.join('; ')} (setup.include or --include brings one back)`;
}
