import { InfrastructureError } from '../../../../model/errors.ts';

/**
 * A server's family and version; the newest version when the tag does not say (`latest`, `alpine`).
 */
export interface ServerVersion {
  readonly family: 'redis' | 'valkey';
  readonly version: string | null;
}

/**
 * Options of redis.conf that an image's server knows and the local program in its place does not.
 */
export interface YoungerOptions {
  /** Options that do not affect the test: encodings, logs, statistics, speed. They are removed. */
  readonly leftOut: readonly string[];
  /** Those of `leftOut` that the local version knows, but that its build refuses. */
  readonly unbuilt?: readonly string[];
  /** Options that only have a new name; the old one is used. */
  readonly renamed: Readonly<Record<string, string>>;
  /** Options that change what clients or peers see, so they cannot be removed. */
  readonly telling: readonly string[];
}

interface Release {
  /**
   * The versions since which each server has the options; left out for never. Valkey began as Redis
   * 7.2.
   */
  readonly redis?: string;
  readonly valkey?: string;
  readonly leftOut?: string;
  readonly renamed?: Readonly<Record<string, string>>;
  /** Includes options that only got a new value. */
  readonly telling?: readonly string[];
}

/**
 * Where sources disagree by a minor version, the earlier one is used. Options of modules are not
 * included.
 */
const releases: readonly Release[] = [
  {
    redis: '6.2',
    valkey: '7.2',
    leftOut:
      'acl-pubsub-default client-query-buffer-limit crash-log-enabled crash-memcheck-enabled disable-thp lazyfree-lazy-user-flush oom-score-adj oom-score-adj-values proc-title-template sanitize-dump-payload set-proc-title',
  },
  {
    redis: '7.0',
    valkey: '7.2',
    leftOut:
      'aof-timestamp-enabled busy-reply-threshold cluster-allow-pubsubshard-when-down cluster-link-sendbuf-limit enable-debug-command enable-module-command enable-protected-configs hash-max-listpack-entries hash-max-listpack-value latency-tracking latency-tracking-info-percentiles list-max-listpack-size maxmemory-clients propagation-error-behavior repl-diskless-sync-max-replicas replica-ignore-disk-write-errors shutdown-timeout socket-mark-id zset-max-listpack-entries zset-max-listpack-value',
    telling: [
      'cluster-announce-hostname',
      'cluster-port',
      'cluster-preferred-endpoint-type',
      'shutdown-on-sigint',
      'shutdown-on-sigterm',
    ],
  },
  {
    redis: '7.2',
    valkey: '7.2',
    leftOut:
      'cluster-announce-human-nodename locale-collate set-max-listpack-entries set-max-listpack-value',
  },
  {
    redis: '7.4',
    valkey: '8.0',
    leftOut:
      'hide-user-data-from-log max-new-connections-per-cycle max-new-tls-connections-per-cycle',
  },
  {
    redis: '8.0',
    leftOut: 'cluster-compatibility-sample-ratio repl-rdb-channel replica-full-sync-buffer-limit',
  },
  { redis: '8.2', valkey: '8.0', leftOut: 'cluster-slot-stats-enabled' },
  {
    redis: '8.4',
    leftOut:
      'aof-load-corrupt-tail-max-size cluster-slot-migration-handoff-max-lag-bytes cluster-slot-migration-write-pause-timeout lookahead',
  },
  { redis: '8.12', leftOut: 'cluster-bus-port-protected-mode' },
  {
    valkey: '8.0',
    leftOut:
      'availability-zone dual-channel-replication-enabled events-per-io-thread extended-redis-compatibility prefetch-batch-max-size',
    renamed: { primaryauth: 'masterauth', primaryuser: 'masteruser' },
    telling: ['cluster-announce-client-ipv4', 'cluster-announce-client-ipv6'],
  },
  {
    valkey: '8.1',
    leftOut:
      'active-defrag-cycle-us cluster-blacklist-ttl cluster-manual-failover-timeout cluster-ping-interval commandlog-execution-slower-than commandlog-large-reply-max-len commandlog-large-request-max-len commandlog-reply-larger-than commandlog-request-larger-than commandlog-slow-execution-max-len log-format log-timestamp-format rdb-version-check',
    telling: ['import-mode'],
  },
  {
    valkey: '9.0',
    leftOut: 'repl-mptcp',
    telling: ['cluster-databases', 'shutdown-on-sigterm failover'],
  },
];

/** The options that `asked` knows and `local` does not. */
export function youngerOptions(asked: ServerVersion, local: ServerVersion): YoungerOptions {
  const younger = releases.filter((release) => knows(asked, release) && !knows(local, release));
  return {
    leftOut: younger.flatMap(({ leftOut }) => leftOut?.split(' ') ?? []),
    renamed: Object.fromEntries(younger.flatMap(({ renamed }) => Object.entries(renamed ?? {}))),
    telling: younger.flatMap(({ telling }) => telling ?? []),
  };
}

export function knows(
  { family, version }: ServerVersion,
  release: Pick<Release, 'redis' | 'valkey'>,
): boolean {
  const since = release[family];
  return since !== undefined && (version === null || !isBefore(version, since));
}

/** `8` stands for any 8.x, so it is not before 8.1. */
export function isBefore(version: string, since: string): boolean {
  const [major = 0, minor = Number.POSITIVE_INFINITY] = version.split('.').map(Number);
  const [sinceMajor = 0, sinceMinor = 0] = since.split('.').map(Number);
  return major === sinceMajor ? minor < sinceMinor : major < sinceMajor;
}

/**
 * The new options that objects set, in files of their ConfigMaps and Secrets or as arguments.
 * @returns the options that will be removed
 * @throws InfrastructureError for an option without which the set-up would be another
 */
export function youngerOptionsIn(
  objects: readonly unknown[],
  { leftOut, telling }: YoungerOptions,
  image: string,
): readonly string[] {
  const text = JSON.stringify(objects);
  const isSet = (name: string) =>
    new RegExp(String.raw`(?:"|\\n|--)(?:[ \t]|\\t)*${name}(?=[ "]|\\[nrt])`, 'i').test(text);
  const missing = telling.find(isSet);
  if (missing !== undefined) {
    throw new InfrastructureError(
      `${image}, which is too old for the option ${missing} of the manifests; name a newer server with --image NAME=/PATH/redis-server, or run with --provider kind`,
    );
  }
  return leftOut.filter(isSet);
}
