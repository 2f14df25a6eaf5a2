import type { CounterSymptom } from '../../../model/verdict/symptom.ts';

/** Legal, or the smallest contradiction that was found, in words. */
export type Legality =
  | { readonly legal: true }
  | {
      readonly legal: false;
      readonly counterexample: readonly string[];
      /** The known cause that it points to. */
      readonly symptom: CounterSymptom;
    };

export const legal: Legality = { legal: true };

/** Without `symptom`, the numbers do not fit a single counter. */
export function illegal(
  counterexample: readonly string[],
  symptom: CounterSymptom = { kind: 'inconsistent-values' },
): Legality {
  return { legal: false, counterexample, symptom };
}
