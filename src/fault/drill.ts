import { stepsOf } from '../model/fault-step.ts';
import type { Plan } from '../model/plan.ts';
import { findFault } from './catalogue.ts';

/**
 * Whether a plan is a restore drill. Its set-up may name the backup of production, so each of its
 * runs is confined, and no run with other faults is derived from it.
 */
export function isDrill({ faults, assert }: Plan): boolean {
  return (
    (faults.backup ?? faults.restore ?? assert.restoreLossMs) !== undefined ||
    stepsOf(faults).some(({ fault }) => findFault(fault).isDrill)
  );
}
