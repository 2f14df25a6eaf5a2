import type { CountedError, Diagnosis } from '../../model/diagnosis.ts';
import type { FaultAccount } from '../availability/fault-account.ts';
import { inAppCode } from '../fixes/shared-advice.ts';
import { outcomeCodes } from '../history.ts';
import type { RunIndex } from '../run-index.ts';
import { type Cause, has } from './cause.ts';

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

/** Matches an app that kept failing while Redis answered with one of these errors. */
function appFailsWith(...names: readonly string[]): Cause['matches'] {
  return (symptoms, context) => {
    const error = context.frequentErrors.find(({ name }) => names.includes(name));
    return (
      has(symptoms, 'outage-after-return', 'outage-until-return', 'persistent-errors') &&
      error !== undefined &&
      `Redis counted ${error.count.toLocaleString('en-US')} ${error.name} errors since the fault`
    );
  };
}

const checks = ['outage-within-budget'] as const;

/** An app that reaches Redis again and gets error replies, by INFO errorstats. */
export const serverErrorCauses = [
  {
    id: 'script-cache-lost',
    checks,
    evidence:
      'The app kept failing, and Redis counted NOSCRIPT errors for at least a quarter of those requests',
    explanation:
      'The app calls a script by its hash (EVALSHA), and the server no longer has it: the script cache is empty after a restart, and may be after a failover',
    matches: appFailsWith('NOSCRIPT'),
    fix: inAppCode(
      'On NOSCRIPT, send the script again with EVAL or SCRIPT LOAD and repeat the call',
    ),
  },
  {
    id: 'app-does-not-log-in-again',
    checks,
    evidence:
      'The app kept failing, and Redis counted NOAUTH errors for at least a quarter of those requests',
    explanation: 'The app reaches Redis again, on connections that have not logged in',
    matches: appFailsWith('NOAUTH'),
    fix: inAppCode(
      "Give the password in the client's options, so that it logs in on every new connection and not only on the first",
    ),
  },
] as const satisfies readonly Cause[];
