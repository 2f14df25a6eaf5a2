import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Contradiction, Finding } from '../../model/verdict/finding.ts';
import type { CounterSymptom, Symptom } from '../../model/verdict/symptom.ts';
import type { RunIndex } from '../run-index.ts';
import { mostSevere } from '../structure/storage.ts';
import { unanswered } from './unread.ts';

/** One contradiction in a counter, in words and as data, with how serious it is. */
export interface Anomaly {
  readonly text: string;
  readonly symptom: CounterSymptom;
  readonly severity: Contradiction | null;
}

/** The most lines of evidence in a finding; the files contain the rest. */
const maxLines = 12;

/** Builds the findings of a check that judges whole histories. */
export function findingsOf<I extends 'counter-continuity' | 'linearizable'>(
  id: I,
  expected: string,
) {
  const finding = (
    verdict: 'pass' | 'fail' | 'inconclusive',
    observed: string,
    evidence: readonly string[],
  ) => ({ id, verdict, expected, observed, evidence: evidence.slice(0, maxLines) });
  return {
    pass: (observed: string, evidence: readonly string[]) => finding('pass', observed, evidence),
    inconclusive: (reasons: readonly string[], evidence = reasons) =>
      finding('inconclusive', reasons[0] ?? '', evidence),
    fail: (
      observed: string,
      anomalies: readonly Anomaly[],
      severities: readonly (Contradiction | null)[] = [],
    ) => ({
      ...finding(
        'fail',
        observed,
        anomalies.map(({ text }) => text),
      ),
      symptoms: anomalies.slice(0, maxLines).map(({ symptom }) => symptom),
      ...mostSevere([...severities, ...anomalies.map(({ severity }) => severity)]),
    }),
  };
}

/** What a counter workload saw for `no-duplicates`, one line each. */
interface Duplicates {
  readonly duplicates: readonly string[];
  readonly symptoms?: readonly Symptom[];
  readonly unknown: readonly string[];
  /** The evidence of a pass. */
  readonly summary: readonly string[];
}

/** `no-duplicates`: no request was applied twice. */
export function duplicatesResult(
  run: RunIndex,
  { duplicates, symptoms = [], unknown, summary }: Duplicates,
): Finding {
  const finding = (verdict: Finding['verdict'], observed: string, evidence: readonly string[]) => ({
    id: 'no-duplicates' as const,
    verdict,
    expected: 'every request is applied at most once',
    observed,
    evidence: shortened(evidence),
  });
  if (duplicates[0] !== undefined) {
    return { ...finding('fail', duplicates[0], duplicates), symptoms, contradiction: 'sure' };
  }
  const reason = run.history.size === 0 ? 'there was no load' : unknown[0];
  if (reason === undefined) return finding('pass', 'nothing was applied more than once', summary);
  const evidence = unknown.length > 0 ? unknown : summary;
  return { ...finding('inconclusive', reason, evidence), ...unanswered(run, unknown) };
}
