/** The version of a server, as far as its image's name tells it, and what depends on it. */

import { X509Certificate } from 'node:crypto';
import { posix } from 'node:path';
import { parseImageName } from '../../kube/image-name.ts';
import { mountAt } from '../../kube/resolved/mounts.ts';
import type { Origin } from '../../kube/resolved/origin.ts';
import { directiveValue } from '../../model/directives.ts';
import { asMap } from '../../model/json-value.ts';
import type { ChangedDefault, Setting } from '../../redis/changed-defaults.ts';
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
import { likelyLines, linesIn } from './likely.ts';
import { type Server, settingValue } from './server.ts';
import { fileAt } from './trace.ts';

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

export interface Exposure {
  /** `likely` lacks one fact that the manifests do not show. With `open`, only a run can tell. */
  readonly certainty: 'sure' | 'likely' | 'open';
  /** What to change, if that is not the setting in `when`. */
  readonly origin?: Origin;
}

/** Null where the set-up is safe. `watched` are a Sentinel's servers. */
type Condition = (server: Server, watched: readonly Server[]) => Exposure | null;

const open: Exposure = { certainty: 'open' };

/** The runtime creates the folder of a single mounted file for root, unless the image has it. */
const folderUnwritable: Condition = ({ container, settings: { file } }) => {
  const own = file?.startsWith('/') ? mountAt(container, file) : null;
  // Every release refuses a read-only file.
  if (own === null || own.path !== file || own.readOnly) return null;
  const folder = posix.dirname(file);
  const { runAsUser, readOnlyRootFilesystem } = {
    ...asMap(container.pod.securityContext),
    ...asMap(container.spec.securityContext),
  };
  const around = mountAt(container, folder);
  const isOfImage = ['/data', '/tmp'].includes(folder);
  if (around ? around.readOnly : readOnlyRootFilesystem === true)
    return { certainty: folder === '/data' && !around ? 'likely' : 'sure', origin: own.entry };
  return !around && runAsUser && !isOfImage ? { certainty: 'likely', origin: own.entry } : null;
};

/** The addresses in a certificate that a pod can have; null when it cannot be read. */
function podAddressesIn(server: Server): readonly string[] | null {
  const file = fileAt(server.container, settingValue(server, 'tls-cert-file') ?? '');
  try {
    const names = new X509Certificate(file?.text ?? '').subjectAltName?.split(', ') ?? [];
    return names.filter((name) => /^IP Address:(?!127\.|0:0:0:0:0:0:0:1$)/.test(name));
  } catch {
    return null;
  }
}

/** A peer that announces no name is dialled at its pod's address. */
const certificateLacksAddress: Condition = (sentinel, watched) => {
  if (sentinel.setting('tls-expected-peer-name').state !== 'default') return open;
  const dialledByAddress = [sentinel, ...watched].filter((one) => {
    const announced = one.setting(
      one === sentinel ? 'sentinel announce-ip' : 'replica-announce-ip',
    );
    const isAddress =
      announced.state === 'set' ? announced.isPodAddress : announced.state === 'default';
    return isAddress && one.replicas !== 1;
  });
  const carried = dialledByAddress.map(podAddressesIn);
  if (carried.some((addresses) => addresses?.length === 0)) return { certainty: 'sure' };
  return carried.includes(null) ? { certainty: 'likely' } : open;
};

/** A line for the default user replaces all its rights. Rules count from left to right. */
const defaultUserLacksRights: Condition = (server) => {
  const path = settingValue(server, 'aclfile');
  const file = fileAt(server.container, path ?? '');
  const lines = file ? linesIn(file, 'user') : likelyLines(server, 'user');
  const line = lines.findLast(({ words }) => words[0] === 'default');
  if (line === undefined || line.words.includes(null)) return null;
  const last = (pattern: RegExp) => line.words.findLastIndex((rule) => pattern.test(rule ?? ''));
  const noKeys = last(/^reset(keys)?$/);
  const noCommands = last(/^(reset|nocommands|-@(all|write))$/);
  const hasAll =
    last(/^(allkeys|~\*|%RW~\*)$/) > noKeys && last(/^(allcommands|\+@(all|write))$/) > noCommands;
  const hasSome = last(/^(allkeys$|[~%(])/) > noKeys && last(/^(allcommands$|[+(])/) > noCommands;
  // The rights of a user that is on may cover all that is written.
  if (hasAll || (hasSome && last(/^on$/) > last(/^(off|reset)$/))) return null;
  const isRead = file !== undefined || server.setting('user').state === 'set';
  return { certainty: isRead && !hasSome ? 'sure' : 'likely', origin: line.origin };
};

const conditions: Readonly<Record<NonNullable<ChangedDefault['given']>, Condition>> = {
  'folder-unwritable': folderUnwritable,
  'certificate-lacks-address': certificateLacksAddress,
  'default-user-lacks-rights': defaultUserLacksRights,
};

/**
 * How surely the server meets a default, on a release that has it; null if it does not.
 * @param mayBeSet whether something could set a directive that the manifests hide
 */
export function exposureTo(
  server: Server,
  { of, when, unless = [], optOut, given }: ChangedDefault,
  { watched = [], mayBeSet }: { watched?: readonly Server[]; mayBeSet?(name: string): boolean },
): Exposure | null {
  const isOn = ([name, value]: Setting): boolean => {
    const [own, wanted] = [settingValue(server, name), directiveValue(name, value)];
    if (own !== null || !mayBeSet) return own === wanted;
    const written = server.settings.directives.findLast((one) => one.name === name);
    // A script may write the line in a branch, which gives no directive.
    return written
      ? directiveValue(name, written.words[0]) === wanted
      : mayBeSet(`${name} ${value}`);
  };
  const isOff = ([name, value]: Setting): boolean => {
    const own = settingValue(server, name);
    return own === null ? mayBeSet?.(name) === false : own !== directiveValue(name, value);
  };
  if (server.kind !== of || (when && !isOn(when))) return null;
  if (!unless.every(isOff) || (optOut && !isOff(optOut))) return null;
  return given ? conditions[given](server, watched) : { certainty: 'sure' };
}
