import type { CommandTimes } from '../model/event/profile.ts';

/** The default of `slowlog-log-slower-than`. A lower setting must not make commands slow. */
const slowUs = 10_000;

/** Commands whose work grows with the data. SCAN, EXEC and administration are left out, because a run sends them. */
const growing: ReadonlySet<string> = new Set(
  `KEYS SORT SORT_RO DEL COPY MGET MSET LCS BITOP BITCOUNT FLUSHALL FLUSHDB
  EVAL EVAL_RO EVALSHA EVALSHA_RO FCALL FCALL_RO HGETALL HKEYS HVALS HMGET
  LRANGE LREM LTRIM LINSERT LPOS SMEMBERS SINTER SINTERCARD SINTERSTORE SUNION SUNIONSTORE SDIFF SDIFFSTORE
  ZRANGE ZRANGESTORE ZRANGEBYSCORE ZRANGEBYLEX ZREVRANGE ZREVRANGEBYSCORE ZREVRANGEBYLEX
  ZREMRANGEBYSCORE ZREMRANGEBYRANK ZREMRANGEBYLEX ZINTER ZINTERSTORE ZUNION ZUNIONSTORE ZDIFF ZDIFFSTORE
  XRANGE XREVRANGE XTRIM GEOSEARCH GEORADIUS GEORADIUSBYMEMBER`.split(/\s+/),
);

/** A run's script, its keys, those of a shipped set-up's load, or the ledger that it reads. */
const ownArgument = /^-- redis-k8s-chaos|^\{?rkc:|^\{hits\}|\}.*:ledger$/;

/**
 * KEYS, if it was called at all, and the commands that others have in the slow log. Only known names
 * and numbers are returned, because arguments may be secret or personal.
 * @param stats the fields of INFO commandstats
 * @param slowLog the reply to SLOWLOG GET
 */
export function commandTimes(
  stats: ReadonlyMap<string, string>,
  slowLog: readonly unknown[],
): readonly CommandTimes[] {
  const entries = slowLog.flatMap((entry) => {
    const [, , us, argv]: readonly unknown[] = Array.isArray(entry) ? entry : [];
    if (!Array.isArray(argv) || !(Number(us) >= slowUs)) return [];
    if (argv.some((word) => ownArgument.test(String(word)))) return [];
    return { command: String(argv[0]).toUpperCase(), us: Number(us) };
  });
  return [...growing].flatMap((command) => {
    const line = stats.get(`cmdstat_${command.toLowerCase()}`) ?? '';
    const [, calls = 0, totalUs = 0] = /^calls=(\d+),usec=(\d+)/.exec(line)?.map(Number) ?? [];
    const slow = entries.filter((one) => one.command === command).map(({ us }) => us);
    if (calls === 0 || (slow.length === 0 && command !== 'KEYS')) return [];
    return { command, calls, totalUs, slowCalls: slow.length, slowestUs: Math.max(0, ...slow) };
  });
}

/**
 * The slow log measures elapsed time, so a starved host puts a few calls of any command into it. A
 * command is slow by itself if many of its calls are there. The log keeps only its latest entries, so
 * the mean decides for a command that fills much of it.
 */
export function isSlowByItself({ calls, totalUs, slowCalls }: CommandTimes): boolean {
  return (
    (slowCalls >= 3 && slowCalls >= calls / 3) || (slowCalls >= 32 && totalUs / calls >= slowUs)
  );
}
