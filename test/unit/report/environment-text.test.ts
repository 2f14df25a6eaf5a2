import { expect, test } from 'vitest';
import { environmentText } from '../../../src/report/text/environment-text.ts';
import { reportOf } from '../action/report.ts';

test.each([
  ['7.0.15', 'Redis 7.0.15'],
  ['valkey 8.1.1', 'Valkey 8.1.1'],
  ['7.0.15, valkey 8.1.1', 'Redis 7.0.15, Valkey 8.1.1'],
])('the heading calls the servers %s %s', (redis, text) => {
  const environment = { ...reportOf().environment, redis };
  expect(environmentText(reportOf({ environment }))).toContain(`, ${text},`);
});
