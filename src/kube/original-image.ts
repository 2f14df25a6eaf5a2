/** Which public image is behind a mirror's copy or a withdrawn tag. Pure. */

import { asList, asMap, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { isProgramPath, parseImageName } from './image-name.ts';
import { withAllImages } from './images.ts';
import { type Container, containersOf } from './resolved/pod.ts';

/** A host or folder that is named after Docker Hub, and so holds its official images. */
const hubMirror = /^(library|mirror\.gcr\.io)$|docker[-._]?(io|hub|remote)/;
/** Bitnami made no legacy copy of these (bitnami/containers, issue 86251). */
const beforeDebian11 = /-debian-(\d|10)(-|$)/;

function hubName(image: string): string {
  return parseImageName(image).name.replace(/^registry-1\.docker\.io\//, '');
}

/**
 * The repository on Docker Hub that an image's path shows: an official image, Valkey's or one of
 * Bitnami's. The last name shows nothing, because a vendor's `redis` may start in its own way.
 */
export function publicRepository(image: string): string | null {
  if (isProgramPath(image)) return null;
  const path = hubName(image).split('/');
  const [last = '', folder] = path.toReversed();
  if (folder === undefined) return last;
  if (/^bitnami(legacy|secure)?$/.test(folder)) return `${folder}/${last}`;
  if (/^valkey(-io)?$/.test(folder) && last === 'valkey') return 'valkey/valkey';
  const hasHost = /[.:]|^localhost$/.test(path[0] ?? '');
  return folder === 'library' || (hasHost && hubMirror.test(folder)) ? last : null;
}

/** The name of one of Bitnami's images in any registry, such as `redis-sentinel`. */
export function bitnamiProduct(image: string): string | null {
  return /^bitnami\w*\/(.+)/.exec(publicRepository(image) ?? '')?.[1] ?? null;
}

function isVersion(tag: string | null): boolean {
  return /^\d[\w.-]*$/.test(tag ?? '');
}

/** Whether this is one of the version tags that Bitnami took off Docker Hub. */
export function isWithdrawn(image: string): boolean {
  const { tag, digest } = parseImageName(image);
  // A digest is pulled whatever its tag says.
  return /^bitnami\/[\w-]+$/.test(hubName(image)) && isVersion(tag) && digest === null;
}

/**
 * The public image with the same content, tag and digest; null if none is known, or if `image` is it.
 * @param isPlain whether every container with this image passes `startsPlainly`
 */
export function originalOf(image: string, isPlain = false): string | null {
  const { tag, digest } = parseImageName(image);
  const shown =
    publicRepository(image) ??
    (isPlain ? officialServer(image) : null) ??
    mirroredRepository(image);
  const name = isVersion(tag) ? shown?.replace(/^bitnami\//, 'bitnamilegacy/') : shown;
  if (!name || name === hubName(image)) return null;
  if (name.startsWith('bitnamilegacy/') && beforeDebian11.test(tag ?? '')) return null;
  return `${name}${tag === null ? '' : `:${tag}`}${digest === null ? '' : `@${digest}`}`;
}

/**
 * The `OWNER/NAME` that a mirror's image copies. It is known below a folder that is named after
 * Docker Hub, and for Redis's exporter in any registry.
 */
function mirroredRepository(image: string): string | null {
  const path = hubName(image).split('/');
  const repository = path.slice(-2).join('/');
  // A host of such a name may also hold a team's own images, whose owner is a stranger on the Hub.
  const isInHubFolder = path.length > 3 && hubMirror.test(path.at(-3) ?? '');
  const isCopy = isInHubFolder || repository === 'oliver006/redis_exporter';
  return isCopy && !isProgramPath(image) ? repository : null;
}

function officialServer(image: string): string | null {
  const last = isProgramPath(image) ? null : hubName(image).split('/').at(-1);
  return last === 'redis' ? last : last === 'valkey' ? 'valkey/valkey' : null;
}

/**
 * Whether the container needs nothing of its image but the server. Without a command and options,
 * the image's entry point decides what starts.
 */
export function startsPlainly({ spec, mounts }: Container): boolean {
  const words = [...asList(spec.command), ...asList(spec.args)].map(String);
  const [first = ''] = words;
  const program = /^(?:\/usr\/local\/bin\/)?(redis|valkey)-(?:server|sentinel)$/.exec(first)?.[1];
  const isOption = asList(spec.command).length === 0 && /^-|\.conf$/.test(first);
  // Valkey's image has Redis's programs as links, but not the reverse.
  if (program === 'valkey' && officialServer(String(spec.image)) === 'redis') return false;
  const { startupProbe, readinessProbe, livenessProbe, lifecycle } = spec;
  const called = [startupProbe, readinessProbe, livenessProbe, ...Object.values(asMap(lifecycle))]
    .flatMap((action) => asList(valueAt(action, ['exec', 'command'])))
    .map(String);
  const files = [...words, ...called].join(' ').match(/[\w./-]+\.(conf|acl|so|sh)\b/g) ?? [];
  const isMounted = (file: string): boolean =>
    mounts.some(({ path }) => `${file}/`.startsWith(path.replace(/\/?$/, '/')));
  return (program !== undefined || isOption) && files.every(isMounted);
}

/** The original of each image of the objects that has one. */
export function originalsIn(objects: readonly KubeObject[]): ReadonlyMap<string, string> {
  const originals = new Map<string, string>();
  const isPlain = (image: string): boolean => {
    const users = objects
      .flatMap((object) => containersOf(objects, object))
      .filter(({ spec }) => spec.image === image);
    return users.length > 0 && users.every(startsPlainly);
  };
  for (const image of allImagesOf(objects)) {
    // Resolving the containers takes time, and only few images need it.
    const ifPlain = originalOf(image, true);
    const original = ifPlain === originalOf(image) ? ifPlain : originalOf(image, isPlain(image));
    if (original) originals.set(image, original);
  }
  return originals;
}

/** The images of pods and of custom resources. */
export function allImagesOf(objects: readonly KubeObject[]): ReadonlySet<string> {
  const images = new Set<string>();
  for (const object of objects) {
    withAllImages(object, (image) => {
      images.add(image);
      return image;
    });
  }
  return images;
}

/** Whether the image's entry point only starts the server, in /data. */
export function isPlainImage(image: string): boolean {
  return /^(redis|valkey\/valkey)$/.test(publicRepository(image) ?? '');
}
