import { expect, onTestFinished, test, vi } from 'vitest';
import { failoverStatistics } from '../../../src/checker/availability/failover-statistics.ts';
import { printResult, runLines } from '../../../src/cli/print-summary.ts';
import { runComment } from '../../../src/report/comment.ts';
import { interruptedLines, resultLines, resultText } from '../../../src/report/result-text.ts';
import { laidOut, plainText } from '../../../src/report/text/terminal-lines.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';

const passed = reportOf({ verdict: 'pass' });

test('a pass keeps every warning, loss, stand-in and gap, in lines of at most 120 characters', () => {
  const warnings = [...'abcdefgh'].map((id) => ({ id, message: 'long '.repeat(99), evidence: [] }));
  const text = resultText(
    {
      ...passed,
      warnings,
      operations: { ...passed.operations, lost: 84 },
      untested: ['The modules are missing'],
      leftOut: 'two failovers',
      environment: {
        ...passed.environment,
        fidelity: ['stand-in: Redis 7 runs in place of redis:8'],
        loweredRequests: 'lower requests',
      },
    },
    'r',
  );
  const kept = [
    '84 writes lost',
    'The modules are missing',
    'two failovers',
    'in place of redis:8',
    'lower requests',
  ];
  for (const part of [...kept, ...warnings.map(({ id }) => `WARN  ${id}:`)])
    expect(text).toContain(part);
  expect(text).toMatch(/^\nPASS, 84 writes lost, 8 warnings .*\(RPO\).*WARN.*NOTE/s);
  expect(text.split('\n').filter((line) => line.length > 120)).toEqual([]);
});

test('a failure opens with its verdict, and its warnings follow', () => {
  const warnings = [{ id: 'a', message: 'risk', evidence: [] }];
  expect(resultText(reportOf({ verdict: 'fail', warnings }), 'r')).toMatch(/^\nFAIL {2}.*WARN/s);
});

test('a pass shows only the routes with a problem, under a title and below the verdict', () => {
  const route = (workload, before, after) => ({ workload, setting: 'URL', before, after });
  const fine = [route('web', 'writes', 'writes'), route('exporter', 'reads', 'reads')];
  const text = (verdict, ...more) =>
    resultText(reportOf({ verdict, routes: [...fine, ...more] }), 'r');
  expect(text('pass')).not.toMatch(/routes|web|exporter/);
  const shown = text('pass', route('job', 'writes', 'reads'), route('cron', 'broken', 'broken'));
  expect(shown).toMatch(/PASS.*Your clients' routes.*job.*cron/s);
  expect(shown).not.toMatch(/web|exporter/);
  expect(text('fail')).toMatch(/FAIL.*Your clients' routes.*web/s);
});

test('a cause with a fix comes before failures without one, and the patch does not repeat it', () => {
  const unknown = [...'abcd'].map((observed) => findingOf({ verdict: 'fail', observed }));
  const fix = {
    summary: 'Persist',
    snippet: { language: 'redis.conf', text: 'appendonly yes' },
  } as const;
  const known = findingOf({ verdict: 'fail', why: 'No file', cause: { id: 'no-file' }, fix });
  const patch = { file: 'fix.patch', files: [], changes: [], diff: '+appendonly yes' };
  const text = resultText(reportOf({ verdict: 'fail', checks: [...unknown, known], patch }), 'r');
  expect(text).toMatch(/\[no-file\] No file.*2 more in the report.*r\/fix\.patch/s);
  expect(text.match(/appendonly yes/g)).toHaveLength(1);
});

test.each([
  [{ doubt: 'election' }, /no vote.*next: +Run again/s],
  [{ doubt: 'stall', starved: true }, /overloaded.*Run again with more CPU.*seen: +no vote/s],
] as const)('an inconclusive run says why and what to do: %j', (doubt, expected) => {
  const checks = [findingOf({ verdict: 'inconclusive', observed: 'no vote', ...doubt })];
  expect(resultText(reportOf({ verdict: 'inconclusive', checks }), 'r')).toMatch(expected);
});

test('the command that repeats a run names the folder where it is now, if that has the plan', () => {
  expect(resultText(passed, 'my copy')).toContain(
    "repeat: redis-k8s-chaos run 'my copy/plan.yaml'",
  );
  expect(resultText(passed, 'r', null, ['report.json'])).not.toContain('repeat:');
});

test('text of a pod stays text where a line is wrapped', () => {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  const observed = `\u001b]0;title ##[error] ${'::error::x '.repeat(30)}`;
  printResult(
    reportOf({ verdict: 'fail', checks: [findingOf({ verdict: 'fail', observed })] }),
    false,
    (report) => runLines(false, report, 'r'),
  );
  const text = write.mock.calls.join('');
  expect(text).toContain('\\u001b]0;title ##\\[error]');
  expect(text).not.toMatch(/^\s*::/m);
});

test('ambiguous evidence asks for more CPU only on a busy host', () => {
  const open = findingOf({ verdict: 'inconclusive', doubt: 'ambiguous' });
  const starved = findingOf({ verdict: 'inconclusive', doubt: 'stall', starved: true });
  const text = (...checks: (typeof open)[]) =>
    resultText(reportOf({ verdict: 'inconclusive', checks }), 'r');
  expect(text(open, starved)).toMatch(/next: +Run again with more CPU/);
  expect(text(open)).not.toContain('CPU');
});

test('a pass shows a shared note once, and the longest standstill', () => {
  const checks = (['no-ghosts', 'sentinels-agree'] as const).map((id) =>
    findingOf({ id, verdict: 'pass', note: 'a relapse' }),
  );
  const work = {
    workload: 'Deployment/worker',
    role: 'worker',
    faultId: 'f1',
    verdict: 'pass',
    outageMs: 13_300,
    waitedMs: 9000,
    resumed: true,
    redisOutageMs: 4000,
  } as const;
  const eventLines = { work: [work], complete: true };
  const text = resultText({ ...passed, checks, eventLines }, 'r');
  expect(text).toContain('a relapse (no-ghosts, sentinels-agree)');
  expect(text).toMatch(/App outage +Up to 13\.3s: Deployment\/worker stood still for 13\.3s/);
});

test('an undecided outage blames the host only if a stall explains it', () => {
  const open = findingOf({
    id: 'outage-within-budget',
    verdict: 'inconclusive',
    doubt: 'stall',
    observed: 'a longer --away tells',
  });
  const text = (check: typeof open) =>
    resultText(
      reportOf({
        verdict: 'inconclusive',
        checks: [check],
        faults: [faultOf({})],
        operations: { ...passed.operations, longestOutageMs: 9000 },
      }),
      'r',
    );
  expect(text(open)).toMatch(/--away tells\s+next: +Act on the reason above/);
  expect(text(open)).not.toContain('host itself');
  expect(text({ ...open, starved: true })).toContain('host itself');
});

test('the count of failed failovers says that it leaves failed clients out', () => {
  const none = { count: 0, of: 3 };
  const statistics = failoverStatistics([{ failovers: 3, red: none, lossy: none, outagesMs: [] }]);
  const text = (verdict: 'pass' | 'fail') =>
    resultText(reportOf({ statistics, checks: [findingOf({ client: 'ioredis', verdict })] }), 'r');
  expect(text('fail')).toContain('failed a check, not counting the failed clients');
  expect(text('pass')).not.toContain('not counting');
});

test.each([50, 80])('a terminal of %i columns shows the same words within its width', (columns) => {
  const warnings = [{ id: 'a', message: 'long '.repeat(99), evidence: [] }];
  const lines = resultLines({ ...passed, warnings }, 'r', null, ['report.html']);
  const text = plainText(laidOut(lines, 'wrapped', columns));
  expect(text.split('\n').filter((line) => line.length > columns)).toEqual([]);
  expect(text.split(/\s+/)).toEqual(plainText(lines).split(/\s+/));
});

test('an interrupted run names its failures and leftovers, but not what it left undecided', () => {
  const checks = [
    findingOf({ id: 'data-kept', verdict: 'inconclusive', starved: true }),
    findingOf({ id: 'promotion', verdict: 'fail' }),
  ];
  const leftovers = ['namespace a is left'];
  const report = reportOf({
    verdict: 'error',
    checks,
    leftovers,
    reasons: ['stopped by SIGINT', ...leftovers],
  });
  expect(plainText(interruptedLines(report, 'r')).split('\n').filter(Boolean)).toEqual([
    'INTERRUPTED  The run has no verdict',
    '  stopped by SIGINT',
    '  namespace a is left',
    '  failed so far: promotion',
    'report: r/report.html',
  ]);
});

test('a readiness delay that is most of the outage is named with its line', () => {
  const fix = {
    summary: 'Lower it',
    place: { object: 'StatefulSet kv', file: 'kv.yaml', line: 31 },
  };
  const warnings = [{ id: 'readiness-delays-clients', message: 'It took 20s', evidence: [], fix }];
  const report = { ...passed, warnings };
  expect(resultText(report, 'r')).toContain('at kv.yaml:31');
  expect(runComment(report).split('<details>')[0]).toContain('at kv.yaml:31');
});

test('an upgrade that stopped no pod is not called a run without a fault', () => {
  const text = resultText(reportOf({ checks: [findingOf({ id: 'upgrade-accepted' })] }), 'r');
  expect(text).toContain('New set-up applied without stopping a pod');
  expect(text).not.toContain('no fault');
});
