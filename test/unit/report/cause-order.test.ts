import { expect, test } from 'vitest';
import { causesOf } from '../../../src/report/causes.ts';
import { findingOf, reportOf } from '../action/report.ts';

const failure = (id, confidence) =>
  findingOf({ id, verdict: 'fail', why: id, ...(confidence && { cause: { id, confidence } }) });

test.each([
  ['shown', 'no-ghosts'],
  [undefined, 'replication-restored'],
])('after a guess, a failure whose cause is %s leaves %s first', (confidence, first) => {
  const checks = [failure('replication-restored', 'guess'), failure('no-ghosts', confidence)];
  expect(causesOf(reportOf({ verdict: 'fail', checks, reasons: [] }))[0].text).toBe(first);
});
