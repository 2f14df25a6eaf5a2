import { masteredShards } from '../../model/fault.ts';
import type { Finding } from '../../model/finding.ts';
import type { Symptom } from '../../model/symptom.ts';
import type { Violation } from '../../model/violation.ts';
import type { IndexedFault } from '../run-index.ts';
import type { Recovery } from '../structure/convergence.ts';
import type { AppTrouble, KilledAfterGrace } from './ends.ts';

/** What tells the known causes apart, besides the symptoms of a finding. */
export interface Circumstances {
  readonly fault: IndexedFault | null;
  /** The violations at the end of the fault's span. */
  readonly wrong: readonly Violation[];
  /** For a while after the fault, more servers than one said that they were the same master. */
  readonly twoMasters: boolean;
  readonly findings: readonly Finding[];
  readonly wiped: boolean;
  /** A replica took over before anything that came back in the master's place took writes. */
  readonly promoted: boolean;
  /** A replica was promoted while the old master still ran, for longer than a look takes. */
  readonly handedOver: boolean;
  /** The victim's successor answered long before the victim had ended. */
  readonly overlapped: boolean;
  readonly killed: KilledAfterGrace | null;
  readonly app: AppTrouble | null;
  /** A server refused a connection because it had as many as it may. */
  readonly crowded: boolean;
  /** A replica takes writes, and the app does not tell which server counted a visit. */
  readonly writableReplica: boolean;
}

export function circumstancesOf(
  fault: IndexedFault | null,
  recovery: Recovery | null,
  findings: readonly Finding[],
  outcome: Omit<Circumstances, 'fault' | 'wrong' | 'twoMasters' | 'findings'>,
): Circumstances {
  const wrong = (recovery?.parts.at(-1)?.violations ?? []).map((violation) => violation.wrong);
  const twoMasters = (recovery?.parts ?? []).some(({ violations }) =>
    violations.some((violation) => violation.wrong.kind === 'too-many-masters'),
  );
  return { fault, wrong, twoMasters, findings, ...outcome };
}

/**
 * Recognises one known cause from the symptoms of a failure and its surroundings, and explains it in
 * one sentence to somebody who meets it for the first time; null when it is not this cause.
 */
export type Cause = (symptoms: readonly Symptom[], circumstances: Circumstances) => string | null;

export type Causes = Partial<Readonly<Record<Finding['id'], readonly Cause[]>>>;

/** A cause that is recognised by any symptom of these kinds. */
export function any(kinds: readonly Symptom['kind'][], why: string): Cause {
  return (symptoms) => (symptoms.some(({ kind }) => kinds.includes(kind)) ? why : null);
}

/** A cause that is recognised by the first symptom, which is the one that the finding reports. */
export function first(wanted: Symptom['kind'], why: string): Cause {
  return ([symptom]) => (symptom?.kind === wanted ? why : null);
}

export function ofKind<T extends Symptom, K extends T['kind']>(
  symptoms: readonly T[],
  kind: K,
): readonly Extract<T, { kind: K }>[] {
  return symptoms.filter((symptom): symptom is Extract<T, { kind: K }> => symptom.kind === kind);
}

/** The shards whose masters the fault hit. What the others lack explains nothing. */
export function affectedShards(fault: IndexedFault | null): IndexedFault['expectation']['shards'] {
  if (fault === null) return [];
  const struck = masteredShards(fault.targets);
  return fault.expectation.shards.filter(({ name }) => struck.includes(name));
}
