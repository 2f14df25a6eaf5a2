import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { reasonsOf } from '../../../../src/checker/compose.ts';
import { stepsOf } from '../../../../src/model/fault-step.ts';
import type { Report } from '../../../../src/model/report.ts';
import type { Verdict } from '../../../../src/model/verdict/verdict.ts';
import { mergeReports } from '../../../../src/report/merge/merge.ts';
import { countsText, mergedMarkdown } from '../../../../src/report/merge/merged-markdown.ts';
import { mergedPage } from '../../../../src/report/merge/merged-page.ts';
import { faultOf, findingOf, reportOf } from '../../action/report.ts';
import { listOf } from '../../topology/listed-faults.ts';

/** Goal: many runs read as one, whatever the order in which their artifacts came. */
function run(seed: number, verdict: Verdict = 'pass', outageMs = 8000 + seed): Report {
  const base = reportOf();
  return {
    ...base,
    run: { ...base.run, id: `r${seed}`, seed },
    verdict,
    checks: [findingOf({ id: 'counter-continuity' })],
    faults: [faultOf({})],
    reasons: verdict === 'pass' ? [] : [`because of ${seed}`],
    trials: {
      failovers: 1,
      red: { count: verdict === 'fail' ? 1 : 0, of: verdict === 'inconclusive' ? 0 : 1 },
      lossy: { count: 0, of: 1 },
      outagesMs: [outageMs],
    },
  };
}

const twenty = Array.from({ length: 20 }, (_, seed) =>
  run(seed, seed === 3 ? 'fail' : seed === 7 ? 'inconclusive' : 'pass'),
);

describe('twenty reports', () => {
  test('have combined statistics', () => {
    const { statistics, counts, operations } = mergeReports(twenty);
    expect(statistics).toMatchObject({
      failovers: 20,
      red: { count: 1, of: 19 },
      lossy: { count: 0, of: 20 },
      outageMs: { max: 8019 },
    });
    expect(statistics?.outageMs.p50?.value).toBe(8009);
    // 0 of 20 at 95 %: 1 - 0.05^(1/20)
    expect(statistics?.lossy.upper).toBeCloseTo(0.1391, 4);
    expect(counts).toEqual({ pass: 18, fail: 1, inconclusive: 1, error: 0 });
    expect(operations).toMatchObject({ attempted: 200, ok: 200, lost: 0 });
  });

  test('are the same in any order, and given twice', async () => {
    const whole = JSON.stringify(mergeReports(twenty));
    await fc.assert(
      fc.property(fc.shuffledSubarray(twenty, { minLength: 20 }), (shuffled) => {
        expect(JSON.stringify(mergeReports(shuffled))).toBe(whole);
      }),
      { numRuns: 20 },
    );
    expect(JSON.stringify(mergeReports([...twenty, ...twenty]))).toBe(whole);
  });

  test.each<[Verdict, readonly Verdict[]]>([
    ['pass', ['pass', 'pass']],
    ['inconclusive', ['pass', 'inconclusive']],
    ['fail', ['inconclusive', 'fail', 'pass']],
    ['error', ['fail', 'error']],
  ])('are as bad as the worst of them: %s', (verdict, verdicts) => {
    expect(mergeReports(verdicts.map((one, seed) => run(seed, one))).verdict).toBe(verdict);
  });
});

test('a cause that failed several checks in several runs is listed once', () => {
  const why = 'The volume holds nothing';
  const broken = (seed: number): Report => {
    const base = run(seed, 'fail');
    const checks = (['data-kept', 'counter-continuity'] as const).map((id) => ({
      id,
      verdict: 'fail' as const,
      expected: '',
      observed: `${id} is red`,
      evidence: [],
      why,
    }));
    return { ...base, checks, reasons: reasonsOf(checks) };
  };
  const merged = mergeReports([broken(4), broken(2), run(1)]);
  expect(merged.reasons).toEqual([`fail, 2 runs, seeds 2, 4: ${why}`]);
  expect(mergedPage(merged).split(why)).toHaveLength(1 + 1 + 2);
});

test('a report of a version without trials counts with its verdict alone', () => {
  const { trials: _, ...older } = run(1, 'fail');
  const merged = mergeReports([older as Report, run(2), run(3)]);
  expect(merged.verdict).toBe('fail');
  expect(merged.statistics?.failovers).toBe(2);
});

test('reasons beyond the limit are only counted', () => {
  const many = mergeReports(Array.from({ length: 45 }, (_, seed) => run(seed, 'fail')));
  const markdown = mergedMarkdown(many);
  expect(markdown.match(/^- fail, seed/gm)).toHaveLength(40);
  expect(markdown).toContain('- and 5 more, in merged.json');
  expect(mergedPage(many)).toContain('<li>and 5 more, in merged.json</li>');
  expect(mergedMarkdown(mergeReports(twenty))).not.toContain('more, in merged.json');
});

test('as Markdown and as a page: failures first, and foreign markup escaped', () => {
  const hostile = { ...run(30, 'fail'), reasons: ['<script>alert(1)</script> | x'] };
  const merged = mergeReports([...twenty, hostile]);
  expect(countsText(merged)).toBe('21 runs: 18 pass, 2 fail, 1 inconclusive');
  const markdown = mergedMarkdown(merged);
  expect(markdown).toContain('## ❌ 21 runs: 18 pass, 2 fail, 1 inconclusive');
  expect(markdown).not.toContain('<script>');
  expect(markdown.indexOf('| ❌ fail | 3 |')).toBeLessThan(markdown.indexOf('| ✅ pass | 0 |'));
  expect(markdown).toContain('**Result** Failed: 18 of 21 runs passed');
  expect(markdown).toContain(
    '**Acknowledged writes lost (RPO)** None: all 210 acknowledged writes were kept',
  );
  const page = mergedPage(merged);
  expect(page).toContain('<dt>Acknowledged writes lost (RPO)</dt><dd><b>None</b>');
  expect(page).not.toContain('<script>');
  expect(page).toContain('&lt;script&gt;');
});

test('reports no loss only when every run had the evidence', () => {
  const found = (seed: number, verdict: 'pass' | 'fail' | 'inconclusive', lost = 0): Report => {
    const base = run(seed, verdict);
    const checks = [findingOf({ id: 'counter-continuity', verdict })];
    const lostExact = lost > 0 || verdict === 'pass';
    return { ...base, checks, operations: { ...base.operations, lost, lostExact } };
  };
  const told = (...reports: readonly Report[]) => {
    const markdown = mergedMarkdown(mergeReports(reports));
    return /\*\*Acknowledged writes lost \(RPO\)\*\* (.*)/.exec(markdown)?.[1];
  };
  const [good, open] = [found(1, 'pass'), found(2, 'inconclusive')];
  expect(told(good, found(3, 'pass'))).toBe('None: all 20 acknowledged writes were kept');
  expect(told(good, open)).toBe('Not measured: 1 of 2 runs lacked the evidence');
  expect(told(good, open, found(3, 'fail', 4))).toMatch(/^At least 4 lost of .*, in 1 of 3 runs$/);
  expect(told(good, found(3, 'fail', 4))).toMatch(/^4 lost of .*, in 1 of 2 runs$/);
  expect(told(good, found(3, 'pass', 4))).toMatch(/within what these faults are allowed to lose$/);
  // an app without a ledger: some are missing, and nobody can count them
  expect(told(good, open, found(3, 'fail'))).toMatch(/^Yes: .*, in 1 of 3 runs$/);
  expect(mergedMarkdown(mergeReports([open]))).toContain('| not measured | r2 |');
});

test('a plan with steps is named by their faults', () => {
  const one = run(1);
  const [step] = stepsOf(one.plan.faults);
  const steps = (['partition', 'process-kill'] as const).map((fault) => ({ ...step, fault }));
  const plan = { ...one.plan, faults: { ...one.plan.faults, steps } };
  const faults = mergeReports([{ ...one, plan, faultList: listOf(plan) }, run(2)]).runs.map(
    ({ fault }) => fault,
  );
  expect(faults).toEqual(['partition, process-kill', 'master-delete']);
});

test('says what was done to them', () => {
  const killed = { ...faultOf({}), id: 'f2', name: 'process-kill' as const };
  const twice = { ...run(1), faults: [faultOf({}), faultOf({}), killed] };
  expect(mergedMarkdown(mergeReports([twice, run(2)]))).toContain(
    '**Fault target** 3 faults: 2 × master-delete, 1 × process-kill',
  );
});
