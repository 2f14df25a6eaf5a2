import { parseImageName } from '../../kube/image-name.ts';
import { allImagesOf } from '../../kube/original-image.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { nameOf } from './rollout.ts';

/** The images that a change brings, each with the former images that it is compared with. */
export type NewImages = ReadonlyMap<string, readonly string[]>;

/** A container that the change adds is compared with the former images of its registry or owner. */
export function newImagesBetween(
  before: readonly KubeObject[],
  after: readonly KubeObject[],
): NewImages {
  const imagesByPlace = (objects: readonly KubeObject[]): readonly (readonly [string, string])[] =>
    objects.flatMap((object) =>
      containersIn(object).map(
        ({ name, spec }) => [`${nameOf(object)}/${name}`, String(spec.image)] as const,
      ),
    );
  const sourceOf = (image: string): string | undefined => parseImageName(image).name.split('/')[0];
  const known = allImagesOf(before);
  const [old, next] = [new Map(imagesByPlace(before)), imagesByPlace(after)];
  const added = [...allImagesOf(after)].filter((image) => !known.has(image));
  return new Map(
    added.map((image) => {
      const former = next.flatMap(([place, own]) => (own === image && old.get(place)) || []);
      const related = [...known].filter((other) => sourceOf(other) === sourceOf(image));
      return [image, former.length > 0 ? [...new Set(former)] : related];
    }),
  );
}
