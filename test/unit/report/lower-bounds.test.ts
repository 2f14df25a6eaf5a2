import { expect, test } from 'vitest';
import { historyOf } from '../../../src/checker/history.ts';
import type { OperationTotals, Report } from '../../../src/model/report.ts';
import { answers } from '../../../src/report/answers/answers.ts';
import { compareReports } from '../../../src/report/compare/compare.ts';
import { comparisonText } from '../../../src/report/compare/comparison-text.ts';
import { load } from '../../../src/report/html/load-section.ts';
import { mergeReports } from '../../../src/report/merge/merge.ts';
import { mergedMarkdown } from '../../../src/report/merge/merged-markdown.ts';
import { summaryMarkdown } from '../../../src/report/summary-markdown.ts';
import { summaryText } from '../../../src/report/summary-text.ts';
import { migrateReport } from '../../../src/stored/migrate.ts';
import { findingOf, reportOf } from '../action/report.ts';

function run(id: string, verdict: 'pass' | 'fail', totals: Partial<OperationTotals>): Report {
  const base = reportOf({ verdict, checks: [findingOf({ id: 'counter-continuity', verdict })] });
  const operations = { ...base.operations, attempted: 900, ok: 900, ...totals };
  return { ...base, run: { ...base.run, id }, operations };
}
const bounds = { lostExact: false, duplicateExact: false };
const exact = run('a', 'pass', { lostExact: true, duplicateExact: true });
const lossy = run('b', 'fail', { ...bounds, lost: 58, duplicate: 7 });
const unproven = run('c', 'pass', bounds);
const lossAnswer = (report: Report) => answers(report, null).find((one) => one.topic === 'losses');

test('the terminal, the summary and the page say "at least"', () => {
  expect(summaryText(lossy, 'r')).toContain('at least 58 lost, at least 7 applied twice');
  expect(summaryMarkdown(lossy)).toContain('| at least 58 | at least 7 |');
  expect(JSON.stringify(load(lossy, historyOf([])))).toContain('at least 58');
  expect(lossAnswer(lossy)?.answer).toBe('At least 58 lost');
});

test('only an exact 0 is printed as 0', () => {
  expect(summaryText(exact, 'r')).toContain(' 0 lost, 0 applied twice');
  expect(summaryText(unproven, 'r')).toContain('none proven lost, none proven applied twice');
  expect([exact, unproven].map((one) => lossAnswer(one)?.answer)).toEqual(['None', 'None proven']);
});

test('the 0 of an earlier version beside a failed check is not exact', () => {
  const report = run('d', 'fail', {});
  const { lostExact, duplicateExact, ...operations } = report.operations;
  expect(summaryText(migrateReport({ ...report, operations }), 'r')).toContain('none proven lost');
});

test('lost keys of the user are a lost write too', () => {
  const checks = [...exact.checks, findingOf({ id: 'data-kept', verdict: 'fail' })];
  expect(lossAnswer({ ...exact, checks })).toMatchObject({ answer: 'Yes', tone: 'bad' });
});

test('a merged total is exact only if every run is', () => {
  expect(mergeReports([exact]).operations).toMatchObject({ lostExact: true, duplicateExact: true });
  const merged = mergeReports([exact, lossy]);
  expect(merged.operations).toMatchObject({ lost: 58, ...bounds });
  expect(mergedMarkdown(merged)).toContain('lost at least 58, applied twice at least 7');
});

test('a lower bound can be a regression, but sets no limit', () => {
  const lost = (base: Report, head: Report) =>
    compareReports([base], head, 20).figures.find(({ id }) => id === 'lost');
  expect(lost(exact, lossy)).toMatchObject({ head: 58, headAtLeast: true, regressed: true });
  expect(comparisonText(compareReports([exact], lossy, 20))).toContain('0 → at least 58');
  const worse = run('e', 'fail', { ...bounds, lost: 359 });
  expect(lost(lossy, worse)).toMatchObject({ baseAtLeast: true, limit: null, regressed: false });
});
