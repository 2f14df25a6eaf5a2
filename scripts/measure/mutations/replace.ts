/** What each kind of mutation does to the value that its switch encloses. */

export type Replacement =
  | boolean
  | 'some'
  | 'every'
  | 'other sign'
  | 'unfiltered'
  | 'unsorted'
  | 'reversed'
  | 'first item only';

type Predicate = (...args: unknown[]) => unknown;
type Comparator = (a: string, b: string) => number;
type List = Partial<Pick<unknown[], 'length' | 'slice'>> & Iterable<unknown> & { size?: number };

/** Calls `isActive` only where the mutation may change a value, so the call marks a test as affected. */
export function replace(
  replacement: Replacement,
  value: unknown,
  isActive: () => boolean,
): unknown {
  switch (replacement) {
    case 'other sign':
      // The value is the right operand: a - (-b) is a + b.
      return (typeof value === 'number' || typeof value === 'bigint') && value && isActive()
        ? -value
        : value;
    case 'unfiltered':
      return (...args: unknown[]) => (value as Predicate)(...args) || isActive();
    case 'unsorted':
    case 'reversed':
      return reorder(
        value as Comparator | undefined,
        replacement === 'reversed' ? -1 : 0,
        isActive,
      );
    case 'first item only':
      return firstItemOnly(value as List | null | undefined, isActive);
    default:
      return Boolean(value) !== replacement && isActive() ? replacement : value;
  }
}

function reorder(
  compare: Comparator | undefined,
  factor: number,
  isActive: () => boolean,
): Comparator | undefined {
  // The default order depends on the type of the array, so an inactive switch passes no comparator.
  if (compare === undefined)
    return isActive() ? (a, b) => factor * (Number(a > b) - Number(a < b)) : undefined;
  return (a, b) => {
    const order = compare(a, b);
    return order && isActive() ? factor * order : order;
  };
}

function firstItemOnly(list: List | null | undefined, isActive: () => boolean): unknown {
  // An iterator has no known length, and counting its items would use them up.
  if (!list?.[Symbol.iterator] || (list.length ?? list.size ?? Infinity) < 2 || !isActive())
    return list;
  return list.slice?.(0, 1) ?? firstOf(list);
}

function* firstOf(list: Iterable<unknown>): Generator<unknown> {
  for (const item of list) {
    yield item;
    return;
  }
}
