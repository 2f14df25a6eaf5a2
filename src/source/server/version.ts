/** The version of a server, as far as the name of its image tells it. */
import { parseImageName } from '../../kube/image-name.ts';
import { hasTrait, knows, releases, type Trait } from '../../redis/versions.ts';
import { type Server, settingValue } from './server.ts';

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

/** The last minor version of each series of Redis that has ended. */
const lastMinors: Readonly<Record<number, number>> = { 3: 2, 4: 0, 5: 0, 6: 2, 7: 4 };
/** A lower number in a tag is the version of somebody's own image. */
const firstMajors = { redis: 3, valkey: 7 } as const;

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

/** Whether every release that a pull can give has the trait. Valkey began as Redis 7.2. */
export function surelyHas(server: Server, trait: Trait): boolean {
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

/** Whether a `save` rule is in force; null when that is not known. */
export function takesSnapshots(server: Server): boolean | null {
  const newest = imageVersionOf(server)?.newest;
  // Before 6.2, any argument ends the default rules (redis/redis#5629).
  const isReset =
    newest &&
    !hasTrait({ family: 'redis', version: newest.join('.') }, 'keeps-default-saves') &&
    Number(server.launch?.words.length) > 1 &&
    server.settings.get('save').state === 'default';
  const save = settingValue(server, 'save', isReset ? '' : '3600');
  return save === '' ? false : /^\d/.test(save ?? '') || null;
}

/** Valkey left the numbers from 12 to 79 to Redis, and reads none of those. */
const lastSharedFormat = 11;

/** What a later release reads is not known. */
const firstUnknown = { redis: [8, 9], valkey: [9, 2] } as const;

function rdbFormatOf(family: ImageVersion['family'], release: Release): number {
  const known = releases.filter((one) => knows({ family, version: release.join('.') }, one));
  return Math.max(0, ...known.map(({ rdbFormat = 0 }) => rdbFormat));
}

/** Whether `reader` surely refuses the RDB format that `writer` saves and sends to its replicas. */
export function refusesDataOf(reader: ImageVersion, writer: ImageVersion): boolean {
  const isKnown = (release: Release): boolean => !isAtLeast(release, firstUnknown[reader.family]);
  // Within a family, the new tag may only pin the release that a moving tag gave long ago.
  const isForeign =
    reader.family !== writer.family && rdbFormatOf(writer.family, writer.pulled) > lastSharedFormat;
  if (isForeign) return isKnown(reader.pulled);
  const written = rdbFormatOf(writer.family, writer.oldest);
  return isKnown(reader.newest) && written > rdbFormatOf(reader.family, reader.newest);
}
