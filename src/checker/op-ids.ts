import { doubled, free, inOrder, type NumberColumn, widened } from './columns.ts';

/** The most digits of an id's number, which is written in base 36. */
export const maxIdDigits = 8;

/**
 * The operation ids of a history. The load's ids are one prefix that ends with a colon and a number,
 * so only the number is stored. Any other id is kept as text and has a negative number.
 */
export interface OpIds {
  idOf(index: number): string;
  /**
   * The index of the operation with this id, the first if there are several; -1 when there is none.
   */
  find(id: string): number;
  /** Frees the table behind `find`, which builds it again if it is called later. */
  freeIndex(): void;
  /** How many operations have an id that an earlier one has too. */
  readonly repeated: number;
}

/** Collects ids in the order of the history; `finish` may reorder them. */
interface OpIdCollector {
  add(id: string): void;
  /** The same as `add(prefix + number.toString(36))`, for a prefix whose only colon ends it. */
  addNumbered(prefix: string, number: number): void;
  finish(order: Uint32Array | null): OpIds;
}

/** `expected` is the number of ids to reserve memory for. */
export function collectOpIds(expected: number): OpIdCollector {
  let codes: NumberColumn = new Uint32Array(Math.max(1, expected));
  let size = 0;
  let prefix: string | null = null;
  const texts: string[] = [];
  const textCodes = new Map<string, number>();
  const codeOf = (id: string): number | undefined => {
    const number = prefix !== null && id.startsWith(prefix) ? numberAt(id, prefix.length) : -1;
    return number >= 0 ? number : textCodes.get(id);
  };
  const push = (code: number) => {
    if (size === codes.length) codes = doubled(codes);
    codes[size] = code;
    if (codes[size] !== code) codes = widened(codes, size, code);
    size++;
  };
  const add = (id: string) => {
    if (prefix === null) {
      const from = id.indexOf(':') + 1;
      if (from > 0 && numberAt(id, from) >= 0) prefix = id.slice(0, from);
    }
    let code = codeOf(id);
    if (code === undefined) {
      code = -texts.push(id);
      textCodes.set(id, code);
    }
    push(code);
  };
  return {
    add,
    addNumbered(given, number) {
      if (given !== prefix) return add(`${given}${number.toString(36)}`);
      prefix = given; // the same string object compares faster next time
      push(number);
    },
    finish(order) {
      const sorted = inOrder(codes, order, size);
      let table: ReturnType<typeof tableOf> | null = tableOf(sorted);
      return {
        repeated: table.repeated,
        idOf(index) {
          const code = sorted[index];
          if (code === undefined) return '';
          return code < 0 ? (texts[-code - 1] ?? '') : `${prefix}${code.toString(36)}`;
        },
        find(id) {
          const code = codeOf(id);
          if (code === undefined) return -1;
          table ??= tableOf(sorted);
          return (table.places[placeOf(table.places, sorted, code)] ?? 0) - 1;
        },
        freeIndex() {
          if (table) free(table.places);
          table = null;
        },
      };
    },
  };
}

/** The value of a character as a digit of base 36; -1 when it is none. */
export function idDigit(code: number): number {
  if (code >= 0x30 && code <= 0x39) return code - 0x30;
  return code >= 0x61 && code <= 0x7a ? code - 0x61 + 10 : -1;
}

/** The number that `toString(36)` writes as the rest of the id; -1 when there is none. */
function numberAt(id: string, from: number): number {
  const digits = id.length - from;
  if (digits < 1 || digits > maxIdDigits || (digits > 1 && id[from] === '0')) return -1;
  let number = 0;
  for (let at = from; at < id.length; at++) {
    const digit = idDigit(id.charCodeAt(at));
    if (digit < 0) return -1;
    number = number * 36 + digit;
  }
  return number;
}

/** A hash table with open addressing; its places hold index + 1. */
function tableOf(codes: NumberColumn) {
  let capacity = 16;
  while (capacity < codes.length * 1.6) capacity *= 2;
  const places = new Uint32Array(capacity);
  let repeated = 0;
  for (let index = 0; index < codes.length; index++) {
    const place = placeOf(places, codes, codes[index] ?? 0);
    if (places[place] === 0) places[place] = index + 1;
    else repeated++;
  }
  return { places, repeated };
}

/** So many consecutive numbers get consecutive places, which keeps lookups in the CPU's cache. */
const blockSize = 1024;

/** The place of a code, or the free one where it belongs. Double hashing, by the code's block. */
function placeOf(places: Uint32Array, codes: NumberColumn, code: number): number {
  const mask = places.length - 1;
  const hash = mixed(Math.floor(code / blockSize));
  const step = Math.imul(hash, 0x9e3779b1) | 1;
  let place = (hash + (code & (blockSize - 1))) & mask;
  for (let entry = places[place] ?? 0; entry !== 0; entry = places[place] ?? 0) {
    if (codes[entry - 1] === code) break;
    place = (place + step) & mask;
  }
  return place;
}

/** The finaliser of MurmurHash3 (Appleby, public domain). */
function mixed(word: number): number {
  let h = Math.imul(word ^ (word >>> 16), 0x85ebca6b);
  h = Math.imul(h ^ (h >>> 13), 0xc2b2ae35);
  return h ^ (h >>> 16);
}
