import { expect, test } from 'vitest';
import {
  failuresOf,
  skippedFiles,
  slowestFiles,
  timeTable,
} from '../../../scripts/test/summary.ts';
import { parts } from '../../../scripts/test/tiers.ts';

test('each part has its time, and so have all together', () => {
  expect(
    timeTable(
      [
        { part: 'unit', passed: 1600, failed: 0, seconds: 31.4 },
        { part: 'integration', passed: 260, failed: 1, seconds: 605 },
      ],
      610,
    ),
  ).toBe(
    [
      'unit            0:31  1600 passed, 0 failed',
      'integration    10:05  260 passed, 1 failed',
      'together       10:10',
    ].join('\n'),
  );
});

test('the slowest files come first, and the rest is left out', () => {
  expect(slowestFiles('slow', { a: 900, b: 75_000, c: 8000 }, 2)).toEqual([
    'slow            1:15  b',
    'slow            0:08  c',
  ]);
});

test('failed tests are listed by file, name and the first lines of the error', () => {
  const failures = failuresOf(
    {
      numPassedTests: 1,
      numFailedTests: 1,
      success: false,
      testResults: [
        {
          name: '/root/of/test/a.test.ts',
          status: 'failed',
          message: '',
          assertionResults: [
            { fullName: 'a stays', status: 'passed', failureMessages: [] },
            {
              fullName: 'b heals',
              status: 'failed',
              failureMessages: [`expected 1\n\n${Array(20).fill('  at x').join('\n')}`],
            },
          ],
        },
        {
          name: '/root/of/test/c.test.ts',
          status: 'failed',
          message: 'SyntaxError: no',
          assertionResults: [],
        },
        { name: '/root/of/test/d.test.ts', status: 'passed', message: '', assertionResults: [] },
      ],
    },
    '/root/of',
  );
  expect(failures).toHaveLength(2);
  expect(failures[0]).toMatch(/^test\/a\.test\.ts > b heals\n {2}expected 1\n(.*at x\n){11} {2}…$/);
  expect(failures[1]).toBe('test/c.test.ts did not load\n  SyntaxError: no');
});

test('a file in which no test ran counts as skipped, unless that is expected', () => {
  const file = (name: string, ...statuses: string[]) => ({
    name: `/repo/${name}`,
    status: 'passed',
    message: '',
    assertionResults: statuses.map((status) => ({
      fullName: 't',
      status,
      tags: [],
      failureMessages: null,
    })),
  });
  const testResults = [
    file('kind.test.ts', 'skipped', 'skipped'),
    file('partly.test.ts', 'skipped', 'passed'),
    file('act.test.ts', 'skipped'),
  ];
  const summary = { numPassedTests: 1, numFailedTests: 0, success: true, testResults };
  expect(skippedFiles(summary, '/repo', ['act.test.ts'], parts.e2e)).toEqual(['kind.test.ts']);
  // None of these tests is the nightly tier's to run.
  expect(skippedFiles(summary, '/repo', [], parts['nightly-e2e'])).toEqual([]);
});
