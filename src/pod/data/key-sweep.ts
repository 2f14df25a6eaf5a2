import { describeError, UsageError } from '../../model/errors.ts';
import { parseAddress } from '../../redis/address.ts';
import type { Connection, Reply } from '../../redis/connection.ts';
import { parseInfo } from '../../redis/info.ts';
import { openConnection } from '../../redis/open-connection.ts';
import { deleteCommands, hasKeyPrefix, isKeyPrefix, isUnavailable } from '../../redis/run-keys.ts';
import { type Environment, requiredText } from '../environment.ts';
import { type Login, loginsOf } from '../logins.ts';

/** What `node pod.cjs remove-keys` prints as its last line. */
export interface SweepResult {
  readonly deleted: number;
  readonly failures: readonly SweepFailure[];
}

interface SweepFailure {
  readonly message: string;
  /** True when the server denies a command or does not have it, so that a retry cannot help. */
  readonly lasting: boolean;
}

/** Few enough not to block a server for more than about a millisecond. */
const pageKeys = 1000;
const timeoutMs = 10_000;

/**
 * Deletes the keys with the prefix `RKC_KEY_PREFIX` from the masters among `RKC_SERVERS`, which are
 * `HOST:PORT` separated by commas.
 * @throws UsageError for a prefix that is not that of one run
 */
export async function sweepKeys(env: Environment): Promise<SweepResult> {
  const prefix = requiredText(env, 'RKC_KEY_PREFIX');
  if (!isKeyPrefix(prefix)) throw new UsageError(`RKC_KEY_PREFIX is not rkc:RUN_ID: '${prefix}'`);
  const login = loginsOf(env).data;
  const failures: SweepFailure[] = [];
  let deleted = 0;
  let masters = 0;
  const sweep = async (address: string) => {
    try {
      await connected(address, login, async (connection) => {
        if (!(await isMaster(connection))) return;
        masters++;
        for await (const keys of keysWithPrefix(connection, prefix)) {
          // One key at a time, because in a cluster they are in different slots.
          const count = await deleteKeys(
            connection,
            keys.map((key) => [key]),
          );
          deleted += count;
        }
      });
    } catch (error) {
      const text = describeError(error);
      failures.push({ message: `${address}: ${text}`, lasting: isUnavailable(text) });
    }
  };
  await Promise.all(requiredText(env, 'RKC_SERVERS').split(',').map(sweep));
  if (masters === 0 && failures.length === 0) {
    failures.push({ message: 'no server is a master', lasting: false });
  }
  return { deleted, failures };
}

/**
 * Deletes each group of keys with one command, by the first command that the server offers.
 * @returns how many of the keys existed
 * @throws the server's error
 */
export async function deleteKeys(
  connection: Connection,
  groups: readonly (readonly string[])[],
): Promise<number> {
  let refusal: Error | undefined;
  for (const command of deleteCommands) {
    const replies = await connection.pipeline(groups.map((keys) => [command, ...keys]));
    refusal = replies.find((reply): reply is Error => reply instanceof Error);
    if (refusal === undefined) return replies.reduce((sum: number, one) => sum + Number(one), 0);
    if (!isUnavailable(refusal.message)) break;
  }
  throw refusal;
}

export async function connected<T>(
  address: string,
  login: Login,
  use: (connection: Connection) => Promise<T>,
): Promise<T> {
  const connection = await openConnection({
    ...login,
    address: parseAddress(address),
    connectTimeoutMs: 2000,
    commandTimeoutMs: timeoutMs,
  });
  try {
    return await use(connection);
  } finally {
    connection.close();
  }
}

async function isMaster(connection: Connection): Promise<boolean> {
  const info = parseInfo(String(await call(connection, ['INFO', 'replication'])));
  return info.get('replication')?.get('role') === 'master';
}

async function* keysWithPrefix(connection: Connection, prefix: string): AsyncGenerator<string[]> {
  let cursor = '0';
  do {
    const argv = ['SCAN', cursor, 'MATCH', `*${prefix}*`, 'COUNT', String(pageKeys)];
    const [next, names] = (await call(connection, argv)) as readonly [string, readonly string[]];
    // The pattern also matches a user's key that only contains the name of one of ours.
    const keys = names.filter((name) => hasKeyPrefix(name, prefix));
    if (keys.length > 0) yield keys;
    cursor = String(next);
  } while (cursor !== '0');
}

async function call(connection: Connection, argv: readonly string[]): Promise<Reply> {
  const [reply = null] = await connection.pipeline([argv]);
  if (reply instanceof Error) throw reply;
  return reply;
}
