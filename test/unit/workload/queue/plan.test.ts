import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readPlanOptions } from '../../../../src/plan/plan-source.ts';
import type { PlanFieldId } from '../../../../src/plan/plan-values.ts';
import { resolvePlan } from '../../../../src/plan/resolve.ts';
import { bullmqVersion } from '../../../../src/run/setup/harness/bullmq-app.ts';

test('runs get the BullMQ that the tests use and the docs name', () => {
  const read = (file: string) =>
    readFileSync(new URL(`../../../../${file}`, import.meta.url), 'utf8');
  expect(JSON.parse(read('package.json')).devDependencies.bullmq).toBe(bullmqVersion);
  expect(read('docs/reference/workloads.md')).toContain(`BullMQ ${bullmqVersion}`);
});

function resolve(flags: Partial<Record<PlanFieldId, string>>) {
  const options = Object.entries(flags).map(([id, text]) => ({
    id: id as PlanFieldId,
    label: `--${id}`,
    texts: [text],
  }));
  return resolvePlan(null, readPlanOptions(options), { seed: 1, provider: 'auto', traits: {} });
}

test('the counter is the default, and leaves the plan as it was', () => {
  expect(resolve({ workload: 'counter' })).toEqual(resolve({}));
  expect(resolve({ workload: 'queue', waitReplicas: '1' }).load.workload).toBe('queue');
});

test.each([
  [{ workload: 'queue', key: 'hits' }, "your app's counter"],
  [{ workload: 'queue', loadPods: '2' }, 'one pod'],
  [{ workload: 'queue', assertOnly: 'true' }, 'no load'],
  [{ workload: 'bullmq', waitReplicas: '1' }, 'does not wait'],
])('refuses %j', (flags, words) => {
  expect(() => resolve(flags)).toThrow(words);
});
