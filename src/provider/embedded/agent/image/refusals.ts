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
  readonly kind: 'flag' | 'command' | 'option';
  readonly name: string;
}

/**
 * What a release added: flags of redis-cli, commands, and options that `younger-options.ts` does not
 * list. In a name, `|` separates words and `*` stands for any text.
 */
interface Release extends Partial<Record<Refusal['kind'], string>> {
  readonly redis?: string;
  readonly valkey?: string;
  /** The listed names exist in this release, but may have been added earlier. */
  readonly orEarlier?: true;
}

/** The names come from `--help`, `COMMAND DOCS` and `CONFIG GET *` of these versions. */
const listedUpTo = { redis: '8.8', valkey: '9.1' } as const;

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
      'array-slice-size array-sparse-kmax array-sparse-kmin key-memory-histograms slowlog-entry-max-argc slowlog-entry-max-string-len stream-idmp-duration stream-idmp-maxsize vset-force-single-threaded-execution',
  },
  {
    valkey: listedUpTo.valkey,
    orEarlier: true,
    flag: '--hotkeys-count --mptcp',
    option:
      'cluster-announce-client-port cluster-announce-client-tls-port cluster-config-save-behavior cluster-slot-migration-log-max-len hash-seed mptcp rdma-bind rdma-completion-vector rdma-port rdma-rx-size slot-migration-max-failover-repl-bytes tls-auto-reload-interval unixsocketgroup',
  },
];

/** Whether the local program is of another family or minor version, or may be. */
export function isAnotherVersion({ named, local }: StandIn): boolean {
  const minor = (version: string | null) => /^\d+\.\d+/.exec(version ?? '')?.[0];
  const wanted = minor(named.version);
  return named.family !== local.family || wanted === undefined || wanted !== minor(local.version);
}

function namesIn(of: readonly Release[], kind: Refusal['kind']): readonly string[] {
  return of
    .flatMap((release) => release[kind]?.split(' ') ?? [])
    .map((name) => name.replaceAll('|', ' '));
}

/** The names that the named version has and the local one lacks. */
function younger({ named, local }: StandIn, kind: Refusal['kind']): readonly string[] {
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
/** The options of Search, of time series, and of Bloom and cuckoo filters. */
const moduleOption = /^(search|ts|bf|cf)-/;

export function lacksModules({ named }: StandIn): boolean {
  return knows(named, { redis: '8.0' });
}

function isOfModule(standIn: StandIn, { kind, name }: Refusal): boolean {
  return kind === 'option' && moduleOption.test(name) && lacksModules(standIn);
}

/** What a server refused at its start, by its last output; null when it ended for another reason. */
export function refusalInLog(standIn: StandIn, log: string): Refusal | null {
  if (log.includes(`Can't load module from ${modulesFolder}`)) return imageModules;
  const rule = /'[+-]([\w|-]+)'(?: for the user named '.*')?: Unknown command/
    .exec(log)?.[1]
    ?.toLowerCase()
    .replace('|', ' ');
  if (rule !== undefined) return { kind: 'command', name: rule };
  const [, line, reason = ''] = /FATAL CONFIG FILE ERROR[^>]*>>> '(.*)'\r?\n(.*)/.exec(log) ?? [];
  // Any other reason is about the value.
  const isUnknown = /^(Bad directive|Unrecognized sentinel)/.test(reason);
  if (line !== undefined) return refusedOption(standIn, line, isUnknown);
  const all = unresolvedDirectives(log).flatMap((one) => refusedOption(standIn, one, true) ?? []);
  // One option that the image's version refuses too is enough to judge the set-up.
  return (
    all.find((one) => !isOfModule(standIn, one) && namedHas(standIn, one) === 'no') ??
    all[0] ??
    null
  );
}

function refusedOption(standIn: StandIn, line: string, isUnknown: boolean): Refusal | null {
  const words = `${line.toLowerCase().replaceAll('"', '').split(/\s+/).join(' ')} `;
  const listed = younger(standIn, 'option').find((name) => words.startsWith(`${name} `));
  const name =
    listed ??
    (isUnknown ? /^(sentinel )?(?:search-_)?[a-z][a-z\d-]*(?= )/.exec(line)?.[0] : undefined);
  return name === undefined ? null : { kind: 'option', name };
}

/** Whether the named version has what its stand-in refused. */
function namedHas(standIn: StandIn, { kind, name }: Refusal): 'yes' | 'no' | 'unknown' {
  const { named, local, chosen } = standIn;
  const known = kind === 'command' ? youngerCommands(standIn) : younger(standIn, kind);
  if (known.includes(name)) return 'yes';
  if (chosen) return 'no';
  if (named.version === null) return 'unknown';
  const isOlder = named.family === local.family && !isBefore(local.version ?? '0', named.version);
  if (isOlder && named.version.includes('.')) return 'no';
  const undated = releases.filter((one) => one.orEarlier && one[named.family] !== undefined);
  if (namesIn(undated, kind).includes(name)) return 'unknown';
  const newest = named.version.includes('.') ? named.version : `${named.version}.99`;
  return isBefore(listedUpTo[named.family], newest) ? 'unknown' : 'no';
}

const kindNames = { flag: 'the redis-cli option', command: 'the command', option: 'the option' };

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
    return `${description}, without the image's modules, so it cannot judge their option ${refusal.name}; run with --provider kind`;
  const has = namedHas(standIn, refusal);
  if (has === 'no') return null;
  const owner = standIn.named.version === null ? 'A newer version' : "The image's version";
  const verdict =
    has === 'yes'
      ? `${owner} has it, so the set-up is not at fault`
      : "The tool cannot tell whether the image's version has it, or whether it is a mistake";
  // A mapped image would lose Bitnami's libraries.
  const wayOut = isBitnami
    ? `put a newer ${standIn.named.family}-server first on PATH`
    : 'name a newer server with --image NAME=/PATH/redis-server';
  return `${description}, which does not know ${kindNames[refusal.kind]} ${refusal.name}. ${verdict}; ${wayOut}, or run with --provider kind`;
}
