/** What each version of a server accepts or demands, for lint, embedded and the choice of provider. */
import generated from './directives.json' with { type: 'json' };

/**
 * A server's family and version; the newest version when the tag does not say (`latest`, `alpine`).
 */
export interface ServerVersion {
  readonly family: 'redis' | 'valkey';
  readonly version: string | null;
}

/** A behaviour that no name of an option or a command shows. */
export type Trait =
  | 'keeps-default-saves'
  | 'resolve-hostnames'
  | 'strict-save-line'
  | 'stale-replica-refuses-ping'
  | 'rewrite-saves-modules'
  | 'image-has-modules'
  | 'image-drops-root'
  | 'keeps-unknown-options';

/** Flags of redis-cli, commands and options. In a name, `|` separates words and `*` is any text. */
export type Listed = 'flag' | 'command' | 'option';

/** What a release added. */
export interface Release extends Partial<Record<Listed, string>> {
  /** The first version of each family with these; left out for never. Valkey began as Redis 7.2. */
  readonly redis?: string;
  readonly valkey?: string;
  /** The listed names exist in this release, but may have been added earlier. */
  readonly orEarlier?: true;
  /** Options that do not affect a test. */
  readonly leftOut?: string;
  /** New names of old options. */
  readonly renamed?: Readonly<Record<string, string>>;
  /** Options, or new values of options, that change what clients or peers see. */
  readonly telling?: readonly string[];
  readonly traits?: readonly Trait[];
  /** RDB_VERSION of rdb.h. */
  readonly rdbFormat?: number;
}

/** The newest releases that the table covers. What depends on a later version is a doubt. */
export const knownUpTo = { redis: '8.12', valkey: '9.2' } as const;
/**
 * The names come from `--help`, `COMMAND DOCS`, `CONFIG GET *` and the options' choices in these
 * versions. The options of later releases come from their source, and their other lists may lack names.
 */
export const listedUpTo = { redis: '8.8', valkey: '9.1' } as const;
export const listedFrom = '6.0';
/** The only option of the listed versions that a later version rejects. */
export const removedOption = 'gopher-enabled';
/** The last minor version of each series of Redis that has ended. */
export const lastMinors: Readonly<Record<number, number>> = { 3: 2, 4: 0, 5: 0, 6: 2, 7: 4 };
/** A lower number in a tag is the version of a custom image. */
export const firstMajors = { redis: 3, valkey: 7 } as const;
/** Valkey left the RDB formats from 12 to 79 to Redis, and reads none of those. */
export const lastSharedFormat = 11;

/**
 * The first version of each series whose official image has a change; later series have it too. Valkey
 * publishes its current tags again when a Dockerfile changes, so these are the versions that were
 * current at its pull requests 84 and 162 (valkey-io/valkey-container).
 */
export const imageChanges = {
  redis: { volumeRemoved: ['8.6.0'], initAdded: [] },
  valkey: {
    volumeRemoved: ['7.2.10', '8.0.4', '8.1.3'],
    initAdded: ['7.2.14', '8.0.11', '8.1.10', '9.0.6', '9.1.2'],
  },
} as const;

/** The words of ACL LIST whose effect on a user's commands and passwords is known. */
export const knownAclWord =
  /^(?:on|off|nopass|(?:all|reset)(?:keys|channels|dbs)|(?:all|no)commands|(?:skip-)?sanitize-payload|db=.*|[-+#~%&].*)$/;

/** The flags of CLUSTER NODES and of a Sentinel's entries. */
export const knownFlags: ReadonlySet<string> = new Set(
  'myself master slave fail? fail handshake noaddr nofailover sentinel s_down o_down disconnected master_down failover_in_progress promoted reconf_sent reconf_inprog reconf_done force_failover script_kill_sent master_reboot coordinated_failover'.split(
    ' ',
  ),
);

/** Where sources disagree by a minor version, the earlier one is used. Modules are not included. */
export const releases: readonly Release[] = [
  { redis: '3.0', rdbFormat: 6 },
  { redis: '3.2', rdbFormat: 7 },
  { redis: '4.0', rdbFormat: 8 },
  { redis: '5.0', rdbFormat: 9 },
  {
    redis: '6.2',
    valkey: '7.2',
    leftOut:
      'acl-pubsub-default client-query-buffer-limit crash-log-enabled crash-memcheck-enabled disable-thp lazyfree-lazy-user-flush oom-score-adj oom-score-adj-values proc-title-template sanitize-dump-payload set-proc-title',
    flag: '-e -D --insecure --quoted-input --quoted-pattern --show-pushes --tls-ciphers --tls-ciphersuites',
    command:
      'blmove client|info client|pause|*|write client|pause|*|all client|trackinginfo client|unpause copy failover geosearch geosearchstore getdel getex hrandfield lmove reset sentinel|config sentinel|myid smismember xautoclaim xgroup|createconsumer zdiff zdiffstore zinter zmscore zrandmember zrangestore zunion',
    option:
      'replica-announced sentinel|announce-hostnames sentinel|resolve-hostnames sentinel|sentinel-pass sentinel|sentinel-user',
    traits: ['keeps-default-saves', 'resolve-hostnames'],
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
    flag: '-2 -X --functions-rdb --json --quoted-json',
    command:
      'acl|dryrun blmpop bzmpop client|no-evict cluster|addslotsrange cluster|delslotsrange cluster|links cluster|shards command|docs command|getkeysandflags command|list eval_ro evalsha_ro expiretime fcall fcall_ro function latency|histogram lcs lmpop module|loadex pexpiretime pubsub|shardchannels pubsub|shardnumsub sentinel|debug shutdown|*abort shutdown|*force shutdown|*now sintercard sort_ro spublish ssubscribe sunsubscribe zintercard zmpop',
    option: 'appenddirname bind-source-addr sentinel|master-reboot-down-after-period',
    rdbFormat: 10,
    traits: ['strict-save-line', 'stale-replica-refuses-ping', 'rewrite-saves-modules'],
  },
  {
    redis: '7.2',
    valkey: '7.2',
    leftOut:
      'cluster-announce-human-nodename locale-collate set-max-listpack-entries set-max-listpack-value',
    flag: '--count',
    command: 'client|no-touch client|setinfo cluster|myshardid waitaof',
    option: 'loglevel|nothing',
    rdbFormat: 11,
  },
  {
    redis: '7.4',
    valkey: '8.0',
    leftOut:
      'hide-user-data-from-log max-new-connections-per-cycle max-new-tls-connections-per-cycle',
    flag: '-t -4 -6',
    command: 'client|kill|*maxage',
  },
  { redis: '7.4', flag: '--cursor --keystats --keystats-samples --top', rdbFormat: 12 },
  {
    redis: '7.4',
    valkey: '9.0',
    command: 'hexpire hexpireat hexpiretime hpersist hpexpire hpexpireat hpexpiretime hpttl httl',
  },
  {
    redis: '8.0',
    leftOut: 'cluster-compatibility-sample-ratio repl-rdb-channel replica-full-sync-buffer-limit',
    command: 'vadd vcard vdim vemb vgetattr vinfo vlinks vrandmember vrem vsetattr vsim',
    traits: ['image-has-modules', 'image-drops-root', 'keeps-unknown-options'],
  },
  { redis: '8.0', valkey: '9.0', command: 'hgetex hsetex' },
  { redis: '8.0', valkey: '9.1', command: 'hgetdel' },
  {
    redis: '8.2',
    valkey: '8.0',
    leftOut: 'cluster-slot-stats-enabled',
    command: 'cluster|slot-stats',
  },
  { redis: '8.2', command: 'vismember' },
  { redis: '8.2', valkey: '9.2', command: 'xackdel xdelex' },
  {
    redis: '8.4',
    leftOut:
      'aof-load-corrupt-tail-max-size cluster-slot-migration-handoff-max-lag-bytes cluster-slot-migration-write-pause-timeout lookahead',
    command: 'cluster|migration digest trimslots vrange',
  },
  { redis: '8.4', valkey: '9.2', command: 'delex' },
  { redis: '8.4', valkey: '9.0', command: 'cluster|syncslots' },
  { redis: '8.4', valkey: '9.1', command: 'msetex' },
  {
    redis: '8.6',
    command: 'hotkeys xcfgset xidmprecord',
    option: 'maxmemory-policy|allkeys-lrm maxmemory-policy|volatile-lrm',
    rdbFormat: 13,
  },
  {
    redis: '8.8',
    command:
      'arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop arring arscan arseek arset xnack',
    rdbFormat: 14,
  },
  { redis: '8.8', valkey: '9.2', command: 'increx' },
  {
    redis: '8.10',
    leftOut:
      'backup-sealed-ttl backupdirname hash-max-template-entries hash-min-template-entries hash-rdb-load-max-template-entries hash-rdb-load-min-template-entries hash-rdb-load-template-disassembly-threshold',
    telling: ['preload-file', 'repl-compression-max-latency', 'tls-expected-peer-name'],
    flag: '--latency-percentiles',
    command: 'backup blmovem himport lmovem sdiffcard sunioncard',
    rdbFormat: 15,
  },
  { redis: '8.10', valkey: '9.2', telling: ['repl-compression'] },
  {
    redis: '8.12',
    // The latest patch releases of 8.2 to 8.10 have the bus's option too, with the default `no`.
    leftOut:
      'cluster-bus-port-protected-mode io-threads-client-types off-cpu-tracking stream-stats',
    telling: ['bitmap-default-roaring', 'config-rewrite-source-aware'],
    option: 'sentinel|tls-verify-hostnames',
    command:
      'bitrangeintarray bless sexpire sexpireat sexpiretime spexpire spexpireat spexpiretime spttl sttl',
    rdbFormat: 17,
  },
  // Valkey has it since 9.2.2.
  { redis: '8.12', valkey: '9.2', telling: ['tls-groups'] },
  { valkey: '7.0', rdbFormat: 11 },
  {
    valkey: '8.0',
    leftOut:
      'availability-zone dual-channel-replication-enabled events-per-io-thread extended-redis-compatibility prefetch-batch-max-size',
    renamed: { primaryauth: 'masterauth', primaryuser: 'masteruser' },
    telling: ['cluster-announce-client-ipv4', 'cluster-announce-client-ipv6'],
    command:
      'client|capa client|kill|*type|primary cluster|setslot|*|timeout script|show sentinel|get-primary-addr-by-name sentinel|is-primary-down-by-addr sentinel|primaries sentinel|primary',
    option: 'sentinel|primary-reboot-down-after-period',
  },
  {
    valkey: '8.1',
    leftOut:
      'active-defrag-cycle-us cluster-blacklist-ttl cluster-manual-failover-timeout cluster-ping-interval commandlog-execution-slower-than commandlog-large-reply-max-len commandlog-large-request-max-len commandlog-reply-larger-than commandlog-request-larger-than commandlog-slow-execution-max-len log-format log-timestamp-format rdb-version-check',
    telling: ['import-mode'],
    command: 'client|import-source commandlog',
  },
  {
    valkey: '9.0',
    leftOut: 'repl-mptcp',
    telling: ['cluster-databases', 'shutdown-on-sigterm failover'],
    command:
      'cluster|cancelslotmigrations cluster|flushslot cluster|getslotmigrations cluster|migrateslots cluster|replicate|no|one delifeq sentinel|failover|*|coordinated shutdown|*failover shutdown|*safe',
    rdbFormat: 80,
  },
  { valkey: '9.1', command: 'clusterscan' },
  {
    valkey: '9.2',
    leftOut:
      'forkless-infrastructure-enabled hotkeys-sampling-percentage hotkeys-top-k hotkeys-window-seconds maxmemory-scripts',
    telling: [
      'cluster-replica-no-failover if-empty',
      'cluster-replica-priority',
      'forkless-policy',
      'maxclients-reserved',
      'priority-preemptive-poll-interval-us',
      'priority-subnets',
      'repl-throttling-enabled',
    ],
    command:
      'acl|delrole acl|digest acl|getrole acl|roles acl|setrole config|info phpathcount phpathdel phpathscan phprefixes phset',
    option:
      'rdbcompression|lz4 rdbcompression|zstd role tls-alt-cert-file tls-alt-key-file tls-alt-key-file-pass',
    rdbFormat: 81,
  },
  {
    redis: listedUpTo.redis,
    valkey: listedUpTo.valkey,
    orEarlier: true,
    option: 'aof-rewrite-cpulist bgsave-cpulist bio-cpulist server-cpulist tls-auth-clients-user',
  },
  {
    redis: listedUpTo.redis,
    orEarlier: true,
    flag: '--name --vset-recall --vset-recall-count --vset-recall-ef --vset-recall-ele',
    option:
      'array-slice-size array-sparse-kmax array-sparse-kmin cluster-slot-migration-max-archived-tasks cluster-slot-migration-sync-buffer-drain-timeout key-memory-histograms lazyexpire-nested-arbitrary-keys repl-diskless-load|flushdb slowlog-entry-max-argc slowlog-entry-max-string-len stream-idmp-duration stream-idmp-maxsize vset-force-single-threaded-execution',
  },
  {
    valkey: listedUpTo.valkey,
    orEarlier: true,
    flag: '--hotkeys-count --mptcp',
    option:
      'cluster-announce-client-port cluster-announce-client-tls-port cluster-config-save-behavior cluster-message-gossip-perc cluster-slot-migration-log-max-len debug-context enable-debug-assert hash-seed io-threads-always-active lua-enable-insecure-api min-io-threads-avoid-copy-reply min-string-size-avoid-copy-reply min-string-size-avoid-copy-reply-threaded mptcp rdma-bind rdma-completion-vector rdma-port rdma-rx-size repl-diskless-load|flush-before-load shutdown-on-sigint|failover shutdown-on-sigint|safe shutdown-on-sigterm|safe slot-migration-max-failover-repl-bytes tls-auto-reload-interval unixsocketgroup',
  },
];

/** What real programs answered to `scripts/directives.ts`. Commas separate the items of a list. */
export interface DirectiveTable {
  /** By minor version, such as `redis 6.2`. `patch` is the newest release that was asked. */
  readonly versions: Readonly<
    Record<string, { readonly patch: number; readonly sentinelIgnoresUnknown: boolean }>
  >;
  /** The directives that a patch release is seen to have added. */
  readonly backported: string;
  /** The directives, by the versions that know them. */
  readonly directives: Readonly<Record<string, string>>;
}
export const directiveTable: DirectiveTable = generated;

/** Each directive, such as `maxmemory` or `sentinel monitor`, with the versions that know it. */
export const versionsByDirective: ReadonlyMap<string, readonly string[]> = new Map(
  Object.entries(directiveTable.directives).flatMap(([versions, names]) =>
    names.split(',').map((name) => [name, versions.split(',')] as const),
  ),
);

/** A patch release may get these from a later version, even from one that was not asked. */
export const backportedOptions: readonly string[] = [
  ...directiveTable.backported.split(','),
  ...releases
    .flatMap(({ leftOut }) => leftOut?.split(' ') ?? [])
    .filter((one) => !versionsByDirective.has(one)),
];

/** Whether the version is pinned to a release after the newest that the table covers. */
export function isBeyondTable({ family, version }: ServerVersion): boolean {
  return version !== null && isBefore(knownUpTo[family], version);
}

/** @param text `7.0.15` or `valkey 8.1.1`, as a server's view has it */
export function answeredVersion(text: string): ServerVersion {
  return {
    family: text.startsWith('valkey ') ? 'valkey' : 'redis',
    version: text.replace('valkey ', ''),
  };
}

/**
 * The option or value in a directive at which a version exits, with the release that added it.
 * Lint reports it, and a run refuses a local server that would hide it.
 */
export function optionTooNew(
  version: ServerVersion,
  { name, words }: { readonly name: string; readonly words: readonly (string | null)[] },
): { readonly option: string; readonly release: Release } | undefined {
  if (isBeyondTable(version)) return undefined;
  // Patch releases of 6.0 got some options of 6.2, but not the one behind this trait.
  if (!hasTrait(version, 'resolve-hostnames') && name !== 'sentinel resolve-hostnames')
    return undefined;
  return [name, ...words.map((word) => `${name} ${word?.toLowerCase()}`)]
    .flatMap((option) => {
      const release = releaseByOption.get(option);
      if (!release || release.orEarlier || knows(version, release)) return [];
      return mayHaveAdopted(version, option, release) ? [] : { option, release };
    })
    .at(0);
}

/** One family may take an option from the other, which only the answers of real programs show. */
function mayHaveAdopted({ family, version }: ServerVersion, option: string, of: Release): boolean {
  const knownBy = versionsByDirective.get(option) ?? [];
  const minor = `${family} ${version?.split('.', 2).join('.')}`;
  return minor in directiveTable.versions
    ? knownBy.includes(minor)
    : of[family] === undefined && knownBy.some((one) => one.startsWith(family));
}

const releaseByOption: ReadonlyMap<string, Release> = new Map(
  releases.flatMap((release) => {
    const { leftOut, option, telling = [], renamed = {} } = release;
    const listed = [leftOut, option].flatMap((names) => names?.split(' ') ?? []);
    return [...listed, ...telling, ...Object.keys(renamed)].map(
      (name) => [name.replaceAll('|', ' '), release] as const,
    );
  }),
);

/** The first version of Redis with a directive; undefined for one that all versions have. */
export function firstVersionWith(directive: string): string | undefined {
  const release = releaseByOption.get(directive);
  if (release) return release.orEarlier ? undefined : release.redis;
  // Before 5.0 these names had `slave`.
  return /\breplica(s|of)?\b/.test(directive) && !directive.startsWith('cluster-replicas')
    ? '5.0'
    : undefined;
}

export function hasTrait(version: ServerVersion, trait: Trait): boolean {
  return releases.some((release) => release.traits?.includes(trait) && knows(version, release));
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
