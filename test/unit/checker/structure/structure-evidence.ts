import type { CheckId } from '../../../../src/model/verdict/finding.ts';
import { clusterChecks } from '../../../../src/topology/cluster/checks.ts';
import type { FaultObservation } from '../../../../src/topology/topology.ts';

/** What a passed structural check of a cluster shows of an instant. */
export function structureEvidence(
  id: CheckId,
  looked: Pick<FaultObservation, 'after' | 'expectation'>,
): readonly string[] {
  const check = clusterChecks.find((one) => one.id === id);
  if (check === undefined) throw new Error(`${id} is no structural check of a cluster`);
  return check.evidence(looked);
}
