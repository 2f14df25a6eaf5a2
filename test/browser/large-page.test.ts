import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, test } from 'vitest';
import { type ScaledOutcome, writeScaledReport } from '../../bench/scaled-report.ts';
import { openBrowser } from './chromium.ts';

/** Writes the report of such a run and its page, and returns the page's file. */
function pageOf(dir: string, count: number, outcome: ScaledOutcome): string {
  writeScaledReport(dir, count, outcome);
  const program = join(import.meta.dirname, '..', 'support', 'performance', 'page-of-report.ts');
  execFileSync(process.execPath, [program, dir]);
  return join(dir, 'report.html');
}

/**
 * Goal: the page of a long run is small and opens. Method: reports of 200,000 requests, healthy
 * and with thousands of losses, in a real Chromium.
 */
test.each<ScaledOutcome>(['healthy', 'wiped'])(
  '200,000 requests, %s: below 2 MB, and it opens',
  async (outcome) => {
    const dir = mkdtempSync(join(tmpdir(), 'rkc-large-'));
    const browser = await openBrowser();
    try {
      const file = pageOf(dir, 200_000, outcome);
      expect(statSync(file).size).toBeLessThan(2_000_000);
      const page = await browser.newPage();
      await page.goto(pathToFileURL(file).href, { waitUntil: 'load' });
      expect(await page.locator('.answers b').count()).toBeGreaterThanOrEqual(4);
    } finally {
      await browser.close();
      rmSync(dir, { recursive: true, force: true });
    }
  },
  300_000,
);

/**
 * Goal: the page does not grow with the number of requests. Method: the same run with four times as many.
 */
test('800,000 requests: no larger than with 200,000', () => {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-larger-'));
  try {
    const sizes = [200_000, 800_000].map((count) => {
      return statSync(pageOf(join(dir, `${count}`), count, 'healthy')).size;
    });
    expect(sizes[1]).toBeLessThan(1.1 * (sizes[0] ?? 0));
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}, 300_000);
