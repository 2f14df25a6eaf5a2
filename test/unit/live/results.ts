import type { Failover, LintFinding, LiveResult, LiveRow } from '../../../src/lint/result.ts';

/** Stands wherever a result has free text. */
export const freeText = 'free-text';

export function finding(
  id: string,
  severity: LintFinding['severity'],
  object = 'StatefulSet redis',
): LintFinding {
  const fix = { summary: freeText, place: { object } };
  return { id, severity, namespace: 'shop', message: freeText, fix, confirm: freeText };
}

export function row(answer: Failover['answer'], namespace = 'shop'): LiveRow {
  const failover = { answer, reason: freeText };
  const known: Partial<LiveRow> = { namespace, workloads: ['StatefulSet redis'], failover };
  return known as LiveRow;
}

export function result(redises: LiveRow[], ...findings: LintFinding[]): LiveResult {
  return { context: freeText, redises, findings, servers: [], suppressed: [] };
}
