import { describeError, WriteError } from '../../model/errors.ts';
import type { KeyspaceEvent, SampleCounts } from '../../model/event/keyspace.ts';
import { hasJobs } from '../../model/schema/workloads.ts';
import type { AskReply } from '../../pod/observer/observer-protocol.ts';
import { parseInfo } from '../../redis/info.ts';
import { streamKey } from '../../redis/queue-keys.ts';
import type { KeySample, TopologyContext } from '../context.ts';

type Observer = Pick<TopologyContext['observer'], 'ask' | 'askAll'>;
type Counts = Omit<KeyspaceEvent, 'kind' | 'stage' | 'faultId' | 'shard' | 'pod' | 'master'>;

const keysPerDatabase = 500;
const maxDatabases = 16;
/** SCAN may return an empty page in a sparse table. */
const maxScanPages = 4;
/** Pages that a SCAN may spend on the run's own data set, and their size. */
const maxOwnPages = 8;
const ownPageKeys = 2500;
/** Keeps a request to the observer below its size limit. */
const maxNameLength = 256;
const ownKey = /^\{?rkc:/;
/** What our load and probes write with. None of these commands can remove a key. */
const ownWrites: ReadonlySet<string> = new Set([
  'incr',
  'rpush',
  'xadd',
  'xreadgroup',
  'xack',
  'xgroup',
  'xgroup|create',
]);

/**
 * Records every data server's key count, memory and evictions. Before a fault it samples keys
 * without a TTL on each master; after the fault it counts how many of them are missing.
 */
export async function recordKeyspaces(
  context: TopologyContext,
  when: KeyspaceEvent['stage'],
  faultId: string,
): Promise<void> {
  const { topology, recorder, observer, signal } = context;
  const shards = topology.shards(recorder.world);
  const kept = context.state.keySamples;
  const filled = recorder.events.find((event) => event.kind === 'data-filled');
  const ownKeys = (filled?.keys ?? 0) / Math.max(1, shards.length);
  // A shipped set-up's load has the key `hits`, whose queue lacks the run's prefix.
  const ownPrefixes = recorder.events.flatMap((event) =>
    event.kind === 'initial' && hasJobs(context.plan.load.workload) ? [streamKey(event.key)] : [],
  );
  const servers = [...recorder.world.views.values()].flatMap((view) => {
    const id = topology.identityOf(view);
    const shard = shards.find(({ members }) => id !== null && members.includes(id));
    return shard ? [{ ...view, shard: shard.name, master: shard.masterId === id }] : [];
  });
  await Promise.all(
    servers.map(async ({ pod, address, shard, master }) => {
      const name = `${faultId} ${shard}`;
      try {
        // Sampled keys are read inside the period that the counters cover, so no write is missed.
        const earlier = master && when === 'after' ? kept.get(name) : undefined;
        const sample = earlier ? { sample: await readSample(observer, address, earlier) } : {};
        const read = await readKeyspace(observer, address);
        if (read === null) return;
        const where = { stage: when, faultId, shard, pod, master };
        recorder.record({ kind: 'keyspace', ...where, ...read.counts, ...sample });
        if (earlier) kept.delete(name);
        if (master && when === 'before') {
          kept.set(name, await sampleKeys(observer, address, read.databases, ownKeys, ownPrefixes));
        }
      } catch (error) {
        signal.throwIfAborted();
        if (error instanceof WriteError) throw error;
        recorder.record({ kind: 'note', text: `keyspace of ${pod}: ${describeError(error)}` });
      }
    }),
  );
}

/** A server's counters and the databases that have keys; null when INFO does not give them. */
export async function readKeyspace(
  observer: Observer,
  address: string,
): Promise<{ readonly counts: Counts; readonly databases: readonly string[] } | null> {
  const answer = await observer.ask(address, ['INFO', 'all']);
  if (!answer.ok) return null;
  const info = parseInfo(String(answer.reply));
  const number = (section: string, name: string) => Number(info.get(section)?.get(name));
  const runId = info.get('server')?.get('run_id');
  const keyspace = info.get('keyspace');
  if (runId === undefined || keyspace === undefined) return null;
  const numbers = {
    keys: sum([...keyspace.values()].map((line) => Number(/\bkeys=(\d+)/.exec(line)?.[1] ?? 0))),
    evictedKeys: number('stats', 'evicted_keys'),
    usedMemoryBytes: number('memory', 'used_memory'),
    maxmemoryBytes: number('memory', 'maxmemory'),
  };
  if (!Object.values(numbers).every(Number.isFinite)) return null;
  const commandStats = info.get('commandstats');
  const deletes = ['del', 'unlink'].map((name) => callsOf(commandStats?.get(`cmdstat_${name}`)));
  return {
    counts: {
      runId,
      ...numbers,
      maxmemoryPolicy: info.get('memory')?.get('maxmemory_policy') ?? 'unknown',
      otherWrites: await otherWrites(observer, address, commandStats),
      ...(commandStats && { deletes: sum(deletes) }),
    },
    databases: [...keyspace.keys()].flatMap((name) => /^db(\d+)$/.exec(name)?.[1] ?? []),
  };
}

/** Counts calls of write commands other than ours. A command without COMMAND INFO counts as one. */
async function otherWrites(
  observer: Observer,
  address: string,
  commandStats: ReadonlyMap<string, string> | undefined,
): Promise<number | null> {
  const used = [...(commandStats ?? [])]
    .map(([name, line]) => ({
      name: name.replace(/^cmdstat_/, ''),
      calls: callsOf(line),
    }))
    .filter(({ name }) => !ownWrites.has(name));
  if (used.length === 0) return null;
  const answer = await observer.ask(address, ['COMMAND', 'INFO', ...used.map(({ name }) => name)]);
  if (!answer.ok || !Array.isArray(answer.reply)) return null;
  const described: readonly unknown[] = answer.reply;
  const writes = used.filter((_, index) => {
    const entry = described[index];
    const flags: unknown = Array.isArray(entry) ? entry[2] : null;
    return !Array.isArray(flags) || flags.includes('write');
  });
  return sum(writes.map(({ calls }) => calls));
}

/**
 * Some keys without a TTL of each database. SCAN goes by hash, so its first pages are a random
 * sample. Neither it nor PTTL or EXISTS counts as a use of a key for eviction. The `ownKeys` of the
 * data set dilute database 0, so more of it is scanned.
 */
export async function sampleKeys(
  observer: Observer,
  address: string,
  databases: readonly string[],
  ownKeys = 0,
  ownPrefixes: readonly string[] = [],
): Promise<KeySample> {
  const isOwn = (key: string) => ownKey.test(key) || ownPrefixes.some((one) => key.startsWith(one));
  const sample = new Map<string, readonly string[]>();
  for (const database of databases.slice(0, maxDatabases)) {
    const ask = (argvs: readonly string[][]) => askIn(observer, address, database, argvs);
    const found = new Set<string>();
    let cursor = '0';
    const ownPages = database === '0' ? Math.min(maxOwnPages, Math.ceil(ownKeys / ownPageKeys)) : 0;
    const pageKeys = ownPages > 0 ? ownPageKeys : keysPerDatabase;
    for (let page = 0; page < maxScanPages + ownPages && found.size < keysPerDatabase; page++) {
      const [answer] = await ask([['SCAN', cursor, 'COUNT', String(pageKeys)]]);
      if (!answer?.ok) break;
      const [next, keys] = answer.reply as readonly [string, readonly string[]];
      for (const key of keys) if (key.length <= maxNameLength && !isOwn(key)) found.add(key);
      cursor = next;
      if (cursor === '0') break;
    }
    const keys = [...found].slice(0, keysPerDatabase);
    // A name that is not UTF-8 does not survive the way here, gets -2 and is left out too.
    const ttls = await ask(keys.map((key) => ['PTTL', key]));
    const lasting = keys.filter((_, index) => {
      const ttl = ttls[index];
      return ttl?.ok === true && ttl.reply === -1;
    });
    sample.set(database, lasting);
  }
  return sample;
}

/** A key that is answered with an error, such as MOVED, counts as neither read nor missing. */
export async function readSample(
  observer: Observer,
  address: string,
  sample: KeySample,
): Promise<NonNullable<KeyspaceEvent['sample']>> {
  const databases: Record<string, SampleCounts> = {};
  for (const [database, keys] of sample) {
    const argvs = keys.map((key) => ['EXISTS', key]);
    const answers = await askIn(observer, address, database, argvs);
    const replies = answers.flatMap((answer) => (answer.ok ? [answer.reply] : []));
    const missing = replies.filter((reply) => reply === 0).length;
    databases[database] = { read: replies.length, missing };
  }
  const total = (name: keyof SampleCounts) => sum(Object.values(databases).map((one) => one[name]));
  return { read: total('read'), missing: total('missing'), databases };
}

/** No replies when the database cannot be selected. */
async function askIn(
  observer: Observer,
  address: string,
  database: string,
  argvs: readonly string[][],
): Promise<readonly AskReply[]> {
  if (database === '0' || argvs.length === 0) return observer.askAll(address, argvs);
  const [selected, ...replies] = await observer.askAll(address, [['SELECT', database], ...argvs]);
  return selected?.ok ? replies : [];
}

function callsOf(commandStat = ''): number {
  return Number(/\bcalls=(\d+)/.exec(commandStat)?.[1] ?? 0);
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}
