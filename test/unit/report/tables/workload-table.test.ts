import { expect, test } from 'vitest';
import type { WorkloadResult } from '../../../../src/model/application/workload.ts';
import { applicationSection } from '../../../../src/report/html/application-section.ts';
import { applicationSections } from '../../../../src/report/tables/application-sections.ts';
import { sectionLines } from '../../../../src/report/tables/section-lines.ts';
import { sectionMarkdown } from '../../../../src/report/tables/section-markdown.ts';
import { workloadTable } from '../../../../src/report/tables/workload-table.ts';
import { reportOf } from '../../action/report.ts';

const workloads: WorkloadResult[] = [
  {
    name: 'Job/seed',
    verdict: null,
    reason: 'not running',
    exits: 0,
    notReadyMs: null,
    job: 'complete',
  },
  { name: 'Deployment/worker', verdict: 'fail', reason: 'a | <b>', exits: 3, notReadyMs: 49_000 },
];

test('lists the failed workload first, and the state of a Job that is not judged', () => {
  const [, first, second] = sectionLines(workloadTable(workloads));
  expect(first).toMatch(/Deployment\/worker +fail +3 +49\.0s/);
  expect(second).toMatch(/Job\/seed +not judged .*complete; not running/);
});

test('text stays text in the summary and the page', () => {
  expect(sectionMarkdown(workloadTable(workloads))).not.toContain('a | <b>');
  expect(applicationSection(workloadTable(workloads)).markup).toContain('a | &lt;b&gt;');
});

test('says nothing without workloads', () => {
  expect(applicationSections(reportOf({}))).toEqual([]);
});

test('the row of a worker that stood still says so', () => {
  const work = {
    workload: 'Deployment/worker',
    role: 'worker',
    faultId: 'f1',
    verdict: 'fail',
    outageMs: 13_300,
    waitedMs: 9000,
    resumed: true,
    redisOutageMs: 4000,
  } as const;
  const eventLines = { work: [work], complete: true };
  const [, worker, job] = sectionLines(workloadTable(workloads, eventLines));
  expect(worker).toContain('stood still for 13.3s');
  expect(job).not.toContain('stood still');
});
