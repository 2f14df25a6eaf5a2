import { lossRuleIds } from '../model/setting-rules.ts';
import type { LintFinding, LintResult } from './result.ts';
import { bySeverity } from './result.ts';

/** These rules only ask that data be kept. */
export const onlyForKeptData: readonly string[] = [
  ...lossRuleIds,
  'claim-beside-data',
  'only-server-without-claim',
  'master-without-claim',
  'replacement-less-durable',
  'data-safeguard-removed',
];

/**
 * These rules predict that a change empties the servers, which is worth a warning for a cache too.
 */
const lowered = [
  'claims-left-behind',
  'data-folder-changed',
  'appendonly-switched-on',
  'appendonly-switched-off',
];

/** The result for a plan with `loss: any`. */
export function withAllowedLoss(result: LintResult): LintResult {
  const findings = result.findings
    .filter(({ id }) => !onlyForKeptData.includes(id))
    .map((one): LintFinding => (lowered.includes(one.id) ? { ...one, severity: 'warning' } : one))
    .toSorted(bySeverity);
  const ids = onlyForKeptData.filter((id) => result.findings.some((one) => one.id === id));
  const note = `the plan has loss: any, so lint leaves out ${ids.join(', ')}`;
  return { ...result, findings, ...(ids.length > 0 && { notes: [...(result.notes ?? []), note] }) };
}
