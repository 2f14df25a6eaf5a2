import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { Evidence } from '../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { type RunName, storedRun } from './stored-run.ts';

/**
 * Goal: with a user's own app, which keeps no ledger, a fault that took the data excuses what went with it, and
 * nothing later; and an external request is no failure. Method: real runs as such an app would have shown them. From a
 * moment on the counter is `more` higher.
 */
function asOwnApp(name: RunName, more = 0, sinceUs = Number.POSITIVE_INFINITY, total = 0) {
  const { report, events, operations } = storedRun(name);
  const isCounted = (event: RunEvent) =>
    event.kind !== 'ledger' &&
    (event.kind === 'probe' ||
      !('key' in event && event.key !== 'hits' && !event.key.includes('canary')));
  const seen = events.filter(isCounted).map((event): RunEvent => {
    const { seq: _, ...told } = event;
    if (told.kind === 'app') {
      return { ...told, own: false, visitors: [], rest: { grown: 0, overMs: 5000 } };
    }
    if (told.kind === 'generator') return { ...told, started: 0 };
    if (!('key' in told) || told.key !== 'hits' || !('stage' in told)) return told;
    if (told.stage !== 'after') return told;
    const by = more + total;
    return told.kind === 'canary'
      ? { ...told, value: `${Number(told.value) + by}`, expected: `${Number(told.expected) + by}` }
      : { ...told, value: (told.value ?? 0) + by };
  });
  return {
    plan: { ...report.plan, load: { ...report.plan.load, rate: report.plan.load.rate / 2 } },
    topology: report.environment.topology,
    events: seen,
    operations: operations
      .filter(({ key }) => key === 'hits')
      .map((one) => ({
        ...one,
        node: null,
        value: one.value !== null && one.startUs > sinceUs ? one.value + more : one.value,
      })),
  };
}
const evaluated = (...of: Parameters<typeof asOwnApp>) => evaluate(asOwnApp(...of));
const causesOf = (evidence: Evidence) =>
  evaluate(evidence).findings.flatMap(({ verdict, cause }) =>
    verdict === 'fail' ? [cause?.id] : [],
  );
const judged = (...of: Parameters<typeof evaluated>) => {
  const { verdict, findings } = evaluated(...of);
  const failing = findings.filter((finding) => finding.verdict === 'fail' && !finding.expectedRed);
  return { verdict, failing: failing.map(({ id }) => id) };
};
const passing = { verdict: 'pass', failing: [] };

test('external requests cause no failure, before or after the fault', () => {
  expect(judged('standalone')).toEqual(passing);
  expect(judged('standalone', 1, 8e6)).toEqual(passing);
  expect(judged('standalone', 1, 30e6)).toEqual(passing);
  expect(judged('standalone', 300, 30e6)).toEqual({ verdict: 'inconclusive', failing: [] });
});

test('one extra increment in the outage may be a retry and is inconclusive; hundreds fail', () => {
  expect(judged('standalone', 1, 23.5e6)).toEqual({ verdict: 'inconclusive', failing: [] });
  expect(judged('standalone', 300, 23.5e6).failing).toEqual(['no-duplicates']);
});

test('a wipe that the plan does not require Redis to survive excuses no loss and no surplus after it', () => {
  const name = 'wiped-sentinel';
  expect(judged(name)).toEqual(passing);
  expect(judged(name, 1, 55e6)).toEqual(passing);
  expect(judged(name, -20, 50e6).failing).toEqual(['counter-continuity', 'linearizable']);
  expect(judged(name, 0, 0, -12).failing).toEqual(['counter-continuity']);
  expect(judged(name, 400, 40.5e6).failing).toEqual(['no-duplicates']);
});

test('a lagging replica that took over is distinguished from a page that shows stale numbers', () => {
  const behind = 'counter-rolled-back';
  expect(causesOf(asOwnApp('cluster', -20, 14e6))).toEqual([behind, behind]);
});

test('a number that goes back while the master runs is a replica’s where one takes writes', () => {
  const run = asOwnApp('sentinel', -300, 54e6);
  const events = run.events.map(
    (event): RunEvent => (event.kind === 'snapshot' ? { ...event, writableReplica: true } : event),
  );
  expect(causesOf(run)[0]).toBe('key-overwritten');
  expect(causesOf({ ...run, events })[0]).toBe('writable-replica');
});

/** The run with the first twenty visits after a moment answered, each with `step` more than the last. */
function answeredSince(run: ReturnType<typeof asOwnApp>, sinceUs: number, step: number): Evidence {
  const before = run.operations.filter(({ startUs }) => startUs < sinceUs);
  const had = Math.max(...before.map(({ value }) => value ?? 0));
  const failed = run.operations
    .filter(({ startUs, outcome }) => startUs >= sinceUs && outcome !== 'ok')
    .toSorted((a, b) => a.startUs - b.startUs)
    .slice(0, 20);
  const operations = run.operations.map((one): Operation => {
    const place = failed.indexOf(one) + 1;
    if (place === 0) return one;
    return {
      ...one,
      outcome: 'ok',
      error: null,
      endUs: one.startUs + 1000,
      value: had + place * step,
    };
  });
  return { ...run, operations };
}

test.each<RunName>(['standalone', 'cluster'])(
  '%s: numbers that were given while there was no master were never counted',
  (name) => {
    const uncounted = 'app-counts-without-redis';
    expect(causesOf(answeredSince(asOwnApp(name), 13e6, 1))).toEqual([uncounted, uncounted]);
  },
);

test('an old number on the page while there was no master does not explain a loss', () => {
  const [cause] = causesOf(answeredSince(asOwnApp('cluster', -20, 14e6), 13e6, 0));
  expect(cause).toBe('counter-rolled-back');
});
