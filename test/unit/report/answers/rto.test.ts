import { describe, expect, test } from 'vitest';
import { survivingGaps } from '../../../../src/checker/availability/outage/surviving-gaps.ts';
import { longestOutage } from '../../../../src/checker/course/course.ts';
import { evaluate, joinEvidence } from '../../../../src/checker/evaluate.ts';
import { isAcknowledged } from '../../../../src/checker/history.ts';
import type { Report } from '../../../../src/model/report.ts';
import { answers } from '../../../../src/report/answers/answers.ts';
import { rtoOf } from '../../../../src/report/answers/rto.ts';
import { compareReports } from '../../../../src/report/compare/compare.ts';
import { mergeReports } from '../../../../src/report/merge/merge.ts';
import { mergedMarkdown } from '../../../../src/report/merge/merged-markdown.ts';
import { failoverLines } from '../../../../src/report/text/statistics-lines.ts';
import {
  evidenceOf,
  runOfFiles,
  type StoredRun,
  storedRun,
} from '../../checker/stored/stored-run.ts';
import { releasedFiles } from '../../cli/released-fixture.ts';

function judged(stored: StoredRun): Report {
  const { findings, ...rest } = evaluate(evidenceOf(stored));
  return { ...stored.report, ...rest, checks: findings };
}
const shown = (report: Report) => answers(report, null).find(({ topic }) => topic === 'outage');
const storedPartition = runOfFiles(releasedFiles('0e00f318'));
const partition = judged(storedPartition);
const healthy = judged(storedRun('cluster'));

describe('a master that is cut off and acknowledges writes that it then loses', () => {
  const { longestOutageMs, longestSurvivingGap: gap } = partition.operations;
  const { injectedMs, promotedMs } = partition.faults[0]?.timeline ?? {};

  test('has an RTO that lasts at least until the promotion', () => {
    const untilPromotionMs = Number(promotedMs) - Number(injectedMs);
    expect(longestOutageMs).toBeLessThan(untilPromotionMs);
    expect(rtoOf(partition)?.ms).toBeGreaterThanOrEqual(untilPromotionMs);
    expect(rtoOf(partition)).toMatchObject({ atLeast: null, heldMs: null });
    expect(shown(partition)?.more).toContain('acknowledged and then lost');
  });

  test('keeps the outage that the budget judges', () => {
    expect(longestOutageMs).toBe(storedPartition.report.operations.longestOutageMs);
    expect(partition.verdict).toBe('pass');
  });

  test('has that RTO in the chart, the statistics and a merge too', () => {
    const { run } = joinEvidence(evidenceOf(storedPartition));
    const bands = partition.faults.map((fault) => longestOutage(run, fault));
    expect(bands.map((band) => band && (band.toUs - band.fromUs) / 1000)).toContain(gap?.ms);
    const merged = mergeReports([partition, { ...partition, run: { ...partition.run, id: 'b' } }]);
    const text = shown(partition)?.answer;
    expect(merged.statistics && failoverLines(merged.statistics).join()).toContain(`max ${text}`);
    expect(mergedMarkdown(merged)).toContain(`(RTO)** ${text}: `);
  });

  test('is no regression from a report that lacks the figure', () => {
    const [outage] = compareReports([storedPartition.report], partition, 20).figures;
    expect(outage).toMatchObject({ id: 'outage', head: longestOutageMs, regressed: false });
  });

  test('gives a lower bound without a ledger', () => {
    const events = storedPartition.events.filter(({ kind }) => kind !== 'ledger');
    expect(rtoOf(judged({ ...storedPartition, events }))).toMatchObject({
      ms: longestOutageMs,
      atLeast: 'unplaced-losses',
    });
  });
});

test('a failover that loses nothing has one outage', () => {
  const ms = healthy.operations.longestOutageMs;
  expect(rtoOf(healthy)).toEqual({ ms, atLeast: null, lost: 0, heldMs: null });
  expect(shown(healthy)?.more).toMatch(/^budget [\d.]+s \(.* margin\); a replica was promoted/);
  expect(healthy.trials.survivingGapsMs).toBeUndefined();
});

test.each([0, 1])('what fault %i takes from the time before it is no outage', (place) => {
  const { run } = joinEvidence(evidenceOf(storedRun('cluster')));
  const beginUs = run.faults[place]?.beginUs ?? 0;
  const lost = [...run.history.endUs.keys()].filter(
    (index) => isAcknowledged(run.history, index) && (run.history.endUs[index] ?? 0) < beginUs,
  );
  expect(lost.length).toBeGreaterThan(100);
  const { longestSurvivingGap } = survivingGaps(run, healthy.faults, lost).totals;
  expect(longestSurvivingGap).toMatchObject({ ms: healthy.operations.longestOutageMs, lost: 0 });
});

test('a rollback is charged with the writes that it took from the time of an earlier fault', () => {
  const { run } = joinEvidence(evidenceOf(storedRun('cluster')));
  const { endUs } = run.history;
  const before = (us) =>
    [...endUs.keys()].filter((at) => isAcknowledged(run.history, at) && endUs[at] < us);
  const [first, second] = run.faults;
  const lostIn = (lost, ...rollbacks) =>
    survivingGaps(run, healthy.faults, lost, new Set(rollbacks))
      .records.slice(0, 2)
      .map(({ impact }) => impact.lostWrites);
  const [early, all] = [first, second].map(({ beginUs }) => before(beginUs));
  expect(lostIn(all, second)).toEqual([0, all.length]);
  // Later writes survived, so the second fault did not take these.
  expect(lostIn(early, second)).toEqual([early.length, 0]);
  expect(lostIn(null)).toEqual([null, null]);
});

test('an outage that lasts to the end of the load is "at least"', () => {
  const stored = storedRun('standalone');
  const stoppedUs = (stored.report.faults[0]?.timeline.stoppedMs ?? 0) * 1000;
  const operations = stored.operations.map((operation) =>
    operation.startUs > stoppedUs
      ? ({ ...operation, outcome: 'rejected', error: 'ECONNREFUSED' } as typeof operation)
      : operation,
  );
  const report = judged({ ...stored, operations });
  expect(rtoOf(report)).toMatchObject({ atLeast: 'never-ended', heldMs: null });
  const decided = { ...report, checks: [] };
  expect(shown(decided)?.answer).toMatch(/^At least \d/);
  expect(shown(decided)?.more).toContain('had not resumed');
  expect(mergedMarkdown(mergeReports([decided]))).toMatch(/\| at least [\d.]+s \|/);
  expect(rtoOf(judged(stored))?.atLeast).toBeNull();
});

test('a ledger that a full cache may have evicted long after the fault is no outage', () => {
  const gapWith = (cache: object) => {
    const events = storedPartition.events.map((event) =>
      event.kind === 'keyspace' ? { ...event, ...cache } : event,
    );
    const { run } = joinEvidence(evidenceOf({ ...storedPartition, events }));
    const { endUs } = run.history;
    const untilUs = (run.load?.toUs ?? 0) - 1e6;
    const lost = [...endUs.keys()].filter(
      (index) => isAcknowledged(run.history, index) && (endUs[index] ?? 0) < untilUs,
    );
    return survivingGaps(run, partition.faults, lost).totals.longestSurvivingGap;
  };
  const full = { maxmemoryPolicy: 'allkeys-random', maxmemoryBytes: 1, evictedKeys: 100 };
  expect(gapWith(full)).toMatchObject({
    ms: partition.operations.longestOutageMs,
    lossesKnown: false,
  });
  expect(gapWith({})?.ms).toBeGreaterThan(10_000);
});
