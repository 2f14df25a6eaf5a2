/** The version of a server, as far as the name of its image tells it. */
import { parseImageName } from '../../kube/image-name.ts';
import {
  firstMajors,
  hasTrait,
  isBeyondTable,
  knows,
  lastMinors,
  lastSharedFormat,
  releases,
  type ServerVersion,
  type Trait,
} from '../../redis/versions.ts';
import type { Server } from './server.ts';

/** A major and a minor version. */
export type Release = readonly [major: number, minor: number];

export interface ImageVersion {
  readonly family: 'redis' | 'valkey';
  /** `Redis 7.4`, as the tag has it. */
  readonly name: string;
  /** The oldest release that the tag ever stood for. */
  readonly oldest: Release;
  /** The oldest release that a pull can give now. */
  readonly pulled: Release;
  /** The newest release that the tag can stand for; infinite while the tag still moves. */
  readonly newest: Release;
}

/** Null for an image of another name, and for a tag that is no version of the server. */
export function imageVersionOf({ container }: Server): ImageVersion | null {
  const { name, tag, digest } = parseImageName(String(container.spec.image));
  const product = /(?:^|\/)(redis|valkey)(?:-cluster|-sentinel)?$/.exec(name)?.[1];
  if (product === undefined) return null;
  const family = product === 'redis' ? 'redis' : 'valkey';
  const title = family === 'redis' ? 'Redis' : 'Valkey';
  const open = Number.POSITIVE_INFINITY;
  if (digest === null && /^(latest|alpine[\d.]*|bookworm|trixie)$/.test(tag ?? 'latest')) {
    const oldest = [firstMajors[family], 0] as const;
    return { family, name: title, oldest, pulled: [8, 0], newest: [open, open] };
  }
  const [, majorText, minorText] =
    /^v?(\d{1,2})(?:\.(\d+)(?:\.\d+)?)?(?:-|$)/.exec(tag ?? '') ?? [];
  const major = Number(majorText);
  if (!(major >= firstMajors[family])) return null;
  if (minorText !== undefined) {
    const exact = [major, Number(minorText)] as const;
    const named = `${title} ${exact.join('.')}`;
    return { family, name: named, oldest: exact, pulled: exact, newest: exact };
  }
  const last = family === 'redis' ? lastMinors[major] : undefined;
  return {
    family,
    name: `${title} ${major}`,
    oldest: [major, 0],
    pulled: [major, digest === null ? (last ?? 0) : 0],
    newest: [major, last ?? open],
  };
}

export function isAtLeast([major, minor]: Release, [sinceMajor, sinceMinor]: Release): boolean {
  return major === sinceMajor ? minor >= sinceMinor : major > sinceMajor;
}

/** Whether the tag has only ever stood for releases that the table does not cover. */
export function isUnknownRelease({ family, oldest }: ImageVersion): boolean {
  return isBeyondTable({ family, version: oldest.join('.') });
}

/** Whether every release that a pull can give has the trait. */
export function surelyHas(server: Server, trait: Trait): boolean {
  const image = imageVersionOf(server);
  return image !== null && !isUnknownRelease(image) && isAfterArrivalOf(server, trait);
}

/** Whether no pull can give a release from before the trait. Valkey began as Redis 7.2. */
export function isAfterArrivalOf(server: Server, trait: Trait): boolean {
  const image = imageVersionOf(server);
  if (image === null) return false;
  const { family, pulled } = image;
  const version = family === 'valkey' && !isAtLeast(pulled, [7, 2]) ? '7.2' : pulled.join('.');
  return hasTrait({ family, version }, trait);
}

/** Whether the server has no argument, and may lose its default snapshots with the first one. */
export function needsSaveFlags(server: Server): boolean {
  return server.launch?.words.length === 1 && !surelyHas(server, 'keeps-default-saves');
}

/** The newest release behind the server's tag, with its patch number if the tag has one. */
export function newestVersionOf(server: Server): ServerVersion | null {
  const image = imageVersionOf(server);
  if (image === null) return null;
  const { tag } = parseImageName(String(server.container.spec.image));
  const exact = /^v?(\d+\.\d+\.\d+)/.exec(tag ?? '')?.[1];
  const version = exact ?? (image.newest.filter(Number.isFinite).join('.') || null);
  return { family: image.family, version };
}

/** No release has a lower format than an earlier one, so this is the least for an unknown release. */
function rdbFormatOf(family: ImageVersion['family'], release: Release): number {
  const known = releases.filter((one) => knows({ family, version: release.join('.') }, one));
  return Math.max(0, ...known.map(({ rdbFormat = 0 }) => rdbFormat));
}

/**
 * Whether `reader` refuses the RDB format that `writer` saves and sends to its replicas; null when
 * that depends on a release that the table does not cover.
 */
export function refusesDataOf(reader: ImageVersion, writer: ImageVersion): boolean | null {
  const isSameFamily = reader.family === writer.family;
  if (!isSameFamily && rdbFormatOf(writer.family, writer.pulled) > lastSharedFormat)
    return isUnknownRelease(reader) || isUnknownRelease(writer) ? null : true;
  // Within a family, the new tag may only pin the release that a moving tag gave long ago.
  if (isSameFamily && isAtLeast(reader.newest, writer.oldest)) return false;
  const isKnown = !isUnknownRelease({ ...reader, oldest: reader.newest });
  const written = rdbFormatOf(writer.family, writer.oldest);
  if (isKnown && written > rdbFormatOf(reader.family, reader.newest)) return true;
  return isUnknownRelease(writer) ? null : false;
}
