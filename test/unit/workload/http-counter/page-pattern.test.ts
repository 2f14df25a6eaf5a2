import { expect, test } from 'vitest';
import { readPageNumber } from '../../../../src/workload/http-counter/page/page-number.ts';
import {
  throwIfTooSlow,
  UserPattern,
} from '../../../../src/workload/http-counter/page/page-pattern.ts';

test('finds what a plain regular expression finds', () => {
  const pattern = new UserPattern(String.raw`(\d+) visits`);
  expect(readPageNumber('so far 1,234 visits', pattern)).toBe(1234);
  expect(readPageNumber('none', pattern)).toBeNull();
  expect(() => throwIfTooSlow(pattern)).not.toThrow();
});

test('gives up on a later page that makes it backtrack, and searches no page after that', () => {
  const pattern = new UserPattern(String.raw`(?:.*)*(\d+) visits`);
  expect(readPageNumber('7 visits', pattern)).toBe(7);
  expect(readPageNumber('The counter is not available at the moment, sorry.', pattern)).toBeNull();
  expect(readPageNumber('8 visits', pattern)).toBeNull();
  expect(() => throwIfTooSlow(pattern)).toThrow(/^--pattern .* takes too long/);
});
