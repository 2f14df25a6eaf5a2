import { expect, test } from 'vitest';
import { isPasswordKey, suggestsSecret } from '../../../src/kube/helm/chart-values.ts';
import type { ProbePlan } from '../../../src/model/application/probes/probe.ts';
import { unifiedDiff } from '../../../src/patch/diff.ts';
import { commandSecrets } from '../../../src/redact/command-secrets.ts';
import { probeSecrets } from '../../../src/redact/probe-secrets.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';
import { redactWeak } from '../../../src/redact/weak-passwords.ts';
import { spelledPasswords } from '../../../src/source/login/candidates.ts';
import { namesPassword } from '../../../src/source/stand-ins/secret-uses.ts';

/** Goal: a change to the shared words reveals nothing. Each row has the least that a place hides. */
const names = `pass passw passwd password passwords passwort passphrase pw pwd auth secret token
  credential signature key apikey api_key api.key private-key accesskey secret_key`
  .split(/\s+/)
  .flatMap((word) => ['', 'db_', 'db-', 'db.', 'master', 'by'].map((start) => start + word))
  .flatMap((name) => [name, name.toUpperCase(), `${name}_2`]);

const weak = redactWeak([{ value: 'abc', after: [] }]);
const isLeftOutOfDiff = (line: string) =>
  !unifiedDiff(
    'f',
    [1, 2].map((n) => `a: ${line}\nb: ${n}\nc: 0\n`),
    (text) => text,
  )?.includes('abc');
const podWith = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'kv' },
  spec: { containers: [{ name: 'kv', env: [{ name, value: 'abc' }] }] },
});
const probeWith = (name: string) =>
  ({ target: { kind: 'url', path: `/?${name}=abc`, headers: {} } }) as ProbePlan;

test.each<[string, RegExp, (name: string) => boolean]>([
  [
    'a chart value',
    /passw|passphrase|(pass|pwd|auth)$|secret|token|credential|(api|private|access)[_-]?key/i,
    suggestsSecret,
  ],
  ["a chart's password", /(passwords?|passwd|passphrase|pass|pwd|token)$/i, isPasswordKey],
  [
    'a variable',
    /(?<!by)(pass(word|wd)?|[-_]pwd?|auth)$/i,
    (name) => spelledPasswords([podWith(name)]).length > 0,
  ],
  [
    "a Secret's key",
    /^(\w*pass(word|wd)?|pwd?|(master)?auth|secret|token)$/,
    (name) => namesPassword(name),
  ],
  [
    'a weak password',
    /(pass(word|wd)?|pwd|[_r]auth)$/i,
    (name) => !weak(`${name}: abc`).includes('abc'),
  ],
  [
    'a command',
    /(passw(or)?d|passphrase|secret|token|(api|access|secret)[_-]?key|(^|[_-])(pass|pwd|auth))$/i,
    (name) =>
      [`app --${name} abc`, `${name}=abc app`].every((line) =>
        commandSecrets(line).includes('abc'),
      ),
  ],
  [
    'a query',
    /pass|pwd|secret|token|api.?key|signature/i,
    (name) => probeSecrets([probeWith(name)]).includes('abc'),
  ],
  [
    "a patch's variable",
    /pass|pwd|secret|token|credential|auth|[_-]key$/i,
    (name) => isLeftOutOfDiff(`{name: ${name}, value: abc}`),
  ],
  [
    "a patch's option",
    /^[\w-]*(pass|password|auth|token|secret)$/,
    (name) => isLeftOutOfDiff(`[--${name}, abc]`),
  ],
])('the name shows a secret in %s', (_, least, isSecret) => {
  expect(names.filter((name) => least.test(name) && !isSecret(name))).toEqual([]);
  expect(isSecret('replicas')).toBe(false);
});

test.each([
  ['echo "Configured masterauth with user app"', []],
  ['exec redis-server --masterauth with', ['with']],
])('a script spells out a password unless it is prose: %s', (script, values) => {
  const pod = {
    ...podWith('OTHER'),
    spec: { containers: [{ name: 'kv', command: ['sh', '-c', script] }] },
  };
  expect(spelledPasswords([pod]).map(({ value }) => value)).toEqual(values);
});

test('a comment in a container’s script names no password', () => {
  const known = (script: string) =>
    secretsOf(
      [
        {
          ...podWith('OTHER'),
          spec: { containers: [{ name: 'kv', command: ['sh', '-c', script] }] },
        },
      ],
      [],
    );
  expect(JSON.stringify(known('# Without masterauth, REPLICAOF fails\ntrue'))).not.toContain(
    'REPLICAOF',
  );
  expect(JSON.stringify(known('redis-server --masterauth REPLICAOF'))).toContain('REPLICAOF');
});
