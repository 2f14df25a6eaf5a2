import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { judgeLines } from '../../../../../src/checker/applications/event-lines/judge-lines.ts';
import { faultAccounts } from '../../../../../src/checker/availability/fault-account.ts';
import { joinEvidence } from '../../../../../src/checker/evaluate.ts';
import { scriptRun } from '../../script.ts';
import { cutOffMs, linesOf, type Printed, readMs } from './printed.ts';

const { run, ...analysis } = joinEvidence(scriptRun({ name: 'process-kill' }));
const perFault = faultAccounts(run, analysis, null);
const seeded = { seed: 20_261_227, numRuns: 300 };
const pods = fc.constantFrom('app-0', 'app-1', 'app-2', 'other-3');
const clockOf = (pod: string): number => Number(pod.at(-1)) % 2;
const clocks = [0, 1].map(() => ({ errorUs: 10_000, withinUs: 2000 }));
const resultsOf = (lines: readonly Printed[]) =>
  judgeLines(run, perFault, linesOf(lines, { clocks, clockOf })).results;

/** Lines at different times, so that their order is not a matter of choice. */
function distinct(line: fc.Arbitrary<Printed>): fc.Arbitrary<Printed[]> {
  return fc.uniqueArray(line, { selector: ([ms]) => ms, minLength: 1, maxLength: 60, size: 'max' });
}

/** Each hold by the definition: follow the holder's later lines until one ends it. */
function naiveHolds(lines: readonly Printed[]) {
  const holds: { pod: string; lock: string; fromMs: number; toMs: number; lastMs: number }[] = [];
  const sorted = lines.toSorted((a, b) => a[0] - b[0]);
  for (const [fromMs, pod, event, lock, leaseMs = Infinity] of sorted) {
    const isRenewal = holds.some(
      (one) => one.pod === pod && one.lock === lock && one.lastMs >= fromMs,
    );
    if (event !== 'acquired' || isRenewal) continue;
    let toMs = fromMs + leaseMs;
    let lastMs = fromMs;
    for (const [ms, by, next, id, nextLeaseMs = Infinity] of sorted) {
      if (by !== pod || id !== lock || ms <= fromMs || ms >= toMs) continue;
      toMs = next === 'released' ? ms : ms + nextLeaseMs;
      lastMs = ms;
    }
    holds.push({ pod, lock, fromMs, toMs, lastMs });
  }
  return holds;
}

describe('the checks of event lines agree with a quadratic model', () => {
  it('on grants and overlaps', async () => {
    const line = fc
      .tuple(
        fc.integer({ min: 30_000, max: 30_600 }),
        pods,
        fc.constantFrom('acquired' as const, 'released' as const),
        fc.constantFrom('a', 'b', 'c'),
        fc.option(fc.integer({ min: 0, max: 80 }), { freq: 12 }),
      )
      .map(
        ([ms, pod, event, id, leaseMs]): Printed =>
          leaseMs === null ? [ms, pod, event, id] : [ms, pod, event, id, leaseMs],
      );
    const seen = new Set<boolean>();
    await fc.assert(
      fc.property(distinct(line), (lines) => {
        const holds = naiveHolds(lines);
        const held = holds.filter(({ fromMs, toMs }) => toMs > fromMs);
        const overlaps = held.filter((later) =>
          held.some(({ pod, lock, fromMs, toMs }) => {
            const errorMs = clockOf(pod) === clockOf(later.pod) ? 2 : 20;
            const isRival = lock === later.lock && pod !== later.pod && fromMs < later.fromMs;
            return isRival && later.fromMs + errorMs < toMs && fromMs + errorMs < later.toMs;
          }),
        ).length;
        seen.add(overlaps > 0);
        expect(resultsOf(lines).locks).toEqual(
          holds.length === 0 ? null : { grants: holds.length, overlaps },
        );
      }),
      seeded,
    );
    expect(seen.size).toBe(2);
  });

  const jobLines = distinct(
    fc.tuple(
      fc.oneof(fc.integer({ min: 10_000, max: readMs }), fc.integer({ min: 19_000, max: 20_400 })),
      pods,
      fc.constantFrom('enqueued' as const, 'started' as const, 'done' as const),
      fc.nat(15).map((n) => `job-${n}`),
    ),
  );

  it('on the counts of jobs', async () => {
    await fc.assert(
      fc.property(jobLines, (lines) => {
        const timesOf = (event: string, id: string) =>
          lines.filter((line) => line[2] === event && line[3] === id).map(([ms]) => ms);
        const jobs = [...new Set(lines.map((line) => line[3]))]
          .map((id) => ({ enqueued: timesOf('enqueued', id), done: timesOf('done', id).length }))
          .map((job) => ({ ...job, atMs: Math.min(...job.enqueued) }))
          .filter(({ atMs }) => atMs < cutOffMs);
        const undone = jobs.filter(({ done }) => done === 0);
        const counts = {
          enqueued: jobs.length,
          done: jobs.length - undone.length,
          notDone: undone.length,
          // The second before the master's death, and both clocks' errors.
          notDoneInLossWindow: undone.filter(({ atMs }) => Math.abs(atMs - 19_700) <= 510.3).length,
          doneTwice: jobs.filter(({ done, enqueued }) => done > enqueued.length).length,
        };
        const hasJobs = lines.some((line) => line[2] === 'enqueued');
        expect(resultsOf(lines).jobs).toEqual(hasJobs ? counts : null);
      }),
      seeded,
    );
  });

  it('on the longest stand-still of a producer, and its verdict', async () => {
    const pauses = fc.array(fc.integer({ min: 1, max: 15_000 }), { minLength: 20, maxLength: 40 });
    const seen = new Set<string | undefined>();
    await fc.assert(
      fc.property(pauses, (lengthsMs) => {
        const later = lengthsMs.map((_, at) => lengthsMs.slice(0, at + 1).reduce((a, b) => a + b));
        const before = Array.from({ length: 11 }, (_, at) => (at - 10) * 100);
        const times = [...before, ...later].map((ms) => 19_989 + ms).filter((ms) => ms < readMs);
        times.push(readMs);
        const longestMs = Math.max(
          ...times.map((ms) => Math.min(readMs, ...times.filter((next) => next > ms)) - ms),
        );
        const lines = times.map(
          (ms, at): Printed => [ms, `app-${at % 3}`, 'enqueued', `job-${at}`],
        );
        const [work] = resultsOf(lines).work;
        seen.add(work?.verdict);
        expect(work?.outageMs).toBe(longestMs);
        // The budget, the two clocks' errors and the usual pause.
        expect(work?.verdict === 'fail').toBe(longestMs > 13_120);
      }),
      seeded,
    );
    expect([...seen]).toEqual(expect.arrayContaining(['pass', 'fail']));
  });
});
