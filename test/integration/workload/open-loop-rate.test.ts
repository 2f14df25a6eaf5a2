import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Lateness } from '../../../bench/lateness.ts';
import { drive, type LoadServer, startLoadServer } from '../../support/performance/load.ts';

/**
 * Goal: at 5,000 requests a second the generator leaves none out of its record, also when it is late.
 * How late it is belongs to `npm run bench -- load`.
 */
const fullRate = 5000;
/** Below the scheduler's slice no lateness tells of the generator. */
const sliceMs = 5;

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

test('at 5,000 a second every request is in the history', async () => {
  const lateness = await drive(server, { ratePerSecond: fullRate, seconds: 3, dir });
  expectFullRecord(lateness, 3 * fullRate);
});

test('a generator that is held up says so: late by its own record, and none left out', async () => {
  const holdUpMs = 30;
  const lateness = await drive(server, { ratePerSecond: fullRate, seconds: 2, dir, holdUpMs });
  expectFullRecord(lateness, 2 * fullRate);
  expect(lateness.p99Ms).toBeGreaterThan(sliceMs);
  expect(lateness.maxMs).toBeGreaterThan((2 * holdUpMs) / 3);
});
