import { masteredShards } from '../../model/fault.ts';
import type { Finding } from '../../model/finding.ts';
import type { Sign } from '../../model/sign.ts';
import type { Wrong } from '../../model/wrong.ts';
import type { FaultStory } from '../run-story.ts';
import type { Recovery } from '../structure/convergence.ts';
import type { AppTrouble, KilledAfterGrace } from './ends.ts';

/** What tells the known causes apart, besides the signs of a finding. */
export interface Symptoms {
  readonly fault: FaultStory | null;
  /** The violations at the end of the fault's span. */
  readonly wrong: readonly Wrong[];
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

export function symptomsOf(
  fault: FaultStory | null,
  recovery: Recovery | null,
  findings: readonly Finding[],
  outcome: Omit<Symptoms, 'fault' | 'wrong' | 'twoMasters' | 'findings'>,
): Symptoms {
  const wrong = (recovery?.parts.at(-1)?.violations ?? []).map((violation) => violation.wrong);
  const twoMasters = (recovery?.parts ?? []).some(({ violations }) =>
    violations.some((violation) => violation.wrong.kind === 'too-many-masters'),
  );
  return { fault, wrong, twoMasters, findings, ...outcome };
}

/**
 * Recognises one known cause from the signs of a failure and its surroundings, and explains it in
 * one sentence to somebody who meets it for the first time; null when it is not this cause.
 */
export type Cause = (signs: readonly Sign[], symptoms: Symptoms) => string | null;

export type Causes = Partial<Readonly<Record<Finding['id'], readonly Cause[]>>>;

/** A cause that is recognised by any sign of these kinds. */
export function any(kinds: readonly Sign['kind'][], why: string): Cause {
  return (signs) => (signs.some(({ kind }) => kinds.includes(kind)) ? why : null);
}

/** A cause that is recognised by the first sign, which is the one that the finding reports. */
export function first(wanted: Sign['kind'], why: string): Cause {
  return ([sign]) => (sign?.kind === wanted ? why : null);
}

export function ofKind<T extends Sign, K extends T['kind']>(
  signs: readonly T[],
  kind: K,
): readonly Extract<T, { kind: K }>[] {
  return signs.filter((sign): sign is Extract<T, { kind: K }> => sign.kind === kind);
}

/** The shards whose masters the fault hit. What the others lack explains nothing. */
export function struckShards(fault: FaultStory | null): FaultStory['expectation']['shards'] {
  if (fault === null) return [];
  const struck = masteredShards(fault.targets);
  return fault.expectation.shards.filter(({ name }) => struck.includes(name));
}
