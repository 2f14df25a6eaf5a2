/** The defaults that change what a release does with the same settings. */

import type { DirectiveName } from '../model/directives.ts';
import { isBefore, knows, type Release, type ServerVersion } from './versions.ts';

export type Setting = readonly [name: DirectiveName, value: 'yes' | 'no'];

/** What a changed default does, in words that follow "may" or "will". */
export const effects = {
  exit: 'exit at its start',
  'refuse-peers': 'refuse its replicas and the other Sentinels',
  'drop-transactions': 'lose the transactions of its append-only file at each start',
} as const;

/** What some releases do to a set-up that works on others. */
export interface ChangedDefault extends Pick<Release, 'redis' | 'valkey'> {
  /** The first release of each series that no longer does it. Later series do not either. */
  readonly endedIn?: Readonly<Record<ServerVersion['family'], readonly string[]>>;
  readonly of: 'data' | 'sentinel';
  readonly effect: keyof typeof effects;
  /** The set-up meets it with this setting, without those in `unless`, and where `given` holds. */
  readonly when?: Setting;
  readonly unless?: readonly Setting[];
  readonly given?: 'folder-unwritable' | 'certificate-lacks-address' | 'default-user-lacks-rights';
  /** Completes "because". */
  readonly because: string;
  /** One sentence without a final period. */
  readonly cure: string;
  /** Restores what other releases do. They refuse this option. */
  readonly optOut?: Setting;
  /** A line that cures it in every release. */
  readonly cureLine?: string;
}

const protectedBus = {
  redis: '8.12',
  of: 'data',
  effect: 'exit',
  when: ['cluster-enabled', 'yes'],
  unless: [['tls-cluster', 'yes']],
  because: 'its cluster bus has no TLS',
  cure: 'Set tls-cluster yes, or set cluster-bus-port-protected-mode no and pin the image to Redis 8.12, because older versions refuse that option',
  optOut: ['cluster-bus-port-protected-mode', 'no'],
} as const satisfies ChangedDefault;

/** sentinel.c, sentinelCheckConfigFile. */
export const writableFolder = {
  valkey: '9.2',
  of: 'sentinel',
  effect: 'exit',
  given: 'folder-unwritable',
  because: 'it may not write to the folder of its configuration file',
  cure: "Mount a writable volume at the folder of the Sentinel's file, and not the file alone, because a Sentinel saves its state through a new file beside it",
} as const satisfies ChangedDefault;

/** sentinel.c, instanceLinkNegotiateTLS. */
export const verifiedPeers = {
  redis: '8.12',
  of: 'sentinel',
  effect: 'refuse-peers',
  when: ['tls-replication', 'yes'],
  given: 'certificate-lacks-address',
  because: "it requires each peer's certificate to carry the address that it dials",
  cure: 'Set tls-expected-peer-name on the Sentinels to a DNS name that every certificate carries, or set sentinel tls-verify-hostnames no; versions before Redis 8.10 refuse the first option, and those before 8.12 the second',
  optOut: ['sentinel tls-verify-hostnames', 'no'],
} as const satisfies ChangedDefault;

/** multi.c, execCommand: the client that loads the file is the default user, and EXEC checks its rights. */
export const checkedReplay = {
  redis: '7.0',
  valkey: '7.2',
  endedIn: { redis: ['8.4.4'], valkey: ['7.2.15', '8.0.11', '8.1.10', '9.0.6', '9.1.2'] },
  of: 'data',
  effect: 'drop-transactions',
  when: ['appendonly', 'yes'],
  given: 'default-user-lacks-rights',
  because: "it replays them with the default user's rights, which the ACL takes away",
  cure: 'Give the default user every right while it stays off, so that nobody can log in as it, or upgrade to Redis 8.4.4, or to the latest patch release of any Valkey',
  cureLine: 'user default off ~* &* +@all',
} as const satisfies ChangedDefault;

export const changedDefaults: readonly ChangedDefault[] = [
  protectedBus,
  writableFolder,
  verifiedPeers,
  checkedReplay,
];

/** Null when that depends on a patch release, which the version does not name. */
export function hasDefault(of: ServerVersion, change: ChangedDefault): boolean | null {
  const ends = change.endedIn?.[of.family];
  if (!knows(of, change) || ends === undefined) return knows(of, change);
  if (of.version === null) return false;
  const [major, minor, patch] = of.version.split('.');
  const end = ends.find((one) => one.startsWith(`${major}.${minor}.`));
  if (end === undefined) return isBefore(of.version, ends[0] ?? '');
  return patch === undefined ? null : Number(patch) < Number(end.split('.')[2]);
}

/** The changed defaults that `version` surely has, and that `other` surely lacks. */
export function defaultsOnlyIn(
  version: ServerVersion,
  other: ServerVersion,
): readonly ChangedDefault[] {
  return changedDefaults.filter(
    (one) => hasDefault(version, one) === true && hasDefault(other, one) === false,
  );
}
