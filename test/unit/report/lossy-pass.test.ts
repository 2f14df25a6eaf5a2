import { expect, test } from 'vitest';
import { runAnnotations } from '../../../src/action/annotations.ts';
import type { Report } from '../../../src/model/report.ts';
import type { Finding } from '../../../src/model/verdict/finding.ts';
import { writesLost } from '../../../src/report/answers/rpo-answer.ts';
import { runComment } from '../../../src/report/comment.ts';
import { firstScreen } from '../../../src/report/html/first-screen.ts';
import { mergeReports } from '../../../src/report/merge/merge.ts';
import { mergedMarkdown } from '../../../src/report/merge/merged-markdown.ts';
import { mergedPage } from '../../../src/report/merge/merged-page.ts';
import { resultText } from '../../../src/report/result-text.ts';
import { summaryMarkdown } from '../../../src/report/summary-markdown.ts';
import { summaryLines, summaryText } from '../../../src/report/summary-text.ts';
import { findingOf, reportOf } from '../action/report.ts';

function passed(lost: number, ...checks: Partial<Finding>[]): Report {
  const report = reportOf({
    checks: [{ id: 'counter-continuity' } as const, ...checks].map(findingOf),
  });
  return { ...report, operations: { ...report.operations, ok: 2000, lost, lostExact: true } };
}
const page = (report: Report) => firstScreen(report, null).markup;
const headline = (report: Report) =>
  summaryLines(report, 'r').find((line) => typeof line !== 'string' && /^[A-Z]{4}/.test(line.mark));

test('a pass that lost writes says so in every headline, as a warning', () => {
  const report = passed(1170);
  const merged = mergeReports([report]);
  expect(headline(report)).toMatchObject({ mark: 'PASS, 1,170 writes lost', tone: 'open' });
  expect(summaryMarkdown(report)).toMatch(/^## ⚠️ Pass, 1,170 writes lost: /);
  expect(mergedMarkdown(merged)).toMatch(/^## ⚠️ 1 run: 1 pass, 1,170 writes lost\n/);
  for (const markup of [page(report), mergedPage(merged)]) {
    expect(markup).toContain('<span class="verdict lossy">PASS, 1,170 writes lost</span>');
  }
  expect(runAnnotations(report)).toMatchObject([
    { level: 'warning', title: 'redis-k8s-chaos: pass, 1,170 writes lost' },
  ]);
});

test('an open race that lost no write claims no loss', () => {
  const report = passed(0, { id: 'counter-continuity', verdict: 'fail', isRace: true });
  expect(writesLost(report)).toMatchObject({
    answer: 'None',
    more: expect.stringContaining('only by chance'),
  });
});

test('a pass with a warning says so in every headline, and one with a note does not', () => {
  const report = { ...passed(0), warnings: [{ id: 'stale-reads', message: 'old', evidence: [] }] };
  const merged = mergeReports([report]);
  expect(headline(report)).toMatchObject({ mark: 'PASS, 1 warning', tone: 'open' });
  for (const markdown of [summaryMarkdown(report), runComment(report)])
    expect(markdown).toMatch(/^## ⚠️ Pass, 1 warning: /);
  expect(mergedMarkdown(merged)).toMatch(/^## ⚠️ 1 run: 1 pass, 1 warning\n/);
  for (const markup of [page(report), mergedPage(merged)])
    expect(markup).toContain('<span class="verdict lossy">PASS, 1 warning</span>');
  expect(headline({ ...report, verdict: 'fail' })).toMatchObject({ mark: 'FAIL' });
  const noted = { ...passed(0, { id: 'no-ghosts', note: 'a relapse' }), leftOut: 'two failovers' };
  expect(headline(noted)).toMatchObject({ mark: 'PASS', tone: 'good' });
});

test('a pass that lost nothing stays a plain pass, and a failure stays a failure', () => {
  const report = passed(0, { id: 'data-kept' });
  expect(headline(report)).toMatchObject({ mark: 'PASS', tone: 'good' });
  expect(summaryMarkdown(report)).toMatch(/^## ✅ Pass: /);
  expect(mergedMarkdown(mergeReports([report]))).toMatch(/^## ✅ 1 run: 1 pass\n/);
  expect(page(report)).toContain('<span class="verdict pass">PASS</span>');
  expect(runAnnotations(report)).toEqual([]);
  expect(writesLost(report)).toMatchObject({ answer: 'None', tone: 'good' });
  expect(headline({ ...passed(5), verdict: 'fail' })).toMatchObject({ mark: 'FAIL', tone: 'bad' });
});

test.each<[string, Partial<Finding>]>([
  ['the claims', { verdict: 'fail', expectedRed: true }],
  ['--loss any', { dataLoss: 'allowed' }],
])('keys whose loss is excused by %s are in the headline and the RPO', (_, finding) => {
  const report = passed(0, { id: 'data-kept', ...finding });
  expect(headline(report)).toMatchObject({ mark: 'PASS, keys lost', tone: 'open' });
  expect(writesLost(report).answer).toBe('Yes');
  expect(mergedMarkdown(mergeReports([report]))).toContain('(RPO)** Keys missing: ');
});

test.each<[Partial<Finding>, string]>([
  [{ verdict: 'inconclusive', dataLoss: 'unexplained' }, 'Keys missing'],
  [{ note: '3 of 500 sampled keys without a TTL are missing' }, 'None of the load'],
])('the RPO is not "None" beside missing keys (%#)', (finding, answer) => {
  const report = passed(0, { id: 'data-kept', ...finding });
  expect(writesLost(report)).toMatchObject({ answer, tone: 'open' });
});

test('a counter that may have been evicted is missing, and not lost', () => {
  const checks = [
    findingOf({ id: 'counter-continuity', verdict: 'inconclusive', dataLoss: 'unexplained' }),
  ];
  expect(writesLost({ ...passed(1116), checks })).toMatchObject({ answer: '1,116 missing' });
});

test('what a run left behind is in every summary, however many checks failed', () => {
  const left = '20,480 keys with the prefix rkc:r1 are still there';
  const checks = Array.from({ length: 50 }, (_, at) =>
    findingOf({ verdict: 'fail', why: `cause ${at}` }),
  );
  const report = reportOf({ verdict: 'fail', checks, reasons: [left], leftovers: [left] });
  const unfolded = page(report).split('<details>')[0];
  const merged = mergeReports([{ ...report, checks: checks.slice(0, 1) }]);
  const annotations = runAnnotations(report)
    .map(({ message }) => message)
    .join();
  for (const text of [
    resultText(report, 'r'),
    summaryText(report, 'r'),
    summaryMarkdown(report),
    unfolded,
    annotations,
  ]) {
    expect(text).toContain(left);
  }
  expect(merged.reasons.join()).toContain(left);
});

test('the RPO speaks only for the load when other clients wrote to a replaced master', () => {
  expect(writesLost(passed(0, { id: 'single-master' })).answer).toBe('None');
  expect(writesLost(passed(0, { id: 'single-master', verdict: 'fail' }))).toMatchObject({
    answer: 'None of the load',
    more: expect.stringContaining('see single-master'),
  });
});

test.each([
  ['pass', false],
  ['fail', true],
])('a crash with the verdict %s names the measured time: %s', (verdict, isNamed) => {
  const rpo = { lost: 300, measuredMs: 5000, promisedMs: null, promise: 'up to 1h of writes' };
  const report = passed(300);
  const { more } = writesLost({
    ...report,
    faultList: { ...report.faultList, steps: [{ fault: 'process-kill', crash: true }] },
    faults: [{ id: 'f1', name: 'process-kill', verdict, rpo }],
  });
  expect(more).toContain(rpo.promise);
  expect(more.includes('the crash cost 5.0s')).toBe(isNamed);
});
