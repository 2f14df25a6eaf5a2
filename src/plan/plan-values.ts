import type { PlanField } from './field.ts';
import type { planFields } from './fields.ts';

type PlanFields = typeof planFields;

export type PlanFieldId = keyof PlanFields;

/**
 * All settings of a plan, parsed; those that were not given are absent. Times are ms unless the
 * name says otherwise.
 */
export type PlanValues = {
  readonly [Id in PlanFieldId]?: PlanFields[Id] extends PlanField<infer T> ? T : never;
};
