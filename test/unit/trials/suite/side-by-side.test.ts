import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { InterruptedError } from '../../../../src/model/errors.ts';
import type { Report } from '../../../../src/model/report.ts';
import { resolvePlan } from '../../../../src/plan/resolve.ts';
import { buildSuite } from '../../../../src/report/suite/suite.ts';
import { suiteText } from '../../../../src/report/suite/suite-table.ts';
import { chooseRows } from '../../../../src/trials/suite/choice.ts';
import { runRows } from '../../../../src/trials/suite/rows.ts';
import { faultOf } from '../../action/report.ts';
import { calmContext, failed, passed, stalled, steeredRuns } from '../jobs/scripted-jobs.ts';

function suiteOf(only: string[], jobs: number, budgetMs: number | null = null) {
  const reportDir = mkdtempSync(join(tmpdir(), 'rkc-rows-'));
  onTestFinished(() => rmSync(reportDir, { recursive: true }));
  const defaults = { seed: 7, provider: 'embedded', traits: {} } as const;
  const plan = resolvePlan(null, { values: { reportDir }, origins: {} }, defaults);
  const spec = { volumeClaimTemplates: [{}], replicas: 6 };
  const servers = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'r' }, spec }];
  const rows = chooseRows(plan, { provider: 'embedded', servers, objects: [], failovers: 1 }, only);
  const abort = new AbortController();
  const time = { nowMs: 0 };
  const runs = steeredRuns(jobs, { ...calmContext, signal: abort.signal });
  const results = runRows(rows, {
    ...calmContext,
    runner: runs.runner,
    budgetMs,
    elapsedMs: () => time.nowMs,
    signal: abort.signal,
  });
  const outcomes = async () => (await results).map(({ row }) => `${row.id} ${row.outcome}`);
  return { ...runs, results, outcomes, reportDir, abort, time };
}

test('starts the longest row first, claimed or not, fills each free job, and keeps the table’s order', async () => {
  const suite = suiteOf(['plain-delete', 'rolling-restart', 'partition', 'all-delete'], 2);
  await suite.reachFault('all-delete', 'rolling-restart');
  expect(await suite.names()).toEqual(['all-delete', 'rolling-restart']);
  await suite.end('rolling-restart');
  await suite.reachFault('partition');
  await suite.end('partition', failed);
  expect(await suite.names()).toEqual(['all-delete', 'plain-delete']);
  await suite.end('all-delete');
  await suite.end('plain-delete');
  expect(await suite.outcomes()).toEqual([
    ...['plain-delete pass', 'rolling-restart pass', 'partition fail', 'all-delete pass'],
  ]);
});

test('starts no other row if the first ends before its fault', async () => {
  const suite = suiteOf(['held-delete', 'stall'], 2);
  await suite.names();
  suite.of('held-delete').watchers.progress.phase('', 'load-before');
  expect(await suite.names()).toEqual(['held-delete']);
  await suite.end('held-delete', { ...failed, faults: [] });
  expect(await suite.outcomes()).toEqual(['held-delete fail', 'stall not-run']);
});

test('goes on if the first row ends without a report after its fault', async () => {
  const suite = suiteOf(['held-delete', 'plain-delete', 'stall'], 2);
  await suite.reachFault('held-delete', 'plain-delete');
  suite.of('held-delete').end({ report: null, failure: new Error('its job was killed') });
  expect(await suite.names()).toContain('stall');
});

test('goes on if a later row ends before its fault while the first still runs', async () => {
  const suite = suiteOf(['held-delete', 'plain-delete', 'stall'], 2);
  await suite.reachFault('held-delete');
  await suite.end('plain-delete', { ...failed, faults: [] });
  expect(await suite.names()).toEqual(['held-delete', 'stall']);
});

test('starts a row when the one before it has its load, or has been starting for 4 s', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const suite = suiteOf(['held-delete', 'partition', 'plain-delete', 'stall'], 4);
  await suite.reachFault('held-delete');
  await suite.names();
  vi.advanceTimersByTime(60_000); // it still reads its files
  suite.of('partition').watchers.progress.phase('', 'provision');
  vi.advanceTimersByTime(3999);
  expect(await suite.names()).toEqual(['held-delete', 'partition']);
  vi.advanceTimersByTime(1);
  expect(await suite.names()).toEqual(['held-delete', 'partition', 'plain-delete']);
  suite.of('plain-delete').watchers.progress.phase('', 'load-before');
  expect(await suite.names()).toHaveLength(4);
});

test('runs busy-script first, and alone', async () => {
  const suite = suiteOf(['held-delete', 'stall', 'busy-script'], 3);
  await suite.reachFault('busy-script');
  expect(await suite.names()).toEqual(['busy-script']);
  await suite.end('busy-script');
  await suite.reachFault('held-delete');
  expect(await suite.names()).toEqual(['held-delete', 'stall']);
});

test('with a budget, keeps the order, and times the first row before it starts others', async () => {
  const suite = suiteOf(['plain-delete', 'rolling-restart', 'partition', 'stall'], 3, 180_000);
  await suite.reachFault('plain-delete');
  expect(await suite.names()).toEqual(['plain-delete']);
  suite.time.nowMs = 70_000;
  await suite.end('plain-delete');
  await suite.reachFault('partition');
  await suite.end('stall');
  await suite.end('partition');
  expect(await suite.outcomes()).toEqual([
    ...['plain-delete pass', 'rolling-restart over-budget', 'partition pass', 'stall pass'],
  ]);
});

test('an interruption reaches every running row, and starts no other', async () => {
  const suite = suiteOf(['held-delete', 'partition', 'stall'], 2);
  await suite.reachFault('held-delete', 'partition');
  const reason = new InterruptedError('stopped by SIGINT');
  suite.abort.abort(reason);
  for (const name of ['held-delete', 'partition']) {
    expect(suite.of(name).watchers.signal.reason).toBe(reason);
    await suite.end(name, { ...passed, verdict: 'error' }, reason);
  }
  expect(await suite.outcomes()).toEqual([
    'held-delete not-run',
    'partition not-run',
    'stall not-run',
  ]);
});

describe('a row that ends beside another', () => {
  async function suiteAfter(first: Report, second: Report | null, failure: unknown = null) {
    const suite = suiteOf(['held-delete', 'stall'], 2);
    await suite.reachFault('held-delete', 'stall');
    await suite.end('stall', first);
    expect(await suite.names()).toEqual(['held-delete']);
    await suite.end('held-delete');
    expect(await suite.names()).toEqual(second ? ['stall'] : []);
    if (second) await suite.end('stall', second, failure);
    const results = await suite.results;
    const head = { id: 's', seed: 7, startedAt: '', wallMs: 0, budgetMs: null, interrupted: false };
    const report = buildSuite({ tool: { version: '0' }, suite: head, results, errors: [] });
    expect(readdirSync(suite.reportDir)).toEqual(['held-delete', 'stall']);
    const stored = ['', 'first-run', 'second-run'].flatMap((name) => {
      const folder = join(suite.reportDir, 'stall', name);
      if (!existsSync(folder)) return [];
      expect(existsSync(join(folder, 'junit.xml'))).toBe(name === '');
      return `${name} ${readFileSync(join(folder, 'verdict'))}`.trim();
    });
    return { verdict: report.verdict, stored, text: suiteText(report, 'report', true) };
  }

  test('runs again alone if a stall left its timing open, and the report says so', async () => {
    expect(await suiteAfter(stalled(), passed)).toEqual({
      verdict: 'pass',
      stored: ['pass', 'first-run inconclusive'],
      text: expect.stringMatching(/stall ran again alone, .* stall\/first-run/),
    });
  });

  const mayHaveHarmed: [string, Report][] = [
    ['a possible loss', stalled({ id: 'counter-continuity' })],
    ['missing data', stalled({ dataLoss: 'unexplained' })],
    ['a possible second master', stalled({ id: 'single-master', contradiction: 'possible' })],
    ['evidence that does not decide', stalled({ doubt: 'ambiguous', starved: true })],
    ['no recovery', { ...stalled(), faults: [{ ...faultOf({}), mode: 'unrecovered' }] }],
  ];
  test.each(mayHaveHarmed)('stays undecided after %s, unless it fails alone', async (_, first) => {
    expect(await suiteAfter(first, passed)).toEqual({
      verdict: 'inconclusive',
      stored: ['inconclusive', 'second-run pass'],
      text: expect.stringContaining('The first run still counts'),
    });
    expect(await suiteAfter(first, failed)).toMatchObject({
      verdict: 'fail',
      stored: ['fail', 'first-run inconclusive'],
    });
  });

  test('keeps its first result if the second run is interrupted', async () => {
    const interrupted = new InterruptedError('stopped');
    expect(await suiteAfter(stalled(), { ...passed, verdict: 'error' }, interrupted)).toMatchObject(
      {
        verdict: 'inconclusive',
        stored: ['inconclusive'],
      },
    );
  });

  test.each<[string, Report]>([
    ['failed', { ...stalled(), verdict: 'fail' }],
    ['was undecided without a stall', stalled({ doubt: 'unobserved' })],
  ])('never runs again if it %s', async (_, first) => {
    expect(await suiteAfter(first, null)).toMatchObject({ stored: [first.verdict] });
  });
});

test('a row that stalled alone runs again once, with the attempts that are left', async () => {
  const suite = suiteOf(['busy-script', 'stall'], 2);
  await suite.end('busy-script', stalled());
  await suite.end('stall');
  await suite.names();
  expect(suite.of('busy-script').order).toMatchObject({
    secondRun: 'host-stall',
    plan: { faults: { attempts: 2 } },
  });
  await suite.end('busy-script', stalled());
  expect(await suite.outcomes()).toEqual(['stall pass', 'busy-script inconclusive']);
});

test('a row that stalled alone does not run again if no pass could replace it', async () => {
  const suite = suiteOf(['busy-script', 'stall'], 2);
  await suite.end('busy-script', stalled({ id: 'counter-continuity' }));
  await suite.end('stall');
  expect(await suite.outcomes()).toEqual(['stall pass', 'busy-script inconclusive']);
});

test('no row follows one that connected to a master outside the cluster', async () => {
  const suite = suiteOf(['plain-delete', 'partition'], 1);
  await suite.reachFault('plain-delete');
  await suite.end('plain-delete', { ...stalled(), outsideMasters: ['192.0.2.1:6379'] });
  expect(await suite.outcomes()).toEqual(['plain-delete inconclusive', 'partition not-run']);
  expect((await suite.results)[0].row.headline).toContain('connected to 192.0.2.1:6379');
});
