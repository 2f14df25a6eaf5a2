import { expect, test } from 'vitest';
import type { Report } from '../../../../src/model/report.ts';
import { appOutageAnswer } from '../../../../src/report/answers/app-outage.ts';
import { compareReports } from '../../../../src/report/compare/compare.ts';
import {
  comparisonMarkdown,
  comparisonText,
} from '../../../../src/report/compare/comparison-text.ts';
import type { ProbeResult } from '../../../../src/report/tables/probe-table.ts';
import { usualNightGapMs } from '../../../../src/report/trend/series.ts';
import { buildTrend, type Trend } from '../../../../src/report/trend/trend.ts';
import { trendPage } from '../../../../src/report/trend/trend-page.ts';
import { trendRunOf } from '../../../../src/report/trend/trend-run.ts';
import { trendMarkdown, trendText } from '../../../../src/report/trend/trend-table.ts';
import { runScreens, suiteScreens } from '../first-screens.ts';
import { nightReport } from '../trend/nights.ts';

const plain = nightReport(1);
const probed = (outageMs: number, changes: Partial<ProbeResult> = {}): Report => ({
  ...plain,
  probes: [
    {
      name: 'cart',
      target: 'GET /cart',
      verdict: 'pass',
      reason: '',
      outageMs,
      outageAtMostMs: outageMs + 2000,
      budgetMs: 60_000,
      redisOutageMs: 4000,
      usesRedis: true,
      ...changes,
    },
  ],
});
const unready = (notReadyMs: number): Report => ({
  ...plain,
  workloads: [
    {
      name: 'Deployment/web',
      verdict: 'pass',
      reason: '',
      exits: 0,
      notReadyMs,
      outageMs: notReadyMs,
    },
  ],
});
const working = (outageMs: number, waitedMs: number): Report => ({
  ...plain,
  eventLines: {
    lines: 9,
    complete: true,
    jobs: null,
    locks: null,
    work: [
      {
        workload: 'Deployment/worker',
        role: 'worker',
        faultId: 'f1',
        verdict: 'pass',
        outageMs,
        waitedMs,
        resumed: true,
        redisOutageMs: 4000,
        budgetMs: null,
      },
    ],
  },
});

function delayed(report: Report, defaultTimeout: boolean): Report {
  const target = { kind: 'image', image: 'cart', command: 'true' } as const;
  const probe = {
    name: 'cart',
    timeoutMs: 2000,
    everyMs: 250,
    outageBudgetMs: null,
    target,
    defaultTimeout,
  };
  return {
    ...report,
    plan: { ...report.plan, probes: [probe] },
    faults: report.faults.map((fault) => ({ ...fault, name: 'delay' })),
  };
}

/** Ten nights like `base`, then three like `head`. */
function trendOf(base: Report, head: Report): Trend {
  const runs = Array.from({ length: 13 }, (_, at) =>
    trendRunOf({ ...(at < 10 ? base : head), run: nightReport(at + 1).run }),
  );
  return buildTrend(runs, { thresholdPercent: 20, nightGapMs: usualNightGapMs });
}

test("a pass has the app's outage on every first screen", () => {
  for (const text of runScreens(probed(4000)))
    expect(text).toMatch(/App outage.*Up to 6\.0s.*probe cart 4\.0s to 6\.0s/);
  for (const text of suiteScreens(probed(4000))) expect(text).toContain('app up to 6.0s');
});

test('a workload that stayed ready is not said to have had no outage', () => {
  for (const text of runScreens(unready(0))) expect(text).toMatch(/App outage.*Not measured/);
  expect(trendMarkdown(trendOf(unready(0), unready(0)))).not.toContain('app outage');
  expect(appOutageAnswer([unready(9000)])?.answer).toBe('9.0s');
});

test.each([{ outageAtMostMs: null }, { outageMs: null }])(
  'a probe with %j makes the figure a lower bound',
  (changes) => {
    const { probes } = probed(4000, changes);
    expect(appOutageAnswer([{ ...unready(9000), probes }])?.answer).toBe('At least 9.0s');
  },
);

test.each([
  ['a probe that is slower within its budget', probed(4000), probed(20_000), true],
  ['a probe that needs one more try', probed(4000), probed(6000), false],
  ['an inconclusive probe', probed(4000), probed(20_000, { verdict: 'inconclusive' }), false],
  ['a probe of another target', probed(4000), probed(20_000, { target: 'GET /pay' }), false],
  [
    'a probe whose timeout now grows',
    delayed(probed(4000), false),
    delayed(probed(20_000), true),
    false,
  ],
  [
    'a probe whose timeout always grew',
    delayed(probed(4000), true),
    delayed(probed(20_000), true),
    true,
  ],
  ['a probe that now needs Redis', probed(0), probed(20_000), true],
  ['a new probe', plain, probed(20_000), false],
  ['a worker that lets jobs wait', working(5000, 5000), working(20_000, 20_000), true],
  ['a worker without jobs', working(5000, 5000), working(20_000, 5000), false],
  ['a longer back-off', unready(10_000), unready(30_000), false],
])('compare and trend agree on whether %s has regressed', (_, base, head, regressed) => {
  expect(compareReports([base], head, 20).regressed).toBe(regressed);
  expect(trendOf(base, head).regressed).toBe(regressed);
});

test('compare marks only what it compared', () => {
  const against = (base: Report) => compareReports([base], probed(4000), 20);
  expect(comparisonText(against(probed(4000)))).toMatch(/ok +outage of probe cart +6\.0s → 6\.0s/);
  expect(comparisonText(against(plain))).toMatch(
    /^ +outage of probe cart +– → 6\.0s \(not compared\)/m,
  );
  expect(comparisonMarkdown(against(plain))).toContain('| not compared | outage of probe cart |');
});

test("a trend has the app's outage beside that of Redis", () => {
  const trend = trendOf(probed(4000), probed(20_000));
  for (const text of [trendText(trend, 'r'), trendMarkdown(trend), trendPage(trend)]) {
    expect(text).toContain('outage of probe cart 6.0s → 22.0s');
    expect(text).toMatch(/write outage.*app outage.*4\.5s.*22\.0s ▲/s);
  }
});

test.each([
  [true, '9.0s'],
  [false, 'Not measured'],
])('a workload with usesRedis %s gives %s', (usesRedis, answer) => {
  const workloads = (unready(9000).workloads ?? []).map((one) => ({ ...one, usesRedis }));
  expect(appOutageAnswer([{ ...plain, workloads }])?.answer).toBe(answer);
});
