import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { redactByPattern } from '../../../src/model/text/secret-patterns.ts';
import { hasSecretForm } from '../../../src/redact/random-tokens.ts';
import { redactor } from '../../../src/redact/redact.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';

test.each(['', '\n'])('a Secret of 100 KB, with lines joined by %j, is hidden', (separator) => {
  const file = Array.from({ length: 1600 }, (_, at) =>
    createHash('sha384').update(`${at}`).digest('base64'),
  ).join(separator);
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'a' },
    stringData: { file },
  };
  const redact = redactor(secretsOf([secret], []));
  expect(redact(`read ${file} and ${btoa(file)}`)).toBe('read ****** and ******');
});

// With a quadratic pattern, each of these would take minutes and end at the test's timeout.
test.each(['ab-', 'a=', 'http://', '\\"'])('a line of 300 kB of %j is read', (part) => {
  const text = `${part.repeat(300_000 / part.length)}!`;
  expect(redactByPattern(`${text} redis://:pw@kv`)).toBe(`${text} redis://:******@kv`);
  expect(hasSecretForm(text)).toBe(false);
});

const keyOf = (at: number) => createHash('sha256').update(`made up ${at}`).digest('hex');
const secretOf = (name: string, stringData: object) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name },
  stringData,
});

test('each password of 500 small Secrets is hidden', () => {
  const keys = Array.from({ length: 500 }, (_, at) => keyOf(at));
  const secrets = keys.map((key, at) =>
    secretOf(`tenant-${at}`, {
      DATABASE_URL: `postgres://tenant_${at}:Q${key.slice(0, 19)}@pg-main.db.svc.cluster.local:5432/tenant_${at}?sslmode=verify-full`,
      BROKER_URL: `amqps://tenant_${at}:R${key.slice(19, 38)}@rabbit-mq.queue.svc.cluster.local:5671/tenant-${at}`,
      SENTRY_DSN: `https://${key.slice(30, 62)}@o1.ingest.example.com/${at}`,
      API_KEY: `made_up_${key.slice(40)}`,
    }),
  );
  const lines = keys.map((key) => `Q${key.slice(0, 19)} made_up_${key.slice(40)}\n`);
  expect(redactor(secretsOf(secrets, []))(lines.join(''))).toBe('****** ******\n'.repeat(500));
});

test('each password of an ACL file of 1 MB is hidden', () => {
  const passwords = Array.from({ length: 17_000 }, (_, at) => `P!${keyOf(at).slice(0, 28)}`);
  const acl = passwords.map((one, at) => `user tenant-${at} on >${one} ~* +@all\n`).join('');
  const redact = redactor(secretsOf([secretOf('acl', { 'users.acl': acl })], []));
  expect(new Set(redact(passwords.join('\n')).split('\n'))).toEqual(new Set(['******']));
});
