/**
 * Applies `--only-redis` and `--exclude` to a plan's source, keeps the other objects that the plan
 * needs, and writes the remarks.
 */

import { findFault } from '../../fault/catalogue.ts';
import { hookEvents, skippedHookRemark } from '../../kube/helm/chart-hooks.ts';
import { objectName, withSourceOf } from '../../kube/manifest-source.ts';
import { groupOf } from '../../kube/object-facts.ts';
import { backendsOf } from '../../kube/pod-selectors.ts';
import { isWorkload } from '../../kube/resolved/objects.ts';
import { checkedObjects } from '../../kube/validate.ts';
import { UsageError } from '../../model/errors.ts';
import { stepsOf } from '../../model/fault-step.ts';
import { asMap, textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { defaultAppService, hasUpgrade, isShipped, type Plan } from '../../model/plan.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import { type Remark, remarksOfKind } from '../../model/remark.ts';
import { notTestedPrefix } from '../../model/report.ts';
import { firstFew } from '../../model/text/quantity.ts';
import { closestName } from '../../model/text/suggestion.ts';
import { markedPart } from '../parts/redis-service.ts';
import { probedObjects } from '../probe-targets.ts';
import type { RenderedChart } from '../render/chart.ts';
import { refuseUnsupported } from '../server/unsupported.ts';
import { isCalled } from './closure.ts';
import { indexWhole, type SplitSource } from './left-out.ts';
import { podReferences } from './related-objects.ts';
import { type Selection, type SelectOptions, selectRedis } from './select-redis.ts';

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
 * The manifests and the chart without what the plan leaves out.
 * @throws UsageError for an invalid object that is kept, for an `--include` or `--exclude` that
 * matches nothing, and for an `--exclude` of a server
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
  const { onlyRedis, include = [], exclude = [], mayLackExcluded } = plan.setup;
  // In an upgrade, a named object may be in either set-up, so validate once both are known.
  if (previous !== undefined || !hasUpgrade(plan)) {
    const known = [...own, ...hooks, ...(previous?.objects ?? []), ...(previous?.leftOut ?? [])];
    requireNamed('include', include, [...known, ...ofSteps]);
    if (!mayLackExcluded) requireNamed('exclude', exclude, known);
  }
  const mayRun = hooks.filter((hook) =>
    hookEvents(hook).some((event) => !event.startsWith('test')),
  );
  const selection = selectRedis([...ofSteps, ...own, ...mayRun], optionsOf(plan, surroundings));
  const excluded = [...own, ...hooks].filter((one) => exclude.some((name) => isCalled(one, name)));
  // Without steps, the caller reports the missing server. With steps, the run would wait for a
  // server, so fail here.
  if (
    onlyRedis &&
    plan.setup.steps &&
    selection.kept.length + excluded.length === 0 &&
    own.length > 0
  ) {
    refuseUnsupported(own);
    throw new UsageError(
      "only-redis: neither the steps nor the set-up have a Redis server or an operator's resource for one, so all would be left out; name the objects to deploy with --include KIND/NAME",
    );
  }
  const unwanted = [...excluded, ...selection.steered.keys()];
  const kept = new Set(onlyRedis ? selection.kept : [...own, ...hooks]);
  const isKept = (object: KubeObject): boolean => kept.has(object) && !unwanted.includes(object);
  const leftOut = [...own, ...mayRun].filter((object) => !isKept(object));
  const split = { objects: own.filter(isKept), leftOut };
  for (const object of excluded) refuseExclusion(plan, object, split, selection);
  const inherited = inheritedObjects(own, selection.kept, previous?.leftOut ?? [], chart);
  const others = new Set(own.filter((object) => !isKept(object)).map(objectName));
  const beside = checkedObjects([...inherited, ...manifests.filter(isKept)]);
  const needsNamespace = chart === null && plan.provider.namespace === null && !plan.setup.steps;
  const hookRemarks: readonly Remark[] = hooks
    .filter((hook) => !isKept(hook))
    .map(skippedHookRemark);
  const label = previous === undefined ? '' : ', of the set-up to upgrade to,';
  const spareText = (some: readonly KubeObject[]): string =>
    leftOutText(some.filter((one) => !unwanted.map(objectName).includes(objectName(one))));
  const isSame =
    (previous || unwanted[0]) && spareText(previous?.leftOut ?? []) === spareText(leftOut);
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
      ...(onlyRedis && !isSame && leftOut.length > 0
        ? [`a test of Redis alone leaves out${label} ${spareText(leftOut)}`]
        : []),
      ...(onlyRedis ? selection.remarks : []),
      ...excluded.map((one) => notTestedPrefix + objectName(one) + excludedSuffix),
      ...[...selection.steered].map(
        ([service, workload]) =>
          `${notTestedPrefix}${objectName(service)}, because it may depend on ${objectName(workload)}${excludedSuffix}`,
      ),
    ].map((text) => ({ kind: 'selection', text })),
  };
}

const excludedSuffix = ', which setup.exclude or --exclude leaves out';

function refuseExclusion(
  { load, probes }: Plan,
  object: KubeObject,
  { objects, leftOut }: SplitSource,
  { servers, steered }: Selection,
): void {
  const refusal = (why: string) => new UsageError(`exclude ${referenceOf(object)}: ${why}`);
  if (servers.includes(object))
    throw refusal(
      'it runs the Redis servers or Sentinels under test; to test another Redis, choose that one with --selector',
    );
  if (!isWorkload(object))
    throw refusal('only a workload, such as a Deployment or a Job, can be left out');
  // Requests that no pod answers would count against the set-up.
  const index = indexWhole({ objects, leftOut });
  const services = [load.service ?? defaultAppService, load.through ?? []].flat();
  for (const name of [...services.map((one) => `Service/${one}`), ...probedObjects(probes)]) {
    const service = objects.find((one) => one.kind === 'Service' && isCalled(one, name));
    const behind = service ? backendsOf(index, service) : [];
    const isLast = behind.includes(object) && !behind.some((one) => objects.includes(one));
    const isSteered = [...steered].some(([one, by]) => by === object && isCalled(one, name));
    if (isLast || isSteered || isCalled(object, name))
      throw refusal(`the load or a probe goes to ${name}, which would have no pod`);
  }
}

/** An excluded workload, and the objects that only it would bring back. Empty if there is none. */
export function excludedParts(
  { setup }: Plan,
  { objects, leftOut = [] }: SplitSource,
  name: string,
): readonly KubeObject[] {
  if (!leftOut.some((one) => isCalled(one, name))) return [];
  const exclude = setup.exclude?.filter((one) => one.toLowerCase() !== name.toLowerCase());
  const choice = { selector: setup.selector, include: [name], exclude };
  return selectRedis([...objects, ...leftOut], choice).kept.filter((one) => leftOut.includes(one));
}

/** Ends a message about the images of these workloads; empty unless a plan can leave them out. */
export function excludeHint({ setup }: Plan, workloads: readonly KubeObject[]): string {
  if (isShipped(setup) || workloads.some((one) => (markedPart(one) ?? 'other') !== 'other'))
    return '';
  const flags = workloads.map((one) => `--exclude ${referenceOf(one)}`).join(' ');
  return `; to test without ${workloads.length > 1 ? 'them' : 'it'}, add ${flags}`;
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
    exclude: setup.exclude,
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

const referenceOf = (object: KubeObject): string => `${object.kind}/${object.metadata.name}`;

/** @throws UsageError with a suggestion, for a `KIND/NAME` that means none of the objects */
export function requireNamed(
  field: 'include' | 'exclude',
  references: readonly string[],
  objects: readonly KubeObject[],
): void {
  const unknown = references.find((one) => !objects.some((object) => isCalled(object, one)));
  if (unknown === undefined) return;
  const [kind = '', name = ''] = unknown.split('/');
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
  throw new UsageError(`${field} ${unknown}: the set-up has no such object${hint}`);
}

/** The objects by kind, workloads first. */
function leftOutText(leftOut: readonly KubeObject[]): string {
  if (leftOut.length === 0) return 'nothing';
  const ordered = leftOut.toSorted((a, b) => Number(isWorkload(b)) - Number(isWorkload(a)));
  const kinds = [...Map.groupBy(ordered, ({ kind }) => kind)].map(
    ([kind, group]) =>
      `${kind} ${firstFew([...new Set(group.map(({ metadata }) => metadata.name))], 4)}`,
  );
  const more = kinds.length > 5 ? `; and ${kinds.length - 5} more kinds` : '';
  return `${kinds.slice(0, 5).join('; ')}${more} (setup.include or --include brings one back)`;
}
