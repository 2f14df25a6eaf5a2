import { expect, test } from 'vitest';
import { faultsText } from '../../../src/model/fault-step.ts';
import { faultListDigest } from '../../../src/stored/stored-fault-list.ts';
import { checked, storedRun } from '../checker/stored/stored-run.ts';

test.each(['cluster', 'sentinel', 'standalone'] as const)(
  'an old report of %s gets the list that it ran, and keeps its pass',
  (name) => {
    const run = storedRun(name);
    const { faultList, verdict } = checked(run);
    expect([faultsText(faultList), verdict]).toEqual(['master-delete', 'pass']);
    expect(run.report.faultList).toEqual(faultList);
  },
);

test('a report is judged by the list that its run wrote, and not by an edited one', () => {
  const run = storedRun('standalone');
  const longer = { ...run.report.faultList, repetitions: 9 };
  const verdictWith = (written) => {
    const evidence = [...run.report.evidence, faultListDigest(written)];
    const report = { ...run.report, faultList: longer, evidence };
    return checked({
      ...run,
      report,
      files: { ...run.files, 'report.json': JSON.stringify(report) },
    }).verdict;
  };
  expect([longer, run.report.faultList].map(verdictWith)).toEqual(['inconclusive', 'pass']);
});
