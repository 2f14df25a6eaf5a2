import { expect, test } from 'vitest';
import type { Report } from '../../../src/model/report.ts';
import { caveatsOfRuns, overviewComment, runComment } from '../../../src/report/comment.ts';
import { commentBytes } from '../../../src/report/markdown.ts';
import { mergeReports } from '../../../src/report/merge/merge.ts';
import { mergedComment } from '../../../src/report/merge/merged-markdown.ts';
import { faultGantt } from '../../../src/report/mermaid.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';

const unfolded = (text: string) => text.split('\n<details>')[0] ?? '';
const failure = (why: string, text = 'appendonly yes') =>
  findingOf({
    verdict: 'fail',
    why,
    fix: { summary: `Repair ${why}`, snippet: { language: 'redis.conf', text } },
  });
const withCaveats = (text: string, checks: Report['checks']) =>
  reportOf({
    verdict: 'fail',
    checks,
    warnings: [{ id: 'app-restarted', message: text, evidence: [] }],
    untested: [text],
    leftovers: [text],
    environment: { ...reportOf().environment, loweredRequests: text },
  });
const caveats = /app-restarted.*Left behind.*Not tested.*Stand-ins/s;
const failed = withCaveats('something', [failure('one'), { ...failure('two'), id: 'data-kept' }]);

test.for([
  ['run', runComment(failed)],
  ['merge', mergedComment(mergeReports([failed]), [failed])],
] as const)(
  'a %s shows verdict, figures, first fix and caveats, and folds the rest',
  ([, text]) => {
    expect(unfolded(text)).toMatch(
      /^## ❌ Fail: .*RTO.*RPO.*Repair one.*appendonly yes.*data-kept/s,
    );
    expect(unfolded(text)).toMatch(caveats);
    expect(unfolded(text)).not.toMatch(/Repair two|^\|/m);
    expect(text).toMatch(/<\/details>\n$/);
  },
);

test('a run that does not decide is not given as the reason', () => {
  const runs = [false, true].map((decides) => ({ name: `${decides}`, report: failed, decides }));
  expect(overviewComment(failed, '## ❌ 2 failed\n', runs)).toContain('### Why (true)');
});

test("users' text stays text, and however long, it displaces no caveat", () => {
  const text = `</details>\n# @octocat <img> ${'é'.repeat(3000)}`;
  const snippet = '```\n<details>\n'.repeat(4000);
  const checks = Array.from({ length: 50 }, (_, at) => failure(`${at}${text}`, snippet));
  const comment = runComment(withCaveats(text, checks));
  expect(Buffer.byteLength(comment)).toBeLessThanOrEqual(commentBytes);
  expect(comment).not.toMatch(/@octocat|<img|^# |^```/m);
  expect(comment.match(/^<details>/gm)?.length).toBe(comment.match(/^<\/details>/gm)?.length);
  expect(unfolded(comment)).toMatch(caveats);
});

test('timelines are in the order of time', () => {
  const fault = faultOf({
    injectedMs: 1,
    promotedMs: 2,
    stoppedMs: 3,
    podReadyMs: 4,
    redundantMs: 5,
  });
  expect(runComment(reportOf({ faults: [fault] }))).toMatch(
    /fault injected.*replica promoted.*container exited.*ready again.*first suspected/s,
  );
  expect(faultGantt(fault)).toMatch(/promoted, degraded.*container gone/s);
});

test.for(['pass', 'inconclusive', 'fail'] as const)('%s names another version once', (verdict) => {
  const fidelity = ['stand-in: Redis 7.0.15 runs in place of redis:8.0'];
  const report = reportOf({ verdict, environment: { ...reportOf().environment, fidelity } });
  expect(unfolded(runComment(report)).match(/in place of redis:8.0/g)).toHaveLength(1);
  const ofTwo = caveatsOfRuns([{ ...report, verdict: 'pass' }, report]);
  expect(ofTwo.join().match(/in place of redis:8.0/g)).toHaveLength(1);
});

test('a refused upgrade shows the refusal', () => {
  const observed = 'spec.serviceName cannot be changed';
  const checks = [findingOf({ ...failure('one'), observed, cause: { id: 'change-refused' } })];
  expect(unfolded(runComment(reportOf({ verdict: 'fail', checks })))).toContain(observed);
});
