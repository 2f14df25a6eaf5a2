import { expect, test } from 'vitest';
import { annotations, sourceRange } from '../../../src/plan/codec/services.ts';

test.each(['203.0.113.7/32', '0.0.0.0/0', '2001:db8::/48'])('%s is a source range', (text) => {
  expect(sourceRange.fromText(text)).toBe(text);
});

test.each([
  '203.0.113.7',
  '203.0.113.0/33',
  'example.com/8',
  '10.1/8',
  '300.0.0.0/8',
  '1::2::3/64',
  '::/129',
])('%s is not', (text) => {
  expect(sourceRange.fromText(text)).toBeUndefined();
});

test('annotations are separated by lines and keep their commas', () => {
  expect(annotations().fromText('lb.example/tags=a=1,b=2\r\n empty=\n')).toEqual([
    'lb.example/tags=a=1,b=2',
    'empty=',
  ]);
});

test.each(['internal', '=true', 'a b=c', 'a/b/c=d'])('%s is not an annotation', (text) => {
  expect(annotations().fromText(text)).toBeUndefined();
});
