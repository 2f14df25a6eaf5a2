/** Everything that may set a bad result aside, with the reasons that it clears and its bound. */
import type { FaultClass } from '../model/fault.ts';
import type { Doubt, Finding } from '../model/verdict/finding.ts';
import { includesSubject, type Subject } from '../model/verdict/subject.ts';

/** Why a result is not a pass. */
export type Reason =
  | Doubt
  /** Something took too long. */
  | 'late'
  /** Something failed in a way that slowness cannot cause, such as an error that Redis answered. */
  | 'broken'
  /** The check is inconclusive because the set-up did not answer. */
  | 'unanswered'
  | 'contradiction'
  /** A write is missing that no surviving replica is known to have had. */
  | 'lost-unreplicated'
  | 'lost-replicated';

/** What each excuse compares with its bound. */
interface Extents {
  readonly stall: { readonly stalledMs: number; readonly neededMs: number };
  readonly repeat: {
    readonly inDoubt: readonly Subject[];
    /** The subjects that the other attempt showed to work. */
    readonly passed: readonly Subject[];
    /** Whether the trouble is shown to have ended, by that attempt or at the end of the run. */
    readonly hasEnded: boolean;
  };
  readonly 'loss-window': { readonly isInWindow: boolean };
  readonly claim: {
    readonly faultClass: FaultClass;
    readonly claims: readonly FaultClass[];
    /** Whether the fault itself makes the check fail. */
    readonly isByDesign: boolean;
  };
}

export type Excuse = keyof Extents;

interface Rule<Extent> {
  readonly reasons: readonly Reason[];
  isWithinBound(extent: Extent): boolean;
}

const rules: { readonly [E in Excuse]: Rule<Extents[E]> } = {
  stall: {
    reasons: ['late'],
    isWithinBound: ({ stalledMs, neededMs }) => stalledMs > 0 && stalledMs >= neededMs,
  },
  repeat: {
    reasons: ['stall', 'election'],
    isWithinBound: ({ inDoubt, passed, hasEnded }) =>
      hasEnded && inDoubt.every((subject) => includesSubject(passed, subject)),
  },
  'loss-window': {
    reasons: ['lost-unreplicated'],
    isWithinBound: ({ isInWindow }) => isInWindow,
  },
  claim: {
    reasons: ['late', 'broken', 'unanswered'],
    isWithinBound: ({ faultClass, claims, isByDesign }) =>
      isByDesign || !claims.includes(faultClass),
  },
};

/** Whether an excuse explains a result. That the two coincide is not enough. */
export function clears<E extends Excuse>(excuse: E, reason: Reason, extent: Extents[E]): boolean {
  return mayClear(excuse, reason) && rules[excuse].isWithinBound(extent);
}

export function mayClear(excuse: Excuse, reason: Reason): boolean {
  return rules[excuse].reasons.includes(reason);
}

/** The reason of a finding that did not pass. */
export function reasonOf({ verdict, contradiction, dependsOnHost = [], doubt }: Finding): Reason {
  if (contradiction === 'sure') return 'contradiction';
  if (verdict !== 'fail') return doubt ?? 'ambiguous';
  return dependsOnHost.length > 0 ? 'late' : 'broken';
}
