import { expect, test } from 'vitest';
import { startRefusal } from '../../../../src/checker/diagnostics/server-log.ts';

const adviceFor = (reason) =>
  startRefusal([">>> 'sentinel monitor main 10.0.0.1 6379 2'", reason], true).advice.summary;

test('a master that is monitored twice is not taken for wrong arguments', () => {
  expect(adviceFor('Duplicate master name.')).toContain('once');
  expect(adviceFor('Quorum must be 1 or greater.')).toContain('arguments');
});
