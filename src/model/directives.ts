/** The type, default and spelling of each directive whose value decides something. */

/** In redis.conf `1k` is 1000 bytes and `1kb` 1024. Null for what is no number or size. */
export function configBytes(text: string): number | null {
  const [, digits, unit = '', binary] = /^(\d+)([kmg])?(b)?$/.exec(text.toLowerCase()) ?? [];
  const power = unit === '' ? 0 : 'kmg'.indexOf(unit) + 1;
  return digits === undefined ? null : Number(digits) * (binary ? 1024 : 1000) ** power;
}

/** Each reads a value as the server does, and gives null for one that the server would refuse. */
const types = {
  switch: (word: string) => (/^(yes|no)$/i.test(word) ? word.toLowerCase() === 'yes' : null),
  choice: (word: string) => word.toLowerCase(),
  number: (word: string) => (/^-?\d+$/.test(word) ? Number(word) : null),
  bytes: configBytes,
  text: (word: string) => word,
  /** Whether there is a rule for snapshots. */
  rules: (word: string) => (word === '' ? false : /^\d/.test(word) || null),
};

/** A default is null where the releases differ. */
const directives = {
  aclfile: ['text', ''],
  'aof-use-rdb-preamble': ['switch', 'yes'],
  appenddirname: ['text', 'appendonlydir'],
  appendfilename: ['text', 'appendonly.aof'],
  appendfsync: ['choice', 'everysec'],
  appendonly: ['switch', 'no'],
  'auto-aof-rewrite-percentage': ['number', '100'],
  'cluster-bus-port-protected-mode': ['switch', 'yes'],
  'cluster-config-file': ['text', 'nodes.conf'],
  'cluster-enabled': ['switch', 'no'],
  'cluster-node-timeout': ['number', '15000'],
  'cluster-preferred-endpoint-type': ['choice', 'ip'],
  'cluster-replica-no-failover': ['switch', 'no'],
  'cluster-require-full-coverage': ['switch', 'yes'],
  daemonize: ['switch', 'no'],
  databases: ['number', '16'],
  dbfilename: ['text', 'dump.rdb'],
  dir: ['text', '.'],
  maxclients: ['number', '10000'],
  maxmemory: ['bytes', '0'],
  'maxmemory-policy': ['choice', 'noeviction'],
  'min-replicas-max-lag': ['number', '10'],
  'min-replicas-to-write': ['number', '0'],
  'no-appendfsync-on-rewrite': ['switch', 'no'],
  port: ['number', '6379'],
  'rdb-version-check': ['choice', 'strict'],
  'repl-backlog-size': ['bytes', null],
  'repl-timeout': ['number', '60'],
  'replica-ignore-maxmemory': ['switch', 'yes'],
  'replica-priority': ['number', '100'],
  'replica-read-only': ['switch', 'yes'],
  'replica-serve-stale-data': ['switch', 'yes'],
  save: ['rules', null],
  'sentinel announce-hostnames': ['switch', 'no'],
  'sentinel resolve-hostnames': ['switch', 'no'],
  'sentinel tls-verify-hostnames': ['switch', 'yes'],
  'stop-writes-on-bgsave-error': ['switch', 'yes'],
  'tls-auth-clients': ['choice', 'yes'],
  'tls-auto-reload-interval': ['number', '0'],
  'tls-cert-file': ['text', ''],
  'tls-cluster': ['switch', 'no'],
  'tls-port': ['number', '0'],
  'tls-replication': ['switch', 'no'],
} as const satisfies Record<string, readonly [type: keyof typeof types, byDefault: string | null]>;

export type DirectiveName = keyof typeof directives;

/** Null when the value is not known. */
export type DirectiveValue<Name extends DirectiveName> = ReturnType<
  (typeof types)[(typeof directives)[Name][0]]
> | null;

export function isTyped(name: string): name is DirectiveName {
  return Object.hasOwn(directives, name);
}

/** The default as redis.conf would have it; null where the table has none. */
export function defaultWord(name: string, kind: 'data' | 'sentinel' = 'data'): string | null {
  if (name === 'port' && kind === 'sentinel') return '26379';
  return isTyped(name) ? directives[name][1] : null;
}

/** The meaning of a directive's first word, from a file or from CONFIG GET. */
export function directiveValue<Name extends DirectiveName>(
  name: Name,
  word: string | null | undefined,
): DirectiveValue<Name> {
  const read = types[directives[name][0]];
  return (typeof word === 'string' ? read(word) : null) as DirectiveValue<Name>;
}

/** A value in the case in which CONFIG GET gives it. */
export function usualSpelling(name: string, value: string): string {
  const isFree = !isTyped(name) || directives[name][0] === 'text';
  return isFree ? value : value.toLowerCase();
}

/** What a server writes to its data folder by itself. Each is null when it is not known. */
export interface Persistence {
  readonly appendOnly: boolean | null;
  /** A save rule is in force. */
  readonly snapshots: boolean | null;
  /** After a crash, the folder has data to load. */
  readonly acrossCrash: boolean | null;
}

export function persistenceWith(
  appendOnly: boolean | null,
  snapshots: boolean | null,
): Persistence {
  const acrossCrash = appendOnly || snapshots || (appendOnly === null ? null : snapshots);
  return { appendOnly, snapshots, acrossCrash };
}

/** The persistence of a running server, from its answers to CONFIG GET. */
export function reportedPersistence(settings: {
  readonly appendonly?: string | null;
  readonly save?: string | null;
}): Persistence {
  const snapshots = directiveValue('save', settings.save);
  return persistenceWith(directiveValue('appendonly', settings.appendonly), snapshots);
}
