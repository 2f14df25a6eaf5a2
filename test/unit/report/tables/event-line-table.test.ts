import { assert, describe, expect, it } from 'vitest';
import { applicationSection } from '../../../../src/report/html/application-section.ts';
import { applicationSections } from '../../../../src/report/tables/application-sections.ts';
import { eventLineTable } from '../../../../src/report/tables/event-line-table.ts';
import { sectionLines } from '../../../../src/report/tables/section-lines.ts';
import { sectionMarkdown } from '../../../../src/report/tables/section-markdown.ts';
import { reportOf } from '../../action/report.ts';
import { gap, judgeLines, queue, turns } from '../../checker/applications/event-lines/printed.ts';

function tableOf(...args: Parameters<typeof judgeLines>) {
  const { eventLines } = judgeLines(...args);
  assert(eventLines);
  return eventLineTable(eventLines);
}

describe('the table of jobs and locks', () => {
  it("sets each workload's stand-still beside the outage of Redis, the worst first", () => {
    const table = tableOf([...queue({ workerBackMs: 69_000 }), ...turns()]);
    expect(sectionLines(table).map((line) => line.trim().replace(/ {2,}/g, ' | '))).toEqual([
      'workload | result | role | fault | stood still | with work waiting | Redis outage',
      'Deployment/worker | fail | worker | f1 | 49.0s | 41.2s | 7.5s',
      'Deployment/web | pass | producer | f1 | 7.8s | – | 7.5s',
      'Deployment/locker | pass | contender | f1 | 7.8s | 5.8s | 7.5s',
      'Jobs: 362 enqueued, 362 done, 0 not done, 0 done twice',
      'Locks: 412 grants, 0 overlaps',
    ]);
  });

  it('says when lines are missing', () => {
    const table = tableOf(queue(), { flaws: [gap('web', 40_000, 41_000)] });
    expect(sectionMarkdown(table)).toContain('may be missing');
  });

  it("keeps a workload's name text", () => {
    const table = tableOf(queue({ producer: '<b>|-1' }));
    expect(sectionMarkdown(table)).not.toContain('<b>|');
    expect(applicationSection(table).markup).toContain('&lt;b&gt;');
  });

  it('is left out of a run without event lines', () => {
    expect(applicationSections(reportOf({})).map(({ id }) => id)).not.toContain('event-lines');
  });
});
