import { expect, test } from 'vitest';
import type { EventBody } from '../../../src/model/event.ts';
import { redactByPattern } from '../../../src/model/text/secret-patterns.ts';
import { hideInError } from '../../../src/platform/outlet.ts';
import { redactEvent, redactor } from '../../../src/redact/redact.ts';
import { hideSecretForms } from '../../../src/redact/secret-lines.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';

/** No value of a Secret leaves the process in a text, and nothing that is judged is touched. */

const object = (kind: string, fields: object, name = 's') => ({
  apiVersion: 'v1',
  kind,
  metadata: { name },
  ...fields,
});
const secret = (fields: object) => object('Secret', fields);
const base64 = (text: string) => Buffer.from(text).toString('base64');
const redactOf = (value: string, key = 'a') =>
  redactor(secretsOf([secret({ stringData: { [key]: value } })], []));

test('plain, encoded and given passwords are hidden', () => {
  const secrets = secretsOf(
    [secret({ stringData: { a: 'opensesame' } }), secret({ data: { b: base64('xyzzy-plugh') } })],
    ['hunter2hunter2', null],
  );
  const redact = redactor(secrets);
  expect(redact('requirepass opensesame\n')).toBe('requirepass ******\n');
  expect(redact('"xyzzy-plugh", hunter2hunter2')).toBe('"******", ******');
  expect(redact(`${base64('xyzzy-plugh')}`)).toBe('******');
});

const escapedBytes = (value: string, spell: (byte: number) => string) =>
  [...Buffer.from(value)]
    .map((byte) =>
      /[a-z\d]/i.test(String.fromCharCode(byte)) ? String.fromCharCode(byte) : spell(byte),
    )
    .join('');
const hex = (code: number, digits: number) => code.toString(16).padStart(digits, '0');
const json = (value: string) => JSON.stringify(value).slice(1, -1);

/** A value as other programs write it. */
function encodingsOf(value: string): readonly string[] {
  const url = encodeURIComponent(value);
  return [
    value,
    json(value),
    json(json(value)),
    json(value).replaceAll(/[^ -~]|[&<>]/g, (unit) => `\\u${hex(unit.charCodeAt(0), 4)}`),
    json(value).replaceAll('/', '\\/'),
    escapedBytes(value, (byte) => `\\x${hex(byte, 2)}`),
    escapedBytes(value, (byte) => `\\${byte.toString(8).padStart(3, '0')}`),
    escapedBytes(value, (byte) => `%${hex(byte, 2)}`),
    value.replaceAll(/['\\]/g, '\\$&'),
    value.replaceAll('"', "'"),
    ...["''", String.raw`'\''`, `'"'"'`, '&apos;', '&#039;'].map((to) => value.replaceAll("'", to)),
    value.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('ä', '&auml;'),
    value.replaceAll(/[^a-z\d]/gi, (sign) => `&#x${hex(sign.charCodeAt(0), 2)};`),
    url,
    url.replaceAll('%20', '+'),
    encodeURIComponent(url),
    encodeURIComponent(json(value)),
    base64(value),
    base64(`${value}\n`),
  ];
}

const values = [
  'has%41n-escape\\nitself"',
  '41-follows-a-sign',
  'qu"ote-and\\backslash',
  "it's $(here)",
  'pässwörd-ключ',
  'p4ss',
  'a+b/c?d=e&f',
  'line\nbreak-in-it',
  'tab\there!',
  '<xml>&more',
];
test.each(values)('%j is hidden in every form, glued to anything', (value) => {
  const redact = redactOf(value);
  for (const form of encodingsOf(value)) {
    for (const text of [form, `x${form}y`, `{"a":"${form}"}`, `_${form}-1`, `=${form}.`]) {
      expect(redact(text), text).not.toContain(form);
    }
  }
  for (const sign of ['%', '\\']) expect(redact(sign + value)).not.toContain(value.slice(2));
  const inside = Buffer.from(`user:${value}:more`).toString('base64');
  const hidden = redact(`Authorization: Basic ${inside}`);
  if (value.length >= 8) expect(Buffer.from(hidden, 'base64').toString()).not.toContain(value);
});

test.each(['master', 'default', 'redis', 'true', 'redis-cluster', 'MASTER'])(
  'redacts the common word %s only where it is used as a password',
  (word) => {
    const redact = redactOf(word);
    const text = `redis-cluster-0.redis.default.svc is the master, true`;
    expect(redact(text)).toBe(text);
    expect(redact(`requirepass ${word}`)).toBe('requirepass ******');
  },
);

test('does not treat a name in the manifests as a secret', () => {
  const redact = redactor(
    secretsOf(
      [secret({ stringData: { host: 'my-shard' } }), object('Service', {}, 'my-shard')],
      [],
    ),
  );
  expect(redact('my-shard-0.my-shard:6379 refused')).toBe('my-shard-0.my-shard:6379 refused');
});

test('a short or numeric value is hidden as a word, not in addresses and longer words', () => {
  expect(redactOf('pw1')('the word is "pw1", not pw12 or a-pw1')).toBe(
    'the word is "******", not pw12 or a-pw1',
  );
  expect(redactOf('7000', 'password')('10.0.0.1:7000@17000 said 7000')).toBe(
    '10.0.0.1:7000@17000 said ******',
  );
});

test.each(['12345', 'x7Q', 'pass'])('%s is hidden beside punctuation too', (value) => {
  const text = (word: string) => `failed with ${word}. sh: ${word}: not found, pw_${word}`;
  expect(redactOf(value, 'password')(text(value))).toBe(text('******'));
});

test('a value that is part of a word of the report does not spoil that word', () => {
  const redact = redactOf('sent', 'password');
  expect(redact('sentinel-0 answers: >sent is wrong')).toBe('sentinel-0 answers: >****** is wrong');
  expect(redact(Buffer.from('sent').toString('base64'))).toBe('******');
});

test('finds plain-text passwords in objects other than Secrets', () => {
  const objects = [
    object('ConfigMap', { data: { 'redis.conf': 'port 6379\nmasterauth "plain-in-config"\n' } }),
    object('Pod', {
      spec: {
        containers: [
          {
            args: ['redis-server', '--requirepass', 'in-the-arguments'],
            env: [{ name: 'REDIS_PASSWORD', value: 'in-the-environment' }],
          },
        ],
      },
    }),
  ];
  const redact = redactor(secretsOf(objects, []));
  expect(redact('a plain-in-config b in-the-arguments c in-the-environment')).toBe(
    'a ****** b ****** c ******',
  );
});

test.each([
  ['requirepass x1', 'requirepass ******'],
  ['>>> \'masterauth "two words"\'', '>>> \'masterauth "******"\''],
  ['--requirepass=abc --port 1', '--requirepass=****** --port 1'],
  ['+set master m 10.0.0.1 6379 auth-pass s3', '+set master m 10.0.0.1 6379 auth-pass ******'],
  ['sentinel auth-pass mymaster s3', 'sentinel auth-pass mymaster ******'],
  ['1.1 [0 10.0.0.1:1] "AUTH" "default" "pw"', '1.1 [0 10.0.0.1:1] "AUTH" "default" "******"'],
  ['AUTH pw', 'AUTH ******'],
  ['redis-cli -h a -a pw ping', 'redis-cli -h a -a ****** ping'],
  ['redis://me:pw@redis:6379/0', 'redis://me:******@redis:6379/0'],
  ['user app on >pw ~* +@all', 'user app on ****** ~* +@all'],
  ['REDIS_PASSWORD=pw', 'REDIS_PASSWORD=******'],
  ['{"password": "pw", "port": 1}', '{"password": "******", "port": 1}'],
])('redacts by pattern: %s', (text, expected) => {
  expect(redactByPattern(text)).toBe(expected);
});

test.each([
  'NOAUTH Authentication required.',
  'ERR AUTH <password> called without any password configured for the default user.',
  'requirepass is not set',
  'requirepass ""',
  'requirepass $REDIS_PASSWORD',
  'redis-server --requirepass "$(REDIS_PASSWORD)"',
  'automountServiceAccountToken: false',
  'http://10.0.0.1:6379/a@b',
  'a0 10.0.0.1:6379@16379,redis-0 myself,master - 0 0 1 connected 0-5460 [93->-b1]',
  'role:master\r\nmaster_replid:abc\r\nrequirepass',
  '--sentinel-auth secret:redis-passwords/sentinel, --auth=secret:a/b',
])('leaves unchanged: %s', (text) => {
  expect(redactByPattern(text)).toBe(text);
});

const server = {
  version: '8.0.0',
  runId: 'r',
  clusterEnabled: true,
  myId: 'hunter2-id',
  nodes: [],
  slots: [],
  clusterState: 'ok',
  currentEpoch: 1,
  replication: {
    role: 'master',
    masterHost: 'hunter2.default.svc',
    masterPort: 6379,
    masterLink: null,
    connectedReplicas: [],
  },
} as const;

test.each<[EventBody, boolean]>([
  [{ kind: 'pod-log', pod: 'hunter2', container: 'hunter2', lines: ['a', 'x hunter2', ''] }, true],
  [{ kind: 'note', text: 'hunter2' }, true],
  [{ kind: 'broken', message: 'hunter2' }, true],
  [{ kind: 'refusal', pod: 'hunter2', stage: 'before', refused: false, answer: 'hunter2' }, true],
  [
    {
      kind: 'view',
      view: {
        pod: 'hunter2',
        uid: 'hunter2',
        address: 'hunter2',
        status: 'ok',
        error: 'hunter2',
        server,
      },
    },
    true,
  ],
  [
    {
      kind: 'ledger',
      key: 'hunter2',
      owner: 'hunter2',
      offset: 0,
      entries: ['hunter2'],
      last: true,
    },
    false,
  ],
  [
    {
      kind: 'canary',
      purpose: 'canary',
      stage: 'after',
      seed: 'hunter2',
      key: 'hunter2',
      expected: 'hunter2',
      value: 'hunter2',
      owner: 'hunter2',
      error: null,
    },
    false,
  ],
])('redacts only the text fields of an event: %j', (event, hides) => {
  const redact = redactOf('hunter2');
  const after = redactEvent(event, redact);
  const without = (one: EventBody) => {
    const { text, message, answer, lines, view, ...rest } = one as unknown as Record<
      string,
      unknown
    >;
    return { ...rest, view: view && { ...(view as object), error: null } };
  };
  expect(without(after)).toEqual(without(event));
  expect(JSON.stringify(after).includes('******')).toBe(hides);
  if (event.kind === 'pod-log') expect(after).toMatchObject({ lines: ['a', 'x ******', ''] });
});

test('redacts server replies in violations and keeps their other fields', () => {
  const wrong = { kind: 'unreadable', server: 'redis-0', error: 'a hunter2' } as const;
  const event = { kind: 'broken', message: 'b', wrong: [wrong] } as const;
  expect(redactEvent<EventBody>(event, redactOf('hunter2'))).toEqual({
    ...event,
    wrong: [{ ...wrong, error: 'a ******' }],
  });
});

test('redacts a value that the API server quotes when it refuses an upgrade', () => {
  const event = {
    kind: 'rollout',
    faultId: 'f1',
    refusal: 'spec.template.spec.containers[0].args: Invalid value: "hunter2"',
    changes: ['StatefulSet redis changes'],
    restarted: [],
    resize: { addedServers: [], addedSentinels: [], removed: [] },
    newPassword: true,
  } as const;
  const redact = redactOf('hunter2');
  expect(redactEvent<EventBody>(event, redact)).toEqual({
    ...event,
    refusal: 'spec.template.spec.containers[0].args: Invalid value: "******"',
  });
  const accepted = { ...event, refusal: null };
  expect(redactEvent<EventBody>(accepted, redact)).toEqual(accepted);
});

test('redacts an error and its causes, and keeps its class', () => {
  const error = new TypeError('a hunter2', {
    cause: new AggregateError([new Error('b hunter2')], 'c'),
  });
  hideInError(error, redactOf('hunter2'));
  expect(error.message).toBe('a ******');
  expect(error.stack).not.toContain('hunter2');
  expect((error.cause as AggregateError).errors[0].message).toBe('b ******');
});

test('a word after a directive in a comment stays readable, and a password there does not', () => {
  const conf = '# the "requirepass" setting\n# masterauth old-Pw-71\nrequirepass new-Pw-72\n';
  const map = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'conf' }, data: { conf } };
  const redact = redactor(secretsOf([map], []));
  expect(redact('a bad setting near new-Pw-72')).toBe('a bad setting near ******');
  expect(redact(conf)).not.toContain('old-Pw-71');
});

test.each([
  'https://hooks.example/services/T1/aB3dE5fG7hI9jK1lM3nO5pQ7',
  'aB3dE5fG7hI9jK1lM3nO5pQ7#1',
  'login backup aB3dE5fG7hI9jK1lM3nO5pQ7 && redis-server',
])('stored manifests hide %s under any name, and keep their other lines', (value) => {
  const manifest = (text: string) => `image: redis:8\nenv:\n  - name: NOTIFY\n    value: ${text}\n`;
  expect(hideSecretForms(manifest(value))).toBe(manifest('******'));
});

test('leaves a command in backticks whole, and hides a password that starts with one', () => {
  expect(redactByPattern('REDISCLI_AUTH=`cat $FILE`')).toBe('REDISCLI_AUTH=`cat $FILE`');
  expect(redactByPattern('requirepass `k3J9xQ')).toBe('requirepass ******');
});

test("hides each password of an ACL rule, but not a shell's redirection", () => {
  expect(redactByPattern('echo "user app on >old >new" >/acl')).toBe(
    'echo "user app on ****** ******" >/acl',
  );
});
