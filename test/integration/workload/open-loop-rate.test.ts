import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lateness } from '../../../bench/lateness.ts';
import { drive, type LoadServer, startLoadServer } from '../../support/performance/load.ts';

/**
 * Goal: at 5,000 requests a second the generator keeps its schedule, and all of it is on record.
 * Method: half of the last second's start on time as half do at a fifth of the rate. One that cannot keep
 * up gets later and later, seconds in the end; the slowest in a hundred tell of the machine's other
 * work instead, and belong to `npm run bench:load`.
 */
const fullRate = 5000;
/** Below the scheduler's slice no lateness tells of the generator. */
const sliceMs = 5;
const room = 4;
/** Other work, in CPUs, beside which no two processes are sure to keep 5,000 a second up. */
const quietCpus = 0.4;

const dir = mkdtempSync(join(tmpdir(), 'rkc-rate-'));
let server: LoadServer;
beforeAll(async () => {
  server = await startLoadServer();
});
afterAll(() => {
  server?.[Symbol.dispose]();
  rmSync(dir, { recursive: true, force: true });
});

function expectFullRecord(lateness: Lateness, scheduled: number): void {
  expect(lateness.recorded).toBeGreaterThanOrEqual(scheduled);
  expect(lateness.recorded).toBe(lateness.scheduled);
  expect(lateness.differentIds).toBe(lateness.scheduled);
  expect(lateness.onSchedule).toBe(true);
}

/** How late 99 % are at this rate at most, and what is allowed; every request is on record. */
async function lateAt(ratePerSecond: number) {
  const low = await drive(server, { ratePerSecond: ratePerSecond / 5, seconds: 3, dir });
  const high = await drive(server, { ratePerSecond, seconds: 6, dir });
  expectFullRecord(high.lateness, ratePerSecond * 6);
  const limitMs = Math.max(sliceMs, room * low.lateness.endP50Ms);
  const otherCpus = Math.max(low.otherCpus, high.otherCpus);
  const seen = `at ${ratePerSecond} a second: half of the last ones within ${high.lateness.endP50Ms} ms, ${low.lateness.endP50Ms} ms at a fifth, beside ${otherCpus.toFixed(2)} CPUs of other work`;
  return { ...high.lateness, limitMs, otherCpus, seen };
}

test('5,000 a second start on time, every one is in the history', async () => {
  let late = await lateAt(fullRate);
  // a machine with other work to do may not bear that many: half of them, and half again
  for (const ratePerSecond of [fullRate / 2, fullRate / 4]) {
    if (late.otherCpus <= quietCpus || late.endP50Ms <= late.limitMs) break;
    console.log(`a busy machine: ${late.seen}; now at ${ratePerSecond}`);
    late = await lateAt(ratePerSecond);
  }
  expect(late.endP50Ms, late.seen).toBeLessThanOrEqual(late.limitMs);
  expect(late.acknowledged).toBeGreaterThanOrEqual(0.99 * late.scheduled);
});

test('a generator that is held up says so: late by its own record, and none left out', async () => {
  const holdUpMs = 30;
  const { lateness } = await drive(server, { ratePerSecond: fullRate, seconds: 2, dir, holdUpMs });
  expectFullRecord(lateness, 2 * fullRate);
  expect(lateness.p99Ms).toBeGreaterThan(sliceMs);
  expect(lateness.maxMs).toBeGreaterThan((2 * holdUpMs) / 3);
});
