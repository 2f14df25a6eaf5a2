import { expect, test } from 'vitest';
import type { RowFigures, SuiteReport } from '../../../../src/model/suite.ts';
import { suitePage } from '../../../../src/report/html/suite-page.ts';
import { buildSuite, emptyRow, rowOf } from '../../../../src/report/suite/suite.ts';
import { findingOf, reportOf } from '../../action/report.ts';
import { releasedFiles } from '../../cli/released-fixture.ts';

const released = JSON.parse(releasedFiles('0e00f318-suite')['suite.json'] ?? '') as SuiteReport;
const row = emptyRow({ id: 'a', fault: 'stall', hold: 'auto', claimed: true }, 'fail', '<td>why');

test('a suite of an earlier release has its date, environment and bars', () => {
  const page = suitePage(released);
  expect(page).toContain(`Suite, ${released.suite.startedAt.slice(0, 10)}`);
  expect(page).toContain(released.environment);
  expect(page).toContain('class="meter"');
});

test('bars are in proportion, and neither zero nor an unmeasured figure has one', () => {
  const exact = {
    outageExact: true,
    lostExact: true,
    otherKeysLost: false,
    degradedMs: 1,
    recovered: true,
  };
  const all: RowFigures[] = [
    { ...exact, outageMs: 2000, lost: 0 },
    { ...exact, outageMs: 1000, survivingGapMs: 8000, lost: 30 },
    { ...exact, outageMs: null, lost: null },
  ];
  const page = suitePage({ ...released, rows: all.map((figures) => ({ ...row, figures })) });
  const bars = [...page.matchAll(/<i class="(\w+)" style="width:([\d.]+)/g)];
  expect(bars.map(([, kind, width]) => `${kind} ${width}`)).toEqual([
    'outage 25.0',
    'outage 100.0',
    'fail 100.0',
  ]);
});

test('the set-up is named as text, without its values', () => {
  const { plan } = reportOf();
  const setup = { ...plan.setup, chart: '<script>', set: ['password=hunter2'] };
  const results = [{ row, report: reportOf({ plan: { ...plan, setup } }) }];
  const page = suitePage(buildSuite({ ...released, results, errors: [] }));
  expect(page).toContain('Suite of <b>&lt;script&gt;</b>');
  expect(page).toContain('&lt;td&gt;why');
  expect(page).not.toMatch(/<script|<td>why|hunter2/);
});

test('the page opens with the headline of the worst row, and keeps its detail for the table', () => {
  const checks = [
    findingOf({ id: 'counter-continuity', verdict: 'fail', headline: '7 writes lost' }),
  ];
  const report = reportOf({ verdict: 'fail', checks, reasons: ['rkc:1 went back'] });
  const results = [{ row: rowOf(row, report), report }];
  const [opening, table] = suitePage(buildSuite({ ...released, results, errors: [] })).split(
    '</header>',
  );
  expect(opening).toContain('7 writes lost');
  expect(opening).not.toContain('went back');
  expect(table).toContain('rkc:1 went back');
});
