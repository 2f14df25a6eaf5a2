import { imageChanges, isBefore, type ServerVersion } from '../../../../redis/versions.ts';
import type { ImageBase, Match } from './image-match.ts';

/**
 * What differs between the versions of the official `redis` and `valkey/valkey` images. Bitnami's
 * images have neither a volume nor an init process.
 */
export interface ImageFacts {
  /** The image declares `VOLUME /data`, which is writable even if the root is not. */
  readonly hasDataVolume: boolean;
  /** The entry point runs below tini. A container's `command` replaces both. */
  readonly hasInit: boolean;
  /** The modes of the folders that the server's user owns, by their path below the root. */
  readonly ownedFolders: Readonly<Record<string, number>>;
}

/** Older Valkey images may be stricter, but when that changed is unknown. */
const ownedFolders = { redis: { data: 0o755 }, valkey: { data: 0o1777, 'run/valkey': 0o1777 } };

/** A tag such as `8.1`, `8` or `latest` stands for the newest version that fits it. */
export function imageFacts({ family, version }: ServerVersion): ImageFacts {
  const { volumeRemoved, initAdded } = imageChanges[family];
  return {
    hasDataVolume: !hasChange(version, volumeRemoved),
    hasInit: hasChange(version, initAdded),
    ownedFolders: ownedFolders[family],
  };
}

function hasChange(version: string | null, firstVersions: readonly string[]): boolean {
  if (version === null) return firstVersions.length > 0;
  const first = firstVersions.findLast((one) => !isBefore(version, one));
  if (first === undefined) return false;
  const patchOf = (text: string) => Number(text.split('.')[2] ?? Number.POSITIVE_INFINITY);
  const isLaterSeries = isBefore(first, version);
  return isLaterSeries || patchOf(version) >= patchOf(first);
}

/** A user of an image. */
export interface Account {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
  /** The name of the group, if that is not the user's. */
  readonly group?: string;
  readonly home: string;
}

/** The users of each base that scripts give files to, from Debian's base-passwd and Alpine's baselayout. */
const baseAccounts: Readonly<Record<ImageBase, readonly Account[]>> = {
  debian: [
    { name: 'daemon', uid: 1, gid: 1, home: '/usr/sbin' },
    { name: 'www-data', uid: 33, gid: 33, home: '/var/www' },
    { name: 'backup', uid: 34, gid: 34, home: '/var/backups' },
    { name: 'nobody', uid: 65_534, gid: 65_534, group: 'nogroup', home: '/nonexistent' },
  ],
  busybox: [
    { name: 'daemon', uid: 2, gid: 2, home: '/sbin' },
    { name: 'nobody', uid: 65_534, gid: 65_534, home: '/' },
  ],
};

/** The users of an image's Dockerfile and of its base. Alpine itself has a group 999, so the servers' is 1000. */
export function accountsOf({ family, busybox, program, bitnami }: Match): readonly Account[] {
  const server = { uid: 999, gid: busybox ? 1000 : 999, home: '/data' };
  const all = [
    { name: 'redis', ...server },
    { name: 'valkey', ...server },
    { name: 'node', uid: 1000, gid: 1000, home: '/home/node' },
    { name: 'haproxy', uid: 99, gid: 99, home: '/var/lib/haproxy' },
  ].sort((a, b) => Number(b.name === family) - Number(a.name === family));
  // The image behind a program's path is unknown, so its scripts may name any of these users.
  const own = program === null ? all.filter(({ name }) => name === family && !bitnami) : all;
  return [...own, ...baseAccounts[busybox ? 'busybox' : 'debian']];
}

/**
 * Whether the image's `sh -c SCRIPT` stays above the last command, and so keeps SIGTERM from that
 * command. Debian's always does. BusyBox's does if a line break follows the command, as in a YAML block.
 */
export function shellStays(base: ImageBase, script: string): boolean {
  return base === 'debian' || /^\n\s*(#|$)/.test(script.slice(script.lastIndexOf('\n')));
}
