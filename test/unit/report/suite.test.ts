import { describe, expect, test } from 'vitest';
import type { Report } from '../../../src/model/report.ts';
import type { RowOutcome } from '../../../src/model/suite.ts';
import { answers } from '../../../src/report/answers/answers.ts';
import { suitePage } from '../../../src/report/html/suite-page.ts';
import { buildSuite, emptyRow, type RowResult, rowOf } from '../../../src/report/suite/suite.ts';
import {
  figureCells,
  rowResult,
  suiteLines,
  suiteMarkdown,
  suiteText,
} from '../../../src/report/suite/suite-table.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';

const operations = { ...reportOf().operations, longestOutageMs: 7200 };
const exactGap = { key: 'k', fromMs: 0, ms: 7200, lost: 0, ended: true, lossesKnown: true };
const kept = findingOf({ id: 'counter-continuity' });
const passed = reportOf({
  operations,
  checks: [kept],
  faults: [faultOf({ injectedMs: 900, stoppedMs: 1000, firstOkMs: 8200, redundantMs: 16_000 })],
});
const lossy: Partial<Report> = {
  verdict: 'fail',
  reasons: ['counter-continuity: 12 <b>lost</b> | gone'],
  operations: { ...operations, lost: 12, longestSurvivingGap: exactGap },
  checks: [{ ...kept, verdict: 'fail' }],
};
const excused: Partial<Report> = {
  checks: [
    findingOf({ id: 'slots-covered', verdict: 'fail', expectedRed: true, observed: 'down' }),
  ],
  faults: [{ ...faultOf({ stoppedMs: 1000, firstOkMs: 2000 }), mode: 'unrecovered' }],
};

const head = (id: string, claimed = true) =>
  ({ id, fault: 'master-delete', hold: 'auto', claimed }) as const;

function ran(id: string, changes: Partial<Report> = {}, claimed = true): RowResult {
  const report = { ...passed, ...changes };
  return { row: rowOf(head(id, claimed), report), report };
}

const without = (id: string, outcome: RowOutcome): RowResult => ({
  row: emptyRow(head(id), outcome, 'its reason'),
  report: null,
});

const suiteOf = (results: readonly RowResult[], errors: readonly string[] = []) =>
  buildSuite({
    tool: { version: '0.0.0' },
    suite: { id: 'r1', seed: 7, startedAt: '', wallMs: 1000, budgetMs: null, interrupted: false },
    results,
    errors,
  });

describe('the figures of a row', () => {
  const rolled = [
    faultOf({ stoppedMs: 1000, redundantMs: 3000, podReadyMs: 4000 }),
    faultOf({ stoppedMs: 20_000, redundantMs: 3000, podReadyMs: 25_000 }),
  ];
  const stalled = findingOf({ id: 'outage-within-budget', verdict: 'inconclusive' });
  const withGap = (change: object) => ({
    operations: { ...operations, longestSurvivingGap: { ...exactGap, ...change } },
  });
  const failing = (id: 'data-kept' | 'replication-restored') => ({
    checks: [kept, findingOf({ id, verdict: 'fail' })],
  });
  test.each<[string, Partial<Report>, string[]]>([
    ['a failover', {}, ['7.2s', '0', '15.0s']],
    ['lost writes', lossy, ['7.2s', '12', '15.0s']],
    ['an uncounted loss', { ...lossy, operations }, ['at least 7.2s', 'at least 1', '15.0s']],
    ['lost keys', failing('data-kept'), ['7.2s', '0; other keys lost', '15.0s']],
    ['a missing replica', failing('replication-restored'), ['7.2s', '0', 'not recovered']],
    ['no recovery', excused, ['at least 7.2s', 'not measured', 'not recovered']],
    ['a stalled host', { checks: [kept, stalled] }, ['not measured', '0', 'not measured']],
    ['victims in turn', { faults: rolled }, ['7.2s', '0', '24.0s']],
    ['a short freeze', { faults: [faultOf({ injectedMs: 900 })] }, ['7.2s', '0', '7.2s']],
    ['lost writes as outage', withGap({ ms: 16_500, lost: 12 }), ['16.5s', '0', '16.5s']],
    ['our own hold', withGap({ heldMs: 7000 }), ['7.2s (held)', '0', '15.0s']],
    ['no fault', { faults: [] }, ['–', '–', '–']],
  ])('%s', (_, changes, cells) => {
    expect(figureCells(ran('a', changes).row)).toEqual(cells);
  });
});

describe('the verdict', () => {
  const open = { verdict: 'inconclusive', reasons: ['why'] } as const;
  test.each<[string, RowResult, string]>([
    ['passed', ran('b'), 'pass'],
    ['failed', ran('b', lossy), 'fail'],
    ['inconclusive', ran('b', open), 'inconclusive'],
    ['broken', ran('b', { verdict: 'error' }), 'error'],
    ['failed but unclaimed', ran('b', lossy, false), 'fail'],
    ['failed, broken and unclaimed', ran('b', { ...lossy, verdict: 'error' }, false), 'error'],
    ['excused', ran('b', excused, false), 'pass'],
    ['inconclusive and unclaimed', ran('b', open, false), 'pass'],
    ['broken and unclaimed', ran('b', { verdict: 'error' }, false), 'pass'],
    ['littering and unclaimed', ran('b', { verdict: 'error', leftovers: ['x'] }, false), 'error'],
    ['skipped', without('b', 'skipped'), 'pass'],
    ['over-budget', without('b', 'over-budget'), 'pass'],
    ['unfinished', without('b', 'not-run'), 'inconclusive'],
  ])('of a passed row and a %s one', (_, other, verdict) => {
    expect(suiteOf([ran('a'), other]).verdict).toBe(verdict);
  });

  test('a failure outranks missing evidence, and a failed clean-up both', () => {
    const results = [ran('a', open), ran('b', lossy)];
    expect(suiteOf(results).reasons).toEqual([`b: ${lossy.reasons?.[0]}`, 'a: why']);
    expect(suiteOf(results).verdict).toBe('fail');
    expect(suiteOf(results, ['cannot clean up']).verdict).toBe('error');
  });

  test('is inconclusive when no claim was tested', () => {
    expect(suiteOf([without('a', 'skipped'), ran('b', {}, false)]).verdict).toBe('inconclusive');
  });

  test('has the warnings of claimed rows, each once', () => {
    const warned = (id: string) => ({ warnings: [{ id, message: '', evidence: [] }] });
    const results = [ran('a', warned('x')), ran('b', warned('x')), ran('c', warned('y'), false)];
    expect(suiteOf(results).warnings.map(({ id }) => id)).toEqual(['x']);
  });
});

describe('the table', () => {
  const suite = suiteOf([
    ran('a'),
    ran('b', lossy),
    without('c', 'skipped'),
    ran('d', excused, false),
  ]);

  test('shows an excused failure as failed, and every reason', () => {
    expect(suiteText(suite, 'out').split('\n').slice(1, 14)).toEqual([
      'FAIL  1 passed, 1 failed, 1 skipped, 1 failed (not required); never recovered from d',
      '  - b: counter-continuity: 12 <b>lost</b> | gone',
      '',
      'Fault  Outcome                Write outage (RTO)  Acknowledged writes lost (RPO)  Time degraded',
      'a      passed                 7.2s                0                               15.0s',
      'b      failed                 7.2s                12                              15.0s',
      'c      skipped                –                   –                               –',
      'd      failed (not required)  at least 7.2s       not measured                    not recovered',
      '',
      expect.stringContaining('cluster on kind'),
      expect.stringContaining('is not required to survive'),
      'NOTE  c: its reason',
      'NOTE  d: slots-covered: down',
    ]);
  });

  test('a pass names an unclaimed fault only if the set-up never recovered from it', () => {
    const textWith = (report: Partial<Report>) =>
      suiteText(suiteOf([ran('a'), ran('b', report, false)]), 'out');
    expect(textWith(excused)).toMatch(/^PASS.*never recovered from b$/m);
    expect(textWith({ checks: excused.checks ?? [] })).toMatch(/^PASS.*\(not required\)$/m);
  });

  test('has a line for each row as it ends', () => {
    expect(suite.rows.map(rowResult)).toMatchObject([
      { tone: 'good', text: 'a: passed; write outage: 7.2s; writes lost: 0' },
      { tone: 'bad', text: expect.stringMatching(/^b: failed; .* lost: 12; counter-continuity/) },
      { tone: 'open', text: 'c: skipped; its reason' },
      { tone: 'open' },
    ]);
  });

  test('says why a row passed although it lost writes', () => {
    const allowed = suiteOf([ran('a', { operations: { ...operations, lost: 80 } })]);
    expect(suiteText(allowed, 'out')).toContain(
      "a: replica took over; Redis's design allows this loss",
    );
  });

  test('a pass with a warning says so in its headline, which comes first', () => {
    const warnings = [{ id: 'stale-reads', message: 'old', evidence: [] }];
    const warned = suiteOf([ran('a', { warnings }), ran('b', { warnings })]);
    expect(suiteText(warned, 'out')).toMatch(
      /^\nPASS, 1 warning; faults: 2 passed.*Outcome.*WARN/s,
    );
    expect(suiteMarkdown(warned)).toMatch(/^## ⚠️ Pass, 1 warning: 2 passed/);
    expect(suitePage(warned)).toContain('<span class="verdict lossy">PASS, 1 warning</span>');
    const failed = suiteOf([ran('a', { ...lossy, warnings })]);
    expect(suiteText(failed, 'out')).toMatch(/^FAIL {2}.*Outcome.*WARN/ms);
  });

  test('a pass that lost writes says so in its headline, in a warning colour', () => {
    const lost = (count: number) => ({ operations: { ...operations, lost: count } });
    const allowed = suiteOf([ran('a', lost(80)), ran('b'), ran('c', lost(90))]);
    const mark = 'PASS, 170 writes lost in a, c';
    expect(suiteLines(allowed, 'out')).toContainEqual({
      label: `${mark}; faults: `,
      tone: 'open',
      text: '3 passed',
    });
    expect(suiteMarkdown(allowed)).toMatch(/^## ⚠️ Pass, 170 writes lost in a, c: 3 passed/);
    expect(suiteMarkdown(allowed)).toMatch(/\| a \| ⚠️ passed .*\n\| b \| ✅ passed/);
    expect(suitePage(allowed)).toContain(`<span class="verdict lossy">${mark}</span>`);
    const clean = suiteOf([ran('a')]);
    expect(suiteLines(clean, 'out')).toContainEqual({
      label: 'PASS  ',
      tone: 'good',
      text: '1 passed',
    });
    expect(suitePage(clean)).toContain('<span class="verdict pass">PASS</span>');
  });

  test('says that no claim excuses the failure of an unclaimed row', () => {
    const text = suiteText(suiteOf([ran('a'), ran('b', lossy, false)]), 'out');
    expect(text).toMatch(/^FAIL {2}1 passed, 1 failed\n/m);
    expect(text).toContain('b is not required (--claims), but nothing excuses this failure.');
  });

  test('every summary has what a row left behind, also behind a failure', () => {
    const left = suiteOf([ran('a', { ...lossy, leftovers: ['40 keys stay'] })]);
    for (const summary of [suiteText(left, 'out'), suiteMarkdown(left), suitePage(left)]) {
      expect(summary).toContain('a: 40 keys stay');
    }
  });

  test('links the rows that ran, and keeps text as text', () => {
    const page = suitePage(suite);
    expect([...page.matchAll(/<a href="([^"]*)"/g)].map(([, href]) => href)).toEqual([
      ...['b/report.html', 'a/report.html', 'b/report.html', 'd/report.html'],
    ]);
    expect(page).toContain('12 &lt;b&gt;lost');
    expect(suiteMarkdown(suite)).toContain(
      '| b | ❌ failed | 7.2s | 12 | 15.0s | counter-continuity: 12 &lt;b&gt;lost&lt;/b&gt; \\| gone |',
    );
  });
});

describe('a failure that --claims all excuses', () => {
  const advice = 'class one-pod; to make them count, pass --claims one-pod,all';

  test('is named in a suite, with the claims that make it count', () => {
    const all = { row: rowOf({ ...head('a'), fault: 'all-delete' }, passed), report: passed };
    expect(suiteText(suiteOf([all, ran('b', excused, false)]), 'out', true)).toContain(advice);
    expect(suiteText(suiteOf([all, ran('b')]), 'out', true)).not.toContain('--claims');
  });

  test('is named in the result of a run', () => {
    const resultOf = (...claims: Report['plan']['faults']['claims']) => {
      const plan = { ...passed.plan, faults: { ...passed.plan.faults, claims } };
      return answers({ ...passed, ...excused, plan })[0]?.more;
    };
    expect(resultOf('all')).toContain(advice);
    expect(resultOf('one-pod')).not.toContain('--claims');
  });
});

test('an unclaimed group shows its defect although the data could not be read', () => {
  const unread: Partial<Report> = {
    verdict: 'inconclusive',
    faults: [{ ...faultOf({}), joint: true }],
  };
  const { row } = ran('pair-delete', { ...excused, ...unread }, false);
  expect([row.outcome, row.detail, row.decides]).toEqual([
    'fail',
    'slots-covered: down',
    undefined,
  ]);
  expect(ran('pair-delete', unread, false).row.outcome).toBe('inconclusive');
});

test('a passed row says that writes waited for the deleted pods, and how each came back', () => {
  const faults = (['promoted', 'restarted', 'restarted'] as const).map((mode) => ({
    ...faultOf({}),
    mode,
    joint: true,
  }));
  const held = { ...operations, longestSurvivingGap: { ...exactGap, heldMs: 5000 } };
  expect(ran('pair-delete', { faults, operations: held }).row.detail).toBe(
    'writes stopped until the run let the deleted pods return; of 3 targets, 1 was replaced by a promoted replica and 2 came back in the same role',
  );
});
