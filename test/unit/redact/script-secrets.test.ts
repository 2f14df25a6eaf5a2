import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { unifiedDiff } from '../../../src/patch/diff.ts';
import { redactor } from '../../../src/redact/redact.ts';
import { secretsOf } from '../../../src/redact/secrets.ts';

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
