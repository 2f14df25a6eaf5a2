import { expect, test } from 'vitest';
import { snapshotOf } from '../../../src/init/snapshot/snapshot.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { textsByKey } from '../../../src/kube/resolved/objects.ts';
import { uncheckedChanges } from '../../../src/kube/snapshot-annotations.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { unknownValues } from '../../support/unknown-values.ts';
import { service } from '../cli/searched-repository.ts';

const base64 = (text: string) => Buffer.from(text).toString('base64');
const allOf = (name: string) => ({ envFrom: [{ secretRef: { name } }] });
const keyOf = (name: string, key: string) => ({
  name,
  valueFrom: { secretKeyRef: { name: 'auth', key } },
});
const first = 'made-up-password-1';

function secret(name: string, values: Record<string, string>): KubeObject {
  const data = Object.fromEntries(
    Object.entries(values).map(([key, value]) => [key, base64(value)]),
  );
  const annotations = {
    'kubectl.kubernetes.io/last-applied-configuration': JSON.stringify([values, data]),
  };
  return { apiVersion: 'v1', kind: 'Secret', metadata: { name, annotations }, data };
}

function deployed(kind: string, name: string, container: object, volumes: object[] = []) {
  const labels = { app: name };
  const template = {
    metadata: { labels },
    spec: { containers: [{ name, ...container }], volumes },
  };
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template },
  };
}

const args = ['--requirepass', '$(REDIS_PASSWORD)'];
const server = (more: object = {}, volumes: object[] = []) =>
  deployed(
    'StatefulSet',
    'kv',
    { image: 'redis:8.0', args, env: [keyOf('REDIS_PASSWORD', 'password')], ...more },
    volumes,
  );
const client = (more: object = allOf('web')) =>
  deployed('Deployment', 'web', { image: 'node:26', ...more });
const spelling = (password: string) =>
  client({ env: [{ name: 'REDIS_URL', value: `redis://:${encodeURIComponent(password)}@kv` }] });
const auth = secret('auth', { password: 'Xk29@fLq0Zp' });

function taken(...input: KubeObject[]) {
  const snapshot = snapshotOf([...input, ...parseManifests(service('kv'), 'export.yaml')], null);
  const secrets = snapshot.objects
    .filter(({ kind }) => kind === 'Secret')
    .map((one) => [one.metadata.name, Object.fromEntries(textsByKey(one))]);
  return {
    secrets: Object.fromEntries(secrets),
    hasClient: snapshot.objects.some(({ kind }) => kind === 'Deployment'),
    unchecked: uncheckedChanges(snapshot.objects),
    text: JSON.stringify(snapshot),
  };
}

test.each([
  ['redis://kv-0.kv:6379/0', 'redis://kv-0.kv:6379/0'],
  ['kv.default.svc.cluster.local:6380', 'kv.default.svc.cluster.local:6380'],
  ['redis://default:Xk29%40fLq0Zp@kv/2?name=private', `redis://default:${first}@kv/2`],
  ['rediss://:earlier@kv', 'rediss://:made-up-password-2@kv'],
])("rebuilds the route %s in a client's Secret", (given, REDIS_URL) => {
  expect(taken(server(), auth, client(), secret('web', { REDIS_URL: given }))).toMatchObject({
    secrets: { auth: { password: first }, web: { REDIS_URL } },
    hasClient: true,
    unchecked: [],
  });
});

test('keeps a route in separate keys, but no other number or word', () => {
  const route = { REDIS_HOST: 'kv', REDIS_PORT: '6379', REDIS_DB: '3', REDIS_USER: 'shop' };
  const withUser = server({ args: [...args, '--user shop on allkeys +@all'] });
  const { secrets } = taken(
    withUser,
    auth,
    client(),
    secret('web', { ...route, PIN: '4711', MODE: 'allkeys' }),
  );
  expect(secrets.web).toEqual({ ...route, PIN: 'made-up-password-2', MODE: 'made-up-password-3' });
});

test.each([
  'redis://private:word@kv',
  'kv:6379,password=private',
  'redis://private-0.kv',
  'redis+private://kv',
  'redis://kv.private.svc',
  'redis://:private/word@kv',
])('names the client as left out if %s cannot be rebuilt', (REDIS_URL) => {
  const { text, secrets } = taken(server(), auth, client(), secret('web', { REDIS_URL }));
  expect(text).toContain('the client Deployment/web is left out');
  expect(text).toContain('left-out-containers":"those of the client Deployment/web');
  expect(text).not.toContain('private');
  expect(Object.keys(secrets)).toEqual(['auth']);
});

test.each([
  ['newpassword2026', 'oldpassword2024', 0],
  ['newpassword2026', 'newpassword2026', 2],
  ['redis', 'redis', 2],
  ['p@ss/word', 'p@ss/word', 2],
])("the Secret's %s and the literal %s are equal in %i places", (password, literal, count) => {
  const readinessProbe = { exec: { command: ['redis-cli', '-a', literal, 'ping'] } };
  const { secrets, text, hasClient } = taken(
    server({ readinessProbe }),
    secret('auth', { password }),
    spelling(literal),
  );
  expect(hasClient).toBe(true);
  expect(text.match(new RegExp(`("-a","|://:)${secrets.auth.password}`, 'g')) ?? []).toHaveLength(
    count,
  );
});

test.each([
  ['swordfish', first],
  ['swordfish\n', `${first}\n`],
  ['marlin', 'made-up-password-2'],
  ['', ''],
])('a second key of envFrom with %j becomes %j', (REDISCLI_AUTH, expected) => {
  const values = { REDIS_PASSWORD: 'swordfish', REDISCLI_AUTH, MAIL_HOST: 'mail' };
  expect(taken(server({ env: [], ...allOf('auth') }), secret('auth', values))).toMatchObject({
    secrets: { auth: { REDIS_PASSWORD: first, REDISCLI_AUTH: expected } },
    unchecked: [],
  });
});

test.each(['password', 'redis-password'])('a Secret with the key %s gets no other', (key) => {
  const { secrets } = taken(
    server(),
    secret('auth', { [key]: 'swordfish' }),
    spelling('swordfish'),
  );
  expect(secrets).toEqual({ auth: { [key]: first } });
});

test.each([
  ['tls.crt', 'certificate', {}],
  ['port', '7000', { args: ['--port', '$(PORT)'], env: [keyOf('PORT', 'port')] }],
  ['empty', 'yes', { image: 'bitnami/redis:8.0', env: [keyOf('ALLOW_EMPTY_PASSWORD', 'empty')] }],
])('leaves out a Secret whose %s the server reads, as an unchecked change', (key, value, more) => {
  const reader = server({ ...more, volumeMounts: [{ name: 'auth', mountPath: '/auth' }] }, [
    { name: 'auth', secret: { secretName: 'auth' } },
  ]);
  const { secrets, unchecked } = taken(
    reader,
    secret('auth', { password: 'swordfish', [key]: value }),
  );
  expect([secrets, unchecked]).toEqual([{}, ['no Secret auth']]);
});

test('a made-up setting that the image may read is an unchecked change', () => {
  const values = { password: 'swordfish', REDIS_PORT_NUMBER: '7000' };
  expect(taken(server(allOf('auth')), secret('auth', values)).unchecked).toEqual([
    'a stand-in in Secret auth: REDIS_PORT_NUMBER',
  ]);
});

test.each(['ENC[AES256_GCM,data:abc]', '<path:vault/kv#password>'])(
  'a Secret with %s counts as missing',
  (password) => {
    const given = [server(), secret('auth', { password })];
    expect(taken(...given).secrets).toEqual({});
    expect(taken(...given, spelling('swordfish')).secrets).toEqual({ auth: { password: first } });
  },
);

test.each(Array.from({ length: 30 }, (_, seed) => seed))(
  "no part of a Secret's value is left, seed %i",
  (seed) => {
    const { values } = unknownValues(seed);
    const [password = '', other = ''] = values;
    const [login, a, b] = values.map(encodeURIComponent);
    const routes = [
      `redis://${a}:${b}@kv`,
      `redis://${a}@kv/${b}`,
      `redis://${a}-0.kv:${b}`,
      `kv:6379,name=${a}`,
      `redis://kv.${a}.svc#${b}`,
      `redis${a}://kv`,
      `host: kv:6379\nkey: ${a}`,
    ];
    const rest = Object.fromEntries(values.map((value, at) => [`X${at}`, value]));
    const { text, secrets } = taken(
      server({ args: [...args, '--masterauth', password] }),
      secret('auth', { ...rest, password, url: routes[seed % routes.length] ?? '' }),
      client({ ...allOf('web'), args: [other, base64(password)] }),
      { ...secret('web', rest), stringData: { REDIS_URL: `redis://:${login}@kv/1?id=${a}` } },
      secret('unread', rest),
    );
    expect(Object.keys(secrets)).toEqual(['auth', 'web']);
    const parts = values
      .flatMap((value) => [value, base64(value), encodeURIComponent(value)])
      .flatMap((form) => form.match(/.{6}/g) ?? []);
    expect(parts.filter((part) => text.includes(part))).toEqual([]);
  },
);

test('names a client whose route is in a Secret that counts as missing', () => {
  const web = secret('web', { REDIS_URL: 'redis://kv', DB_PASSWORD: '<password>' });
  expect(taken(server(), auth, client(), web).text).toContain('Deployment/web is left out');
});

test("a switch under a password's name leaves the server's switches as they are", () => {
  const env = [{ name: 'ALLOW_EMPTY_PASSWORD', value: 'yes' }];
  const web = secret('web', { REDIS_HOST: 'kv', SMTP_AUTH: 'yes' });
  expect(taken(server({ args: [], env }), client(), web).text).toContain(JSON.stringify(env));
});

test.each(['$(PW)', `\${PW}`, '$PW'])(
  "an ACL rule still reads the Secret's password by %s",
  (variable) => {
    const script = `redis-server --requirepass "${variable}" --user shop on ">${variable}" +@all`;
    const reader = server({
      command: ['sh', '-c'],
      args: [script],
      env: [keyOf('PW', 'password')],
    });
    expect(taken(reader, auth).text).toContain(JSON.stringify(script));
  },
);
