/** The fields of Redis's objects in which a placeholder changes nothing about Redis. */

import { containersIn } from '../../kube/resolved/containers.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import { asList, asMap, fieldAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { textsIn } from '../select/object-facts.ts';
import { plainImage } from '../server/images.ts';
import { serversOf } from '../server/server.ts';

/** A copy for comparisons, without the variables and annotations that nothing reads. */
export function withoutUnreadFields(given: readonly KubeObject[]): readonly KubeObject[] {
  const objects = structuredClone(given);
  const texts = textsIn(objects.map((one) => [one.spec, [...textsByKey(one).values()]]));
  const isMentioned = (name: string) =>
    texts.some((text) => text !== name && text.split(/\W/).includes(name));
  // Any other image, or a script that the source lacks, may read any variable.
  // The list is copied, because a list's pods stay resolved after the changes below.
  const transparent = serversOf([...objects])
    .filter(
      ({ container, start }) => start.isComplete && plainImage.test(String(container.spec.image)),
    )
    .map(({ container }) => container.spec);
  for (const { spec } of objects.flatMap((one) => containersIn(one))) {
    const mayBeSetting = (name: string) =>
      transparent.includes(spec) ? /^(REDIS|VALKEY)/.test(name) : name !== 'TZ';
    const isRead = (name: string) => mayBeSetting(name) || isMentioned(name);
    Object.assign(spec, { env: asList(spec.env).filter((one) => isRead(String(asMap(one).name))) });
  }
  // The downward API hands annotations to a container.
  if (texts.some((text) => text.includes('metadata.annotations'))) return objects;
  for (const one of objects) {
    const metadata =
      one.kind === 'Service' ? one.metadata : fieldAt(one, ['spec', 'template', 'metadata']);
    if (metadata) Object.assign(metadata, { annotations: {} });
  }
  return objects;
}
