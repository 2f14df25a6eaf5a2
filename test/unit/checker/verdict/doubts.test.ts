import { expect, test } from 'vitest';
import { withDoubts } from '../../../../src/checker/verdict/doubts.ts';
import { findingOf } from '../../action/report.ts';
import { indexedFault, runIndexOf } from '../small-index.ts';

/** Goal: a stall explains missing evidence, but not where a pod stays stuck. */

function doubtsBeside(verdict, faultId = 'f1') {
  const fault = indexedFault({ id: 'f1', beginUs: 10e6, endUs: 60e6 });
  const run = {
    ...runIndexOf([]),
    faults: [fault],
    stalls: [{ fromUs: 20e6, toUs: 21e6, share: 1 }],
  };
  const open = { verdict: 'inconclusive', faultId: 'f1' };
  return withDoubts(run, [
    findingOf({ id: 'topology-converged', verdict, faultId }),
    findingOf({ ...open, id: 'replication-restored', doubt: 'unobserved' }),
    findingOf({ ...open, id: 'fault-landed', doubt: 'stall' }),
  ]).flatMap(({ doubt }) => doubt ?? []);
}

test('a failed structure of the same fault explains what is missing', () => {
  expect(doubtsBeside('fail')).toEqual(['unobserved', 'ambiguous']);
});

test('without that failure, the stall does', () => {
  expect(doubtsBeside('pass')).toEqual(['stall', 'stall']);
  expect(doubtsBeside('fail', 'f2')).toEqual(['stall', 'stall']);
});
