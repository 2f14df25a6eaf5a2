import { faultFields } from './fault-fields.ts';
import type { PlanFieldId } from './plan-values.ts';

/** Whether a setting applies to a suite, which chooses its own faults and keeps no deployment. */
export function appliesToSuite(id: PlanFieldId): boolean {
  if (id === 'claims' || id === 'attempts' || id === 'crash') return true;
  return !(id in faultFields || id === 'mustFail' || id === 'keep');
}
