import { checkTraits } from '../model/verdict/checks.ts';
import type { Finding } from '../model/verdict/finding.ts';
import type { FaultAccount } from './availability/fault-account.ts';
import { isClaimed } from './expectations.ts';
import type { IndexedFault, RunIndex } from './run-index.ts';

/**
 * Finds the fault that answers for a finding, which decides what the plan's claims excuse. For one
 * about the whole run's data, a fault that the plan claims to survive is never excused by another
 * one: neither for a loss, nor because nobody could count any more. Undefined when nothing was
 * broken.
 */
export function responsibleFault(
  run: RunIndex,
  perFault: readonly FaultAccount[],
  rollbacks: ReadonlySet<IndexedFault>,
): (finding: Finding) => FaultAccount | undefined {
  const { claims } = run.plan.faults;
  const mustHold = ({ fault }: FaultAccount) => isClaimed(fault, claims);
  // A forced election that has left no damage must not excuse what an earlier fault did.
  const last = perFault.findLast(
    ({ fault, recovery }) => !fault.traits?.decidesOnly || recovery.recoveredUs === null,
  );
  const lossy = perFault.filter(({ fault }) => rollbacks.has(fault));
  const blamed = lossy.find(mustHold) ?? lossy.at(-1) ?? last;
  const claimed = perFault.find(mustHold) ?? last;
  return ({ id, verdict, faultId }) => {
    const own = perFault.find(({ fault }) => fault.id === faultId);
    if (own || checkTraits[id].aboutData === null) return own ?? last;
    return verdict === 'fail' ? blamed : claimed;
  };
}
