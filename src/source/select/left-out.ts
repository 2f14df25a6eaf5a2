/** What can change Redis in production although `--only-redis` does not deploy it. */

import { selectedBy, selectsPodsOf } from '../../kube/pod-selectors.ts';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { indexSource, isWorkload } from '../../kube/resolved/objects.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asList, asMap, textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { suppliesSecret } from './closure.ts';
import { namedObjects, podReferences, selectorOf } from './related-objects.ts';

export interface SplitSource {
  readonly objects: readonly KubeObject[];
  readonly leftOut?: readonly KubeObject[] | undefined;
}

export function allObjects({ objects, leftOut = [] }: SplitSource): readonly KubeObject[] {
  return [...objects, ...leftOut];
}

/** A run asks for the routes of one source many times, and an index keeps its resolved pods. */
const wholes = new WeakMap<
  SplitSource['objects'],
  Pick<SplitSource, 'leftOut'> & { index: SourceIndex }
>();

export function indexWhole({ objects, leftOut }: SplitSource): SourceIndex {
  const known = wholes.get(objects);
  if (known && known.leftOut === leftOut) return known.index;
  const index = indexSource(
    allObjects({ objects, leftOut }),
    ({ metadata }) => metadata.namespace || null,
  );
  wholes.set(objects, { leftOut, index });
  return index;
}

/** The resources from which a controller or a driver makes this Secret. */
export function suppliersOf(index: SourceIndex, near: KubeObject, secret: string): KubeObject[] {
  const syncs = ({ spec }: KubeObject): boolean =>
    asList(asMap(spec).secretObjects).some((one) => asMap(one).secretName === secret);
  return index.around(near).filter((one) => suppliesSecret(one, secret) || syncs(one));
}

/** The objects that are left out, but select a kept one or are named by one. */
export function relatedLeftOut(source: SplitSource): readonly KubeObject[] {
  const { objects, leftOut = [] } = source;
  const index = indexWhole(source);
  const named = new Set(objects);
  // The loop also visits what it adds, such as the store that an ExternalSecret names.
  for (const object of named) for (const one of namedBy(index, object)) named.add(one);
  return leftOut.filter(
    (object) => !isWorkload(object) && (named.has(object) || selectsAny(index, object, objects)),
  );
}

function namedBy(index: SourceIndex, object: KubeObject): readonly KubeObject[] {
  const texts = textsIn(object.spec);
  const secrets = isWorkload(object)
    ? podReferences(object).flatMap(({ kind, name }) => (kind === 'Secret' ? name : []))
    : texts.filter(() => isCustomResource(object));
  return [
    ...namedObjects(index, object),
    ...secrets.flatMap((name) => suppliersOf(index, object, name)),
    ...texts.flatMap((name) => index.named(object, 'SecretProviderClass', name)),
  ];
}

/** An autoscaler selects its target by name, and a mesh's rule by host. */
function selectsAny(index: SourceIndex, object: KubeObject, kept: readonly KubeObject[]): boolean {
  const selector = selectorOf(object);
  const selected = selectedBy(index, object, selector);
  const { targetRef, scaleTargetRef, host, hosts } = asMap(object.spec);
  const names = [
    asMap(targetRef ?? scaleTargetRef).name,
    ...textsIn([host, hosts]).map((one) => one.split('.')[0]),
  ];
  return kept.some(
    (one) =>
      index.areNear(one, object) &&
      (selected.includes(one) ||
        (one.kind !== 'Namespace' && names.includes(one.metadata.name)) ||
        (isCustomResource(one) && selectsPodsOf(one, selector))),
  );
}
