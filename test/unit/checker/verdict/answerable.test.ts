import { describe, expect, test } from 'vitest';
import { accountsOf } from '../../../../src/checker/counter/accounting.ts';
import { faultsCausingRollback } from '../../../../src/checker/counter/rollback-faults.ts';
import { responsibleFault } from '../../../../src/checker/responsible-fault.ts';
import { indexedFault, request, runIndexOf } from '../small-index.ts';
import { finding } from './small-finding.ts';

describe('of four faults, the second and third of which set the counter back', () => {
  const requests = [8, 9, 5, 1, 2].map((value, index) =>
    request({ id: `o${index}`, startUs: index * 10 + 5, value }),
  );
  test.each([
    ['the first of these answers for a loss if they are claimed', 'master-delete', 'fail', 'f2'],
    ['the last of these answers for a loss if none is claimed', 'all-delete', 'fail', 'f3'],
    ['the first claimed answers for what nobody counted', 'master-delete', 'inconclusive', 'f1'],
  ] as const)('%s', (_, name, verdict, id) => {
    const faults = [1, 2, 3, 4].map((n) => indexedFault({ id: `f${n}`, name, beginUs: n * 10 }));
    const run = { ...runIndexOf([], requests), faults };
    const recovery = { parts: [], baseUs: null, recoveredUs: null };
    const perFault = faults.map((fault) => ({ fault, recovery, victims: [], findings: [] }));
    const accountOf = responsibleFault(run, perFault, faultsCausingRollback(run, accountsOf(run)));
    expect(accountOf(finding('data-kept', { verdict }))?.fault.id).toBe(id);
  });
});
