import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { FaultName } from '../../src/model/fault.ts';
import type { Report } from '../../src/model/report.ts';
import { htmlPage } from '../../src/report/html/page.ts';
import { suitePage } from '../../src/report/html/suite-page.ts';
import { buildSuite, emptyRow, rowOf } from '../../src/report/suite/suite.ts';
import { recordedInput } from '../unit/report/html/recorded-pages.ts';
import { openBrowser } from './chromium.ts';
import { clipped, unfoldAll } from './clipped.ts';

/**
 * Goal: a page answers on its first screen and is whole, on a laptop and on a phone. Method: the
 * pages of recorded runs in a real Chromium. PAGE_PICTURES names a folder for their screenshots.
 */
const dir = mkdtempSync(join(tmpdir(), 'rkc-layout-'));
let browser: Browser;

function suiteAround(passed: Report): string {
  const head = (fault: FaultName) => ({ id: fault, fault, hold: 'auto', claimed: true }) as const;
  const ran = (fault: FaultName, report: Report) => ({ row: rowOf(head(fault), report), report });
  const results = [
    ran('master-delete', passed),
    ran('partition', recordedInput('stored-runs/partition').report),
    ran('process-kill', recordedInput('known-bad/no-persistence').report),
    { row: emptyRow(head('zone-outage'), 'skipped', 'it needs several zones'), report: null },
  ];
  const suite = { ...passed.run, budgetMs: null, interrupted: false };
  return suitePage(buildSuite({ tool: passed.tool, suite, results, errors: [] }));
}

beforeAll(async () => {
  const passed = recordedInput('known-bad/control-held');
  const pages = {
    pass: htmlPage(passed),
    failure: htmlPage(recordedInput('known-bad/no-rewrite')),
    application: htmlPage(recordedInput('applications/probe-redirects-after-fault')),
    suite: suiteAround(passed.report),
  };
  for (const [name, text] of Object.entries(pages)) writeFileSync(join(dir, `${name}.html`), text);
  browser = await openBrowser();
}, 120_000);

afterAll(async () => {
  await browser?.close();
  rmSync(dir, { recursive: true, force: true });
});

describe.each([
  { width: 1280, height: 720 },
  { width: 390, height: 844 },
])('at $width px', (viewport) => {
  let page: Page;
  beforeAll(async () => {
    page = await browser.newPage({ viewport });
  });
  const open = (name: string) => page.goto(pathToFileURL(join(dir, `${name}.html`)).href);
  const bottomOf = async (selector: string) => {
    const box = await page.locator(selector).first().boundingBox();
    return box ? box.y + box.height : Infinity;
  };

  test.each([
    ['pass', 'PASS', ['nav', '.answers']],
    ['failure', 'FAIL', ['nav', '.why .cause', '.why .fix']],
    ['application', 'FAIL', ['nav', '.why .cause', '.why .fix']],
    ['suite', 'FAIL', ['.setup b', '.why', '.meter .outage', '.meter .fail']],
  ])(
    '%s: the first screen answers, the page is short, and nothing is clipped',
    async (name, verdict, parts) => {
      await open(name);
      if (process.env.PAGE_PICTURES) {
        const stem = join(process.env.PAGE_PICTURES, `${name}-${viewport.width}`);
        await page.screenshot({ path: `${stem}-first.png` });
        await page.screenshot({ path: `${stem}-full.png`, fullPage: true });
      }
      expect(await page.locator('.verdict').innerText()).toContain(verdict);
      for (const part of parts) expect(await bottomOf(part), part).toBeLessThan(viewport.height);
      expect(await bottomOf('main')).toBeLessThan(4 * viewport.height);
      expect(await page.locator('script, .checks .pass:visible').count()).toBe(0);
      expect(await clipped(page)).toEqual([]);
      await unfoldAll(page);
      expect(await clipped(page)).toEqual([]);
    },
  );

  test.each(['failure', 'application'])(
    '%s: the chart ends with what still fails',
    async (name) => {
      await open(name);
      const labels = (await page.locator('.chart svg:visible text').allTextContents()).join('\n');
      expect(labels).toContain('still fails');
      expect(labels).not.toContain('all in sync');
    },
  );

  test('each link to a section unfolds it', async () => {
    await open('application');
    const links = await page.locator('nav a').all();
    expect(links.length).toBeGreaterThan(4);
    for (const link of links) {
      await link.click();
      await page.locator(`${await link.getAttribute('href')}`).waitFor({ state: 'visible' });
    }
  });
});
