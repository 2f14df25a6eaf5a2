import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import { selectRedis } from '../../../../src/source/select/select-redis.ts';

const file = new URL('../../../fixtures/upgrade/standalone.yaml', import.meta.url);
const store = parseManifests(readFileSync(file, 'utf8'), 'store.yaml');

test.each([
  ['redis.other.svc.cluster.local', false],
  ['cache.example.com', false],
  ['store.default.svc.cluster.local', true],
  ['store-0.store.default.svc.cluster.local', true],
])('an ExternalName Service redis for %s is kept: %s', (externalName, isKept) => {
  const spec = { type: 'ExternalName', externalName };
  const alias = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'redis' }, spec };
  expect(selectRedis([...store, alias], { selector: null }).kept.includes(alias)).toBe(isKept);
});
