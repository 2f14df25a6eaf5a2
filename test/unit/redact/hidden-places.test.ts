import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { showsSecret } from '../../../src/patch/diff.ts';
import { hiddenPlaces } from '../../../src/redact/hidden-places.ts';
import { everywhere, hidingAll } from '../../../src/redact/literals.ts';
import { type Redact, redactor } from '../../../src/redact/redact.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';
import { storedManifests } from '../../../src/redact/stored-manifests.ts';
import { job } from '../../support/application.ts';
import { formsOf } from '../../support/secret-watch.ts';
import { unknownValues } from '../../support/unknown-values.ts';

const mark = '******';
const random = 'q7Lm2xV9pR4t';

function object(kind: string, name: string, content: object): KubeObject {
  return { apiVersion: 'v1', kind, metadata: { name }, ...content };
}

function workload(name: string, spec: object, kind = 'Deployment'): KubeObject {
  return object(kind, name, { spec: { template: { metadata: { labels: { app: name } }, spec } } });
}

const server = { name: 'redis', image: 'redis:8', command: ['redis-server', '--save', '60 1'] };
const kv = object('Service', 'kv', { spec: { selector: { app: 'kv' }, ports: [{ port: 6379 }] } });
const redis = [workload('kv', { containers: [server] }), kv];

function withApp(container: object, ...others: readonly KubeObject[]): readonly KubeObject[] {
  const containers = [{ name: 'app', image: 'shop:4f9c2ab71e', ...container }];
  return [...redis, workload('web', { containers }), ...others];
}

const withVariable = (name: string, value: string) => withApp({ env: [{ name, value }] });
const withFile = (key: string, text: string) =>
  withApp({}, object('ConfigMap', 'files', { data: { [key]: text } }));
const redactOf = (objects: readonly KubeObject[]): Redact => redactor(secretsOf(objects, []));
const hiddenIn = (objects: readonly KubeObject[]) =>
  hiddenPlaces(objects).map(({ value }) => value);

test('no random value of an app stays in the manifests or in a log', async () => {
  await fc.assert(
    fc.property(fc.nat(), (seed) => {
      const { values, givenTo } = unknownValues(seed);
      const objects = [...redis, ...givenTo(job('tests', ['tests']))];
      const redact = redactOf(objects);
      const forms = values.flatMap(formsOf);
      const log = forms.map((form) => `error: cannot use ${form} here`).join('\n');
      const shown = [storedManifests(objects, redact), redact(log)].join('\n');
      expect(forms.filter((form) => shown.includes(form))).toEqual([]);
    }),
    { seed: 96, numRuns: 25 },
  );
});

test.for([
  ['WORKERS', '12'],
  ['TIMEOUT', '1.5s'],
  ['USE_AUTH', 'true'],
  ['TLS_KEY', '/etc/tls/tls.key'],
  ['PEER', 'kv-0.kv.default.svc.cluster.local:6379'],
  ['REDIS_URL', 'redis://:$(REDIS_PASSWORD)@kv:6379/2'],
  ['REDIS_HOST', 'cache.example.com'],
] as const)('keeps %s=%s', ([name, value]) => {
  expect(hiddenPlaces(withVariable(name, value))).toEqual([]);
});

test.for([
  ['MODE', 'production', mark],
  ['ACCOUNT', '4111111111111111', mark],
  ['API_TOKEN', '123456', mark],
  ['DB_PASS', 'kv', mark],
  ['SIGNING', `/${random}/x`, mark],
  ['REDIS_HOST', random, mark],
  ['REDIS_URL', 'redis://me:pw@kv:6379/2?key=abc', `redis://${mark}@kv:6379/2?key=${mark}`],
] as const)('hides %s=%s', ([name, value, shown]) => {
  const path = ['spec', 'template', 'spec', 'containers', 0, 'env', 0, 'value'];
  expect(hiddenPlaces(withVariable(name, value))).toMatchObject([
    { object: { metadata: { name: 'web' } }, path, kind: 'variable', name, value, shown },
  ]);
});

test('keeps the master name of a route', () => {
  const env = [
    { name: 'REDIS_SENTINELS', value: 'kv:26379' },
    { name: 'REDIS_MASTER_NAME', value: 'orders' },
  ];
  expect(hiddenPlaces(withApp({ env }))).toEqual([]);
});

test('keeps the program and the names of options', () => {
  const args = ['serve', '-p', '80', '--mode=fast', '--host=kv', '--token', '1234', '-pabcd'];
  const shown = hiddenPlaces(withApp({ command: ['shop'], args })).map((place) => place.shown);
  expect(shown).toEqual([mark, `--mode=${mark}`, mark, mark]);
});

test('keeps the keys, numbers and routes of a file', () => {
  const text = 'redis:\n  host: kv\n  port: 6379\n# one\n# two\nsalt: "pepper"\n';
  expect(hiddenPlaces(withFile('app.yaml', text))[0]?.shown).toBe(
    `redis:\n  host: kv\n  port: 6379\n${mark}\nsalt: ${mark}\n`,
  );
});

test("covers HTTP probes, binary data, and an operator's containers", () => {
  const httpGet = { path: '/health?key=a', httpHeaders: [{ name: 'X-Id', value: 'b' }] };
  const resource = object('Cache', 'cache', {
    spec: { sidecars: [{ args: ['c'], env: { D: 'd' } }] },
  });
  const binary = object('ConfigMap', 'store', { binaryData: { jks: 'ZQ==' } });
  expect(hiddenIn(withApp({ livenessProbe: { httpGet } }, resource, binary)).toSorted()).toEqual([
    '/health?key=a',
    'ZQ==',
    'b',
    'c',
    'd',
  ]);
});

test("hides a backup beside Redis, and the server's foreign variables", () => {
  const env = [
    { name: 'REDIS_EXTRA_FLAGS', value: '--maxmemory-policy allkeys-lru' },
    { name: 'LICENCE', value: random },
  ];
  const script = 'redis-cli --rdb /tmp/a.rdb && upload hunter2';
  const backup = { name: 'backup', image: 'redis:8', command: ['sh', '-c', script] };
  const pod = workload('kv', { containers: [{ ...server, env }, backup] });
  expect(hiddenIn([pod, kv])).toEqual([random, script]);
});

test("hides an app's key in a ConfigMap that Redis mounts too", () => {
  const data = { 'redis.conf': 'appendonly yes\n', GREETING: 'good day' };
  const pod = workload('kv', {
    containers: [
      {
        ...server,
        command: ['redis-server', '/c/redis.conf'],
        volumeMounts: [{ name: 'c', mountPath: '/c' }],
      },
    ],
    volumes: [{ name: 'c', configMap: { name: 'shared' } }],
  });
  const web = workload('web', {
    containers: [{ name: 'app', image: 'shop', envFrom: [{ configMapRef: { name: 'shared' } }] }],
  });
  expect(hiddenIn([object('ConfigMap', 'shared', { data }), pod, web])).toEqual(['good day']);
});

test.for(['cluster', 'cluster-auth', 'sentinel', 'standalone'])(
  'keeps the settings and scripts of %s readable',
  (name) => {
    const file = join(import.meta.dirname, `../../../manifests/${name}.yaml`);
    const program = object('ConfigMap', 'hit-counter-app', { data: { 'pod.cjs': random } });
    expect(hiddenIn([...parseManifests(readFileSync(file, 'utf8'), file), program])).toEqual([]);
  },
);

test.for([
  'production',
  'orders-db.internal.example.com',
  'http://payments:8080/api',
  'shop-redis-master',
  'ECONNREFUSED,ETIMEDOUT',
  "READONLY You can't write against a read only replica.",
  'Permission denied',
  'No such file or directory',
  '4f9c2ab71e',
])('a log keeps the value %s, which may explain a failure', (value) => {
  const line = `failed: ${value} (attempt 2)`;
  expect(redactOf(withVariable('SETTING', value))(line)).toBe(line);
});

test.for([
  ['SETTING', 'correct-horse-battery-staple', 'correct-horse-battery-staple'],
  ['SETTING', 'hunter2hunter', 'hunter2hunter'],
  ['SECRET_KEY', 'changeme', 'changeme'],
  ['SETTING', String.raw`a"b'c\d<9Xq`, String.raw`a"b'c\\d<9Xq`],
  ['SETTING', String.raw`a"b'c\d<9Xq`, String.raw`a"b\'c\\d<9Xq`],
  ['OPTIONS', `-Xmx1g -Dsalt=${random} -server`, random],
  ['HOOK', `https://hooks.example.com/${random}`, random],
] as const)('a log loses what it has of %s=%s', ([name, value, printed]) => {
  expect(redactOf(withVariable(name, value))(`got ${printed}.`)).toBe(`got ${mark}.`);
});

test("a stack trace keeps the words of the app's program", () => {
  const program = `const pool = createConnectionPool({ salt: '${random}' });\nthrow new JSONDecodeError({ message: 'Could not save the order' });\n`;
  expect(redactOf(withFile('app.js', program))(program)).toBe(program.replace(random, mark));
});

test('an unknown value within a password leaves no rest of it', () => {
  expect(redactOf(withVariable('SETTING', random))(`password=${random}!x`)).toBe(
    `password=${mark}`,
  );
});

test("a patch does not quote an app's unknown value", () => {
  expect(showsSecret(`value: ${random}\n`, redactOf(withVariable('SETTING', random)))).toBe(true);
});

test('hides each of 5,000 values of a file', () => {
  const ids = Array.from({ length: 5000 }, (_, index) => `${index}x${random}`);
  const redact = redactOf(withFile('ids.txt', ids.join('\n')));
  expect(new Set(redact(ids.join(' ')).split(' '))).toEqual(new Set([mark]));
});

test('texts that overlap get one mark', () => {
  expect(
    hidingAll(['abcdefghij', 'cdefghijkl'].map((value) => ({ value, place: everywhere })))(
      'abcdefghijkl abcdefghi',
    ),
  ).toBe(`${mark} abcdefghi`);
});

test('hides the random fields of a custom resource, and keeps its images and settings', () => {
  const kept = {
    image: `redis@sha256:${'0a'.repeat(32)}`,
    config: [
      'maxmemory-policy allkeys-lru',
      '+zadd +zremrangebyscore',
      'tls-ciphersuites TLS_CHACHA20_POLY1305_SHA256',
    ],
    mode: 'ReadWriteOnce',
  };
  const phrases = ['>Zqword ~* +@all', 'auth-pass Zqother', 'backup --key Zq5mRt20yHd7'];
  const spec = {
    ...kept,
    phrases,
    license: 'Zq7kPw92xLm4',
    users: [{ passwords: ['Zq3hTn81vBc6'] }],
  };
  const objects = [
    { apiVersion: 'cache.example/v1', kind: 'Redis', metadata: { name: 'kv' }, spec },
  ];
  const redact = redactor(secretsOf(objects, []));
  const stored = storedManifests(objects, redact);
  expect(stored + redact('operator: bad license Zq7kPw92xLm4')).not.toContain('Zq');
  for (const text of Object.values(kept).flat()) expect(stored).toContain(text);
});
