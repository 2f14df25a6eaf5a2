/**
 * Typed arrays that grow and are reordered without leaving a copy behind. `transfer(0)` frees the old
 * one at once, not only when the garbage collector runs.
 */
export type Column =
  | Float64Array<ArrayBuffer>
  | Float32Array<ArrayBuffer>
  | Int32Array<ArrayBuffer>
  | Uint32Array<ArrayBuffer>
  | Uint16Array<ArrayBuffer>
  | Uint8Array<ArrayBuffer>;

/** Four bytes for each number until one does not fit, then eight. */
export type NumberColumn = Uint32Array<ArrayBuffer> | Float64Array<ArrayBuffer>;

export function free(column: Column): void {
  column.buffer.transfer(0);
}

/** Twice as long. The new half takes no memory until it is written. */
export function doubled<T extends Column>(column: T): T {
  const result = emptied(column, column.length * 2);
  result.set(column);
  free(column);
  return result;
}

/** The first `at` numbers in eight bytes each, followed by `value`. */
export function widened(column: Column, at: number, value: number): Float64Array<ArrayBuffer> {
  const result = new Float64Array(column.length);
  result.set(column.subarray(0, at));
  result[at] = value;
  free(column);
  return result;
}

/** The first `size` numbers, all below 256, in one byte each. */
export function narrowed(column: Column, size: number): Uint8Array<ArrayBuffer> {
  const result = new Uint8Array(column.subarray(0, size));
  free(column);
  return result;
}

/** The first `size` numbers, in the given order if there is one. */
export function inOrder<T extends Column>(column: T, order: Uint32Array | null, size: number): T {
  if (order === null) return column.subarray(0, size) as T;
  const result = emptied(column, size);
  gather[column.BYTES_PER_ELEMENT]?.(column, result, order);
  free(column);
  return result;
}

/** One loop for each width, because V8 runs a loop that sees five array types many times slower. */
const gather: Record<number, (from: Column, to: Column, order: Uint32Array) => void> = {
  1(from, to, order) {
    for (let at = 0; at < order.length; at++) to[at] = from[order[at] ?? 0] ?? 0;
  },
  2(from, to, order) {
    for (let at = 0; at < order.length; at++) to[at] = from[order[at] ?? 0] ?? 0;
  },
  4(from, to, order) {
    for (let at = 0; at < order.length; at++) to[at] = from[order[at] ?? 0] ?? 0;
  },
  8(from, to, order) {
    for (let at = 0; at < order.length; at++) to[at] = from[order[at] ?? 0] ?? 0;
  },
};

function emptied<T extends Column>(column: T, length: number): T {
  const make = column.constructor as new (length: number) => T;
  return new make(length);
}
