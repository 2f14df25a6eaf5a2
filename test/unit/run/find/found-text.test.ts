import { expect, test } from 'vitest';
import { expectedServerLines } from '../../../../src/run/find/found-text.ts';

test('lists each workload’s server with its own port', () => {
  const redisPorts = new Map([
    ['kv-6371/redis', 6371],
    ['redis', 6372],
    ['kv-6372/redis', 6372],
  ]);
  expect(
    expectedServerLines({ redisPorts, sentinelPorts: new Map([['s/watch', 26_380]]) }),
  ).toEqual([
    'Redis server in kv-6371/redis, port 6371',
    'Redis server in kv-6372/redis, port 6372',
    'Sentinel in s/watch, port 26380',
  ]);
});
