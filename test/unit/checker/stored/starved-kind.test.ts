import { expect, test } from 'vitest';
import { checked, storedRun } from './stored-run.ts';

test('an outage of 40 s on a starved host is inconclusive and names the remedy', () => {
  const run = storedRun('starved-kind');
  expect(run.report.verdict).toBe('fail');
  const { verdict, checks } = checked(run);
  expect(verdict).toBe('inconclusive');
  expect(checks.find(({ id }) => id === 'outage-within-budget')).toMatchObject({
    verdict: 'inconclusive',
    observed: expect.stringContaining('more CPU'),
  });
});
