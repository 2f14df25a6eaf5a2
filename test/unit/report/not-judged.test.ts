import { expect, test } from 'vitest';
import type { NotJudged } from '../../../src/model/verdict/exemption.ts';
import { summaryMarkdown } from '../../../src/report/summary-markdown.ts';
import { notJudgedText } from '../../../src/report/text/not-judged-text.ts';
import { runScreens, suiteScreens } from './first-screens.ts';
import { nightReport } from './trend/nights.ts';

const whole = nightReport(1, { promotionsMs: [4000, 4000] });
const entry = (name: string, changes: Partial<NotJudged> = {}): NotJudged => ({
  type: 'down-before',
  check: 'app-survives',
  subject: { kind: 'workload', name },
  reason: 'it never started',
  bound: 'Only that fault',
  faultIds: ['f1', 'f2'],
  ...changes,
});

test('an exemption stands beside the verdict of a run, a merge and a suite', () => {
  const report = { ...whole, notJudged: [entry('worker')] };
  for (const text of runScreens(report))
    expect(text).toContain('passed; not judged: worker (it never started)');
  for (const text of suiteScreens(report))
    expect(text).toContain('not judged in stall: worker (it never started)');
  expect(summaryMarkdown(report)).toContain(
    'worker, by app-survives (it never started). Only that fault',
  );
  expect([...runScreens(whole), ...suiteScreens(whole)].join()).not.toMatch(/not judged/i);
});

test('an exemption from only some faults names them', () => {
  expect(notJudgedText([entry('worker', { faultIds: ['f2'] })], whole.faults)).toBe(
    'worker (in master-delete: it never started)',
  );
});

test('unrelated workloads displace no client, and the summary names each', () => {
  const unrelated = [...'abcdef'].map((name) => entry(name, { type: 'unrelated' }));
  const notJudged = [...unrelated, entry('worker')];
  expect(notJudgedText(notJudged)).toBe(
    'worker (it never started), 6 workloads unrelated to Redis',
  );
  expect(summaryMarkdown({ ...whole, notJudged })).toContain('a, b, c, d, e, f');
});

test("a subject's name stays text in comments and pages", () => {
  const report = { ...whole, notJudged: [entry('<script>')] };
  for (const [, ...marked] of [runScreens(report), suiteScreens(report)]) {
    expect(marked.join()).not.toContain('<script>');
  }
});
