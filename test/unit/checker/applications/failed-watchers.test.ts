import { expect, test } from 'vitest';
import { withFailedWatchers } from '../../../../src/checker/applications/failed-watchers.ts';
import { withMissingEvidence } from '../../../../src/checker/guards/evidence-steps.ts';
import type { RunIndex } from '../../../../src/checker/run-index.ts';
import type { WatcherName } from '../../../../src/model/application/watcher.ts';
import type { CheckId, Finding } from '../../../../src/model/verdict/finding.ts';

type Result = readonly [CheckId, Finding['verdict'], faultId?: string];

/** The results after a watcher failed during the second of two faults. */
function after(watcher: WatcherName, results: readonly Result[]): readonly string[] {
  const run = {
    events: [{ kind: 'watcher-failed', atUs: 30e6, watcher, message: 'stopped watching' }],
    faults: [
      { id: 'f1', endUs: 20e6 },
      { id: 'f2', endUs: 40e6 },
    ],
  } as unknown as RunIndex;
  const findings = results.map(
    ([id, verdict, faultId]): Finding => ({
      id,
      verdict,
      expected: '',
      observed: 'seen',
      evidence: [],
      ...(faultId && { faultId }),
    }),
  );
  return withFailedWatchers(run, findings)
    .map(withMissingEvidence)
    .map(({ id, verdict, observed }) => `${id} ${verdict}: ${observed}`);
}

test('only the passes of its own check, from that fault on, become inconclusive', () => {
  expect(
    after('probes', [
      ['probe-recovers', 'pass', 'f1'],
      ['probe-recovers', 'pass', 'f2'],
      ['probe-recovers', 'fail', 'f2'],
      ['app-survives', 'pass', 'f2'],
    ]),
  ).toEqual([
    'probe-recovers pass: seen',
    'probe-recovers inconclusive: the run stopped watching',
    'probe-recovers fail: seen',
    'app-survives pass: seen',
  ]);
});

test('a check that has no result for the unseen time gets an inconclusive one', () => {
  expect(after('workloads', [['app-survives', 'pass', 'f1']])).toEqual([
    'app-survives pass: seen',
    'app-survives inconclusive: the run stopped watching',
  ]);
  expect(after('connections', [])).toEqual([]);
});

test('two holders of a lock stay a failure, but a job may have been done unseen', () => {
  expect(
    after('event-lines', [
      ['locks-exclusive', 'fail'],
      ['jobs-done', 'fail'],
    ]),
  ).toEqual([
    'locks-exclusive fail: seen',
    'jobs-done inconclusive: seen; the run stopped watching',
  ]);
});
