import type { AskReply } from '../../../pod/observer/observer-protocol.ts';
import { readCommand } from '../../../redis/counter.ts';
import type { DriverContext } from '../../driver.ts';

/** A server with more keys than this is not searched; the user has to name the key that counts. */
const maxKeys = 5000;
const scanCount = 500;
/**
 * How many fields of a hash, or members of a sorted set, are looked at. A bigger one holds no
 * page's counter.
 */
const fieldCount = 200;
/** Keys that this tool writes itself, in any run. */
const ours = /^rkc:/;
const counter = /^\d{1,15}$/;

/** Counters with their whole numbers, by name (redis/counter.ts). */
export type Counters = ReadonlyMap<string, number>;

/** Sends commands to one database of one server. */
type Ask = (argvs: readonly (readonly string[])[]) => Promise<readonly AskReply[]>;

/**
 * Every counter of the set-up, found by SCAN on each master, which never blocks a server for long
 * and writes nothing.
 * @returns null when there are too many keys to search
 */
export async function readCounters({
  topology,
  recorder,
  observer,
}: Pick<DriverContext, 'topology' | 'recorder' | 'observer'>): Promise<Counters | null> {
  const counters = new Map<string, number>();
  for (const { view } of topology.owners(recorder.world)) {
    const keyspace = await observer.ask(view.address, ['INFO', 'keyspace']);
    const text = keyspace.ok ? String(keyspace.reply) : '';
    const others = [...text.matchAll(/^db([1-9]\d*):/gm)].map(([, database = '']) => database);
    for (const database of ['0', ...others]) {
      const select = ['SELECT', database];
      const ask: Ask = async (argvs) =>
        database === '0'
          ? observer.askAll(view.address, argvs)
          : (await observer.askAll(view.address, [select, ...argvs])).slice(1);
      const found = await countersIn(ask);
      if (found === null) return null;
      const prefix = database === '0' ? '' : `${select.join(' ')} `;
      for (const [name, value] of found) counters.set(`${prefix}${name}`, value);
    }
  }
  return counters;
}

async function countersIn(ask: Ask): Promise<Counters | null> {
  const counters = new Map<string, number>();
  const keys = await scanKeys(ask);
  if (keys === null) return null;
  for (let at = 0; at < keys.length; at += scanCount) {
    const some = keys.slice(at, at + scanCount);
    const replies = await ask(some.map((key) => ['GET', key]));
    const others: string[] = [];
    for (const [index, answer] of replies.entries()) {
      const value = answer.ok ? numberOf(answer.reply) : null;
      const key = some[index] ?? '';
      if (value !== null) counters.set(key, value);
      if (!answer.ok && answer.error.class === 'WRONGTYPE') others.push(key);
    }
    const commands = others.flatMap((key) =>
      scans.map(({ scan }) => [scan, key, '0', 'COUNT', String(fieldCount)]),
    );
    for (const [index, answer] of (await ask(commands)).entries()) {
      const { read } = scans[index % scans.length] ?? scans[0];
      const key = commands[index]?.[1] ?? '';
      for (const [field, value] of fieldsOf(answer)) counters.set(`${read} ${key} ${field}`, value);
    }
    const named = others.flatMap((key) => sizes.map((size) => `${size} ${key}`));
    for (const [index, answer] of (await ask(named.map(readCommand))).entries()) {
      const value = answer.ok ? numberOf(answer.reply) : null;
      if (value !== null) counters.set(named[index] ?? '', value);
    }
  }
  return counters;
}

/**
 * The collections that may contain counters, and how each is read. The wrong command answers
 * WRONGTYPE.
 */
const scans = [
  { scan: 'HSCAN', read: 'HGET' },
  { scan: 'ZSCAN', read: 'ZSCORE' },
] as const;

/** The sizes of collections, which grow where each hit leaves an entry. */
const sizes = ['LLEN', 'SCARD', 'ZCARD', 'HLEN', 'XLEN'] as const;

function fieldsOf(answer: AskReply): readonly (readonly [string, number])[] {
  if (!answer.ok) return [];
  const [, flat] = answer.reply as readonly [string, readonly string[]];
  return flat.flatMap((field, index) => {
    const value = index % 2 === 0 ? numberOf(flat[index + 1]) : null;
    return value === null ? [] : [[field, value] as const];
  });
}

async function scanKeys(ask: Ask): Promise<string[] | null> {
  const keys = new Set<string>();
  let cursor = '0';
  do {
    const [answer] = await ask([['SCAN', cursor, 'COUNT', String(scanCount)]]);
    if (!answer?.ok) return null;
    const [next, found] = answer.reply as readonly [string, readonly string[]];
    for (const key of found) if (!ours.test(key)) keys.add(key);
    if (keys.size > maxKeys) return null;
    cursor = next;
  } while (cursor !== '0');
  return [...keys];
}

/** A whole number as Redis stores it; null for anything else. */
export function numberOf(reply: unknown): number | null {
  const text = String(reply ?? '');
  return counter.test(text) ? Number(text) : null;
}
