import { ascendingOrder } from '../model/ascending.ts';
import { doubled, free, inOrder, type NumberColumn, widened } from '../model/columns.ts';
import { idDigit, maxIdDigits } from '../model/operation.ts';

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
  /** Frees the index behind `find`, which builds it again if it is called later. */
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
    const number = prefix === null ? -1 : numberAfter(prefix, id);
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
      const own = id.slice(0, id.indexOf(':') + 1);
      if (own !== '' && numberAfter(own, id) >= 0) prefix = own;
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
      let index: ReturnType<typeof indexOf> | null = indexOf(sorted);
      return {
        repeated: index.repeated,
        idOf(at) {
          const code = sorted[at];
          if (code === undefined) return '';
          return code < 0 ? (texts[-code - 1] ?? '') : `${prefix}${code.toString(36)}`;
        },
        find(id) {
          const code = codeOf(id);
          if (code === undefined) return -1;
          index ??= indexOf(sorted);
          return index.find(code);
        },
        freeIndex() {
          if (index?.order) free(index.order);
          index = null;
        },
      };
    },
  };
}

/** The number that `toString(36)` writes as the rest of the id; -1 when there is none. */
function numberAfter(prefix: string, id: string): number {
  const from = prefix.length;
  const digits = id.length - from;
  if (digits < 1 || digits > maxIdDigits || (digits > 1 && id.charCodeAt(from) === 0x30)) return -1;
  // Several times as fast as `startsWith`.
  for (let at = 0; at < from; at++) if (id.charCodeAt(at) !== prefix.charCodeAt(at)) return -1;
  let number = 0;
  for (let at = from; at < id.length; at++) {
    const digit = idDigit(id.charCodeAt(at));
    if (digit < 0) return -1;
    number = number * 36 + digit;
  }
  return number;
}

/**
 * The operations in the order of their codes. The load starts them in nearly that order, so this sorts
 * quickly, and a search stays in the CPU's cache where a hash table would not.
 */
function indexOf(codes: NumberColumn) {
  const order = ascendingOrder(codes);
  const size = codes.length;
  const indexAt = (rank: number) => (order === null ? rank : (order[rank] ?? 0));
  let repeated = 0;
  for (let rank = 1; rank < size; rank++) {
    if (codes[indexAt(rank)] === codes[indexAt(rank - 1)]) repeated++;
  }
  const search = (code: number): number => {
    let low = 0;
    for (let high = size; low < high;) {
      const middle = (low + high) >>> 1;
      if ((codes[indexAt(middle)] ?? 0) < code) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  const has = (rank: number, code: number) =>
    rank >= 0 && rank < size && codes[indexAt(rank)] === code;
  let last = 0;
  let step = 0;
  const find = (code: number): number => {
    // Keys take turns, so the entries of one ledger are mostly the same distance apart.
    const rank = repeated === 0 && has(last + step, code) ? last + step : search(code);
    step = rank - last;
    last = rank;
    return has(rank, code) ? indexAt(rank) : -1;
  };
  return { order, repeated, find };
}
