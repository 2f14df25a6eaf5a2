import type { FaultClass } from '../../../model/fault.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { isClaimed } from '../../expectations.ts';
import type { IndexedFault } from '../../run-index.ts';

type Fault = Pick<IndexedFault, 'id' | 'name'>;

interface Recovered {
  readonly fault: Fault & Pick<IndexedFault, 'endUs'>;
  readonly recovery: { readonly recoveredUs: number | null };
}

/** The fault that a job had to get through: the first from which Redis had not recovered yet. */
export function faultOfJob(perFault: readonly Recovered[], enqueuedUs: number): Fault | undefined {
  const found = perFault.find(
    ({ fault, recovery }) => enqueuedUs <= (recovery.recoveredUs ?? fault.endUs),
  );
  return (found ?? perFault.at(-1))?.fault;
}

/**
 * Which of a run's several faults answers for a failure, and so decides whether the claims excuse
 * it. What the load's counters lost says nothing about that. A claimed suspect is never excused.
 */
export function blamedFault(
  faults: readonly Fault[],
  claims: readonly FaultClass[],
  suspectIds: ReadonlySet<string | undefined>,
): Pick<Finding, 'faultId'> {
  const suspects = faults.filter(({ id }) => suspectIds.has(id));
  const blamed = suspects.find((one) => isClaimed(one, claims, 'jobs-done')) ?? suspects[0];
  return blamed && faults.length > 1 ? { faultId: blamed.id } : {};
}
