import { expect, test } from 'vitest';
import type { Report } from '../../../../src/model/report.ts';
import { compareReports } from '../../../../src/report/compare/compare.ts';
import { comparisonText } from '../../../../src/report/compare/comparison-text.ts';
import { usualNightGapMs } from '../../../../src/report/trend/series.ts';
import { buildTrend, type Trend } from '../../../../src/report/trend/trend.ts';
import { trendRunOf } from '../../../../src/report/trend/trend-run.ts';
import { trendText } from '../../../../src/report/trend/trend-table.ts';
import { runScreens } from '../first-screens.ts';
import { nightReport } from '../trend/nights.ts';

/** A run through the first of the Services; without any, one that does not name its Service. */
function runOf(outageMs: number, ...[name, ...others]: readonly string[]): Report {
  const environment = name
    ? { redisService: { name, port: 6379, reason: 'web names it', others } }
    : {};
  const report = nightReport(1, { environment });
  return {
    ...report,
    operations: { ...report.operations, longestOutageMs: outageMs },
    trials: { ...report.trials, outagesMs: [outageMs] },
  };
}

function trendOf(...periods: readonly (readonly [nights: number, report: Report])[]): Trend {
  const runs = periods
    .flatMap(([nights, report]) => Array<Report>(nights).fill(report))
    .map((report, at) => trendRunOf({ ...report, run: nightReport(at + 1).run }));
  return buildTrend(runs, { thresholdPercent: 20, nightGapMs: usualNightGapMs });
}

const slow = runOf(31_000, 'kv', 'headless');

test('the result says which of several Services the load used, and why', () => {
  for (const text of runScreens(slow).slice(0, 3))
    expect(text).toMatch(/Service kv:6379, because web names it.*headless/);
});

test.each([
  [runOf(2000, 'headless', 'kv'), 'Service kv instead of headless'],
  [runOf(2000), 'the earlier one may have taken another'],
])('a longer outage through another Service is no regression (%#)', (base, words) => {
  const [comparison, trend] = [compareReports([base], slow, 20), trendOf([10, base], [3, slow])];
  expect([comparison.regressed, trend.regressed]).toEqual([false, false]);
  expect(comparisonText(comparison)).toMatch(/^Not worse.*RTO not compared/);
  for (const text of [comparisonText(comparison), trendText(trend, 'r', true)])
    expect(text).toContain(words);
});

test.each([
  ['the same', runOf(2000, 'kv', 'headless'), slow],
  ['the only', runOf(2000), runOf(31_000, 'kv')],
])('a longer outage through %s Service is a regression', (_, base, head) => {
  expect(compareReports([base], head, 20).regressed).toBe(true);
  expect(trendOf([10, base], [3, head]).regressed).toBe(true);
});

test('runs through another Service hide no regression from runs through the same', () => {
  const [other, same] = [runOf(60_000, 'headless'), runOf(2000, 'kv')];
  expect(compareReports([other, same], slow, 20).regressed).toBe(true);
  expect(trendOf([10, other], [6, same], [3, slow]).regressed).toBe(true);
});

test('a default run that gained a plain delete is no regression, and both say why', () => {
  const defaultRun = (outageMs: number): Report => {
    const report = runOf(outageMs);
    return {
      ...report,
      plan: { ...report.plan, faults: { ...report.plan.faults, failovers: null } },
    };
  };
  const [base, held] = [defaultRun(2000), defaultRun(31_000)];
  const plain = { ...held, faults: held.faults.map((fault) => ({ ...fault, hold: 'none' })) };
  const [comparison, trend] = [compareReports([base], plain, 20), trendOf([10, base], [3, plain])];
  expect([comparison.regressed, trend.regressed]).toEqual([false, false]);
  expect(comparisonText(comparison)).toMatch(/^Not worse.*the deletes differ/);
  expect(trend.series.map(({ name }) => name).join()).toContain('not held, held');
  expect(compareReports([base], held, 20).regressed).toBe(true);
  expect(trendOf([10, base], [3, held]).regressed).toBe(true);
});

test.each([
  [1300, false],
  [1700, true],
])(
  'whether a restart of 600 ms that now takes %i ms has regressed is %s',
  (outageMs, regressed) => {
    const restart = (ms: number): Report => {
      const report = runOf(ms);
      return { ...report, faults: report.faults.map((fault) => ({ ...fault, predictedMs: null })) };
    };
    expect(compareReports([restart(600)], restart(outageMs), 20).regressed).toBe(regressed);
  },
);
