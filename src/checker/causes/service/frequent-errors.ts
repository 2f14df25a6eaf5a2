import type { CountedError, Diagnosis } from '../../../model/verdict/diagnosis.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { outcomeCodes } from '../../history.ts';
import type { RunIndex } from '../../run-index.ts';

/** A client that recovers gets a few errors too, and so do the run's own probes. */
const minErrors = 50;
/** Less than all, because the servers are asked before the load ends. */
const minShareOfFailures = 0.25;

/** The errors that Redis counted often enough to explain this many failed requests. */
export function frequentErrors(
  errors: Diagnosis['errors'],
  failures: number,
): readonly CountedError[] {
  return errors.filter(({ count }) => count >= Math.max(minErrors, failures * minShareOfFailures));
}

/** The requests of the fault's span that failed after its masters accepted writes again. */
export function failuresAfterRecovery(
  { history }: RunIndex,
  { fault, victims }: FaultAccount,
): number {
  const fromUs = Math.max(fault.beginUs, ...victims.map(({ moments }) => moments.firstAckUs ?? 0));
  let failures = 0;
  for (let index = 0; index < history.size; index++) {
    const startUs = history.startUs[index] ?? 0;
    const isWithin = startUs >= fromUs && startUs <= fault.endUs;
    if (isWithin && history.outcome[index] !== outcomeCodes.ok) failures++;
  }
  return failures;
}
