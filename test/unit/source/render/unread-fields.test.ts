import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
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

const keyOf = (key: string, name = 'REDIS_PASSWORD') => ({
  env: [{ name, valueFrom: { secretKeyRef: { name: 'app', key } } }],
});
const whole = { envFrom: [{ secretRef: { name: 'app' } }] };
const ownImage = { image: 'shop/redis:1' };
const other = (apiVersion: string, kind: string, rest: object): KubeObject[] => [
  { apiVersion, kind, metadata: { name: 'other' }, ...rest },
];

test.each<[string, object, KubeObject[], boolean]>([
  ['the server takes another key', { ...ownImage, ...keyOf('password') }, [], false],
  ['the server takes it', keyOf('BUCKET'), [], true],
  ['it fills a variable that the image ignores', keyOf('BUCKET', 'SITE'), [], false],
  ['the official image gets all keys', whole, [], false],
  ['another image gets all keys', { ...ownImage, ...whole }, [], true],
  ['only a flag names the Secret', {}, [], true],
  [
    "an operator's resource names the Secret",
    keyOf('password'),
    other('example.com/v1', 'Redis', { spec: { secretName: 'app' } }),
    true,
  ],
  [
    'a pod may fetch Secrets',
    keyOf('password'),
    other('rbac.authorization.k8s.io/v1', 'Role', { rules: [{ resources: ['secrets'] }] }),
    true,
  ],
])("a Secret's key when %s", (_, container, others, isRead) => {
  const [first, second] = ['a', 'b'].map((BUCKET) => {
    const stringData = { password: 'fixed', BUCKET };
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'app' }, stringData };
    return withoutUnreadFields([...objectsWith({ container }), secret, ...others]);
  });
  expect(!isDeepStrictEqual(first, second)).toBe(isRead);
});
