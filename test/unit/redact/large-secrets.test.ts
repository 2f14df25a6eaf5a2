import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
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
