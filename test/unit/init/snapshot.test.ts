import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { snapshotOf } from '../../../src/init/snapshot/snapshot.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { snapshotRemarks, uncheckedChanges } from '../../../src/kube/snapshot-annotations.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { remarkTexts } from '../../../src/model/remark.ts';
import { spelledPasswords } from '../../../src/source/login/candidates.ts';
import { unknownValues } from '../../support/unknown-values.ts';
import { object, service, workload } from '../cli/searched-repository.ts';

const parsed = (text: string) => parseManifests(text, 'export.yaml');
const namesOf = (objects: readonly KubeObject[]) =>
  objects.map(({ kind, metadata }) => `${kind}/${metadata.name}`);
const variables = (values: Record<string, string>) =>
  Object.entries(values).map(([name, value]) => ({ name, value }));

function deployed(kind: string, name: string, containers: object[], volumes: object[] = []) {
  const labels = { app: name };
  const template = { metadata: { labels }, spec: { containers, volumes } };
  const spec = { selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind, metadata: { name }, spec };
}

const client = (values: Record<string, string>, name = 'web') =>
  deployed('Deployment', name, [{ name: 'app', image: 'node:26', env: variables(values) }]);

/** One password in each place where a set-up may spell it out. */
function spelling(password: string): KubeObject[] {
  const config = `requirepass "${password}"\nuser shop on #${sha256(password)} ~* +@all\n`;
  const server = {
    name: 'redis',
    image: 'bitnami/redis:8.0',
    args: ['redis-server', '/conf/redis.conf', '--masterauth', password],
    env: variables({ REDIS_PASSWORD: password }),
    readinessProbe: { exec: { command: ['sh', '-c', `redis-cli -a '${password}' ping`] } },
    lifecycle: { preStop: { exec: { command: ['redis-cli', '-a', password, 'save'] } } },
    volumeMounts: [{ name: 'conf', mountPath: '/conf' }],
  };
  return [
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'kv' },
      data: { 'redis.conf': config },
    },
    deployed('StatefulSet', 'kv', [server], [{ name: 'conf', configMap: { name: 'kv' } }]),
    ...parsed(service('kv')),
    client({ REDIS_URL: `redis://shop:${encodeURIComponent(password)}@kv:6379/2` }),
  ];
}

function sha256(text: string): string {
  return createHash('sha256').update(text).digest('hex');
}

const seeds = Array.from({ length: 40 }, (_, seed) => seed);

test.each([
  ...['redis', 'bitnami', 'kv', '1234', 'correct-horse-battery', 'p@ss, w;rd)'],
  ...seeds.map((seed) => unknownValues(seed).values[0] ?? ''),
])('the password %s becomes the same made-up one everywhere', (password) => {
  expect(snapshotOf(spelling(password), null).objects).toEqual(spelling('made-up-password-1'));
});

test.each(seeds)('no unknown value of a sidecar or a client is left, seed %i', (seed) => {
  const [ofSidecar, ofClient] = [unknownValues(seed), unknownValues(seed + 1000)];
  const bare = deployed('StatefulSet', 'kv', [
    { name: 'backup', image: 'node:26', env: [], volumeMounts: [] },
  ]);
  const [settings, files, withSidecar] = JSON.parse(JSON.stringify(ofSidecar.givenTo(bare)));
  withSidecar.spec.template.spec.containers.push({ name: 'redis', image: 'redis:8.0' });
  const app = {
    name: 'app',
    image: 'node:26',
    env: variables({ REDIS_HOST: 'kv' }),
    volumeMounts: [],
  };
  const ofApp = JSON.stringify(ofClient.givenTo(deployed('Deployment', 'web', [app])));
  const renamed = JSON.parse(ofApp.replaceAll(/"(variables|files)"/g, '"web-$1"'));
  const snapshot = snapshotOf(
    [settings, files, withSidecar, ...parsed(service('kv')), ...renamed],
    null,
  );
  const text = JSON.stringify(snapshot);
  expect([...ofSidecar.values, ...ofClient.values].filter((value) => text.includes(value))).toEqual(
    [],
  );
  expect(namesOf(snapshot.objects)).toEqual(
    expect.arrayContaining(['Deployment/web', 'ConfigMap/web-files']),
  );
  expect(snapshot.standIns.join('\n')).toMatch(/Deployment web: .*app\.env\.X.*app\.args/);
  expect(remarkTexts(snapshotRemarks(snapshot.objects)).join()).toMatch(
    /first in StatefulSet kv, backup in StatefulSet kv/,
  );
});

test('a sidecar whose command is harmless stays, with stand-ins for its variables', () => {
  const env = variables({ BUCKET_KEY: 'k3J9xQ2mZp81LwTt', PORT: '9121' });
  const given = deployed('StatefulSet', 'kv', [
    { name: 'redis', image: 'redis:8.0' },
    { name: 'backup', image: 'acme/backup:1', env },
  ]);
  const { objects, standIns } = snapshotOf([given], null);
  expect(objects).toMatchObject(
    JSON.parse(JSON.stringify([given]).replace('k3J9xQ2mZp81LwTt', 'stand-in')),
  );
  expect(standIns).toEqual(['StatefulSet kv: backup.env.BUCKET_KEY']);
  expect(uncheckedChanges(objects)).toEqual([
    'a stand-in in StatefulSet kv: backup.env.BUCKET_KEY',
  ]);
});

test('keeps the shipped role labeller, exporter and proxy', () => {
  const given = ['sentinel', 'sentinel-proxy'].flatMap((name) =>
    parsed(readFileSync(`manifests/${name}.yaml`, 'utf8')),
  );
  expect(snapshotOf(given, null)).toMatchObject({ standIns: [], notes: [] });
});

test.each([
  [
    'acme/kubectl:1',
    ['sh', '-c', 'kubectl label pod $(cat /shared/master) master=true'],
    [expect.stringContaining('no Role')],
    true,
  ],
  ['acme/labeller:1', ['label', 'k3J9xQ2mZp81'], ['no container side in StatefulSet kv'], false],
  ['oliver006/redis_exporter:v1', ['export', 'k3J9xQ2mZp81'], [], false],
])(
  'a sidecar of %s is an unchecked change only if Redis may miss it',
  (image, command, changes, isKept) => {
    const containers = [
      { name: 'redis', image: 'redis:8.0' },
      { name: 'side', image, command },
    ];
    const { objects } = snapshotOf([deployed('StatefulSet', 'kv', containers)], null);
    expect(uncheckedChanges(objects)).toEqual(changes);
    expect(JSON.stringify(objects).includes(image)).toBe(isKept);
  },
);

test("replaces a generated password anywhere in Redis's own container", () => {
  const script = 'sshpass -p Xk29fLq0Zp scp a:dump.rdb . && sha256sum dump.rdb; redis-server';
  const env = variables({ REDIS_BACKUP: 'https://blob/b?sig=Xk29fLq0Zp' });
  const server = { name: 'redis', image: 'redis:8.0', command: ['sh', '-c', script], env };
  const given = [deployed('StatefulSet', 'kv', [server])];
  const expected = JSON.stringify(given).replaceAll('Xk29fLq0Zp', 'stand-in');
  expect(snapshotOf(given, null).objects).toMatchObject(JSON.parse(expected));
});

test("each of an ACL user's passwords gets its own made-up one", () => {
  const rule = (words: string) =>
    parsed(workload('kv', `image: redis:8.0\nargs: [--user, "app on ${words} +@all"]`));
  const { objects } = snapshotOf(rule('>swordfish >marlinspike >lanternfish'), null);
  expect(JSON.stringify(objects)).toMatch(/on( >made-up-password-\d){3} \+@all/);
  expect(uncheckedChanges(objects)).toEqual([]);
});

test("Redis keeps a probe's script that a left-out sidecar also mounts", () => {
  const volumeMounts = [{ name: 'scripts', mountPath: '/scripts' }];
  const readinessProbe = { exec: { command: ['/scripts/ready.sh'] } };
  const containers = [
    { name: 'redis', image: 'redis:8.0', readinessProbe, volumeMounts },
    { name: 'backup', image: 'acme/backup:1', volumeMounts },
  ];
  const scripts = parsed(object('ConfigMap', 'scripts', 'data: {ready.sh: redis-cli ping}'));
  const volumes = [{ name: 'scripts', configMap: { name: 'scripts' } }];
  const { objects } = snapshotOf(
    [...scripts, deployed('StatefulSet', 'kv', containers, volumes)],
    null,
  );
  expect(objects[0]).toEqual(scripts[0]);
});

test("leaves a script as it is where a password's place has code", () => {
  const script = [
    'PW=$(grep masterauth /conf/redis.conf | grep masterauth | cut -c 12-)',
    'CLIPWD="--pass $CLIPWD"',
    'export REDISCLI_AUTH=`cat /auth/password`',
    'check="REDISCLI_AUTH="\\$REDIS_PASSWORD" redis-cli ping"',
    `: "\${REDIS_PASSWORD:?must be set}" \${MASTERAUTH:?} \${REDIS_PASSWORD:-$OTHER}`,
    `redis-cli \${REDIS_PASSWORD:+-a "$REDIS_PASSWORD"} ping`,
    'sed -i "s/^# requirepass .*/requirepass $REDIS_PASSWORD/" /tmp/redis.conf',
    'redis-server | cat',
  ].join('\n');
  const server = { name: 'redis', image: 'redis:8.0', command: ['sh', '-c', script] };
  const given = [deployed('StatefulSet', 'kv', [server])];
  expect(snapshotOf(given, null)).toMatchObject({ objects: given, standIns: [] });
});

test.each([
  ['winter24', (word) => `echo \${APP_PASSWORD:-${word}} \${APP_SECRET:${word}}`],
  ['REDIS_PASSWORD', (word) => `echo "requirepass ${word}" | sed "s/${word}/$REDIS_PASSWORD/"`],
  ['winter24', (word) => `sed -i "s/^# requirepass .*/requirepass ${word}/" /tmp/a.conf`],
  [
    'foobared',
    (word) =>
      `# requirepass ${word}\nsed -e 's|a|b|' -e "s/# requirepass ${word}/requirepass $REDIS_PASSWORD/"`,
  ],
])('a script keeps its syntax around the password %s', (word, lineWith) => {
  const setup = (password) => {
    const command = ['sh', '-c', `${lineWith(password)}\nredis-server`];
    const env = variables({ REDIS_PASSWORD: '' });
    return [deployed('StatefulSet', 'kv', [{ name: 'redis', image: 'redis:8.0', command, env }])];
  };
  expect(snapshotOf(setup(word), null).objects).toEqual(setup('made-up-password-1'));
});

test("replaces a Secret's key wherever it is repeated, but not its plain words", () => {
  const args = (key: string) => `image: redis:8.0\nargs: [--loglevel, notice, --pidfile, ${key}]`;
  const secret = object('Secret', 'app', 'stringData: {level: notice, id: Xk29fLq0Zp}');
  expect(snapshotOf(parsed(workload('kv', args('Xk29fLq0Zp')) + secret), null).objects).toEqual(
    parsed(workload('kv', args('made-up-password-1'))),
  );
});

test('a password that is wrong in production stays wrong', () => {
  const args = 'args: [--requirepass, Xk29fLq0Zp, --masterauth, Old77aaQzT]';
  const { objects } = snapshotOf(parsed(workload('kv', `image: redis:8.0\n${args}`)), null);
  expect(spelledPasswords(objects).map(({ value }) => value)).toEqual([
    'made-up-password-1',
    'made-up-password-2',
  ]);
});

test("replaces a comment's password, a command's new name and a key in Redis's own files", () => {
  const secrets = ['Earlier5Pw9x', 'b840fc02d524045429', 'T0Kx9Qm2Zp81LwTt4Yv7Rr3c'];
  const config = `# requirepass ${secrets[0]}\nrename-command CONFIG ${secrets[1]}\nport 6379\n`;
  const script = `redis-cli ${secrets[1]} rewrite; curl https://hooks.invalid/${secrets[2]}`;
  const mount = 'volumeMounts: [{name: conf, mountPath: /conf}]';
  const container = `image: redis:8.0\nargs: [/conf/redis.conf]\n${mount}\nlifecycle: {preStop: {exec: {command: [sh, -c, "${script}"]}}}`;
  const given =
    workload('kv', container, 'volumes: [{name: conf, configMap: {name: kv}}]') +
    object('ConfigMap', 'kv', `data: {redis.conf: ${JSON.stringify(config)}}`);
  const text = JSON.stringify(snapshotOf(parsed(given), null));
  expect(secrets.filter((secret) => text.includes(secret))).toEqual([]);
  expect(text).toMatch(/redis-cli (\S+) rewrite.*rename-command CONFIG \1\\n/);
});

test("the servers' missing Secret gets the password that a client spells out", () => {
  const variable = 'env: [{name: PW, valueFrom: {secretKeyRef: {name: auth, key: password}}}]';
  const servers = parsed(
    workload('kv', `image: redis:8.0\nargs: [--requirepass, $(PW)]\n${variable}`) + service('kv'),
  );
  expect(namesOf(snapshotOf(servers, null).objects)).toEqual(['StatefulSet/kv', 'Service/kv']);
  const { objects } = snapshotOf(
    [...servers, client({ REDIS_URL: 'redis://:Xk29fLq0Zp@kv' })],
    null,
  );
  expect(objects[0]).toMatchObject({ stringData: { password: 'made-up-password-1' } });
  expect(JSON.stringify(objects)).toContain('redis://:made-up-password-1@kv');
});

test('leaves out a client whose route a stand-in would change', () => {
  const clients = [
    client({ REDIS_URL: 'redis://kv' }),
    client({ REDIS_HOST: 'kv', REDIS_USERNAME: 'u7Hq2LmXw9' }, 'api'),
  ];
  const { objects, standIns } = snapshotOf(
    [...parsed(workload('kv') + service('kv')), ...clients],
    null,
  );
  expect(namesOf(objects)).toEqual(['StatefulSet/kv', 'Service/kv', 'Deployment/web']);
  expect(standIns).toEqual([expect.stringContaining('the client Deployment/api is left out')]);
});

test('has nothing that the cluster added, and nothing of the rest of the application', () => {
  const live = (name: string) =>
    `${name}, uid: u1, resourceVersion: '7', labels: {app.kubernetes.io/managed-by: Helm}, annotations: {meta.helm.sh/release-name: a, kubectl.kubernetes.io/last-applied-configuration: '{}'}`;
  const owned = (name: string) =>
    `${name}, ownerReferences: [{kind: StatefulSet, name: kv, uid: u1}]`;
  const pod =
    'priorityClassName: high\n      volumes: [{name: more, persistentVolumeClaim: {claimName: more}}]';
  const ofJob = '{batch.kubernetes.io/controller-uid: u1}';
  const exported = [
    workload('kv', 'image: redis:8.0\nargs: [--replicaof, 10.96.0.9, "6379"]', pod).replace(
      '{name: kv}',
      `{name: ${live('kv')}}`,
    ),
    '  volumeClaimTemplates: [{metadata: {name: data}, spec: {}, status: {phase: Pending}}]\nstatus: {replicas: 1}\n',
    object(
      'Service',
      live('kv'),
      'spec: {type: NodePort, clusterIP: 10.96.0.9, clusterIPs: [10.96.0.9], selector: {app: kv}, ports: [{port: 6379, nodePort: 30001}]}',
    ),
    object('Service', 'kv-pods', 'spec: {clusterIP: None, selector: {app: kv}}'),
    object('PersistentVolumeClaim', 'data-kv-7', 'spec: {volumeName: pvc-1}'),
    object('PersistentVolumeClaim', 'more', 'spec: {volumeName: pvc-2}'),
    object('Pod', owned('kv-0'), 'spec: {containers: [{name: main, image: redis}]}'),
    object('NetworkPolicy', owned('all'), 'spec: {podSelector: {}}', 'networking.k8s.io/v1'),
    object(
      'Job',
      'form',
      `spec: {selector: {matchLabels: ${ofJob}}, template: {metadata: {labels: ${ofJob}}, spec: {containers: [{name: a, image: redis, command: [redis-cli, -h, kv, replicaof, 'no', one]}]}}}`,
      'batch/v1',
    ),
    object('ServiceAccount', 'default'),
    workload('database', 'image: postgres:17'),
  ];
  const { objects, standIns, notes } = snapshotOf(parsed(exported.join('')), null);
  expect(namesOf(objects)).toEqual([
    'StatefulSet/kv',
    'Service/kv',
    'Service/kv-pods',
    'PersistentVolumeClaim/more',
    'NetworkPolicy/all',
    'Job/form',
  ]);
  const text = JSON.stringify(objects);
  expect(text).not.toMatch(
    /u1|status|resourceVersion|annotations|"10.96.0.9"[\]}]|clusterIPs|30001|pvc-|owner|high/,
  );
  expect(text).toMatch(/managed-by.*"clusterIP":"None"/);
  expect(standIns).toEqual(['StatefulSet kv runs without PriorityClass high']);
  expect(notes).toEqual([expect.stringContaining('the cluster IP of Service kv')]);
});

test('says why the input has no server', () => {
  const owner =
    '{name: kv, ownerReferences: [{apiVersion: a.example/v1, kind: Redis, name: shop}]}';
  expect(() => snapshotOf(parsed(workload('kv').replace('{name: kv}', owner)), null)).toThrow(
    'belongs to Redis shop',
  );
  expect(() => snapshotOf(parsed(workload('web', 'image: nginx')), null)).toThrow(
    'check the namespace',
  );
});

test("a custom resource loses the passwords in its settings, and keeps its operator's annotations", () => {
  const resource = {
    apiVersion: 'databases.spotahome.com/v1',
    kind: 'RedisFailover',
    metadata: {
      name: 'kv',
      annotations: { 'failovers.spotahome.com/mode': 'true', 'other.example/owner': 'shop' },
    },
    spec: {
      sentinel: { customConfig: ['auth-pass Zq8vLm2Xp9Rt4Kw7', 'down-after-milliseconds 2000'] },
      redis: { customConfig: ['requirepass Zq8vLm2Xp9Rt4Kw7', 'rename-command CONFIG Zqconfig'] },
      users: [{ permissions: '>Zqword ~* +@all', password: 'Zqone Zqother' }],
    },
  };
  const [{ metadata, spec }] = snapshotOf([resource], null).objects;
  expect(JSON.stringify(spec)).not.toContain('Zq');
  expect(spec.sentinel.customConfig).toEqual([
    spec.redis.customConfig[0].replace('requirepass', 'auth-pass'),
    'down-after-milliseconds 2000',
  ]);
  expect(metadata.annotations).toHaveProperty(['failovers.spotahome.com/mode']);
  expect(metadata.annotations).not.toHaveProperty(['other.example/owner']);
});

test.each([
  ['KEY', 'stand-in'],
  ['"/KEY=="', '"stand-in"'],
  ['s3://backup:KEY@store', 's3://backup:stand-in@store'],
])("a key with slashes in Redis's own script is replaced whole in %s", (form, replaced) => {
  const script = (key) =>
    `copy --from s3 ${key} /data/dump.rdb\nredis-cli zremrangebyscore jobs 0 1\nexec redis-server`;
  const server = (key) =>
    deployed('StatefulSet', 'kv', [
      { name: 'redis', image: 'redis:8.0', command: ['sh', '-c', script(key)] },
    ]);
  expect(
    snapshotOf([server(form.replace('KEY', 'qXbnrZTkwPLMV/K7MD/cHxWfqJJRTDGBNSZP'))], null).objects,
  ).toMatchObject([server(replaced)]);
});

test("keeps a client's route in a Secret whose other key an ExternalSecret fills", () => {
  const metadata = { name: 'web' };
  const stringData = { REDIS_URL: 'redis://kv:6379/0', PAYMENT_KEY: '' };
  const spec = { data: [{ secretKey: 'PAYMENT_KEY' }] };
  const given = [
    deployed('StatefulSet', 'kv', [{ name: 'redis', image: 'redis:8.0' }]),
    ...parsed(service('kv')),
    deployed('Deployment', 'web', [
      { name: 'app', image: 'node:26', envFrom: [{ secretRef: metadata }] },
    ]),
    { apiVersion: 'v1', kind: 'Secret', metadata, stringData },
    { apiVersion: 'external-secrets.io/v1', kind: 'ExternalSecret', metadata, spec },
  ];
  expect(namesOf(snapshotOf(given, null).objects)).toEqual(
    expect.arrayContaining(['Secret/web', 'Deployment/web']),
  );
});
