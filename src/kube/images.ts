import { UsageError } from '../model/errors.ts';
import { isMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { type ImageName, isProgramPath, parseImageName } from './image-name.ts';
import { withSourceOf } from './manifest-source.ts';
import { withImages } from './pod-template.ts';
import { isCustomResource } from './scope.ts';

/** The image of our own pods. */
export const ownImage = 'node:26-slim';
/** The base of the Java clients' images. No manifest names it, so a mapping from it is always valid. */
export const jreImage = 'eclipse-temurin:25-jre';

/** `--image FROM=TO`. */
export interface ImagePair {
  readonly from: string;
  readonly to: string;
}

/** An image that was replaced. */
interface ImageUse extends ImagePair {
  /** The image as the manifest had it. */
  readonly image: string;
}

/**
 * Runs the same manifests with other images. An exact `name:tag` wins over a name alone, which
 * stands for all its tags; `docker.io/library/` makes no difference. When neither side of a pair
 * has a tag, the manifest's tag stays (for a mirror: `redis=mirror.example/redis`).
 * @throws UsageError for a pair that matches no image, naming the images that there are
 */
export function mapImages(
  objects: readonly KubeObject[],
  pairs: readonly ImagePair[],
  { allowUnused = false } = {},
): { objects: KubeObject[]; used: ImageUse[] } {
  const rules = pairs.map((pair) => ({ pair, from: parseImageName(pair.from) }));
  for (const [index, rule] of rules.entries()) {
    if (rules.slice(0, index).some(({ from }) => sameImage(from, rule.from))) {
      throw new UsageError(
        `image ${rule.pair.from} is mapped twice; remove one of the two mappings`,
      );
    }
  }
  const used = new Map<string, ImageUse>();
  const present = new Set<string>();
  const mapped = objects.map((object) => {
    const change = (image: string): string => {
      present.add(image);
      const use = useOf(pairs, image);
      if (use !== null) used.set(`${use.from} ${image}`, use);
      return use?.to ?? image;
    };
    return withSourceOf(withAllImages(object, change), object);
  });
  for (const { pair } of rules) {
    if (useOf([pair], jreImage) !== null) continue;
    if (allowUnused || [...used.values()].some((use) => use.from === pair.from)) continue;
    throw new UsageError(
      `image ${pair.from}=${pair.to} matches nothing; the manifests use ${[...present].sort().join(', ') || 'no image at all'}`,
    );
  }
  return { objects: mapped, used: [...used.values()] };
}

/** A copy with `change` applied to the images of its pods, or to those of a custom resource. */
export function withAllImages(object: KubeObject, change: (image: string) => string): KubeObject {
  if (!isCustomResource(object) || object.spec === undefined) return withImages(object, change);
  return { ...object, spec: withImageFields(object.spec, '', change) } as KubeObject;
}

/**
 * A custom resource has no fixed place for images. They are its fields `image` and `…Image`, as a
 * text or as `repository` and `tag`.
 */
function withImageFields(value: unknown, key: string, change: (image: string) => string): unknown {
  const isImage = /^image$|Image$/.test(key);
  if (typeof value === 'string') return isImage && value !== '' ? change(value) : value;
  if (Array.isArray(value)) return value.map((item) => withImageFields(item, '', change));
  if (!isMap(value)) return value;
  const { registry, repository, tag } = value;
  if (isImage && typeof repository === 'string' && typeof tag === 'string' && !registry) {
    const [, name, nextTag = 'latest'] =
      /^(.*?)(?::([^:/@]+(?:@.*)?))?$/.exec(change(`${repository}:${tag}`)) ?? [];
    return { ...value, repository: name, tag: nextTag };
  }
  return Object.fromEntries(
    Object.entries(value).map(([name, inner]) => [name, withImageFields(inner, name, change)]),
  );
}

/** The image for a pod of ours that is in no manifest. */
export function mappedOwnImage(pairs: readonly ImagePair[]): string {
  return mappedImage(pairs, ownImage);
}

/** What `--image` makes of an image that is in no manifest. */
export function mappedImage(pairs: readonly ImagePair[], image: string): string {
  return useOf(pairs, image)?.to ?? image;
}

function useOf(pairs: readonly ImagePair[], image: string): ImageUse | null {
  const parsed = parseImageName(image);
  const find = (matches: (from: ImageName) => boolean) =>
    pairs.find(({ from }) => matches(parseImageName(from)));
  const pair =
    find((from) => sameImage(from, parsed)) ??
    find((from) => !from.tag && !from.digest && from.name === parsed.name);
  if (!pair) return null;
  return { from: pair.from, to: targetOf(pair.to, parseImageName(pair.from), parsed), image };
}

function sameImage(a: ImageName, b: ImageName): boolean {
  return a.name === b.name && a.tag === b.tag && a.digest === b.digest;
}

function targetOf(to: string, from: ImageName, image: ImageName): string {
  const { tag, digest } = parseImageName(to);
  const keepTag =
    !isProgramPath(to) && !tag && !digest && !from.tag && !from.digest && image.tag !== null;
  return keepTag ? `${to}:${image.tag}` : to;
}

export function isPullSecret({ kind, type }: KubeObject): boolean {
  return kind === 'Secret' && /^kubernetes\.io\/docker(cfg|configjson)$/.test(String(type));
}

/** The default port of redis_exporter (Prometheus, "Default port allocations"). */
export const exporterPort = 9121;

export const exporterImage = /(^|\/)(redis|valkey)[-_]exporter(:|@|$)/;
