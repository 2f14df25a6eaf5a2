import type { StrengthRange } from '../model/dose.ts';
import type { FaultName } from '../model/fault.ts';
import { aimedRole, type FaultStep, wavesOf } from '../model/fault-step.ts';
import { type Aims, targetText } from '../model/target.ts';

/** What the plan has to know of a fault; nothing is refused for what is absent. */
export interface FaultTraits {
  /** The roles that a fault can be aimed at. */
  aims?(fault: FaultName): Aims;
  /** Whether a fault can be in force together with another one (`overlaps` in fault/fault.ts). */
  overlaps?(fault: FaultName): 'held' | 'brief' | undefined;
  /** Whether a step of the fault takes `return`. */
  racesElection?(fault: FaultName): boolean;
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
    if (step.when ? !overlaps(before.fault) : overlaps(before.fault) !== 'held') {
      throw refused(index, `overlap: ${before.fault} before it does not stay in force`);
    }
    if (before.hold === 'none' && !step.when) {
      throw refused(
        index,
        `overlap: with hold none, ${before.fault} before it may be over already; leave hold out there`,
      );
    }
    const inForce =
      wavesOf(steps.slice(0, index + 1), (one) => one)
        .at(-1)
        ?.slice(0, -1) ?? [];
    const roles = inForce.map((one) => aimedRole(one, aims?.(one.fault)));
    if (step.when === 'promoted' && !roles.includes('master') && !roles.includes('either')) {
      throw refused(index, 'when: promoted needs a step before it that hits a master');
    }
    const same = sameServer(inForce, step, aims);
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
  // The roles have moved on by then.
  if (step.when === 'promoted' && step.target?.kind !== 'pod') return undefined;
  const whose = ({ fault, target }: FaultStep) => {
    const aim = aims?.(fault);
    if (aim === 'itself') return null;
    if (target !== null) return fixed.includes(target.kind) ? targetText(target) : null;
    return aim === 'replica' ? null : 'the master';
  };
  const its = whose(step);
  return earlier.find((one) => its !== null && whose(one) === its);
}
