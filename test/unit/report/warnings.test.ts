import { describe, expect, test } from 'vitest';
import { annotationsOf } from '../../../src/action/annotations.ts';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { exitCodeFor } from '../../../src/model/verdict/verdict.ts';
import { checkList } from '../../../src/report/html/check-list.ts';
import { firstScreen } from '../../../src/report/html/first-screen.ts';
import { mergeReports } from '../../../src/report/merge/merge.ts';
import { mergedMarkdown } from '../../../src/report/merge/merged-markdown.ts';
import { mergedPage } from '../../../src/report/merge/merged-page.ts';
import { summaryMarkdown } from '../../../src/report/summary-markdown.ts';
import { summaryText } from '../../../src/report/summary-text.ts';
import { findingOf, reportOf } from '../action/report.ts';

const warning = {
  id: 'stale-reads',
  message: 'pod <b> serves old data',
  evidence: ['f1: 3 reads'],
};
const report = reportOf({ warnings: [warning] });

describe('a warning', () => {
  test('shows in the terminal, the summary and the page, with its text escaped', () => {
    expect(summaryText(report, 'report')).toContain(
      '  WARN  stale-reads: pod <b> serves old data\n        - f1: 3 reads',
    );
    expect(summaryMarkdown(report)).toContain(
      'warnings.md#stale-reads): pod &lt;b&gt; serves old data\n  - f1: 3 reads',
    );
    expect(firstScreen(report, null).markup).toContain(
      '<b>stale-reads</b>: pod &lt;b&gt; serves old data',
    );
  });

  test('and a cause link to their headings in the manual', () => {
    const failed = findingOf({ verdict: 'fail', why: 'gone', cause: { id: 'nodes-conf-lost' } });
    const both = reportOf({ verdict: 'fail', checks: [failed], warnings: [warning] });
    for (const text of [summaryMarkdown(both), firstScreen(both, null).markup]) {
      expect(text).toMatch(/[("]https:\S+\/docs\/causes\.md#nodes-conf-lost[)"]/);
      expect(text).toMatch(/[("]https:\S+\/docs\/warnings\.md#stale-reads[)"]/);
    }
  });

  test('is a warning annotation', () => {
    expect(annotationsOf([], undefined, [warning])).toEqual([
      { level: 'warning', title: 'stale-reads', message: 'pod <b> serves old data\n- f1: 3 reads' },
    ]);
  });

  test('survives a merge, once, with the runs that raised it', () => {
    const run = (id: string, seed: number) => ({ ...report.run, id, seed });
    const merged = mergeReports([
      reportOf({ run: run('ra', 1), warnings: [warning] }),
      reportOf({ run: run('rb', 2) }),
      reportOf({ run: run('rc', 3), warnings: [{ ...warning, message: 'other' }] }),
    ]);
    expect(merged.warnings).toEqual([
      { ...warning, evidence: ['seed 1 (ra)', 'seed 3 (rc): other'] },
    ]);
    expect(mergedMarkdown(merged)).toContain('stale-reads');
    expect(mergedPage(merged)).toContain('stale-reads');
  });
});

test('a report without warnings has no such section', () => {
  expect(summaryMarkdown(reportOf())).not.toContain('Warnings');
  expect(firstScreen(reportOf(), null).markup).not.toContain('Warnings');
});

describe('--fail-on', () => {
  test.each([
    ['pass', [warning], 'failure', 0],
    ['pass', [warning], 'warning', 1],
    ['pass', [], 'warning', 0],
    ['inconclusive', [warning], 'warning', 2],
    ['error', [warning], 'warning', 3],
  ] as const)('%s with %j and %s exits with %d', (verdict, warnings, failOn, code) => {
    expect(exitCodeFor({ verdict, warnings }, failOn)).toBe(code);
  });

  test.each(['run', 'check report', 'merge a b'])('is a flag of %s', (line) => {
    const parse = (...more: string[]) => parseArguments([...line.split(' '), ...more]);
    expect(parse()).toMatchObject({ failOn: 'failure' });
    expect(parse('--fail-on', 'warning')).toMatchObject({ failOn: 'warning' });
    expect(() => parse('--fail-on', 'warn')).toThrow('--fail-on: expected failure or warning');
  });
});

test('every output names the verdict step that changed a finding', () => {
  const adjustments = [{ step: 'host-stall', from: 'fail', to: 'inconclusive' }] as const;
  const checks = [findingOf({ verdict: 'inconclusive', adjustments })];
  const changed = reportOf({ verdict: 'inconclusive', checks });
  for (const text of [
    summaryText(changed, 'report'),
    summaryMarkdown(changed),
    checkList(checks).markup,
    annotationsOf(checks)[0]?.message,
  ]) {
    expect(text).toContain('changed by host-stall: fail → inconclusive');
  }
});
