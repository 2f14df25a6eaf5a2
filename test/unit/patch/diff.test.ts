import { expect, test } from 'vitest';
import { unifiedDiff } from '../../../src/patch/diff.ts';
import { redactor } from '../../../src/redact/redact.ts';

const weak = [{ value: 'redis', after: ['WORD'] }];
const redact = redactor({ anywhere: [], asWords: [], weak });

function diffAfter(entry: string): string | null {
  const text = (replicas: number) => `env:\n${entry}\nimage: redis\nreplicas: ${replicas}\n`;
  return unifiedDiff('kv.yaml', [text(1), text(3)], redact);
}

test.each(['  - name: WORD\n    value: redis', '  - value: redis\n    name: WORD'])(
  'the context leaves out a weak password that is named on another line: %j',
  (entry) => {
    expect(diffAfter(entry)).toContain(' image: redis\n-replicas: 1\n+replicas: 3\n');
    expect(diffAfter(entry)).not.toContain('value: redis');
  },
);

const diffBefore = (line: string) =>
  unifiedDiff('a', [`a: 1\n${line}\n`, `a: 2\n${line}\n`], redact);

test.each([
  'pay: made_up_A1b2C3d4E5f6G7h8',
  'dsn: https://madeup@errors.example/1',
  'conf: rename-command FLUSHALL madeup',
  'hook: https://chat.example/services/T0/madeUpMadeUpMadeUpMadeUp',
  `pair: ${'bWFkZS91cA/1'.repeat(8)}==`,
])('a secret without a telling name is never shown: %s', (line) => {
  expect(diffAfter(line)).not.toContain(line);
  expect(diffBefore(line)).toBeNull();
});

test.each([
  'secretAccessKey: made/up',
  'encryptionKey: madeup',
  'auth: madeup',
  'Authorization: Bearer madeup',
  'clientSecret: >-\n  madeup',
  'passwords:\n  admin: madeup',
])('a secret with a telling key is never shown: %s', (lines) => {
  expect(diffAfter(lines)).not.toMatch(/made\/?up/);
  expect(diffBefore(lines) ?? '').not.toMatch(/made\/?up/);
});

test("the end of a Secret that only Go's YAML accepts is never shown", () => {
  const secret = 'kind: Secret\nstringData:\n  a: {\n"b": "c",\n\t"d": "e"}\nlast: madeup\n';
  const text = (value: number) => `${secret}---\na: ${value}\nb: 1\n`;
  expect(unifiedDiff('a', [text(1), text(2)], redact)).toMatch(/^(?!.*madeup).*\+a: 2/s);
});

test('a digest is shown only where git needs its line', () => {
  const line = 'id: 0123456789abcdef0123456789abcdef';
  expect(diffAfter(line)).not.toContain(line);
  expect(diffBefore(line)).toContain(line);
});

test.each([
  'conf: rename-command FLUSHALL ""',
  'topologyKey: kubernetes.io/hostname',
  'auth: false',
  'imagePullSecrets: [registry]',
  String.raw`probe: "REDISCLI_AUTH=\"$PW\" redis-cli ping"`,
  `start: printf 'sentinel auth-pass main "%s"' "$PW"`,
])('%s is no secret', (line) => {
  expect(diffBefore(line)).toContain(line);
});

test('the context keeps the same word in another variable', () => {
  expect(diffAfter('  - name: HOST\n    value: redis')).toContain('value: redis');
});

test('a password within the name of a field is no secret, but one in a value is', () => {
  const redact = redactor({ anywhere: ['temp'], asWords: [] });
  expect(unifiedDiff('a', [null, 'template:\n  a: 1\n'], redact)).toContain('+template:');
  expect(unifiedDiff('a', [null, 'template: temp\n'], redact)).toBeNull();
});
