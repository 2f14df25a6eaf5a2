import { expect, test } from 'vitest';
import { namesHost } from '../../../../src/source/select/pod-texts.ts';

test.each([
  'spring:\n  data:\n    host: redis\n    port: 6379',
  'spring.data.cache.host=redis',
  `host: \${CACHE_HOST:redis}`,
  `: "\${CACHE_HOST:-redis}"`,
  '{"cacheHost": "redis"}',
  'address = "redis"',
  'hosts:\n  - redis',
  'nodes = ["redis"]',
  "'host' => env('CACHE_HOST', 'redis'),",
  '<host>redis</host>',
  '"Cache": "redis,abortConnect=false"',
])('%j names the host redis', (text) => {
  expect(namesHost(text, 'redis')).toBe(true);
});

test.each([
  'driver: redis',
  'host: redis-sessions',
  'url: redis://elsewhere',
  'server:\n  redis: {}',
  'server = redis.conf',
  'start the server, redis will follow',
])('%j does not', (text) => {
  expect(namesHost(text, 'redis')).toBe(false);
});
