import type { Symptom } from '../../../model/symptom.ts';

/** Legal, or the smallest contradiction that was found, in words. */
export type Legality =
  | { readonly legal: true }
  | {
      readonly legal: false;
      readonly counterexample: readonly string[];
      /** The known cause that it points to. */
      readonly symptom: Symptom;
    };

export const legal: Legality = { legal: true };

/** Without `symptom`, the numbers do not fit a single counter. */
export function illegal(
  counterexample: readonly string[],
  symptom: Symptom = { kind: 'inconsistent-values' },
): Legality {
  return { legal: false, counterexample, symptom };
}
