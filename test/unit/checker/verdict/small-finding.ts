import type { CheckId, Finding } from '../../../../src/model/verdict/finding.ts';

/** A failure of the whole run. */
export const finding = (id: CheckId, change: Partial<Finding> = {}): Finding => ({
  id,
  verdict: 'fail',
  expected: '',
  observed: 'red',
  evidence: [],
  ...change,
});
