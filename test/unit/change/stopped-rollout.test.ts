import { expect, test } from 'vitest';
import { stoppedRollout } from '../../../src/change/steps/upgrade-step.ts';
import { reportOf } from '../action/report.ts';

test.each([
  ['counter-continuity', 'fail'],
  ['outage-within-budget', undefined],
])(
  'a failure of %s before a rollout was stopped is named, and gives the verdict %s',
  (id, verdict) => {
    const checks = [{ id, verdict: 'fail', expected: '', observed: '', evidence: [] }];
    const { report, text } = stoppedRollout(reportOf({ verdict: 'error', checks }));
    expect(report?.verdict).toBe(verdict);
    expect(text).toContain(id);
  },
);
