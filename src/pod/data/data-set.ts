import { seededRandom } from '../../platform/random.ts';
import type { Reply } from '../../redis/connection.ts';
import { encodeCommands } from '../../redis/resp.ts';

/**
 * The data set is a pure function of the seed, so nobody has to remember it. It consists of blocks
 * whose keys share a hash tag, and so a slot and a master.
 */
export interface Block {
  /** The hash tag; a key of the run that belongs to the block's shard. */
  readonly name: string;
  /** Decides the values, together with the seed. */
  readonly number: number;
}

export const keysPerBlock = 128;
/** The nominal size of a key with its name and value. */
const bytesPerKey = 1024;
export const bytesPerBlock = keysPerBlock * bytesPerKey;
/** The strings come first in a block; they are the keys that churn rewrites. */
export const stringsPerBlock = 112;

const stringLength = 980;
const itemLength = 240;
const fields = ['a', 'b', 'c', 'd'];
const collections = ['hash', 'list', 'set', 'zset'] as const;
/** Longer than any run. */
const ttlSeconds = String(30 * 24 * 3600);
const poolBytes = 768 * 1024;

type Command = readonly string[];

/** The commands that write and read the data set of one seed. */
export class DataSet {
  readonly seed: number;
  /** Values are slices of this random text. RDB compresses each value alone and gains nothing. */
  readonly #pool: string;
  readonly #poolBytes: Buffer;

  constructor(seed: number) {
    this.seed = seed;
    const random = seededRandom(seed);
    const words = new Uint32Array(poolBytes / 4);
    for (let at = 0; at < words.length; at++) words[at] = random.below(2 ** 32);
    this.#pool = Buffer.from(words.buffer).toString('base64');
    this.#poolBytes = Buffer.from(this.#pool, 'latin1');
  }

  /** The commands that write a block, one per key. They assume that the keys do not exist yet. */
  writes(block: Block): Command[] {
    return keysOf(block).map((key, index) =>
      index < stringsPerBlock ? this.#set(key, block, index, 0) : this.#add(key, block, index),
    );
  }

  /** `writes` as RESP. Copying the values as bytes takes half the CPU time of encoding them. */
  encodedWrites(block: Block): Buffer {
    const keys = keysOf(block);
    const rest = encodeCommands(
      keys.slice(stringsPerBlock).map((key, at) => this.#add(key, block, stringsPerBlock + at)),
    );
    const extraBytes = Buffer.byteLength(block.name) - block.name.length;
    const maxSetBytes = stringLength + Buffer.byteLength(block.name) + 80;
    const bytes = Buffer.allocUnsafe(stringsPerBlock * maxSetBytes + Buffer.byteLength(rest));
    let at = 0;
    let tail = '';
    for (const [index, key] of keys.slice(0, stringsPerBlock).entries()) {
      const head = `*${hasTtl(index) ? 5 : 3}\r\n$3\r\nSET\r\n$${key.length + extraBytes}\r\n${key}`;
      at += bytes.write(`${tail}${head}\r\n$${stringLength + 2}\r\n0:`, at);
      const from = this.#offset(block, index, 0);
      at += this.#poolBytes.copy(bytes, at, from, from + stringLength);
      tail = hasTtl(index) ? `\r\n$2\r\nEX\r\n$${ttlSeconds.length}\r\n${ttlSeconds}\r\n` : '\r\n';
    }
    return bytes.subarray(0, at + bytes.write(tail + rest, at));
  }

  /** Gives the strings a new version. XX keeps a lost key lost, so that it is still counted. */
  rewrites(block: Block, version: number): Command[] {
    return keysOf(block)
      .slice(0, stringsPerBlock)
      .map((key, index) => [...this.#set(key, block, index, version), 'XX']);
  }

  /** One command for each key. */
  reads(block: Block): Command[] {
    return keysOf(block).map((key, index) => {
      if (index < stringsPerBlock) return ['GET', key];
      switch (typeOf(index)) {
        case 'hash':
          return ['HMGET', key, ...fields];
        case 'list':
          return ['LRANGE', key, '0', '-1'];
        case 'set':
          return ['SMEMBERS', key];
        default:
          return ['ZRANGE', key, '0', '-1'];
      }
    });
  }

  /** Judges the reply to a key's read. For an intact key it returns the version, 0 at first. */
  judge(block: Block, index: number, reply: Reply): number | 'missing' | 'changed' {
    if (reply === null) return 'missing';
    if (index < stringsPerBlock) {
      if (typeof reply !== 'string') return 'changed';
      const version = Number.parseInt(reply, 10);
      return version >= 0 && reply === this.#string(block, index, version) ? version : 'changed';
    }
    if (!Array.isArray(reply)) return 'changed';
    if (reply.every((item) => item === null)) return 'missing';
    const items = this.#items(block, index);
    const isSame = items.every((item, at) =>
      typeOf(index) === 'set' ? reply.includes(item) : reply[at] === item,
    );
    return isSame && reply.length === items.length ? 0 : 'changed';
  }

  #set(key: string, block: Block, index: number, version: number): Command {
    const value = this.#string(block, index, version);
    return hasTtl(index) ? ['SET', key, value, 'EX', ttlSeconds] : ['SET', key, value];
  }

  #add(key: string, block: Block, index: number): Command {
    const items = this.#items(block, index);
    switch (typeOf(index)) {
      case 'hash':
        return ['HSET', key, ...items.flatMap((item, at) => [fields[at] ?? '', item])];
      case 'list':
        return ['RPUSH', key, ...items];
      case 'set':
        return ['SADD', key, ...items];
      default:
        return ['ZADD', key, ...items.flatMap((item, at) => [String(at), item])];
    }
  }

  #string(block: Block, index: number, version: number): string {
    const from = this.#offset(block, index, version);
    return `${version}:${this.#pool.slice(from, from + stringLength)}`;
  }

  #items(block: Block, index: number): string[] {
    const from = this.#offset(block, index, 0);
    return fields.map((_, at) =>
      this.#pool.slice(from + at * itemLength, from + (at + 1) * itemLength),
    );
  }

  #offset({ number }: Block, index: number, version: number): number {
    const mixed = Math.imul(number * keysPerBlock + index, 0x9e3779b1) + version * 7919;
    return (mixed >>> 0) % (this.#pool.length - stringLength);
  }
}

export function keysOf({ name }: Pick<Block, 'name'>): string[] {
  const keys: string[] = [];
  for (let index = 0; index < keysPerBlock; index++) keys.push(`{${name}}:${index}`);
  return keys;
}

function typeOf(index: number): (typeof collections)[number] {
  return collections[index % collections.length] ?? 'hash';
}

function hasTtl(index: number): boolean {
  return index % 4 === 0;
}
