import { modulesFolder } from '../../../../expectations/image-modules.ts';
import { unresolvedDirectives } from '../../../../expectations/log-lines.ts';
import { isBefore, knows, type ServerVersion, youngerOptions } from './younger-options.ts';

/** A local server and its redis-cli in the place of an image's. */
export interface StandIn {
  readonly named: ServerVersion;
  readonly local: ServerVersion;
  /** The user chose the program by its path, so the provider does not see the image's version. */
  readonly chosen: boolean;
}

/** What a stand-in does not know. `name` is never a value of the user's, which may be a secret. */
export interface Refusal {
  /**
   * `choice` is a word that a known option does not offer, and `value` any other value of one.
   * `ignored` is an unknown option of a Sentinel.
   */
  readonly kind: Listed | 'choice' | 'value' | 'ignored';
  readonly name: string;
}

type Listed = 'flag' | 'command' | 'option';

/**
 * What a release added: flags of redis-cli, commands, and options that `younger-options.ts` does not
 * list. In a name, `|` separates words and `*` stands for any text.
 */
interface Release extends Partial<Record<Listed, string>> {
  readonly redis?: string;
  readonly valkey?: string;
  /** The listed names exist in this release, but may have been added earlier. */
  readonly orEarlier?: true;
}

/** The names come from `--help`, `COMMAND DOCS`, `CONFIG GET *` and the options' choices in these versions. */
const listedUpTo = { redis: '8.8', valkey: '9.1' } as const;
const listedFrom = '6.0';
/** The only option of the listed versions that a later version rejects. */
const removedOption = 'gopher-enabled';

const releases: readonly Release[] = [
  {
    redis: '6.2',
    valkey: '7.2',
    flag: '-e -D --insecure --quoted-input --quoted-pattern --show-pushes --tls-ciphers --tls-ciphersuites',
    command:
      'blmove client|info client|pause|*|write client|pause|*|all client|trackinginfo client|unpause copy failover geosearch geosearchstore getdel getex hrandfield lmove reset sentinel|config sentinel|myid smismember xautoclaim xgroup|createconsumer zdiff zdiffstore zinter zmscore zrandmember zrangestore zunion',
    option:
      'replica-announced sentinel|announce-hostnames sentinel|resolve-hostnames sentinel|sentinel-pass sentinel|sentinel-user',
  },
  {
    redis: '7.0',
    valkey: '7.2',
    flag: '-2 -X --functions-rdb --json --quoted-json',
    command:
      'acl|dryrun blmpop bzmpop client|no-evict cluster|addslotsrange cluster|delslotsrange cluster|links cluster|shards command|docs command|getkeysandflags command|list eval_ro evalsha_ro expiretime fcall fcall_ro function latency|histogram lcs lmpop module|loadex pexpiretime pubsub|shardchannels pubsub|shardnumsub sentinel|debug shutdown|*abort shutdown|*force shutdown|*now sintercard sort_ro spublish ssubscribe sunsubscribe zintercard zmpop',
    option: 'appenddirname bind-source-addr sentinel|master-reboot-down-after-period',
  },
  {
    redis: '7.2',
    valkey: '7.2',
    flag: '--count',
    command: 'client|no-touch client|setinfo cluster|myshardid waitaof',
    option: 'loglevel|nothing',
  },
  { redis: '7.4', valkey: '8.0', flag: '-t -4 -6', command: 'client|kill|*maxage' },
  { redis: '7.4', flag: '--cursor --keystats --keystats-samples --top' },
  {
    redis: '7.4',
    valkey: '9.0',
    command: 'hexpire hexpireat hexpiretime hpersist hpexpire hpexpireat hpexpiretime hpttl httl',
  },
  {
    redis: '8.0',
    command: 'vadd vcard vdim vemb vgetattr vinfo vlinks vrandmember vrem vsetattr vsim',
  },
  { redis: '8.0', valkey: '9.0', command: 'hgetex hsetex' },
  { redis: '8.0', valkey: '9.1', command: 'hgetdel' },
  { redis: '8.2', command: 'vismember xackdel xdelex' },
  { redis: '8.2', valkey: '8.0', command: 'cluster|slot-stats' },
  { redis: '8.4', command: 'cluster|migration delex digest trimslots vrange' },
  { redis: '8.4', valkey: '9.0', command: 'cluster|syncslots' },
  { redis: '8.4', valkey: '9.1', command: 'msetex' },
  {
    redis: '8.6',
    command: 'hotkeys xcfgset xidmprecord',
    option: 'maxmemory-policy|allkeys-lrm maxmemory-policy|volatile-lrm',
  },
  {
    redis: '8.8',
    command:
      'arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop arring arscan arseek arset increx xnack',
  },
  {
    valkey: '8.0',
    command:
      'client|capa client|kill|*type|primary cluster|setslot|*|timeout script|show sentinel|get-primary-addr-by-name sentinel|is-primary-down-by-addr sentinel|primaries sentinel|primary',
    option: 'sentinel|primary-reboot-down-after-period',
  },
  { valkey: '8.1', command: 'client|import-source commandlog' },
  {
    valkey: '9.0',
    command:
      'cluster|cancelslotmigrations cluster|flushslot cluster|getslotmigrations cluster|migrateslots cluster|replicate|no|one delifeq sentinel|failover|*|coordinated shutdown|*failover shutdown|*safe',
  },
  { valkey: '9.1', command: 'clusterscan' },
  {
    ...listedUpTo,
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

/** Whether the local program is of another family or minor version, or may be. */
export function isAnotherVersion({ named, local }: StandIn): boolean {
  const minor = (version: string | null) => /^\d+\.\d+/.exec(version ?? '')?.[0];
  const wanted = minor(named.version);
  return named.family !== local.family || wanted === undefined || wanted !== minor(local.version);
}

function namesIn(of: readonly Release[], kind: Listed): readonly string[] {
  return of
    .flatMap((release) => release[kind]?.split(' ') ?? [])
    .map((name) => name.replaceAll('|', ' '));
}

/** The names that the named version has and the local one lacks. */
function younger({ named, local }: StandIn, kind: Listed): readonly string[] {
  // redis-cli may be of another version than the server, and is asked about its flags.
  const added = releases.filter(
    (one) => knows(named, one) && (kind === 'flag' || !knows(local, one)),
  );
  const { leftOut, renamed, telling } = youngerOptions(named, local);
  const options = kind === 'option' ? [...leftOut, ...Object.keys(renamed), ...telling] : [];
  return [...namesIn(added, kind), ...options];
}

/** The beginnings of commands that the named version takes and the local server refuses. */
export function youngerCommands(standIn: StandIn): readonly string[] {
  const settable = younger(standIn, 'option').filter((name) => !name.startsWith('sentinel '));
  return [...younger(standIn, 'command'), ...settable.map((name) => `config set ${name}`)];
}

/** The image of Redis 8 comes with modules, which no local program has. */
const imageModules: Refusal = { kind: 'option', name: 'loadmodule' };
/** The options, commands and ACL categories of Search, JSON, time series and the filters. */
const ofModule =
  /^((search|ts|bf|cf)-|\w+\.|@(search|json|timeseries|bloom|cuckoo|topk|cms|tdigest)$)/;

export function lacksModules({ named }: StandIn): boolean {
  return knows(named, { redis: '8.0' });
}

function isOfModule(standIn: StandIn, { name }: Refusal): boolean {
  return ofModule.test(name) && lacksModules(standIn);
}

/** Redis 8 keeps unknown options for its modules. A Sentinel loads none, and never checks them. */
export function hasStricterSentinel({ named, local, chosen }: StandIn): boolean {
  return !chosen && knows(named, { redis: '8.0' }) && !knows(local, { redis: '8.0' });
}

const unknownName = /^(Bad directive|Unrecognized sentinel).*/;
/**
 * Complaints that do not depend on the version: about a line's form, a value's type, a file, an
 * address or a contradiction. Any other, such as a range, may be the stand-in's own.
 */
const ofEveryVersion =
  /Unbalanced quotes|wrong number of arguments|memory (or percent )?value|be parsed|yes'? or '?no|Malformed|negative or zero|Invalid (master |save )?(port|parameters)|Quorum must|No such|non existing|Not a directory|Permission denied|Can't (open|resolve)|Duplicate|not allowed in cluster mode|not in sentinel mode|can't be a path/i;

/** What a server refused at its start, by its last output; null when every version would. */
export function refusalInLog(standIn: StandIn, log: string): Refusal | null {
  if (log.includes(`Can't load module from ${modulesFolder}`)) return imageModules;
  const rule = /'[+-](@?[\w|.-]+)'(?: for the user named '.*')?: Unknown command/
    .exec(log)?.[1]
    ?.toLowerCase()
    .replace('|', ' ');
  if (rule !== undefined) return { kind: 'command', name: rule };
  if (/because of ACL errors: .*Syntax error/.test(log)) return { kind: 'value', name: 'aclfile' };
  const [, line, reason = ''] = /FATAL CONFIG FILE ERROR[^>]*>>> '(.*)'\r?\n(.+)/.exec(log) ?? [];
  if (line !== undefined) return refusedOption(standIn, line, reason);
  const all = unresolvedDirectives(log).flatMap(
    (directive) => refusedOption(standIn, directive, 'Bad directive') ?? [],
  );
  // Prefer an option that the image's own version also rejects: that is enough to judge the set-up.
  return (
    all.find((refusal) => !isOfModule(standIn, refusal) && namedHas(standIn, refusal) === 'no') ??
    all[0] ??
    null
  );
}

function refusedOption(standIn: StandIn, line: string, reason: string): Refusal | null {
  const [first = '', ...values] = line.toLowerCase().replaceAll('"', '').split(/\s+/);
  const listed = [...younger(standIn, 'option'), ...namesIn(releases, 'option')].find((name) => {
    const [option, value] = name.split(' ');
    return option === first && (value === undefined || values.includes(value));
  });
  if (listed !== undefined && !ofEveryVersion.test(reason.replace(unknownName, '')))
    return { kind: 'option', name: listed };
  // No option is without a value, and a lone word may be the rest of a password.
  if (values.length === 0 || !/^[\w.-]+$/.test(first)) return null;
  if (reason.startsWith('No such command')) return { kind: 'command', name: values[0] ?? '' };
  const name = first === 'sentinel' ? `sentinel ${values[0]}` : first;
  if (reason.includes('must be one of')) return { kind: 'choice', name };
  if (unknownName.test(reason)) return { kind: 'option', name };
  return ofEveryVersion.test(reason) ? null : { kind: 'value', name };
}

/** Whether the named version has what its stand-in refused. */
function namedHas(standIn: StandIn, { kind, name }: Refusal): 'yes' | 'no' | 'unknown' {
  const { named, local, chosen } = standIn;
  if (kind === 'ignored') return 'yes';
  const isListed = kind !== 'choice' && kind !== 'value';
  const others = isListed ? younger(standIn, kind) : [];
  const known = kind === 'command' ? youngerCommands(standIn) : others;
  if (known.includes(name)) return 'yes';
  if (chosen || !isAnotherVersion(standIn)) return 'no';
  if (named.version === null || kind === 'value') return 'unknown';
  const isOlder = named.family === local.family && !isBefore(local.version ?? '0', named.version);
  if (isBefore(named.version, '7.0') && name === removedOption) return 'yes';
  if (isBefore(named.version, listedFrom)) return 'unknown';
  if (isOlder && named.version.includes('.')) return 'no';
  const undated = releases.filter((one) => one.orEarlier && one[named.family] !== undefined);
  if (isListed && namesIn(undated, kind).includes(name)) return 'unknown';
  const newest = named.version.includes('.') ? named.version : `${named.version}.99`;
  return isBefore(listedUpTo[named.family], newest) ? 'unknown' : 'no';
}

const kindNames: Readonly<Record<Refusal['kind'], string>> = {
  flag: 'the redis-cli option',
  command: 'the command',
  option: 'the option',
  choice: 'the value of',
  value: 'the value of',
  ignored: "the Sentinel's option",
};

/**
 * Why the run cannot go on; null when the named version refuses the same, so that the set-up is
 * judged by what follows.
 * @param description `redis:8.0 is the local Redis 7.0.15`
 */
export function refusalMessage(
  standIn: StandIn,
  refusal: Refusal,
  description: string,
  isBitnami = false,
): string | null {
  if (refusal === imageModules) {
    if (!lacksModules(standIn)) return null;
    return `${description}, without the image's modules, and the set-up loads one; run with --provider kind`;
  }
  if (isOfModule(standIn, refusal))
    return `${description}, without the image's modules, so it cannot judge ${kindNames[refusal.kind]} ${refusal.name}; run with --provider kind`;
  const has = namedHas(standIn, refusal);
  if (has === 'no') return null;
  const owner = standIn.named.version === null ? 'A newer version' : "The image's version";
  const takes = refusal.kind === 'ignored' ? 'starts with it' : 'has it';
  const verdict =
    has === 'yes'
      ? `${owner} ${takes}, so the set-up is not at fault`
      : "The tool cannot tell whether the image's version has it, or whether it is a mistake";
  // A mapped image would lose Bitnami's libraries.
  const wayOut = isBitnami
    ? `put a newer ${standIn.named.family}-server first on PATH`
    : 'name a newer server with --image NAME=/PATH/redis-server';
  return `${description}, which does not know ${kindNames[refusal.kind]} ${refusal.name}. ${verdict}; ${wayOut}, or run with --provider kind`;
}
