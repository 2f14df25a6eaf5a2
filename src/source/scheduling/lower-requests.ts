/** Makes production's resource requests fit on the nodes of a kind cluster. Touches nothing. */
import { podTemplatePath } from '../../kube/pod-template.ts';
import { quantityOf } from '../../kube/validation/quantity.ts';
import { asList, asMap, changeAt, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isRedisResource } from '../select/select-redis.ts';
import { podsOf } from './planned-pods.ts';

/** The largest request of a container, for each resource that is short. */
export type MaxRequests = Readonly<Record<string, string>>;

/** What kind's own pods request on a node, with room for the pods that a run adds later. */
const resources = [
  { name: 'cpu', unit: 'm', onSoleNode: '1150m', onWorker: '300m' },
  { name: 'memory', unit: 'Mi', onSoleNode: '800Mi', onWorker: '550Mi' },
];

/** The containers for which an operator gets room: six pods, each with an exporter. */
const operatorContainers = 12;

/** Holds the original requests, so that a change to them still rolls the pods. */
const annotation = 'redis-k8s-chaos/original-requests';
const containerLists = ['initContainers', 'containers'];

const thousandths = (value: unknown): number => Number(quantityOf(value) ?? 0);
const sum = (values: readonly number[]): number => values.reduce((a, b) => a + b, 0);
const containersOf = (spec: unknown): JsonMap[] =>
  containerLists.flatMap((list) => asList(asMap(spec)[list]).map(asMap));

/** Kubernetes takes the limit where no request is given. */
function requestOf(container: JsonMap, resource: string): number {
  const { requests, limits } = asMap(container.resources);
  return thousandths(asMap(requests)[resource] ?? asMap(limits)[resource]);
}

/** What the ResourceQuotas and LimitRanges ask of a resource's requests, in thousandths. */
function admissionOf(
  objects: readonly KubeObject[],
  resource: string,
): { readonly quota: number; readonly least: number; readonly hasRatio: boolean } {
  const specsOf = (wanted: string): JsonMap[] =>
    objects.filter(({ kind }) => kind === wanted).map(({ spec }) => asMap(spec));
  const quotas = specsOf('ResourceQuota').flatMap(({ hard }) =>
    [resource, `requests.${resource}`].flatMap((key) => asMap(hard)[key] ?? []),
  );
  const ranges = specsOf('LimitRange').flatMap(({ limits }) => asList(limits).map(asMap));
  return {
    quota: Math.min(...quotas.map(thousandths)),
    least: Math.max(0, ...ranges.map(({ min }) => thousandths(asMap(min)[resource]))),
    hasRatio: ranges.some((range) => resource in asMap(range.maxLimitRequestRatio)),
  };
}

/** @param sides the set-up's objects, and those of its upgrade */
export function requestCeilings(
  sides: readonly (readonly KubeObject[])[],
  nodes: readonly KubeObject[],
): MaxRequests {
  const workers = Math.max(1, nodes.length - 1);
  const podsBySide = sides.map((side) =>
    side.flatMap(podsOf).map(({ spec }) => containersOf(spec)),
  );
  const undeclared = sides.flat().some(isRedisResource) ? operatorContainers : 0;
  const containers = undeclared + Math.max(...podsBySide.map((pods) => pods.flat().length));
  const entries = resources.flatMap(({ name, unit, onSoleNode, onWorker }) => {
    // Every node of kind reports the whole host.
    const allocatable = thousandths(asMap(asMap(nodes[0]?.status).allocatable)[name]);
    const free = allocatable - thousandths(nodes.length === 1 ? onSoleNode : onWorker);
    // A rollout or a scale adds one pod.
    const fitsIn = (room: number, shares: number): boolean =>
      podsBySide.every((pods) => {
        const sizes = pods.map((pod) => sum(pod.map((one) => requestOf(one, name))));
        return sum(sizes) / shares + Math.max(0, ...sizes) <= room;
      });
    if (allocatable === 0 || fitsIn(free, workers)) return [];
    // Admission must decide about the lowered pods as it would about the original ones.
    const { quota, least, hasRatio } = admissionOf(sides.flat(), name);
    if (hasRatio || !fitsIn(quota, 1)) return [];
    const step = thousandths(`1${unit}`);
    const units = Math.max(1, Math.floor(free / (2 * containers) / step), Math.ceil(least / step));
    return [[name, `${units}${unit}`]];
  });
  return Object.fromEntries(entries);
}

/**
 * Limits stay, and so does what a pod reads: a variable gets the original value, and a request that
 * a volume shows is not lowered. An object with nothing to lower is returned itself.
 */
export function withLoweredRequests(object: KubeObject, ceilings: MaxRequests): KubeObject {
  const path = podTemplatePath(object);
  if (path === null) return object;
  const spec = asMap(valueAt(object, [...path, 'spec']));
  const all = containersOf(spec);
  const inVolumes = asList(spec.volumes)
    .flatMap((volume) => [volume, ...asList(asMap(asMap(volume).projected).sources)])
    .flatMap((source) => asList(asMap(asMap(source).downwardAPI).items))
    .map((item) => asMap(asMap(item).resourceFieldRef));
  const excess = (container: JsonMap): [string, string][] =>
    Object.entries(ceilings).filter(
      ([name, ceiling]) =>
        requestOf(container, name) > thousandths(ceiling) &&
        !inVolumes.some(
          (ref) => ref.containerName === container.name && ref.resource === `requests.${name}`,
        ),
    );
  const originals = all.flatMap((one) =>
    excess(one).map(([name]) => `${one.name}.${name}=${requestOf(one, name) / 1000}`),
  );
  if (originals.length === 0) return object;
  const pinned = (variable: JsonMap, own: JsonMap): JsonMap => {
    const { containerName, resource, divisor } = asMap(asMap(variable.valueFrom).resourceFieldRef);
    const source = all.find(({ name }) => name === containerName) ?? own;
    const [name] = excess(source).find(([one]) => resource === `requests.${one}`) ?? [];
    if (name === undefined) return variable;
    const value = Math.ceil(requestOf(source, name) / (thousandths(divisor) || 1000));
    return { name: variable.name, value: String(value) };
  };
  const lowered = (container: JsonMap): JsonMap => {
    const given = asMap(container.resources);
    const requests = { ...asMap(given.requests), ...Object.fromEntries(excess(container)) };
    const env = asList(container.env).map((one) => pinned(asMap(one), container));
    return { ...container, resources: { ...given, requests }, ...(env.length > 0 && { env }) };
  };
  const lists = containerLists
    .filter((list) => spec[list])
    .map((list) => [list, asList(spec[list]).map(asMap).map(lowered)]);
  const copy = changeAt(object, [...path, 'spec'], () => ({
    ...spec,
    ...Object.fromEntries(lists),
  }));
  return changeAt(copy, [...path, 'metadata'], (metadata) => ({
    ...asMap(metadata),
    annotations: { ...asMap(asMap(metadata).annotations), [annotation]: originals.join(',') },
  })) as KubeObject;
}
