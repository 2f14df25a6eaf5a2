import { expect, test } from 'vitest';
import type { Fix } from '../../../../src/model/verdict/fix.ts';
import { fixBox, patchBox } from '../../../../src/report/html/fix-box.ts';
import {
  fixLines,
  fixMarkdown,
  patchLines,
  patchMarkdown,
  placeText,
  withFixes,
} from '../../../../src/report/text/fix-text.ts';
import { findingOf } from '../../action/report.ts';

const fix: Fix = {
  summary: 'Turn it on',
  snippet: { language: 'redis.conf', text: 'dir /data\nappendonly yes' },
  place: { object: 'ConfigMap redis', file: 'k8s/<b>_redis.yaml', line: 12 },
};

test('a place is as exact as it is known', () => {
  const object = 'ConfigMap redis';
  expect(placeText({ object })).toBe(object);
  expect(placeText({ object, file: 'a.yaml', line: 3 })).toBe('a.yaml:3 (ConfigMap redis)');
  expect(placeText({ object, file: 't.yaml', value: 'a.b' })).toBe(
    't.yaml (ConfigMap redis, chart value a.b)',
  );
});

test('the terminal shows sentence, place and snippet', () => {
  expect(fixLines(fix)).toEqual([
    'fix: Turn it on',
    'at:  k8s/<b>_redis.yaml:12 (ConfigMap redis)',
    '       dir /data',
    '       appendonly yes',
  ]);
});

test('a file name stays text in the summary and on the page', () => {
  expect(fixMarkdown(fix)).toEqual([
    '  - **Fix:** Turn it on. At k8s/&lt;b&gt;\\_redis.yaml:12 (ConfigMap redis).',
    ...['    ```text', '    dir /data', '    appendonly yes', '    ```'],
  ]);
  expect(fixBox(fix, 'open').markup).toContain('<code>k8s/&lt;b&gt;_redis.yaml:12');
});

test('a shared fix is shown once, and not repeated in the reasons', () => {
  const reasons = withFixes(
    ['One', 'Two'].map((explanation) => ({
      text: `${explanation}. Turn it on`,
      checks: [findingOf({ verdict: 'fail', explanation, fix })],
    })),
  );
  expect(reasons.map(({ text, fix }) => [text, fix])).toEqual([
    ['One', fix],
    ['Two', undefined],
  ]);
});

const patch = { file: 'fix.patch', files: ['a.yaml'], changes: [] };
const header = 'diff --git a/a.yaml b/a.yaml\n--- a/a.yaml\n+++ b/a.yaml\n@@ -1,2 +1,2 @@\n';

test("a patch shows its diff, and the user's lines stay text", () => {
  const shown = { ...patch, diff: `${header} \`\`\`\r\n-appendonly no\r\n+<b>\u001b\r\n` };
  expect(patchLines(shown, 'report')).toContain('    -appendonly no');
  expect(patchMarkdown(shown)).toContain(
    '````diff\n--- a/a.yaml\n+++ b/a.yaml\n@@ -1,2 +1,2 @@\n ```\n-appendonly no\n+<b>\\u001b\n````',
  );
  expect(patchBox(shown).markup).toContain('<span class="pass">+&lt;b&gt;');
});

test('a long diff is cut, and a report of an earlier release has none', () => {
  const long = { ...patch, diff: `${header}${'+line\n'.repeat(100)}` };
  expect(patchLines(long, 'report')).toContain('    … 43 more lines in fix.patch');
  expect(patchMarkdown(patch)).not.toContain('```');
  expect(patchBox(patch).markup).not.toContain('<pre>');
});
