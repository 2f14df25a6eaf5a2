import { describe, expect, it } from 'vitest';
import type { Report } from '../../../../src/model/report.ts';
import { eventLineSection } from '../../../../src/report/html/event-line-section.ts';
import {
  eventLineLines,
  eventLinesMarkdown,
} from '../../../../src/report/tables/event-line-table.ts';
import { gap, judgeLines, queue, turns } from '../../checker/applications/event-lines/printed.ts';

describe('the table of jobs and locks', () => {
  it("sets each workload's stand-still beside the outage of Redis, the worst first", () => {
    const { eventLines } = judgeLines([...queue({ workerBackMs: 69_000 }), ...turns()]);
    expect(eventLineLines(eventLines).map((line) => line.trim().replace(/ {2,}/g, ' | '))).toEqual([
      'workload | result | role | fault | stood still | with work waiting | Redis outage',
      'Deployment/worker | fail | worker | f1 | 49.0s | 41.2s | 7.5s',
      'Deployment/web | pass | producer | f1 | 7.8s | – | 7.5s',
      'Deployment/locker | pass | contender | f1 | 7.8s | 5.8s | 7.5s',
      'Jobs: 362 enqueued, 362 done, 0 not done, 0 done twice',
      'Locks: 412 grants, 0 overlaps',
    ]);
  });

  it('says when lines are missing', () => {
    const { eventLines } = judgeLines(queue(), { flaws: [gap('web', 40_000, 41_000)] });
    expect(eventLinesMarkdown(eventLines)).toContain('may be missing');
  });

  it("keeps a workload's name text", () => {
    const { eventLines } = judgeLines(queue({ producer: '<b>|-1' }));
    expect(eventLinesMarkdown(eventLines)).not.toContain('<b>|');
    expect(JSON.stringify(eventLineSection({ eventLines } as Report))).toContain('&lt;b&gt;');
  });

  it('is left out of a run without event lines', () => {
    expect([eventLineLines(undefined), eventLinesMarkdown(undefined)]).toEqual([[], '']);
  });
});
