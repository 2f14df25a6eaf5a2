import { isDeepStrictEqual } from 'node:util';
import { parseImageName } from '../../kube/image-name.ts';
import { isPullSecret } from '../../kube/images.ts';
import { allImagesOf } from '../../kube/original-image.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { nameOf } from './rollout.ts';

export interface NewImages {
  /** The images that a change brings, each with the former images that it is compared with. */
  readonly brought: ReadonlyMap<string, readonly string[]>;
  /** The pull secrets that the change removes or alters. */
  readonly formerLogins: readonly KubeObject[];
}

/** An image's registry, or its owner on Docker Hub. */
export function imageSource(image: string): string | undefined {
  return parseImageName(image).name.split('/')[0];
}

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
  const known = allImagesOf(before);
  const [old, next] = [new Map(imagesByPlace(before)), imagesByPlace(after)];
  const added = [...allImagesOf(after)].filter((image) => !known.has(image));
  const brought = new Map(
    added.map((image) => {
      const former = next.flatMap(([place, own]) => (own === image && old.get(place)) || []);
      const related = [...known].filter((other) => imageSource(other) === imageSource(image));
      return [image, former.length > 0 ? [...new Set(former)] : related];
    }),
  );
  const logins = after.filter(isPullSecret).map(textsByKey);
  const formerLogins = before
    .filter(isPullSecret)
    .filter((one) => !logins.some((login) => isDeepStrictEqual(login, textsByKey(one))));
  return { brought, formerLogins };
}
