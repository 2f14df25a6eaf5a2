import { expect, test } from 'vitest';
import { missingPackage } from '../../../../../src/run/setup/start/packages.ts';

/** Goal: an app that lacks a package of its image is no broken Redis. Method: last lines as such programs write them. */
test.each([
  ["ModuleNotFoundError: No module named 'flask'"],
  ["Error: Cannot find module 'express'"],
  ['/bin/bash: line 1: pip: command not found'],
  ['sh: 1: npm: not found'],
])('%s: an infrastructure error on the embedded provider only', (line) => {
  expect(missingPackage(['…', line], 'embedded')).toContain(`${line}: the embedded provider`);
  expect(missingPackage(['…', line], 'kind')).toBeNull();
});

test.each([
  ["WARNING: Retrying … after connection broken by …: /simple/flask/ host='pypi.org'"],
  ['ERROR: Could not find a version that satisfies the requirement flask (from versions: none)'],
  ['npm error request to https://registry.npmjs.org/redis failed, reason: getaddrinfo EAI_AGAIN'],
])('%s: an infrastructure error on every provider', (line) => {
  expect(missingPackage([line, 'exit'], 'kind')).toContain('cannot download them');
});

test.each([
  ["Error: Cannot find module './routes'"],
  ['sh: 1: redis-sever: not found'],
  ['redis.exceptions.ConnectionError: Error 111 connecting to redis:6379. Connection refused.'],
])('%s: a failure of the set-up', (line) => {
  expect(missingPackage([line], 'embedded')).toBeNull();
});
