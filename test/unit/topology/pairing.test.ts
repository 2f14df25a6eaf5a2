import { expect, test } from 'vitest';
import { shardsOfOrder, spreadOrder } from '../../../src/topology/cluster/pairing.ts';

const numbers = (length: number) => Array.from({ length }, (_, index) => index);

/** Servers from a letter for each one's node, and one for its zone. */
const servers = (nodes: string, zones = '') =>
  [...nodes].map((node, index) => ({ index, node, zone: zones[index] ?? null }));

const distinct = (values: readonly unknown[]) => new Set(values).size;

test.each([
  [3, 0, '0 1 2'],
  [6, 1, '04 15 23'],
  [7, 1, '043 15 26'],
  [9, 2, '045 167 283'],
])('redis-cli pairs %s servers with %s replicas as %s', (count, replicas, shards) => {
  const made = shardsOfOrder(numbers(count), replicas).map((shard) => shard.join(''));
  expect(made.join(' ')).toBe(shards);
});

test.each(['aaaaaa', 'abcdef', 'abcabc'])('keeps the order of servers on nodes %s', (nodes) => {
  expect(spreadOrder(servers(nodes), 1)).toEqual(servers(nodes));
});

test('keeps the order where the nodes are unknown', () => {
  const unknown = numbers(6).map((index) => ({ index, node: null }));
  expect(spreadOrder(unknown, 1)).toEqual(unknown);
});

test.each(['node', 'zone'] as const)(
  'spreads shards and masters for every even placement of six servers by %s',
  (level) => {
    const placements = numbers(3 ** 6)
      .map((number) => number.toString(3).padStart(6, '0'))
      .filter((places) => [...places].sort().join('') === '001122');
    expect(placements).toHaveLength(90);
    for (const places of placements) {
      const given = level === 'node' ? servers(places) : servers('abcdef', places);
      const order = spreadOrder(given, 1);
      const spread = (some: typeof given) => distinct(some.map((server) => server[level]));
      expect(order[0]).toBe(given[0]);
      expect(distinct(order)).toBe(6);
      expect(shardsOfOrder(order, 1).map(spread), places).toEqual([2, 2, 2]);
      expect(spread(order.slice(0, 3)), places).toBe(3);
    }
  },
);

test('gives each shard of three servers all three zones', () => {
  const shards = shardsOfOrder(spreadOrder(servers('abcdefghi', 'xxxyyyzzz'), 2), 2);
  expect(shards.map((shard) => distinct(shard.map(({ zone }) => zone)))).toEqual([3, 3, 3]);
});
