import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import { withoutUnreadFields } from '../../../../src/source/render/unread-fields.ts';
import { objectsWith, type Parts, shell } from '../../lint/build.ts';

function matters(partsWith: (value: string) => Parts): boolean {
  const [one, other] = ['a', 'b'].map((value) =>
    withoutUnreadFields(objectsWith(partsWith(value))),
  );
  return !isDeepStrictEqual(one, other);
}

test.each<[string, Parts, boolean]>([
  ['SITE', {}, false],
  ['TZ', { container: { image: 'shop/redis:1' } }, false],
  ['SITE', { container: { image: 'shop/redis:1' } }, true],
  ['VALKEY_EXTRA_FLAGS', {}, true],
  ['TZ', { script: ['exec redis-server --dir /data/$TZ'] }, true],
  ['SITE', { script: ['. /opt/settings.sh', 'exec redis-server'] }, true],
  ['SITE', { container: { readinessProbe: shell('redis-cli get $SITE') } }, true],
])('the variable %s with %j may be read: %s', (name, parts, isRead) => {
  expect(
    matters((value) => ({ ...parts, container: { ...parts.container, env: [{ name, value }] } })),
  ).toBe(isRead);
});

test.each([
  ['metadata.name', false],
  ["metadata.annotations['site']", true],
])("a pod's annotation beside a fieldRef to %s may be read: %s", (fieldPath, isRead) => {
  const spec = {
    containers: [{ name: 'redis', env: [{ name: 'A', valueFrom: { fieldRef: { fieldPath } } }] }],
  };
  expect(
    matters((site) => ({ workload: { template: { metadata: { annotations: { site } }, spec } } })),
  ).toBe(isRead);
});
