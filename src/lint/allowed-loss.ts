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
  'last-copy-removed',
  'data-folder-changed',
  'appendonly-switched-on',
  'appendonly-switched-off',
  'destructive-command-added',
];

/** The result for a plan with `loss: any`. `applies` limits that to some findings. */
export function withAllowedLoss(
  result: LintResult,
  applies: (finding: LintFinding) => boolean = () => true,
): LintResult {
  const isIn = (ids: readonly string[], one: LintFinding) => ids.includes(one.id) && applies(one);
  const leftOut = result.findings.filter((one) => isIn(onlyForKeptData, one));
  const findings = result.findings
    .filter((one) => !leftOut.includes(one))
    .map((one): LintFinding => (isIn(lowered, one) ? { ...one, severity: 'warning' } : one))
    .toSorted(bySeverity);
  const ids = onlyForKeptData.filter((id) => leftOut.some((one) => one.id === id));
  const note = `the plan has loss: any, so lint leaves out ${ids.join(', ')}`;
  return { ...result, findings, ...(ids.length > 0 && { notes: [...(result.notes ?? []), note] }) };
}
