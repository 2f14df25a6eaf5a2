import { describe, expect, test } from 'vitest';
import { openLedgers } from '../../../../src/checker/counter/ledgers.ts';
import {
  buildHistory,
  describe as describeOperation,
  historyOf,
  isAcknowledged,
} from '../../../../src/checker/history.ts';
import { collectOpIds } from '../../../../src/checker/op-ids.ts';
import { ascendingOrder, firstFrom, sortNearlySorted } from '../../../../src/model/ascending.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { request } from '../small-index.ts';

/** The columns' edges that random histories of a few entries do not come by. */
describe('ascendingOrder', () => {
  const order = (...values: readonly number[]) => {
    const found = ascendingOrder(Float64Array.from(values));
    return found && [...found];
  };
  test('is null for input that is already sorted', () => {
    expect(order()).toBeNull();
    expect(order(5)).toBeNull();
    expect(order(-3, -3, 7)).toBeNull();
  });
  test('sorts narrow and wide ranges, negative numbers too', () => {
    expect(order(3, 1, 2, 1)).toEqual([1, 3, 2, 0]);
    expect(order(65_536, 65_535, 0, 65_537)).toEqual([2, 1, 0, 3]);
    expect(order(5, -65_537, 2 ** 40, -1)).toEqual([1, 3, 0, 2]);
    expect(order(2 ** 52, 1, 2 ** 48 + 1, 2 ** 48)).toEqual([1, 3, 2, 0]);
    expect(order(10 + 65_536, 10)).toEqual([1, 0]);
  });
  test('sorts fractions and values beyond the safe integer range', () => {
    expect(order(1.5, 0.5, 1.25)).toEqual([1, 2, 0]);
    expect(order(2 ** 60, -(2 ** 60), 0)).toEqual([1, 2, 0]);
    expect(order(0.5, 0.25, 0.75, 0.25)).toEqual([1, 3, 0, 2]);
  });
  test('is stable in a crowded bucket', () => {
    const values = [2 ** 40, ...Array.from({ length: 300 }, (_, index) => (index * 7) % 10)];
    const expected = [...values.keys()].sort((a, b) => (values[a] ?? 0) - (values[b] ?? 0));
    expect(order(...values)).toEqual(expected);
  });
  test.each([5000, 400_000])('sorts in place values up to %d from their places', (far) => {
    const values = new Float64Array(400_000).map((_, index) => index + ((index * 7919) % far));
    const expected = values.toSorted();
    expect(sortNearlySorted(values).every((value, at) => value === expected[at])).toBe(true);
  });
  test('firstFrom finds the first value at or above a bound', () => {
    const values = Float64Array.from([1, 3, 3, 5]);
    expect([0, 1, 2, 3, 5, 6].map((bound) => firstFrom(values, bound))).toEqual([0, 0, 1, 1, 3, 4]);
    expect([0, 1, 3, 5].map((bound) => firstFrom(values, bound, true))).toEqual([0, 1, 3, 4]);
    expect(firstFrom(new Float64Array(0), 1)).toBe(0);
  });
});

describe('the history', () => {
  test('stores latency from the scheduled time as an integer, clamped between 0 and 71 minutes', () => {
    const late = (change: Partial<Operation>) => historyOf([request(change)]).latencyUs[0];
    expect(late({ intendedUs: 0, startUs: 5, endUs: 10.4 })).toBe(10);
    expect(late({ intendedUs: 0, startUs: 5, endUs: 10.6 })).toBe(11);
    expect(late({ intendedUs: 20, startUs: 5, endUs: 10 })).toBe(0);
    expect(late({ intendedUs: 0, endUs: 2 ** 32 + 5 })).toBe(2 ** 32 - 1);
    expect(late({ intendedUs: 0, endUs: 2 ** 32 - 2 })).toBe(2 ** 32 - 2);
  });
  test('grows past what was expected, and shrinks to what came', () => {
    const builder = buildHistory(20);
    for (let index = 0; index < 45; index++) {
      builder.add(request({ id: `o${index}`, startUs: index, key: `k${index % 3}` }));
    }
    const history = builder.finish();
    expect(history.size).toBe(45);
    expect(history.startUs).toHaveLength(45);
    expect(history.keys).toEqual(['k0', 'k1', 'k2']);
    expect(history.ids.idOf(44)).toBe('o44');
    expect(history.ids.find('o44')).toBe(44);
    expect(historyOf([]).startUs).toHaveLength(0);
  });
  test.each([2 ** 24 + 1, 2 ** 32, 0.1, -1])('keeps %d exactly, and what came before', (odd) => {
    const { startUs, endUs, value } = historyOf([
      request({ startUs: 7, endUs: 8, value: null }),
      request({ startUs: odd, endUs: odd, value: odd }),
    ]);
    const rows = [0, 1].map((at) => [startUs[at], endUs[at], value[at]]);
    expect(rows).toContainEqual([7, 8, Number.NaN]);
    expect(rows).toContainEqual([odd, odd, odd]);
  });
  test.each([256, 257])('distinguishes %d keys', (length) => {
    const operations = Array.from({ length }, (_, index) => request({ key: `k${index}` }));
    expect(historyOf(operations).key.at(-1)).toBe(length - 1);
  });
  test('describes an operation by its time and its answer or error', () => {
    const history = historyOf([
      request({ id: 'a', startUs: 1_234_567, endUs: 2_345_678, value: 17 }),
      request({ id: 'b', startUs: 3e6, outcome: 'rejected', value: null, error: 'CLUSTERDOWN' }),
      request({ id: 'c', startUs: 4e6, outcome: 'indeterminate', value: null, error: null }),
    ]);
    expect([0, 1, 2].map((index) => describeOperation(history, index))).toEqual([
      'a (1.235-2.346 s) got 17',
      'b (3.000-3.000 s) was rejected (CLUSTERDOWN)',
      'c (4.000-4.000 s) was indeterminate',
    ]);
    expect([0, 1, 2].map((index) => isAcknowledged(history, index))).toEqual([true, false, false]);
  });
  test('accepts 65,536 distinct keys', () => {
    const operations = Array.from({ length: 65_536 }, (_, index) => request({ key: `k${index}` }));
    expect(historyOf(operations).keys).toHaveLength(65_536);
  });
});

describe('op ids', () => {
  const collect = (...ids: readonly string[]) => {
    const collector = collectOpIds(1);
    for (const id of ids) collector.add(id);
    return collector.finish(null);
  };
  test('that differ in the position of one letter are distinct', () => {
    const ids = Array.from({ length: 16 }, (_, place) => `${'a'.repeat(place)}b`.padEnd(16, 'a'));
    const found = collect(...ids);
    expect(ids.map((id) => found.find(id))).toEqual(ids.map((_, index) => index));
    expect(ids.map((_, index) => found.idOf(index))).toEqual(ids);
    expect(found.find('a'.repeat(16))).toBe(-1);
    expect(found.repeated).toBe(0);
  });
  test('with similar numeric forms are distinct, also after the index was freed', () => {
    const ids = ['r:01', 'r:1', 'r:0', 'r:', 's:1', 'r:zzzzzzzz', 'r:100000000', 'r:A', 'r:a'];
    const found = collect(...ids);
    found.freeIndex();
    expect(ids.map((id) => found.find(id))).toEqual(ids.map((_, index) => index));
    expect(ids.map((_, index) => found.idOf(index))).toEqual(ids);
    expect([found.repeated, found.find('r:2'), found.find('r:00')]).toEqual([0, -1, -1]);
  });
  test('are found in thousands', () => {
    const ids = Array.from({ length: 3000 }, (_, index) => index.toString(36));
    const found = collect(...ids, ...ids.slice(0, 7));
    expect(ids.filter((id, index) => found.find(id) !== index)).toEqual([]);
    expect(found.repeated).toBe(7);
    expect(Array.from({ length: 500 }, (_, index) => found.find(`x${index}`))).not.toContain(0);
  });
  test('that are kept as text are found, repeated and foreign ones, too', () => {
    const long = 'x'.repeat(17);
    const found = collect('~', '\u007f', long, 'é', long, '');
    expect(['~', '\u007f', long, 'é', ''].map((id) => found.find(id))).toEqual([0, 1, 2, 3, 5]);
    expect([0, 1, 2, 3, 4, 5].map((index) => found.idOf(index))).toEqual([
      '~',
      '\u007f',
      long,
      'é',
      long,
      '',
    ]);
    expect(found.repeated).toBe(1);
    expect([found.find('y'.repeat(17)), found.find('z')]).toEqual([-1, -1]);
  });
});

describe('ledgers', () => {
  const history = historyOf([request({ id: 'a' }), request({ id: 'b', startUs: 2, key: 'k0' })]);
  test('grow, and keep each reading apart', () => {
    const ledgers = openLedgers(history);
    const slice = (key: string, offset: number, entries: readonly string[], last: boolean) =>
      ledgers.add({ kind: 'ledger', key, owner: 'x', offset, entries, last });
    const many = Array.from({ length: 40 }, (_, index) => `f${index}`);
    slice('hits', 0, ['a', ...many], false);
    slice('k0', 0, ['b', 'a', 'f0'], true);
    slice('hits', 41, ['f0', 'b'], true);
    const entries = [...(ledgers.entriesOf('hits') ?? [])];
    expect(entries.map(ledgers.idOf)).toEqual(['a', ...many, 'f0', 'b']);
    expect(entries[0]).toBe(0);
    expect(entries[41]).toBe(entries[1]);
    expect(entries.at(-1)).toBeLessThan(0);
    const others = [...(ledgers.entriesOf('k0') ?? [])];
    expect(others.map(ledgers.idOf)).toEqual(['b', 'a', 'f0']);
    expect(others[0]).toBe(1);
    expect(others[2]).toBe(entries[1]);
    expect(ledgers.idOf(-99)).toBe('');
  });
});

test('numbers on both sides of zero are sorted', () => {
  expect([...(ascendingOrder(Float64Array.of(1, -1, 0)) ?? [])]).toEqual([1, 2, 0]);
});

test('an id without any ASCII letter comes back as it was', () => {
  const ids = collectOpIds(1);
  ids.add('€€');
  expect(ids.finish(null).idOf(0)).toBe('€€');
});
