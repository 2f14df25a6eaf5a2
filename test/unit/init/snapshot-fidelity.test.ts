import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { snapshotPath } from '../../../src/init/plan/plan-file.ts';
import { snapshotOf } from '../../../src/init/snapshot/snapshot.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { textsByKey } from '../../../src/kube/resolved/objects.ts';
import { uncheckedChanges } from '../../../src/kube/snapshot-annotations.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { folderWith, service } from '../cli/searched-repository.ts';
import { repository } from './init-repository.ts';

const redis = { name: 'redis', image: 'redis:8.0' };
const plain = (kind: string, name: string, rest: object = {}, apiVersion = 'v1'): KubeObject => ({
  apiVersion,
  kind,
  metadata: { name },
  ...rest,
});
const withMetadata = (more: object) => (one: KubeObject) => ({
  ...one,
  metadata: { ...one.metadata, ...more },
});
const ownedBy = (apiVersion: string, kind: string, name: string) =>
  withMetadata({ ownerReferences: [{ apiVersion, kind, name, uid: 'a', controller: true }] });
const serviceOf = (name: string) => parseManifests(service(name), 'export.yaml');

function deployed(name: string, containers: object[], pod: object = {}, replicas = 1) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers, ...pod } };
  const spec = { replicas, selector: { matchLabels: labels }, template };
  return plain('Deployment', name, { spec }, 'apps/v1');
}

const client = (name: string, value: string) =>
  deployed(name, [{ name: 'app', image: 'node:26', env: [{ name: 'REDIS_URL', value }] }]);

function taken(input: readonly KubeObject[], selector: string | null = null) {
  const snapshot = snapshotOf(input, selector);
  const { objects } = snapshot;
  return {
    names: objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`),
    secret: Object.fromEntries(textsByKey(objects.find(({ kind }) => kind === 'Secret'))),
    unchecked: uncheckedChanges(objects).join(),
    text: JSON.stringify(snapshot),
  };
}

const exportFile = (items: readonly KubeObject[]) =>
  join(
    folderWith({ 'all.yaml': JSON.stringify({ apiVersion: 'v1', kind: 'List', items }) }),
    'all.yaml',
  );

describe('a configuration in a Secret', () => {
  const volumes = [{ name: 'conf', secret: { secretName: 'conf' } }];
  const volumeMounts = [{ name: 'conf', mountPath: '/conf' }];
  const server = { ...redis, args: ['/conf/redis.conf'], volumeMounts };
  const withSecret = (stringData: object, containers: object[] = [server]) => [
    plain('Secret', 'conf', { stringData }),
    deployed('kv', containers, { volumes }),
    ...serviceOf('kv'),
  ];

  test.each(['4be1a07c55d2', 'swordfish', 'redis', '1234', 'p@ss;w0rd'])(
    'keeps its directives, and %s becomes one made-up password everywhere',
    (password) => {
      const files = (word: string) => ({
        'redis.conf': `maxmemory 100mb\nrequirepass ${word}\nmasterauth "${word}"\n`,
        'users.acl': `user app on >${word} ~* +@all\n`,
        password: word,
      });
      const web = client('web', `redis://:${encodeURIComponent(password)}@kv`);
      const { secret, unchecked, text } = taken([...withSecret(files(password)), web]);
      expect([secret, unchecked]).toEqual([files('made-up-password-1'), '']);
      expect(text).toContain('redis://:made-up-password-1@kv');
    },
  );

  test.each([
    '# before: swordfish',
    'tls-key-file-pass swordfish',
    'tls-client-key-file-pass swordfish',
    'sentinel auth-pass mymaster swordfish',
    'sentinel sentinel-pass swordfish',
    'REQUIREPASS swordfish',
    "requirepass 'my swordfish'",
    'requirepass\tswordfish\r',
    'requirepass swordfish$(x',
    'user app on >first >swordfish +@all',
    'user app on >first <swordfish +@all',
    'rename-command CONFIG swordfish',
    'TOKEN=swordfish',
    'api_token swordfish',
    'rename-command CONFIG "-swordfish7"',
    'loadmodule /m/ldap.so bindpw swordfish',
    'user app on >"my swordfish" +@all',
  ])('loses the secret in %j', (line) => {
    expect(taken(withSecret({ 'redis.conf': `appendonly yes\n${line}\n` })).text).not.toContain(
      'swordfish',
    );
  });

  test('stays whole with ordinary values, and is removed whole for a token', () => {
    const kept = [
      'bind * -::1',
      'dir /var/lib/redis/6379',
      'shutdown-on-sigterm nosave',
      'proc-title-template "{title} {listen-addr}"',
      'loadmodule /lib/redisearch2.so',
      'rename-command KEYS ""',
      'appendonly yes\n',
    ].join('\n');
    expect(taken(withSecret({ 'redis.conf': kept }))).toMatchObject({
      secret: { 'redis.conf': kept },
      unchecked: '',
    });
    const { text, unchecked } = taken(
      withSecret({ 'redis.conf': `${kept}license-key id-3f9a1c77z2e04b56\n` }),
    );
    expect([text.includes('3f9a1c77'), unchecked]).toEqual([false, 'no Secret conf']);
  });

  test('gets a stand-in for a hexadecimal token', () => {
    const { text, unchecked } = taken(
      withSecret({ 'redis.conf': 'appendonly yes\nlicense-key 3f9a1c77d2e04b56\n' }),
    );
    expect(text).not.toContain('3f9a1c77');
    expect(unchecked).toBe('a stand-in in Secret conf: redis.conf');
  });

  test('with another stand-in is an unchecked change', () => {
    const { secret, unchecked } = taken(
      withSecret({ 'redis.conf': 'appendonly yes\nloadmodule /m.so Xk29fLq0Zp' }),
    );
    expect(secret['redis.conf']).toBe('appendonly yes\nloadmodule /m.so stand-in');
    expect(unchecked).toBe('a stand-in in Secret conf: redis.conf');
  });

  test("is not a sidecar's file of the same form", () => {
    const sidecar = { name: 'backup', image: 'acme/backup:1', volumeMounts };
    const input = withSecret({ 'a.conf': 'loglevel debug\nlogin swordfish' }, [redis, sidecar]);
    expect(taken(input).text).not.toContain('swordfish');
  });
});

test.each([
  [{ command: ['argocd', 'admin', 'redis-initial-password'] }, true],
  [{ command: ['argocd'], args: ['admin', 'redis-initial-password'] }, true],
  [{ args: ['prepare'] }, true],
  [{ command: ['tool', 'login', 'admin', 'swordfish'] }, false],
  [{ command: ['tool', '-p', 'swordfish'] }, false],
  [{ command: ['tool', 'login', 'sw0rdfish'] }, false],
])('an init container with %j stays: %s', (words, stays) => {
  const initContainers = [{ name: 'prepare', image: 'acme/tool:1', ...words }];
  const { text, unchecked } = taken([deployed('kv', [redis], { initContainers })]);
  expect(text.includes(JSON.stringify(initContainers))).toBe(stays);
  expect(unchecked === '').toBe(stays);
  expect(text).not.toContain('rdfish');
});

test.each([
  ['redis://localhost:6379', true],
  ['redis://private.example:6379', false],
])('an exporter of %s stays: %s', (value, stays) => {
  const env = [{ name: 'REDIS_ADDR', value }];
  const exporter = { name: 'metrics', image: 'oliver006/redis_exporter:v1', env };
  const { text, unchecked } = taken([deployed('kv', [redis, exporter])]);
  expect([text.includes(value), text.includes('oliver006'), unchecked]).toEqual([stays, stays, '']);
});

describe.each([
  [{ image: 'alpine/kubectl:1', command: ['sh', '-c', 'kubectl label pod kv role=master'] }],
  [{ image: 'acme/labeller:1' }],
])('the account of %j', (sidecar) => {
  const group = 'rbac.authorization.k8s.io/v1';
  const input = [
    plain('ServiceAccount', 'kv'),
    deployed('kv', [redis, { name: 'side', ...sidecar }], { serviceAccountName: 'kv' }),
  ];

  test('is an unchecked change without its Role', () => {
    expect(taken(input).unchecked).toContain('no Role for the account kv');
  });

  test('is none with its Role', () => {
    const subjects = [{ kind: 'ServiceAccount', name: 'kv' }];
    const roles = [
      plain('Role', 'kv', { rules: [{ resources: ['pods'], verbs: ['patch'] }] }, group),
      plain('RoleBinding', 'kv', { roleRef: { kind: 'Role', name: 'kv' }, subjects }, group),
    ];
    expect(taken([...input, ...roles]).unchecked).toBe('');
  });
});

test.each([
  [1, ''],
  [2, 'no ArgoCD main, which owns the servers'],
])("%i servers that an app's operator owns stay", (replicas, unchecked) => {
  const owned = ownedBy('argoproj.io/v1beta1', 'ArgoCD', 'main');
  const input = [deployed('kv', [redis], {}, replicas), ...serviceOf('kv')].map(owned);
  expect(taken(input)).toMatchObject({ names: ['Deployment/kv', 'Service/kv'], unchecked });
});

test("a Deployment's ReplicaSet is left out", () => {
  const copy = { ...deployed('kv-1', [redis]), kind: 'ReplicaSet' };
  const input = [deployed('kv', [redis]), ownedBy('apps/v1', 'Deployment', 'kv')(copy)];
  expect(taken(input).names).toEqual(['Deployment/kv']);
});

describe("an operator's Redis", () => {
  const group = 'databases.spotahome.com/v1';
  const setup = (name: string) => [
    plain('RedisFailover', name, { spec: {} }, group),
    ...[deployed(`rfr-${name}`, [redis]), ...serviceOf(`rfr-${name}`)].map(
      ownedBy(group, 'RedisFailover', name),
    ),
    client(`${name}-web`, `redis://rfr-${name}:6379`),
  ];

  test('keeps the chosen resource and its client, and nothing that the operator makes', () => {
    const { names, text } = taken([...setup('cart'), ...setup('jobs')], 'app=rfr-jobs');
    expect(names.filter((name) => name !== 'Deployment/cart-web')).toEqual([
      'RedisFailover/jobs',
      'Deployment/jobs-web',
    ]);
    expect(text).toContain('redis://rfr-jobs:6379');
  });

  test("names the chart of the operator's Deployment", async () => {
    const operator = withMetadata({ labels: { 'helm.sh/chart': 'redis-operator-3.2.9' } })(
      deployed('operator', [{ name: 'main', image: 'spotahome/redis-operator:v1' }]),
    );
    const file = exportFile([...setup('cart'), operator]);
    const { plans } = await repository({}).run(['--snapshot', file]);
    expect(plans[0]?.problem).toMatch(/chart: redis-operator\n.*\n.*chartVersion: 3\.2\.9/);
  });
});

test("lists a whole cluster's set-ups, and keeps the chosen one's clients in other namespaces", async () => {
  const setup = (namespace: string, name: string) =>
    [deployed(name, [redis]), ...serviceOf(name)].map(withMetadata({ namespace }));
  const web = withMetadata({ namespace: 'front' })(client('web', 'redis://kv.cart.svc:6379'));
  const file = exportFile([
    ...setup('cart', 'kv'),
    ...setup('ops', 'kv'),
    ...setup('ops', 'q'),
    web,
  ]);
  const { run, refusal, read } = repository({});
  expect((await refusal('--snapshot', file)).split('\n  ').slice(1)).toEqual([
    '--namespace cart',
    '--namespace ops --selector app=kv',
    '--namespace ops --selector app=q',
  ]);
  expect(await refusal('--snapshot', file, '--namespace', 'front')).toContain('no Redis');
  const { plans } = await run(['--snapshot', file, '--namespace', 'cart']);
  expect(plans).toMatchObject([{ status: 'accepted' }]);
  expect(read(snapshotPath)).toContain('redis://kv.cart.svc:6379');
  expect(read(snapshotPath)).not.toContain('ops');
});
