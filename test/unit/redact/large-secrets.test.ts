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
