import { expect, test } from 'vitest';
import { cachedByText } from '../../../../src/model/text/text-cache.ts';
import { parseYaml } from '../../../../src/model/yaml/document.ts';

test('a full cache drops the text that was used longest ago', () => {
  const computed: string[] = [];
  const read = cachedByText(2, (text) => computed.push(text));
  for (const text of 'abacab') read(text);
  expect(computed.join('')).toBe('abcb');
});

test('equal documents have their own values and positions', () => {
  const [first, second] = parseYaml('---\na: 1\n---\na: 1\n', 'f', 'kubernetes');
  expect(second?.value).not.toBe(first?.value);
  expect(second?.positionOf(['a'])).toEqual({ file: 'f', line: 4, column: 4 });
});
