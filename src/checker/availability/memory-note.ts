import { masteredShard } from '../../model/fault.ts';
import type { Finding } from '../../model/finding.ts';
import { losesDataOnRestart } from '../../topology/plain-delete.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';

/**
 * Adds a note when a master was kept down whose data may not outlive a plain delete: what that does
 * to its replicas was not seen, unless another fault of the run was one.
 */
export function withMemoryNote(run: RunIndex, fault: IndexedFault, finding: Finding): Finding {
  const isTold = run.faults.some(({ held, hold }) => !held && hold === 'none');
  if (finding.verdict !== 'pass' || !fault.held || isTold) return finding;
  const victim = fault.targets.find(
    (target) =>
      masteredShard(target) !== null && losesDataOnRestart(run.events, fault.id, target.uid),
  );
  if (!victim) return finding;
  const note = `${victim.pod} may not have all of its data after a plain delete; if it is back before a replica takes over, its replicas copy what it has (--hold none shows it)`;
  return { ...finding, note: finding.note === undefined ? note : `${finding.note}; ${note}` };
}
