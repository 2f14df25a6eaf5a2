import { asList, asMap, type JsonMap, merged } from '../../model/json-value.ts';
import { quantityOf } from '../validation/quantity.ts';

/** The part of a pod template that `--pod-patch` gives, after `readPodPatch` has checked it. */
export interface PodPatch {
  readonly metadata?: JsonMap;
  readonly spec?: JsonMap;
}

/** The containers of the pods that we add. Each of those pods has one. */
export const ownContainers = [
  'observer',
  'hit-counter',
  'generator',
  'client',
  'probe',
  'reaper',
  'trial',
] as const;

export type OwnContainer = (typeof ownContainers)[number];

/**
 * Merges as a strategic merge patch does, with two differences: tolerations are added to ours, which
 * our placement needs, and a container without a name stands for every container. Idempotent.
 */
export function patchedTemplate(template: JsonMap, patch: PodPatch): JsonMap {
  const { containers, tolerations, imagePullSecrets, ...fields } = patch.spec ?? {};
  const spec = asMap(template.spec);
  const added = Object.entries({ tolerations, imagePullSecrets })
    .filter(([, items]) => asList(items).length > 0)
    .map(([key, items]) => [key, union(asList(spec[key]), asList(items))]);
  return {
    ...template,
    metadata: merged(template.metadata, patch.metadata ?? {}),
    spec: {
      ...merged(spec, fields),
      ...Object.fromEntries(added),
      containers: asList(spec.containers).map((container) =>
        patchedContainer(asMap(container), asList(containers).map(asMap)),
      ),
    },
  };
}

function union(ours: readonly unknown[], theirs: readonly unknown[]): readonly unknown[] {
  return [...new Map([...ours, ...theirs].map((item) => [JSON.stringify(item), item])).values()];
}

function patchedContainer(container: JsonMap, patches: readonly JsonMap[]): JsonMap {
  return [
    ...patches.filter(({ name }) => name === undefined),
    ...patches.filter(({ name }) => name === container.name),
  ].reduce((result, { resources }) => withResources(result, asMap(resources)), container);
}

/** A request above its limit is invalid, so of the two, the one that is not given yields. */
export function withResources(container: JsonMap, given: JsonMap): JsonMap {
  const resources = merged(container.resources, given);
  const requests = { ...asMap(resources.requests) };
  const limits = { ...asMap(resources.limits) };
  for (const [name, request] of Object.entries(requests)) {
    const limit = quantityOf(limits[name]);
    if (limit === null || (quantityOf(request) ?? 0n) <= limit) continue;
    if (name in asMap(given.limits)) requests[name] = limits[name];
    else limits[name] = request;
  }
  return {
    ...container,
    resources: {
      ...(Object.keys(requests).length > 0 && { requests }),
      ...(Object.keys(limits).length > 0 && { limits }),
    },
  };
}
