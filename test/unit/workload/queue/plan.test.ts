import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { bullmqVersion } from '../../../../src/run/setup/harness/bullmq-app.ts';

test('runs get the BullMQ that the tests use and the docs name', () => {
  const read = (file: string) =>
    readFileSync(new URL(`../../../../${file}`, import.meta.url), 'utf8');
  expect(JSON.parse(read('package.json')).devDependencies.bullmq).toBe(bullmqVersion);
  expect(read('docs/workloads.md')).toContain(`BullMQ ${bullmqVersion}`);
});
