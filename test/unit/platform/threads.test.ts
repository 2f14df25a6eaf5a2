import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { resultsOf, startThreads } from '../../../src/platform/threads.ts';

/** Goal: results come in order and complete, whoever computes them. Method: real threads. */
const dir = mkdtempSync(join(tmpdir(), 'rkc-threads-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

const entry = join(dir, 'thread.mjs');
writeFileSync(
  entry,
  `import { workerData } from 'node:worker_threads';
import { serveJobs } from '${new URL('../../../src/platform/threads.ts', import.meta.url)}';
serveJobs(workerData, workerData.task, (index) => {
  if (index === 1) throw new Error('failed');
  return 'thread ' + index;
});`,
);
const count = 50;
const byCaller = (index: number) => `caller ${index}`;
const indexes = Array.from({ length: count }, (_, index) => index);

test('the caller gets all results in order, and does again the job that failed in a thread', () => {
  using threads = startThreads<string | null>(entry, count, 2);
  const idle = { ...threads, claim: () => null };
  expect([...resultsOf(idle, count, byCaller)]).toEqual(
    indexes.map((index) => (index === 1 ? 'caller 1' : `thread ${index}`)),
  );
});

test('the caller does all jobs when no thread comes up', () => {
  using threads = startThreads<string | null>(join(dir, 'missing.mjs'), count, 1);
  expect([...resultsOf(threads, count, byCaller)]).toEqual(indexes.map(byCaller));
});

test('the caller does a job again when its thread stays silent', () => {
  using threads = startThreads<string | null>(entry, count, 0);
  expect(threads.claim(count)).toBe(0); // as a thread that then died
  expect([...resultsOf(threads, count, byCaller)]).toEqual(indexes.map(byCaller));
});
