import type { StrengthRange } from '../model/dose.ts';
import type { FaultName } from '../model/fault.ts';
import type { FaultStep } from '../model/fault-step.ts';
import { type Aims, targetText } from '../model/target.ts';

/** What the plan has to know of a fault; nothing is refused for what is absent. */
export interface FaultTraits {
  /** The roles that a fault can be aimed at. */
  aims?(fault: FaultName): Aims;
  /** Whether a fault can be in force together with another one (`overlaps` in fault/fault.ts). */
  overlaps?(fault: FaultName): 'held' | 'brief' | undefined;
  /** A fault's parameters; undefined when it has none. */
  dosing?(
    fault: FaultName,
  ): { readonly strength?: StrengthRange; readonly maxDurationMs?: number } | undefined;
}

/** Targets that are always the same server. The others are drawn among those that are not hit. */
const fixed: readonly string[] = ['master-of', 'master-of-slot', 'pod'];

/**
 * Refuses a step that cannot begin while the one before it is in force. `refused` makes the error
 * for the step at that position.
 */
export function checkOverlap(
  steps: readonly FaultStep[],
  { overlaps, aims }: FaultTraits,
  refused: (index: number, message: string) => Error,
): void {
  for (const [index, step] of steps.entries()) {
    if (!step.overlap) continue;
    const before = steps[index - 1];
    if (!before) throw refused(index, 'overlap: there is no step before the first one');
    if (!overlaps) continue;
    if (overlaps(step.fault) === undefined) {
      throw refused(
        index,
        `overlap: ${step.fault} can only be done while nothing else is in force`,
      );
    }
    if (overlaps(before.fault) !== 'held') {
      throw refused(index, `overlap: ${before.fault} before it does not stay in force`);
    }
    if (before.hold === 'none') {
      throw refused(
        index,
        `overlap: with hold none, ${before.fault} before it may be over already; leave hold out there`,
      );
    }
    const same = sameServer(steps.slice(0, index), step, aims);
    if (same) {
      const whom = step.target === null ? 'the same server' : targetText(step.target);
      throw refused(index, `overlap: ${same.fault} has ${whom} already; name another target`);
    }
  }
}

/** The step that is in force and aims at the same server; undefined when there is none. */
function sameServer(
  earlier: readonly FaultStep[],
  step: FaultStep,
  aims: FaultTraits['aims'],
): FaultStep | undefined {
  const since = earlier.findLastIndex(({ overlap }) => !overlap);
  const whose = ({ fault, target }: FaultStep) => {
    const aim = aims?.(fault);
    if (aim === 'itself') return null;
    if (target !== null) return fixed.includes(target.kind) ? targetText(target) : null;
    return aim === 'replica' ? 'a replica' : 'the master';
  };
  const its = whose(step);
  return earlier.slice(since).find((one) => its !== null && whose(one) === its);
}
