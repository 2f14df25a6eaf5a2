import { expect, test } from 'vitest';
import {
  isRedisError,
  mayExplainFailure,
  noConnection,
  troubleIn,
} from '../../../src/expectations/workloads/redis-error.ts';

test.each([
  '{"redis": "connected", "failed": 0}',
  'connected to redis:6379 with timeout=5s',
  'redis pool: connections=4 closed=2 redisErrors=0',
])('loose words count against no client: %s', (line) => {
  expect([isRedisError(line), troubleIn(line), mayExplainFailure(line)]).toEqual([
    false,
    undefined,
    true,
  ]);
});

test.each([
  'Error: connect ECONNREFUSED 10.0.0.1:6379',
  'dial tcp: lookup redis on 10.96.0.10:53: no such host',
  'Error 111 connecting to kv:7000. Connection refused.',
  'Could not connect to Redis at kv:7000: Try again',
  'redis.clients.jedis.exceptions.JedisConnectionException: Unexpected end of stream.',
  'Redis::CannotConnectError',
  'redis.exceptions.TimeoutError: Timeout reading from kv:7000',
  'Redis Cluster cannot be connected. Please provide at least one reachable node',
  'None of startup nodes is available',
  'None of the sentinels are available',
  'redis: client is closed',
  'io.lettuce.core.RedisCommandTimeoutException: Command timed out after 1 minute(s)',
  'io.lettuce.core.RedisException: Connection is closed',
  'Currently not connected. Commands are rejected.',
  'Could not get a resource from the pool',
  'No more cluster attempts left.',
  'Command cannot be issued to a replica: SET a',
  'Timeout awaiting response (outbound=0KiB, inbound=0KiB, 5636ms elapsed, timeout is 5000ms)',
  'RedisClient::ReadTimeoutError',
  'RedisClient::FailoverError',
  'Redis server tcp://kv:7000 went away',
  'RedisException: read error on connection to kv:7000',
  'redis: all sentinels specified in configuration are unreachable',
])('an error of a library or its socket counts: %s', (line) => {
  expect([isRedisError(line), troubleIn(line)]).toEqual([true, { error: noConnection }]);
});

test.each(['Command timed out', 'Connection timeout', 'Connection is closed'])(
  '"%s" counts only beside the name of Redis',
  (text) => {
    expect(troubleIn(`smtp: ${text}`)).toBeUndefined();
    expect(troubleIn(`Redis Client Error: ${text}`)).toEqual({ error: noConnection });
  },
);

test("another service's socket does not count", () => {
  expect(isRedisError('Error: connect ECONNREFUSED 10.0.0.1:5432')).toBe(false);
});
