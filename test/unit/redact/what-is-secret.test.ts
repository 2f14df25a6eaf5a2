import { createHash, generateKeyPairSync } from 'node:crypto';
import { expect, test } from 'vitest';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { redactByPattern } from '../../../src/model/text/secret-patterns.ts';
import { unifiedDiff } from '../../../src/patch/diff.ts';
import { redactor } from '../../../src/redact/redact.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';
import { serverWith } from '../../support/planted-secrets.ts';

/** Hides the secrets of a Redis and of a Secret `app` with these entries. */
function redactWith(stringData: Record<string, string>, ...others: KubeObject[]) {
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'app' }, stringData };
  return redactor(secretsOf([...serverWith([], ['redis-server']), secret, ...others], []));
}

const ofRedis = `appendfsync everysec
requirepass $PW
sentinel down-after-milliseconds mymaster 5000
Partial resynchronization not possible, full sync
Fatal error, can't open config file '/a'
Can't resolve instance hostname.
Wrong signature trying to load DB from file
Error 111 connecting to redis:6379, redis://redis:6379/0
`;

test.each([
  ['QUEUE_CONNECTION', 'sync'],
  ['SESSION_DRIVER', 'file'],
  ['PGSSLMODE', 'require'],
  ['target_label', 'instance'],
  ['CHECK', 'signature'],
  ['FSYNC', 'everysec'],
  ['TIMEOUT', '5000'],
  ['REDIS_ADDR', 'redis:6379'],
  ['REDIS_URL', 'redis://redis:6379/0'],
])('%s: %s in a Secret hides nothing of Redis, also within a file', (key, value) => {
  const files = [`A=1\n${key}=${value}\n`, `a:\n  ${key}: ${value}\n`, `{"${key}": "${value}"}`];
  for (const data of [{ [key]: value }, ...files.map((settings) => ({ settings }))]) {
    const redact = redactWith(data);
    expect(redact(ofRedis)).toBe(ofRedis);
    expect(unifiedDiff('a', ['a\n', `a\n${ofRedis}`], redact)).not.toBeNull();
  }
});

test.each([
  ['DB_PASSWORD', 'signature'],
  ['SECRET_KEY_BASE', 'signature'],
  ['signingKey', 'signature'],
  ['MODE', 'qhzkvmwpxrtb'],
  ['MODE', 'opensesame'],
  ['MODE', 'correct horse battery'],
  ['MODE', '48151623'],
])('%s: %s is hidden, also within a file', (key, value) => {
  for (const data of [{ [key]: value }, { settings: `a: 1\n${key}: ${value}\n` }])
    expect(redactWith(data)(`refused ${value}.`)).toBe('refused ******.');
});

test('a plain word is hidden if an app uses it as a password, but not inside another word', () => {
  const app = (name: string): KubeObject => {
    const env = [{ name, valueFrom: { secretKeyRef: { name: 'app', key: 'db' } } }];
    const spec = { containers: [{ name: 'a', env }] };
    return { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'a' }, spec };
  };
  const line = 'mysql -prequire: require is not required';
  expect(redactWith({ db: 'require' }, app('PGSSLMODE'))(line)).toBe(line);
  expect(redactWith({ db: 'require' }, app('PGPASSWORD'))(line)).toBe(
    'mysql -p******: ****** is not required',
  );
});

test("an app's password that is a word of the report is hidden after its key", () => {
  expect(redactWith({ DB_PASS_1: 'admin' })('admin has DB_PASS_1=admin')).toBe(
    'admin has DB_PASS_1=******',
  );
});

test("bash's trace of a password beyond ASCII is hidden by its value and by its place", () => {
  const traced = String.raw`$'Tq7\302\247mW2p\'x'`;
  expect(redactWith({ A: "Tq7§mW2p'x" })(`+ login ${traced}`)).toBe("+ login $'******'");
  expect(redactByPattern(`+ SFTP_PASSWORD=${traced}`)).toBe("+ SFTP_PASSWORD=$'******'");
});

test('a private key in JSON is hidden when it is printed with real line breaks', () => {
  const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 1024 });
  const pem = String(privateKey.export({ type: 'pkcs8', format: 'pem' }));
  const redact = redactWith({
    'account.json': JSON.stringify({ a: 1, private_key: pem }, null, 2),
  });
  expect(redact(`read ${pem}`)).toBe('read ******');
  for (const line of pem.split('\n').filter(({ length }) => length === 64))
    expect(redact(`app | ${line}`)).toBe('app | ******');
});

test.each([
  ['twelve lower-case letters', (letters: string) => letters.slice(0, 12)],
  ['three groups of six', (letters: string) => letters.slice(0, 18).replace(/.{6}(?=.)/g, '$&-')],
  [
    'ten mixed letters',
    (letters: string) => letters.charAt(0).toUpperCase() + letters.slice(1, 10),
  ],
])("arguments of %s in a Secret's script are hidden", (_, shaped) => {
  const tokens = Array.from({ length: 200 }, (_, at) => {
    const bytes = createHash('sha256').update(`${at}`).digest();
    return shaped(String.fromCharCode(...bytes.map((byte) => 97 + (byte % 26))));
  });
  const lines = tokens.map((token, at) => `upload ${at % 2 ? '--id=' : ''}${token} /data/dump.rdb`);
  const shown = redactWith({ 'backup.sh': lines.join('\n') })(`+ ${lines.join('\n+ ')}`);
  expect(new Set(shown.split('\n'))).toEqual(
    new Set(['+ upload ****** /data/dump.rdb', '+ upload --id=****** /data/dump.rdb']),
  );
});
