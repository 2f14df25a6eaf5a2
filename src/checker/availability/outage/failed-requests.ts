import { traitsOf } from '../../../fault/catalogue.ts';
import { firstFrom } from '../../../model/ascending.ts';
import type { Span } from '../../../model/duration.ts';
import {
  isTimeout,
  notReported,
  notSent,
  rateLimited,
  serviceUnavailable,
} from '../../../model/operation.ts';
import { isRefusal } from '../../../model/verdict/diagnosis.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import { countedRefusals, countedText } from '../../diagnostics/servers.ts';
import { type History, isAcknowledged } from '../../history.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';

export interface RequestCounts {
  readonly asked: number;
  /** How often each error was the answer. */
  readonly errors: ReadonlyMap<string, number>;
}

export function failures({ errors }: RequestCounts, counts: (error: string) => boolean): number {
  return [...errors].reduce((sum, [error, count]) => sum + (counts(error) ? count : 0), 0);
}

/** The requests that started in a period, without those that were still open at `endedByUs`. */
export function requestsIn(
  history: History,
  fromUs: number,
  toUs: number,
  endedByUs = Number.POSITIVE_INFINITY,
): RequestCounts {
  const errors = new Map<string, number>();
  let asked = 0;
  for (let index = firstFrom(history.startUs, fromUs); index < history.size; index++) {
    if ((history.startUs[index] ?? 0) >= toUs) break;
    const error = history.errors[history.error[index] ?? 0] ?? 'refused';
    if (error === notSent || error === notReported) continue;
    if ((history.endUs[index] ?? 0) > endedByUs) continue;
    asked++;
    if (!isAcknowledged(history, index)) errors.set(error, (errors.get(error) ?? 0) + 1);
  }
  return { asked, errors };
}

/** A rate limit is the app's own choice, so it is no failure. */
export function isFailure(error: string): boolean {
  return error !== rateLimited && error !== serviceUnavailable;
}

/** The error of Redis that explains failed requests. */
export interface Refusal {
  readonly symptom: Extract<Symptom, { kind: 'requests-refused' }>;
  /** How it is known, as a clause. */
  readonly text: string;
}

/** Fewer errors may be those of a moment, or of the run's own probes. */
const leastErrors = 30;
/** Less than all, because the servers are asked before the period ends. */
const leastExplainedShare = 0.5;
/** An app may try a command this often for one request. */
const maxErrorsPerRequest = 4;

/**
 * The refusal that explains most failed requests of a period; null when the evidence shows none.
 * Either the app's answers name it, or Redis counted it about as often as the app answered with an error.
 * @param fault the fault that the period follows; null for the time before the first one
 * @param least how many errors it takes
 */
export function refusalIn(
  run: RunIndex,
  fault: IndexedFault | null,
  period: Span,
  least = leastErrors,
): Refusal | null {
  const { history, load, faults } = run;
  const requests = requestsIn(history, period.fromUs, period.toUs);
  const needed = Math.max(least, leastExplainedShare * failures(requests, isFailure));
  const named = [...requests.errors].find(([error, count]) => isRefusal(error) && count >= needed);
  if (named) return refusal(named[0], `Redis answered ${named[0]}`);
  const answered = failures(requests, (error) => isFailure(error) && !isTimeout(error));
  if (load === null || answered < needed) return null;

  const failedIn = ({ fromUs, toUs }: Span) =>
    failures(requestsIn(history, fromUs, toUs), isFailure);
  const baseline = { fromUs: load.fromUs, toUs: faults[0]?.beginUs ?? run.endUs };
  // Errors that were counted while the app worked are those of other clients.
  const ofOthers = countedRefusals(run, baseline)
    .filter(({ count }) => count > maxErrorsPerRequest * failedIn(baseline))
    .map(({ name }) => name);
  const readUntilUs = fault && fault !== faults.at(-1) ? fault.endUs : run.endUs;
  const read = fault ? { fromUs: fault.beginUs, toUs: readUntilUs } : baseline;
  // The counts begin before the period, and a warm-up or the fault itself causes some refusals.
  const earlier = (pods: readonly string[]) => {
    // A master that is held refuses nothing as a replica before its release.
    const wereHeld =
      fault?.held &&
      !traitsOf(fault).refusesWrites &&
      pods.every((pod) => fault.targets.some((one) => one.pod === pod && one.role === 'master'));
    return failedIn({
      fromUs: (wereHeld ? fault.releaseUs : null) ?? read.fromUs,
      toUs: period.fromUs,
    });
  };
  const mayBeEarlier = (name: string) =>
    fault === null || name === 'READONLY' || traitsOf(fault).refusesWrites;
  const counted = countedRefusals(run, read).find(({ name, count, pods }) => {
    const inPeriod = count - (mayBeEarlier(name) ? earlier(pods) : 0);
    // A few failed requests may only coincide with the many errors of another client.
    const fits = answered >= leastErrors || inPeriod <= maxErrorsPerRequest * answered;
    return !ofOthers.includes(name) && inPeriod >= needed && fits;
  });
  return counted ? refusal(counted.name, countedText(counted)) : null;
}

function refusal(error: string, text: string): Refusal {
  return { symptom: { kind: 'requests-refused', error }, text };
}
