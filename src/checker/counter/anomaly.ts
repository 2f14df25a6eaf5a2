import type { Contradiction } from '../../model/finding.ts';
import type { Symptom } from '../../model/symptom.ts';
import { mostSevere } from '../structure/storage.ts';

/** One contradiction in a counter, in words and as data, with how serious it is. */
export interface Anomaly {
  readonly text: string;
  readonly symptom: Symptom;
  readonly severity: Contradiction | null;
}

/** The most lines that people see; the files contain the rest. */
const maxLines = 12;

type Id = 'counter-continuity' | 'linearizable';

/** Builds the findings of a check that judges whole histories. */
export function findingsOf<I extends Id>(id: I, expected: string) {
  const found = (
    verdict: 'pass' | 'fail' | 'inconclusive',
    observed: string,
    evidence: readonly string[] = [],
  ) => ({ id, verdict, expected, observed, evidence: evidence.slice(0, maxLines) });
  return {
    pass: (observed: string, evidence: readonly string[]) => found('pass', observed, evidence),
    undecided: (observed: string, evidence: readonly string[] = []) =>
      found('inconclusive', observed, evidence),
    red: (
      observed: string,
      reds: readonly Anomaly[],
      graves: readonly (Contradiction | null)[] = [],
    ) => ({
      ...found(
        'fail',
        observed,
        reds.map(({ text }) => text),
      ),
      symptoms: reds.slice(0, maxLines).map(({ symptom }) => symptom),
      ...mostSevere([...graves, ...reds.map(({ severity }) => severity)]),
    }),
  };
}
