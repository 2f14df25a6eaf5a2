import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { withoutHiddenValues } from '../../../src/init/snapshot/hidden-values.ts';
import { unifiedDiff } from '../../../src/patch/diff.ts';
import { redactor } from '../../../src/redact/redact.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';
import { storedManifests } from '../../../src/redact/stored-manifests.ts';
import { objectsWith } from '../lint/build.ts';

/** A pod with this command, as a report and as a patch's context show it. */
function shown(command: readonly string[]): readonly string[] {
  const pod = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'kv' },
    spec: { containers: [{ name: 'kv', command }] },
  };
  const [text, redact] = [stringify(pod), redactor(secretsOf([pod], []))];
  return [redact(text), unifiedDiff('a', [text, `${text}a: 1\n`], redact) ?? ''];
}

test.each([
  'curl -u backup:plum-otter -o dump.rdb "$URL"',
  'curl -s \\\n  -u backup:plum-otter "$URL"',
  'curl -H "Authorization: Bearer plum-otter" "$URL"',
  'wget --password plum-otter "$URL"',
  'sed -i "s/^# requirepass .*/requirepass plum-otter/" redis.conf',
  '# curl -u backup:plum-otter "$URL"',
  'curl -u backup:admin "$URL"',
])('the secret in %j is not shown', (script) => {
  for (const text of shown(['sh', '-c', `${script}\n`])) expect(text).not.toMatch(/plum|admin/);
});

test('a secret in a list of arguments is not shown', () => {
  for (const text of shown(['curl', '-u', 'backup:plum-otter'])) expect(text).not.toContain('plum');
});

test.each([
  'curl -u "backup:$PW" "$URL"',
  'curl -H "Authorization: Bearer $TOKEN" "$URL"',
  'wget --password {{ .Values.pw }}',
  'AUTH=""',
])('%j has no secret', (script) => {
  for (const text of shown(['sh', '-c', `${script}\n`])) expect(text).toContain(script);
});

/** A line of a server's script in manifests.yaml, a log, a patch and a snapshot. */
function everywhere(line: string): readonly string[] {
  const objects = objectsWith({ script: [line, 'exec redis-server'] });
  const redact = redactor(secretsOf(objects, []));
  return [
    storedManifests(objects, redact),
    redact(`+ ${line}`),
    unifiedDiff('a', ['b: 1\n', `b: 1\nrun: ${line}\n`], redact) ?? '',
    JSON.stringify(withoutHiddenValues(objects).objects),
  ];
}

test.each([
  ['https://store.example/a?sig=', 'Zq8Wm3Xn5Vb7LkMadeUp1Hc4Td6Rf9Jy2Ps0Ng3Ue5A'],
  ['https://chat.example/bot70:', 'AAHMadeUp2Lm9Xz4Vb1Nc8PwQr5Ty7Ui3Op'],
  ['https://ping.example/', '3f2b8c1e-7a4d-4e9b-b6c3-91d05e8a7f24'],
  ['https://store.example/a?id=', '5d41402abc4b2a76b9719d911017c592'],
  // As long as a node's id and a digest, but used as neither.
  ['https://ping.example/', '07c37dfeb2'.repeat(4)],
  ['https://ping.example/', '9f86d081'.repeat(8)],
])("the token after %s in Redis's script is shown nowhere", (start, token) => {
  for (const text of everywhere(`wget "${start}${token}"`)) expect(text).not.toContain(token);
});

test.each([
  `redis-cli cluster replicate ${'07c37dfeb2'.repeat(4)}`,
  `redis-cli evalsha ${'07c37dfeb2'.repeat(4)} 0`,
  `ID=${'07c37dfeb2'.repeat(4)}; echo sentinel myid $ID`,
  `echo ${'9f86d081'.repeat(8)} dump.rdb | sha256sum -c`,
])('%s stays', (line) => {
  for (const text of everywhere(line)) expect(text).toContain(line);
});
