import type { FaultTarget } from '../fault.ts';
import type { CheckId } from './finding.ts';

/** A fault of the plan that another attempt may decide. */
export interface UndecidedFault {
  readonly number: number;
  /** Whom its first attempt hit. */
  readonly targets: readonly FaultTarget[];
  readonly checks: readonly CheckId[];
}
