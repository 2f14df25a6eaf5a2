/** Samples of the user's keys. Their names are sensitive, so only counts leave this process. */

import {
  type DatabaseSample,
  isMostlyGone,
  type KeyspaceEvent,
  type SampleCounts,
} from '../../model/event/keyspace.ts';
import type { AskReply } from '../../pod/observer/observer-protocol.ts';
import type { KeySample, TopologyContext } from '../context.ts';

export type Observer = Pick<TopologyContext['observer'], 'ask' | 'askAll'>;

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

/**
 * Some keys without a TTL of each database. SCAN goes by hash, so its first pages are a random
 * sample. Neither it nor PTTL or EXISTS counts as a use of a key for eviction. The `ownKeys` of the
 * data set dilute database 0, so more of it is scanned.
 * @param databases the key count of each database
 */
export async function sampleKeys(
  observer: Observer,
  address: string,
  databases: ReadonlyMap<string, number>,
  ownKeys: number,
  ownPrefixes: readonly string[],
): Promise<KeySample> {
  const isOwn = (key: string) => ownKey.test(key) || ownPrefixes.some((one) => key.startsWith(one));
  const sample: KeySample[number][] = [];
  for (const [database, size] of [...databases].slice(0, maxDatabases)) {
    const ask = (argvs: readonly string[][]) => askIn(observer, address, database, argvs);
    const found = new Set<string>();
    let scanned = 0;
    let cursor = '0';
    const ownPages = database === '0' ? Math.min(maxOwnPages, Math.ceil(ownKeys / ownPageKeys)) : 0;
    const pageKeys = ownPages > 0 ? ownPageKeys : keysPerDatabase;
    for (let page = 0; page < maxScanPages + ownPages && found.size < keysPerDatabase; page++) {
      const [answer] = await ask([['SCAN', cursor, 'COUNT', String(pageKeys)]]);
      if (!answer?.ok) break;
      const [next, keys] = answer.reply as readonly [string, readonly string[]];
      for (const key of keys) {
        if (found.size === keysPerDatabase) break;
        scanned++;
        if (key.length <= maxNameLength && !isOwn(key)) found.add(key);
      }
      cursor = next;
      if (cursor === '0') break;
    }
    // A name that is not UTF-8 does not survive the way here, gets -2 and is left out too.
    const ttls = await ask([...found].map((key) => ['PTTL', key]));
    const keys = [...found].filter((_, index) => {
      const ttl = ttls[index];
      return ttl?.ok === true && ttl.reply === -1;
    });
    sample.push({ database, keys, weight: size / Math.max(1, scanned) });
  }
  return sample;
}

/** The sampled keys of one database, read again. One that got an error is in neither list. */
export interface SampleReading {
  readonly database: string;
  readonly weight: number;
  readonly read: readonly string[];
  readonly missing: readonly string[];
}

/** Reads a sample from the first master. A key that it answers with MOVED is asked of the others. */
export async function readSample(
  observer: Observer,
  masters: readonly string[],
  sample: KeySample,
): Promise<readonly SampleReading[]> {
  const readings: SampleReading[] = [];
  for (const { database, keys, weight } of sample) {
    const read: string[] = [];
    const missing: string[] = [];
    let pending = keys;
    for (const address of masters) {
      if (pending.length === 0) break;
      const argvs = pending.map((key) => ['EXISTS', key]);
      const answers = await askIn(observer, address, database, argvs);
      const moved: string[] = [];
      for (const [index, key] of pending.entries()) {
        const answer = answers[index];
        if (answer?.ok) {
          read.push(key);
          if (answer.reply === 0) missing.push(key);
        } else if (answer?.error.class === 'MOVED') moved.push(key);
      }
      pending = moved;
    }
    readings.push({ database, weight, read, missing });
  }
  return readings;
}

/**
 * A key's database and its name without ids, so that `job:17` and `job:18` are alike. An id runs
 * from a word with a digit to the next colon.
 */
export function patternOf(database: string, key: string): string {
  return `${database} ${key.replaceAll(/(?<![a-z])[a-z]*\d[^:]*/gi, '*')}`;
}

/** The patterns of which more than half of the keys are missing. */
export function mostlyMissing(readings: readonly SampleReading[]): Set<string> {
  return new Set(
    readings.flatMap(({ database, read, missing }) => {
      const gone = new Set(missing);
      return [...Map.groupBy(read, (key) => patternOf(database, key))]
        .filter(([, keys]) => 2 * keys.filter((key) => gone.has(key)).length > keys.length)
        .map(([pattern]) => pattern);
    }),
  );
}

/** The same, but only of databases that lost most of their sample apart from `transient` keys. */
export function vanishedPatterns(
  readings: readonly SampleReading[],
  transient: ReadonlySet<string>,
): Set<string> {
  const lasting = readings.map((one) => {
    const lasts = (key: string): boolean => !transient.has(patternOf(one.database, key));
    return { ...one, read: one.read.filter(lasts), missing: one.missing.filter(lasts) };
  });
  return mostlyMissing(
    lasting.filter(({ read, missing }) =>
      isMostlyGone({ read: read.length, missing: missing.length }),
    ),
  );
}

/**
 * @param patterns those of the keys that went without a fault
 * @param now a new sample, which shows how many such keys there are after the fault
 */
export function sampleCounts(
  readings: readonly SampleReading[],
  patterns: ReadonlySet<string>,
  now: KeySample,
): NonNullable<KeyspaceEvent['sample']> {
  const databases: Record<string, DatabaseSample> = {};
  for (const { database, weight, read, missing } of readings) {
    const among = (keys: readonly string[]) =>
      keys.filter((key) => patterns.has(patternOf(database, key))).length;
    const after = now.find((one) => one.database === database);
    const transient = {
      read: among(read),
      missing: among(missing),
      keysBefore: Math.round(among(read) * weight),
      keysAfter: after ? Math.round(among(after.keys) * after.weight) : 0,
    };
    const counts = { read: read.length, missing: missing.length };
    databases[database] = { ...counts, ...(transient.read > 0 && { transient }) };
  }
  const total = (name: keyof SampleCounts) => readings.flatMap((one) => one[name]).length;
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
