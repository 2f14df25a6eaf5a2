import { posix } from 'node:path';
import {
  type AclUser,
  type ServerMemory,
  type ServerProfileEvent,
  type SettingName,
  settingNames,
} from '../../model/event/profile.ts';
import { sha256 } from '../../platform/sha256.ts';
import type { AskReply } from '../../pod/observer/observer-protocol.ts';
import { parseInfo, serverInfo } from '../../redis/info.ts';
import { persistenceFailures } from '../../redis/persistence-failures.ts';
import { commandTimes } from '../../redis/slow-commands.ts';

/** The part of a profile that the server itself tells. */
export type ServerAnswers = Omit<
  ServerProfileEvent,
  'kind' | 'stage' | 'faultId' | 'shard' | 'pod' | 'master' | 'container'
> & {
  /** The path of a snapshot that the server may have passed over. It is not stored. */
  readonly suspectPath: string | null;
  /** ACL LOG as it is, where a user's name may be a mistyped password. It is not stored. */
  readonly aclLog: readonly ReadonlyMap<unknown, unknown>[];
};

/**
 * Reads a server's profile with read-only commands; null when it does not answer INFO.
 * `rejectedUsers` is not filtered yet.
 */
export async function readProfile(
  observer: { askAll(address: string, argvs: readonly string[][]): Promise<readonly AskReply[]> },
  address: string,
): Promise<ServerAnswers | null> {
  const [infoReply, users, aclLog, modules, libraries, stats, slowLog, file, ...configs] =
    await observer.askAll(address, [
      ['INFO'],
      ['ACL', 'LIST'],
      ['ACL', 'LOG', '128'],
      ['MODULE', 'LIST'],
      ['FUNCTION', 'LIST'],
      ['INFO', 'commandstats'],
      ['SLOWLOG', 'GET', '128'],
      ['CONFIG', 'GET', 'dbfilename'],
      ...settingNames.map((name) => ['CONFIG', 'GET', name]),
    ]);
  if (!infoReply?.ok) return null;
  const info = parseInfo(String(infoReply.reply));
  const fields = new Map([...info.values()].flatMap((section) => [...section]));
  const { runId, version } = serverInfo(info);
  const errorCounts = errorCountsOf(fields);
  const settings = settingsOf(configs, fields);
  const calls = stats?.ok ? parseInfo(String(stats.reply)).get('commandstats') : undefined;
  const times = calls ? commandTimes(calls, listIn(slowLog) ?? []) : [];
  const failures = persistenceFailures(fields);
  const fullSyncs = Number(fields.get('sync_full'));
  return {
    runId,
    version,
    settings,
    users: listIn(users)?.map((line) => aclUser(String(line))) ?? null,
    modules: namesIn(modules, 'name'),
    functionLibraries: namesIn(libraries, 'library_name'),
    rejectedUsers: namesIn(aclLog, 'username') ?? [],
    aclLog: entriesIn(aclLog) ?? [],
    ...(fullSyncs > 0 && { fullSyncs }),
    oomErrors: errorCounts.OOM ?? 0,
    ...(Object.keys(errorCounts).length > 0 && { errorCounts }),
    ...(times.length > 0 && { commandTimes: times }),
    ...(failures.length > 0 && { persistenceFailures: failures }),
    memory: memoryOf(fields),
    suspectPath: suspectSnapshot(fields, settings.dir, listIn(file)?.[1]),
  };
}

type InfoFields = ReadonlyMap<string, string>;

/** A script may reply with any text as its error, even data, so only names in capitals are kept. */
export function errorCountsOf(info: InfoFields): Readonly<Record<string, number>> {
  return Object.fromEntries(
    [...info].flatMap(([field, value]) => {
      const name = /^errorstat_([A-Z][A-Z_-]{1,31})$/.exec(field)?.[1];
      return name === undefined ? [] : [[name, Number(/count=(\d+)/.exec(value)?.[1] ?? 0)]];
    }),
  );
}

/** Where CONFIG is renamed or denied, INFO still tells some settings. */
function settingsOf(configs: readonly AskReply[], info: InfoFields): ServerAnswers['settings'] {
  const aof = info.get('aof_enabled');
  const fromInfo: Partial<Record<SettingName, string | undefined>> = {
    maxmemory: info.get('maxmemory'),
    'maxmemory-policy': info.get('maxmemory_policy'),
    maxclients: info.get('maxclients'),
    appendonly: aof && (aof === '1' ? 'yes' : 'no'),
    'repl-backlog-size': info.get('repl_backlog_size'),
  };
  return Object.fromEntries(
    settingNames.flatMap((name, index) => {
      const value = listIn(configs[index])?.[1] ?? fromInfo[name];
      return typeof value === 'string' ? [[name, value]] : [];
    }),
  );
}

/** `user NAME RULE…`, where a rule that begins with `#` is the hash of a password. */
function aclUser(line: string): AclUser {
  const [, name = '', ...rules] = line.split(' ');
  // Redis adds the sanitize-payload flags by itself, depending on how the user was created.
  const permissions = rules.filter((rule) => !/^[#<>!]|sanitize-payload$/.test(rule)).sort();
  const digest = sha256(permissions.join(' '));
  return { name, permissions: digest.slice(0, 12) };
}

function listIn(answer: AskReply | undefined): readonly unknown[] | null {
  return answer?.ok && Array.isArray(answer.reply) ? answer.reply : null;
}

/** A list of `[field, value, …]` entries. */
function entriesIn(answer: AskReply | undefined): ReadonlyMap<unknown, unknown>[] | undefined {
  return listIn(answer)?.map((entry) => {
    const pairs: readonly unknown[] = Array.isArray(entry) ? entry : [];
    return new Map(pairs.flatMap((name, at) => (at % 2 === 0 ? [[name, pairs[at + 1]]] : [])));
  });
}

/** The distinct values of one field in such a list. */
export function namesIn(answer: AskReply | undefined, field: string): readonly string[] | null {
  const names = entriesIn(answer)?.flatMap((one) => (one.has(field) ? String(one.get(field)) : []));
  return names ? [...new Set(names)].sort() : null;
}

function memoryOf(info: InfoFields): ServerMemory {
  const number = (name: string) => Number(info.get(name)) || 0;
  const overheadBytes =
    number('used_memory_startup') +
    number('mem_replication_backlog') +
    number('mem_clients_slaves') +
    number('mem_clients_normal') +
    number('mem_aof_buffer');
  return {
    dataBytes: Math.max(0, number('used_memory') - overheadBytes),
    residentBytes: number('used_memory_rss'),
    copyOnWriteBytes: Math.max(
      ...['rdb_last_cow_size', 'aof_last_cow_size', 'current_cow_peak'].map(number),
    ),
    forks: number('total_forks'),
  };
}

/**
 * The path of the snapshot that a server may have passed over, because with appendonly it loads only
 * its append-only file. Null where INFO shows that it has loaded keys or saved.
 */
export function suspectSnapshot(
  info: ReadonlyMap<string, string>,
  folder: unknown,
  file: unknown,
): string | null {
  if (typeof folder !== 'string' || typeof file !== 'string') return null;
  const isUsed = ['rdb_last_load_keys_loaded', 'rdb_saves'].some(
    (name) => Number(info.get(name)) > 0,
  );
  return info.get('aof_enabled') === '1' && !isUsed ? posix.resolve('/', folder, file) : null;
}
