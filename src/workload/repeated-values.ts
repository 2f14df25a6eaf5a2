import type { Operation } from '../model/operation.ts';

/** Watches acknowledged requests for repeated values. */
interface RepeatedValues {
  add(operation: Operation): void;
  /**
   * The first value that two requests got from the same key, for people; null when there is none so
   * far.
   */
  readonly first: string | null;
}

/** Values further than this from the first value of their key are ignored. */
const maxSpan = 1 << 28;

/**
 * A counter gives each number only once. If the same number is acknowledged twice, the counter has
 * two histories: a contradiction, unless an injected fault may rightly cause that
 * (docs/verdict.md, the counter model), which the caller must know. Each value takes one
 * bit, so ten million requests need little more than a megabyte.
 */
export function watchRepeatedValues(): RepeatedValues {
  const seen = new Map<string, { base: number; bits: Uint8Array<ArrayBuffer> }>();
  let first: string | null = null;
  return {
    get first() {
      return first;
    },
    add({ key, value, outcome }) {
      if (first !== null || outcome !== 'ok' || value === null || !Number.isSafeInteger(value))
        return;
      let of = seen.get(key);
      // Answers arrive out of order, so there must be room below the first one.
      if (!of) {
        of = { base: value - 65_536, bits: new Uint8Array(1 << 14) };
        seen.set(key, of);
      }
      const place = value - of.base;
      if (place < 0 || place >= maxSpan) return;
      const byte = place >> 3;
      if (byte >= of.bits.length) {
        const size = Math.max(of.bits.length * 2, byte + 1);
        of.bits = new Uint8Array(of.bits.buffer.transfer(size));
      }
      const mask = 1 << (place & 7);
      const had = of.bits[byte] ?? 0;
      if (had & mask) {
        first = `the counter ${key} returned ${value} twice`;
      }
      of.bits[byte] = had | mask;
    },
  };
}

/** Adds an operation, and returns a line for the terminal if it is the first repeated value. */
export function announceRepeat(repeated: RepeatedValues, operation: Operation): string | null {
  if (repeated.first !== null) return null;
  repeated.add(operation);
  // Only the checker can tell whether the fault was allowed to lose these writes.
  return repeated.first === null ? null : `counter-continuity is at risk: ${repeated.first}`;
}
