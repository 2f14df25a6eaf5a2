import { isDeepStrictEqual } from 'node:util';
import { findFault } from '../../fault/catalogue.ts';
import { parseImageName } from '../../kube/image-name.ts';
import { isPullSecret, mappedImage } from '../../kube/images.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { allImagesOf, originalOf, startsPlainly } from '../../kube/original-image.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { textsByKey } from '../../kube/resolved/objects.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import { mapsIn } from '../../kube/specs.ts';
import { stepsOf } from '../../model/fault-step.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { nameOf } from './rollout.ts';

/** The image of a container that runs a data server or a Sentinel, as the manifests name it. */
export interface ServerImage {
  /** By `nameOf`. */
  readonly workload: string;
  readonly role: 'server' | 'sentinel';
  readonly image: string;
  /** Whether the container needs nothing of its image but the server. */
  readonly isPlain: boolean;
}

/** A fault gives a server another image. */
export interface ImageChange {
  readonly workload: string;
  readonly from: string;
  readonly to: string;
  /** The two images after `--image`, or their public originals. */
  readonly running: readonly [string, string];
  /** The flag, up to its `=`, that replaces the new image. */
  readonly flag: string;
}

/** @param ports the servers' ports by container, as in `Setup` */
export function serverImages(
  workloads: readonly KubeObject[],
  ports: ReadonlyMap<string, number>,
  role: ServerImage['role'],
): readonly ServerImage[] {
  return workloads.flatMap((workload) =>
    containersOf(workloads, workload)
      .filter(({ name }) => ports.has(`${workload.metadata.name}/${name}`))
      .map((container) => ({
        workload: nameOf(workload),
        role,
        image: String(container.spec.image),
        isPlain: startsPlainly(container),
      })),
  );
}

/** The changes of `--to-image`, if the plan has a fault that applies them. */
export function changesByToImages(
  { setup, faults }: Plan,
  servers: readonly ServerImage[],
): readonly ImageChange[] {
  if (!stepsOf(faults).some(({ fault }) => findFault(fault).rollsTo === 'to-images')) return [];
  return servers.flatMap(({ workload, role, image, isPlain }): ImageChange[] => {
    const from = mappedImage(setup.images, image);
    const to = mappedImage(faults.toImages ?? [], from);
    if (role !== 'server' || isSameImage(from, to)) return [];
    return [
      {
        workload,
        from,
        to,
        running: [asRun(from, isPlain), asRun(to, isPlain)],
        flag: `--to-image ${from}`,
      },
    ];
  });
}

/** The changes from one set-up to the next. */
export function changesBetween(
  { setup }: Plan,
  before: readonly ServerImage[],
  after: readonly ServerImage[],
): readonly ImageChange[] {
  return after.flatMap(({ workload, role, image: to, isPlain }): ImageChange[] => {
    const old = before.find((server) => server.workload === workload && server.role === role);
    if (old === undefined || isSameImage(old.image, to)) return [];
    const from = old.image;
    const running = [
      asRun(mappedImage(setup.images, from), old.isPlain),
      asRun(mappedImage(setup.images, to), isPlain),
    ] as const;
    return [{ workload, from, to, running, flag: `--image ${to}` }];
  });
}

function asRun(image: string, isPlain: boolean): string {
  return originalOf(image, isPlain) ?? image;
}

function isSameImage(one: string, other: string): boolean {
  return isDeepStrictEqual(parseImageName(one), parseImageName(other));
}

/** One line for each new image that `--image` replaces with the same as the old one. */
export function hiddenImages(
  { setup: { images } }: Plan,
  first: readonly KubeObject[],
  next: readonly KubeObject[],
): readonly string[] {
  return next.flatMap((object) => {
    const called = objectName(object);
    const before = first.filter((one) => objectName(one) === called).flatMap(mapsIn);
    return mapsIn(object).flatMap(({ name, image: to }) => {
      // A custom resource may have several images without a name.
      const old = before.flatMap((one) =>
        one.name === name && typeof one.image === 'string' ? one.image : [],
      );
      if (typeof to !== 'string' || old.includes(to)) return [];
      const from = old.find((one) => mappedImage(images, one) === mappedImage(images, to));
      return from === undefined
        ? []
        : `${called} changes from image ${from} to ${to}, but --image runs the same for both; give each its own --image to test that change`;
    });
  });
}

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
