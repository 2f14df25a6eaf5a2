import { asList, asMap, changeAt, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { withAllImages } from './images.ts';
import { withSourceOf } from './manifest-source.ts';
import { allImagesOf } from './original-image.ts';
import { imagesOf, podTemplatePath } from './pod-template.ts';

/** Holds the declared images, so that a move from one to its original still rolls the pods. */
const annotation = 'redis-k8s-chaos/declared-images';

/**
 * A copy that runs other images, which the kubelet pulls only where they are missing.
 * @param replacements by declared image; an image that is on the nodes may stand for itself
 */
export function withReplacedImages(
  object: KubeObject,
  replacements: ReadonlyMap<string, string>,
): KubeObject {
  if (![...allImagesOf([object])].some((image) => replacements.has(image))) return object;
  const declared = imagesOf(object).filter((image) => replacements.has(image));
  const path = podTemplatePath(object);
  let copy = object;
  if (path !== null) {
    for (const list of ['initContainers', 'containers']) {
      if (valueAt(object, [...path, 'spec', list]) == null) continue;
      copy = changeAt(copy, [...path, 'spec', list], (containers) =>
        asList(containers)
          .map(asMap)
          .map((container) =>
            declared.includes(String(container.image))
              ? { ...container, imagePullPolicy: 'IfNotPresent' }
              : container,
          ),
      ) as KubeObject;
    }
    copy = changeAt(copy, [...path, 'metadata'], (metadata) => ({
      ...asMap(metadata),
      annotations: { ...asMap(asMap(metadata).annotations), [annotation]: declared.join(',') },
    })) as KubeObject;
  }
  return withSourceOf(
    withAllImages(copy, (image) => replacements.get(image) ?? image),
    object,
  );
}
