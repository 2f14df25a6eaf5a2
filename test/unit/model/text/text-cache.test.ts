import { expect, test } from 'vitest';
import { cachedByText } from '../../../../src/model/text/text-cache.ts';

test('a full cache drops the text that was used longest ago', () => {
  const computed: string[] = [];
  const read = cachedByText(2, (text) => computed.push(text));
  for (const text of 'abacab') read(text);
  expect(computed.join('')).toBe('abcb');
});
