import { describe, expect, test } from 'vitest';
import { stringify } from 'yaml';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import { redactor } from '../../../../../src/redact/redact.ts';
import { secretsOf } from '../../../../../src/redact/secrets.ts';
import {
  openQuestions,
  upgradedCredentials,
} from '../../../../../src/run/setup/login/pending-login.ts';
import { candidatesOf } from '../../../../../src/source/login/candidates.ts';
import { withPartLabel } from '../../../../../src/source/parts/part.ts';
import { plan } from '../../../checker/script-plan.ts';

/** Goal: a password that the manifests spell out is tried, followed through an upgrade, and hidden. */
function setupOf(container: object, data: Readonly<Record<string, string>> = {}): KubeObject[] {
  const volumeMounts = [{ name: 'conf', mountPath: '/conf' }];
  const spec = {
    containers: [{ name: 'server', image: 'redis:8', volumeMounts, ...container }],
    volumes: [{ name: 'conf', configMap: { name: 'conf' } }],
  };
  const workload = { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'kv' } };
  return [
    ...withPartLabel([{ ...workload, spec: { template: { metadata: {}, spec } } }], 'redis'),
    { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'conf' }, data },
  ];
}

const script = (...lines: string[]) => ({ command: ['sh', '-c', lines.join('\n')] });
const byVariable = { args: ['--requirepass', '$(WORD)'] };
const file = (line: string) => setupOf({}, { 'a.conf': `port 6379\n${line}\n` });
const shapes: Readonly<Record<string, (password: string) => KubeObject[]>> = {
  'an argument': (word) => setupOf({ args: ['--requirepass', word] }),
  'one argument with its option': (word) => setupOf({ args: [`--requirepass ${word}`] }),
  'an ACL rule in arguments': (word) => setupOf({ args: ['--user', 'default', 'on', `>${word}`] }),
  'a variable of any name': (value) => setupOf({ ...byVariable, env: [{ name: 'WORD', value }] }),
  'a variable with its value first': (value) =>
    setupOf({ ...byVariable, env: [{ value, name: 'WORD' }] }),
  'a variable for the image': (value) => setupOf({ env: [{ name: 'REDIS_PASSWORD', value }] }),
  'options in a variable': (word) =>
    setupOf({ env: [{ name: 'REDIS_ARGS', value: `--requirepass ${word} --save 60 1` }] }),
  "a ConfigMap's key": (word) => {
    const valueFrom = { configMapKeyRef: { name: 'conf', key: 'login' } };
    return setupOf({ ...byVariable, env: [{ name: 'WORD', valueFrom }] }, { login: word });
  },
  'an imported ConfigMap': (WORD) =>
    setupOf({ ...byVariable, envFrom: [{ configMapRef: { name: 'conf' } }] }, { WORD }),
  'a file of its own': (word) => setupOf({}, { password: `${word}\n` }),
  requirepass: (word) => file(`requirepass ${word}`),
  'masterauth, quoted': (word) => file(`masterauth "${word}"`),
  'auth-pass': (word) => file(`sentinel auth-pass main ${word}`),
  'an ACL file': (word) => file(`user default on >${word} ~* +@all`),
  "a script's variable": (word) => setupOf(script(`W=${word};`, 'redis-server --requirepass "$W"')),
  "a script's default": (word) => setupOf(script(`redis-server --requirepass \${W:-${word}}`)),
  'a line that a script writes': (word) => setupOf(script(`echo "requirepass ${word}">>/a.conf`)),
};

const candidates = (objects: readonly KubeObject[]) =>
  candidatesOf(objects, objects.slice(0, 1)).passwords.map(({ value }) => value);
const shown = (objects: readonly KubeObject[]) =>
  redactor(secretsOf(objects, []))(objects.map((one) => stringify(one)).join('---\n'));

function upgraded(first: readonly KubeObject[], next: readonly KubeObject[]): string | null {
  const credentials = { user: null, password: 'old-word', sentinelPassword: null, tls: null };
  return upgradedCredentials(plan, credentials, first, next).credentials.password;
}

describe.each(Object.entries(shapes))('a password in %s', (_, shape) => {
  test('is left to the servers to confirm', () => {
    const objects = shape('open-41');
    expect(candidates(objects)).toEqual(['open-41']);
    const setup = { ...plan.setup, topology: null, manifests: 'k8s' };
    expect(openQuestions(setup, objects, objects.slice(0, 1))?.password).toBe(true);
  });

  test('is hidden wherever it appears', () => {
    expect(redactor(secretsOf(shape('open-41'), []))('got open-41')).toBe('got ******');
  });

  test('is hidden in its place when it is an ordinary word, and nowhere else', () => {
    expect(shown(shape('valkey'))).not.toContain('valkey');
    expect(shown(shape('redis'))).toContain('image: redis:8');
    const prose = 'pod redis-0 of redis answers';
    expect(redactor(secretsOf(shape('redis'), []))(prose)).toBe(prose);
  });

  test('is followed through an upgrade', () => {
    expect(upgraded(shape('old-word'), shape('new-word'))).toBe('new-word');
    expect(upgraded(shape('old-word'), shape('old-word'))).toBe('old-word');
  });
});

test('a password with punctuation is read and redacted in full', () => {
  const objects = file('requirepass ab,cd;ef)gh');
  expect(candidates(objects)).toEqual(['ab,cd;ef)gh']);
  expect(shown(objects)).toContain('requirepass ******\n');
});

test.each([
  ['a switch', setupOf({ env: [{ name: 'ALLOW_EMPTY_PASSWORD', value: 'yes' }] })],
  ['a path', setupOf({ env: [{ name: 'REDIS_PASSWORD_FILE', value: '/run/word' }] })],
  ['a comment', file('# requirepass foobared')],
  ['an empty value', file('requirepass ""')],
  ['a digest', file(`user default on #${'a'.repeat(64)} +@all`)],
  ['what a command prints', setupOf(script('redis-server --requirepass "$(cat /run/word)"'))],
  ['a variable without a value', setupOf(byVariable)],
])('%s is no password', (_, objects) => {
  expect(candidates(objects)).toEqual([]);
});

test('an upgrade follows requirepass where masterauth keeps the old password', () => {
  const conf = (word: string) => file(`masterauth old-word\nrequirepass ${word}`);
  expect(upgraded(conf('old-word'), conf('new-word'))).toBe('new-word');
});

test('an upgrade follows a password that moves into a Secret', () => {
  const env = [{ name: 'WORD', valueFrom: { secretKeyRef: { name: 'login', key: 'word' } } }];
  const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'login' } };
  const next = [
    ...setupOf({ ...byVariable, env }),
    { ...secret, stringData: { word: 'new-word' } },
  ];
  expect(upgraded(file('requirepass old-word'), next)).toBe('new-word');
});

test("a weak password stays readable as the host that follows the master's name", () => {
  const objects = file('sentinel monitor main redis 6379 2\nsentinel auth-pass main redis');
  expect(shown(objects)).toContain('sentinel monitor main redis 6379 2');
  expect(shown(objects)).toContain('sentinel auth-pass main ******');
});

test('a password that is a word of a name is hidden, and the name is not', () => {
  const service = { apiVersion: 'v1', kind: 'Service', metadata: { name: 'shop-redis' } };
  const redact = redactor(secretsOf([...file('requirepass shop'), service], []));
  expect(redact('shop-redis-0 got shop')).toBe('shop-redis-0 got ******');
});

test('a switch with the name of a password hides nothing', () => {
  const objects = setupOf({ env: [{ name: 'REDIS_AUTH', value: 'enabled' }] });
  expect(redactor(secretsOf(objects, []))('cluster-enabled yes')).toBe('cluster-enabled yes');
});
