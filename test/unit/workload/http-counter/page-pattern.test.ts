import { expect, test } from 'vitest';
import { numberOn } from '../../../../src/workload/http-counter/page/page-number.ts';
import {
  throwIfTooSlow,
  UserPattern,
} from '../../../../src/workload/http-counter/page/page-pattern.ts';

test('finds what a plain regular expression finds', () => {
  const pattern = new UserPattern(String.raw`(\d+) visits`);
  expect(numberOn('so far 1,234 visits', pattern)).toBe(1234);
  expect(numberOn('none', pattern)).toBeNull();
  expect(() => throwIfTooSlow(pattern)).not.toThrow();
});

test('gives up on a later page that makes it backtrack, and searches no page after that', () => {
  const pattern = new UserPattern(String.raw`(?:.*)*(\d+) visits`);
  expect(numberOn('7 visits', pattern)).toBe(7);
  expect(numberOn('The counter is not available at the moment, sorry.', pattern)).toBeNull();
  expect(numberOn('8 visits', pattern)).toBeNull();
  expect(() => throwIfTooSlow(pattern)).toThrow(/^--pattern .* takes too long/);
});
