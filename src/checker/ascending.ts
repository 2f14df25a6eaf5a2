const digit = 65_536;

/**
 * The order that sorts the values, stable for equal ones; null when they are already sorted. O(n)
 * for whole numbers (radix sort with 16 bits a pass, two passes for µs of a run of up to 71
 * minutes), otherwise O(n log n).
 */
export function ascendingOrder(values: Float64Array): Uint32Array | null {
  let least = values[0] ?? 0;
  let most = least;
  let whole = true;
  let ascends = true;
  let previous = Number.NEGATIVE_INFINITY;
  for (const value of values) {
    if (value < previous) ascends = false;
    if (value < least) least = value;
    if (value > most) most = value;
    if (!Number.isSafeInteger(value)) whole = false;
    previous = value;
  }
  if (ascends) return null;
  const order = Uint32Array.from({ length: values.length }, (_, index) => index);
  if (!whole) return order.sort((a, b) => (values[a] ?? 0) - (values[b] ?? 0));
  return radixSort(values, order, least, most - least);
}

function radixSort(
  values: Float64Array,
  order: Uint32Array<ArrayBuffer>,
  least: number,
  range: number,
): Uint32Array {
  let from = order;
  let to = new Uint32Array(order.length);
  const places = new Uint32Array(digit);
  for (let unit = 1; unit <= range; unit *= digit) {
    const digitOf = (index: number) => Math.floor(((values[index] ?? 0) - least) / unit) % digit;
    places.fill(0);
    for (const index of from) {
      const at = digitOf(index);
      places[at] = (places[at] ?? 0) + 1;
    }
    let sum = 0;
    for (let at = 0; at < digit; at++) {
      const count = places[at] ?? 0;
      places[at] = sum;
      sum += count;
    }
    for (const index of from) {
      const at = digitOf(index);
      const place = places[at] ?? 0;
      to[place] = index;
      places[at] = place + 1;
    }
    [from, to] = [to, from];
  }
  return from;
}

/**
 * The index of the first of the sorted values that is at or above a bound; with `above`, only above
 * it.
 */
export function firstFrom(values: Float64Array, bound: number, above = false): number {
  let low = 0;
  let high = values.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    const value = values[middle] ?? Number.POSITIVE_INFINITY;
    if (value < bound || (above && value === bound)) low = middle + 1;
    else high = middle;
  }
  return low;
}
